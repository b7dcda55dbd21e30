package dev.banyan.overlay.group.mail.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MailPoolTest {
    private static final int LIMIT = 32;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Map<Integer, NodeId> dialling = new LinkedHashMap<>();
    private final Map<Integer, NodeId> open = new TreeMap<>();
    private final List<String> written = new ArrayList<>();
    private int dials;
    private long now;

    private final MailPool<String> pool = new MailPool<>(LIMIT, new SplittableRandom(1), new MailPool.Actions<>() {
        @Override
        public void dial(int link, String address, Optional<NodeId> peer) {
            dials++;
            dialling.put(link, peer.orElse(peer(0)));
        }

        @Override
        public void write(int link, String message) {
            written.add(open.get(link).name() + ":" + message);
        }

        @Override
        public void close(int link, String reason) {
            assertThat(open.remove(link)).isNotNull();
        }
    });

    @Test
    void messagesWaitForOneDialAndKeepTheirOrder() {
        send(peer(1), "a");
        send(peer(1), "b");
        completeDials();
        send(peer(1), "c");

        assertThat(dials).isEqualTo(1);
        assertThat(written).containsExactly("p1:a", "p1:b", "p1:c");
    }

    @Test
    void aNodeThatOnlyDialsOutIsReachedOverItsOwnLink() {
        NodeId leaf = NodeId.outbound("leaf", 1);
        pool.send(now, leaf, Optional::empty, "lost");
        accept(leaf);
        pool.send(now, leaf, Optional::empty, "response");

        assertThat(dials).isZero();
        assertThat(written).containsExactly("leaf:response");
    }

    @Test
    void theLinkToASeedAlsoCarriesMessagesToThatNode() {
        pool.send(now, "seed:1", "request");
        completeDials();
        send(peer(0), "probe");

        assertThat(dials).isEqualTo(1);
        assertThat(written).containsExactly("p0:request", "p0:probe");
    }

    @Test
    void aLinkOnWhichNothingArrivesIsClosedEvenWhileItIsSentOn() {
        send(peer(1), "a");
        completeDials();
        now += MailPool.IDLE_NANOS - 1;
        send(peer(1), "b");
        now = pool.nextWakeNanos();
        pool.tick(now);

        assertThat(open).isEmpty();
        assertThat(pool.nextWakeNanos()).isEqualTo(TreeProtocol.NEVER);
    }

    @Test
    void dialsToDeadMachinesDelayOthersByAtMostASecond() {
        for (int i = 0; i <= MailPool.DIALS_MAX; i++) {
            send(peer(i), "probe");
        }
        assertThat(dials).isEqualTo(MailPool.DIALS_MAX);

        now += SECOND;
        pool.tick(now);

        assertThat(dials).isEqualTo(MailPool.DIALS_MAX + 1);
    }

    @Test
    void anUnreachablePeerIsDialledEverMoreRarelyUntilItRestarts() {
        for (int i = 0; i < 6000; i++) {
            now += SECOND / 100;
            send(peer(1), "heartbeat");
            failDials();
        }
        assertThat(dials).as("dials in a minute").isBetween(10, 20);

        int before = dials;
        send(NodeId.edge("p1", 2, "host:1"), "to the new incarnation");
        assertThat(dials).isEqualTo(before + 1);
    }

    @Test
    void aNodeThatManyDialRefusesTheExcessAndCanStillSend() {
        int accepted = 0;
        for (int i = 0; i < 1000; i++) {
            accepted += accept(peer(i)).isPresent() ? 1 : 0;
        }
        send(peer(2000), "own");
        completeDials();

        assertThat(accepted).isEqualTo(LIMIT - MailPool.OUTBOUND_RESERVE);
        assertThat(written).containsExactly("p2000:own");
    }

    @Test
    void aCoreNodeIsAdmittedAlthoughEdgeNodesUseAllLinksRegularly() {
        for (int i = 0; i < LIMIT - MailPool.OUTBOUND_RESERVE; i++) {
            int link = accept(peer(i)).orElseThrow();
            for (int message = 0; message < 10; message++) {
                pool.received(now, link);
            }
        }
        now += SECOND;

        assertThat(accept(peer(100))).isEmpty();
        assertThat(accept(new NodeId("core", 1, "core:7350"))).isPresent();
    }

    @Test
    void newcomersDoNotEvictALinkInRegularUse() {
        int regular = accept(peer(0)).orElseThrow();
        for (int i = 0; i < 10; i++) {
            pool.received(now, regular);
        }
        for (int i = 1; i < 200; i++) {
            now += SECOND / 20;
            assertThat(accept(peer(i))).isPresent();
        }

        assertThat(open).containsKey(regular);
    }

    @Test
    void aPeerThatHasDialledTwiceIsAnsweredOnTheLinkThatItUses() {
        int first = accept(peer(1)).orElseThrow();
        int second = accept(peer(1)).orElseThrow();
        assertThat(open).containsOnlyKeys(first, second);

        open.put(first, peer(99));
        pool.received(now, second);
        send(peer(1), "response");

        assertThat(written).containsExactly("p1:response");
    }

    @Test
    void aRestartedPeerReplacesItsStaleLink() {
        send(peer(1), "a");
        completeDials();
        NodeId restarted = NodeId.edge("p1", 2, "host:1");
        int link = accept(restarted).orElseThrow();

        assertThat(open).containsOnlyKeys(link);
    }

    @Test
    void theBoundHoldsAndNothingIsDuplicatedOrLeakedUnderRandomLoad() {
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < 20_000; i++) {
            now += random.nextLong(SECOND / 20);
            NodeId peer = peer(random.nextInt(100));
            switch (random.nextInt(8)) {
                case 0 -> accept(peer);
                case 1 -> completeDials();
                case 2 -> failDials();
                case 3 -> open.keySet().stream().findFirst().ifPresent(link -> pool.received(now, link));
                case 4 -> pool.tick(now);
                default -> send(peer, "m" + i);
            }
            assertThat(open.size() + dialling.size()).isEqualTo(pool.size()).isLessThanOrEqualTo(LIMIT);
        }
        assertThat(written).hasSizeGreaterThan(1000).doesNotHaveDuplicates();

        while (pool.nextWakeNanos() != TreeProtocol.NEVER || !dialling.isEmpty()) {
            now += SECOND;
            failDials();
            pool.tick(now);
        }
        assertThat(pool.size()).isZero();
    }

    private static NodeId peer(int number) {
        return NodeId.edge("p" + number, 1, "host:" + number);
    }

    private void send(NodeId to, String message) {
        pool.send(now, to, () -> Optional.of(to.displayAddress()), message);
    }

    private OptionalInt accept(NodeId peer) {
        OptionalInt link = pool.offered(now, peer);
        link.ifPresent(number -> {
            open.put(number, peer);
            pool.opened(now, number, peer);
        });
        return link;
    }

    private void completeDials() {
        for (int link : List.copyOf(dialling.keySet())) {
            NodeId peer = dialling.remove(link);
            open.put(link, peer);
            pool.opened(now, link, peer);
        }
    }

    private void failDials() {
        for (int link : List.copyOf(dialling.keySet())) {
            dialling.remove(link);
            pool.closed(now, link);
        }
    }
}
