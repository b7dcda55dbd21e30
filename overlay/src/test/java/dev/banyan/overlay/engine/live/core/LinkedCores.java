package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;

/** Cores in a tree that the test arranges. Links carry control frames, but no payload. */
abstract class LinkedCores {
    private final List<Node> running = new ArrayList<>();
    private final Deque<Runnable> inTransit = new ArrayDeque<>();
    private int links;
    long now;

    final class Node {
        final NodeId id;
        final LiveCore core;
        final List<LiveEffect> effects = new ArrayList<>();
        private final TreeMap<Integer, Node> peers = new TreeMap<>();

        Node(String name, String settings) {
            id = new NodeId(name, 1, name + ":1");
            core = new LiveCore(id, OneNode.withSettings(settings).state.settings);
            running.add(this);
        }

        void apply(List<LiveEffect> results) {
            effects.addAll(results);
            for (LiveEffect.SendFrame send : OneNode.only(LiveEffect.SendFrame.class, results)) {
                Node peer = peers.get(send.link());
                if (peer != null) {
                    inTransit.add(() -> peer.apply(peer.core.frameReceived(++now, send.link(), send.frame())));
                }
            }
        }

        Node leads() {
            apply(core.rootChanged(++now, true));
            run(3);
            return this;
        }

        Node joins(Node parent) {
            peers.put(++links, parent);
            parent.peers.put(links, this);
            apply(core.rootChanged(++now, false));
            parent.apply(parent.core.linkOpened(++now, links, id, LinkRole.CHILD));
            apply(core.linkOpened(++now, links, parent.id, LinkRole.PARENT));
            run(1);
            return this;
        }

        Node subscribes(String topic) {
            apply(core.subscribed(++now, OneNode.SUBSCRIPTION, topic, StartAt.LATEST, SlowPolicy.BLOCK, _ -> false));
            apply(core.creditGranted(++now, OneNode.SUBSCRIPTION, 1 << 20));
            run(1);
            return this;
        }

        void disappears(boolean processGone) {
            running.remove(this);
            peers.forEach((link, peer) -> peer.apply(peer.core.linkClosed(++now, link, processGone)));
            peers.clear();
        }
    }

    Node node(String name) {
        return new Node(name, "");
    }

    void run(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            now += OneNode.SECOND / 10;
            running.forEach(node -> node.apply(node.core.tick(++now)));
            while (!inTransit.isEmpty()) {
                inTransit.remove().run();
            }
        }
    }
}
