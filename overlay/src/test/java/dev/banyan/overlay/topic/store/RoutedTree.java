package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.overlay.net.route.PacketListener;
import dev.banyan.overlay.net.route.PacketSender;
import dev.banyan.overlay.net.route.Router;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Nodes with real routers and calls, on links with a rate, and with a manual clock. The root is {@code root}. */
final class RoutedTree {
    static final int FAST = 100 << 20;
    private static final int STEP_MILLIS = 20;
    private static final int TICK_MILLIS = 200;
    private static final int UNSENT_LIMIT_BYTES = 128 << 10;

    final class Node implements Router.Tree, PacketListener, PacketSender {
        final NodeId id;
        final Router router;
        final StoreCatalog catalog;
        final StoreCalls calls;
        Node parent;

        Node(String name, BiConsumer<StoreMessage, Consumer<StoreMessage>> store) {
            id = NodeId.outbound(name, 1);
            router = new Router(id, 64 << 10, this, this);
            StoreHost host = new StoreHost(
                    name,
                    Optional.empty(),
                    null,
                    null,
                    tasks::add,
                    tasks::add,
                    () -> millis * 1_000_000,
                    () -> millis,
                    "",
                    TopicPermissions.NONE,
                    MessageSignatures.none());
            catalog = new StoreCatalog(host, unsaved -> {}, host.nanos());
            calls = new StoreCalls(
                    host,
                    catalog,
                    this,
                    TopicFilter.INTERNAL_PREFIX + name,
                    store,
                    new ResponseSignatures(host, Optional::empty, null));
        }

        /** Returns the list to which the response is added. */
        List<StoreMessage> ask(KnownStore store, StoreMessage request) {
            List<StoreMessage> responses = new ArrayList<>();
            catalog.setOnline(List.of(store));
            calls.ask(store, request, responses::add);
            return responses;
        }

        @Override
        public Optional<NodeId> parent() {
            return Optional.ofNullable(parent).map(node -> node.id);
        }

        @Override
        public Optional<NodeId> childTowards(NodeId member) {
            Node node = nodes.get(member.name());
            while (node != null && node.parent != this) {
                node = node.parent;
            }
            return Optional.ofNullable(node).map(child -> child.id);
        }

        @Override
        public Optional<NodeId> member(String name) {
            return Optional.of(NodeId.outbound(name, 1));
        }

        @Override
        public void received(Destination.Path from, byte[] payload) {
            tasks.add(() -> calls.received(from, payload));
        }

        @Override
        public void undeliverable(byte[] head) {
            tasks.add(() -> calls.packetReturned(head));
        }

        @Override
        public void send(Destination to, byte[] payload, boolean bulk) {
            router.send(to, payload, bulk);
        }

        @Override
        public int payloadBytesMax() {
            return 32 << 10;
        }
    }

    private static final class Wire implements Router.Wire {
        final Node from;
        final Node to;
        final int link;
        final int bytesPerSecond;
        final Queue<byte[]> unsent = new ArrayDeque<>();
        long unsentBytes;
        long creditBytes;

        Wire(Node from, Node to, int link, int bytesPerSecond) {
            this.from = from;
            this.to = to;
            this.link = link;
            this.bytesPerSecond = bytesPerSecond;
        }

        @Override
        public boolean isWritable() {
            return unsentBytes < UNSENT_LIMIT_BYTES;
        }

        @Override
        public void write(byte[] frame) {
            unsent.add(frame);
            unsentBytes += frame.length;
        }

        void step() throws IOException {
            creditBytes = unsent.isEmpty() ? 0 : creditBytes + (long) bytesPerSecond * STEP_MILLIS / 1000;
            while (!unsent.isEmpty() && unsent.element().length <= creditBytes) {
                byte[] frame = unsent.remove();
                creditBytes -= frame.length;
                unsentBytes -= frame.length;
                to.router.received(link, frame);
                from.router.resume(link);
            }
        }
    }

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final List<Wire> wires = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long millis = 1_000_000;
    private int lastLink;

    RoutedTree() {
        nodes.put("root", new Node("root", null));
    }

    Node add(String name, String parent, int bytesPerSecond) {
        nodes.put(name, new Node(name, null));
        return move(name, parent, bytesPerSecond);
    }

    KnownStore addStore(String name, String parent, BiConsumer<StoreMessage, Consumer<StoreMessage>> store) {
        nodes.put(name, new Node(name, (request, response) -> tasks.add(() -> store.accept(request, response))));
        move(name, parent, FAST);
        return known(name, name);
    }

    static KnownStore known(String node, String address) {
        return new KnownStore(
                node, 1, TopicFilter.INTERNAL_PREFIX + address, List.of("orders.>"), 1000, 0, KnownStore.PROTOCOL, 0);
    }

    /** Gives a node a new link, which loses what was on the old one. */
    Node move(String name, String parent, int bytesPerSecond) {
        Node child = nodes.get(name);
        for (Wire wire : List.copyOf(wires)) {
            if ((wire.from == child && wire.to == child.parent) || (wire.from == child.parent && wire.to == child)) {
                wire.from.router.linkClosed(wire.link);
                wires.remove(wire);
            }
        }
        child.parent = nodes.get(parent);
        lastLink++;
        for (Wire wire : List.of(
                new Wire(child, child.parent, lastLink, bytesPerSecond),
                new Wire(child.parent, child, lastLink, bytesPerSecond))) {
            wires.add(wire);
            wire.from.router.linkOpened(lastLink, wire.to.id, wire);
        }
        return child;
    }

    void pass(Duration time) {
        for (long end = millis + time.toMillis(); millis < end; ) {
            millis += STEP_MILLIS;
            if (millis % TICK_MILLIS == 0) {
                nodes.values().forEach(node -> node.calls.tick());
            }
            try {
                for (Wire wire : wires) {
                    wire.step();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }
}
