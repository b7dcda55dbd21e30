package dev.banyan.overlay.group.records.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.Cases;
import dev.banyan.tree.protocol.TreeProtocol;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the shipped cores on links that deliver in a seeded random order, break and come back. */
class RecordSimulationTest {
    private static final int[] SEEDS = Cases.seeds(200);
    private static final String AUTHORITY = RecordId.CA_PREFIX + "ca";
    private static final String REVOKED = "revoked/";
    private static final byte[] SIGNED = {1};

    private static DurableRecord record(String author, String key, long sequence, String body) {
        return new DurableRecord(new RecordId(author, key), sequence, body.getBytes(StandardCharsets.UTF_8), SIGNED);
    }

    @Test
    @Tag("long")
    void allNodesConvergeThroughBrokenLinksAndRestarts() {
        for (int seed : SEEDS) {
            Network network = new Network(seed, 8);
            Map<RecordId, DurableRecord> newest = new TreeMap<>();
            for (int step = 0; step < 150; step++) {
                Node node = network.any();
                switch (network.random.nextInt(8)) {
                    case 0 -> node.restart();
                    case 1 -> node.links().forEach(network::cut);
                    case 2, 3 -> network.connect(node, network.any());
                    default -> {
                        RecordId id = new RecordId(node.name, "key-" + network.random.nextInt(50));
                        DurableRecord next = record(
                                node.name,
                                id.key(),
                                node.core.table().nextSequence(id, author -> true),
                                step % 5 == 0 ? "" : "v" + step);
                        assertThat(node.core.write(next)).isTrue();
                        newest.put(id, next);
                    }
                }
                network.run(network.random.nextInt(30));
            }
            network.settleInAChain();
            for (Node node : network.nodes) {
                assertThat(node.core.table().all()).as("seed %d", seed).containsExactlyElementsOf(newest.values());
                assertThat(node.disk).isEqualTo(newest);
            }
        }
    }

    @Test
    @Tag("long")
    void anAuthorThatFloodsAndForgesDisturbsNoOtherAuthor() {
        Network network = new Network(1, 4);
        DurableRecord honest = record("n0", "release", 7, "good");
        network.nodes.get(0).core.write(honest);
        network.settleInAChain();
        Node victim = network.nodes.get(3);
        int link = 1_000_000;
        victim.core.linkOpened(link, false);
        List<DurableRecord> attack = new ArrayList<>(List.of(
                record("evil", "0-release", Long.MAX_VALUE, ""),
                record("evil", "release", Long.MAX_VALUE, ""),
                new DurableRecord(honest.id(), Long.MAX_VALUE, new byte[0], new byte[] {0})));
        for (int i = 100_000; i > 0; i--) {
            // Descending, so that each would displace an earlier one.
            attack.add(record("evil", "k%06d".formatted(i), 1, "x"));
        }
        for (DurableRecord record : attack) {
            victim.core.received(network.nowNanos, link, new RecordMessage.Offer(List.of(record.stamp()), false));
            victim.core.received(network.nowNanos, link, new RecordMessage.Delivery(record));
        }
        DurableRecord later = record(
                "n0", "release", network.nodes.get(0).core.table().nextSequence(honest.id(), "n0"::equals), "better");
        network.nodes.get(0).core.write(later);
        network.settleInAChain();

        assertThat(later.stamp().sequence()).isEqualTo(8);
        for (Node node : network.nodes) {
            assertThat(node.core.table().winner("release", "n0"::equals)).contains(later);
            assertThat(node.core.table().recordsBy("evil")).hasSize(RecordTable.NODE_QUOTA);
            assertThat(node.core.table().digest()).isEqualTo(victim.core.table().digest());
            assertThat(node.verifications).isLessThan(200);
        }
    }

    @Test
    void aRevocationVoidsLaterRecordsEverywhereAndRestoresTheEarlierOnes() {
        for (int seed : SEEDS) {
            Network network = new Network(seed, 6);
            DurableRecord before = record("thief", "release", 1, "good");
            network.nodes.get(0).core.write(before);
            network.settleInAChain();
            Node issuer = network.nodes.get(0);
            network.nodes.get(5).core.write(record("thief", "release", Long.MAX_VALUE, "bad"));
            network.nodes.get(5).core.write(record("thief", "other", 1, "bad"));
            DurableRecord revocation =
                    record(AUTHORITY, REVOKED + "thief", 1, before.stamp().digest());
            issuer.core.write(revocation);
            issuer.review();
            network.run(Integer.MAX_VALUE);

            for (Node node : network.nodes) {
                assertThat(node.core.table().all()).as("seed %d", seed).containsExactly(revocation, before);
            }
        }
    }

    @Test
    void aPeerConfirmsARecordOnlyAfterStoringIt() {
        for (int seed : SEEDS) {
            Network network = new Network(seed, 2);
            Node sender = network.nodes.get(0);
            Node peer = network.nodes.get(1);
            DurableRecord watched = record(AUTHORITY, "a", 1, "x");
            for (int i = network.random.nextInt(3) * 40; i > 0; i--) {
                network.any().core.write(record(AUTHORITY, "k" + i, 1, "x"));
            }
            if (seed % 3 == 0) {
                peer.core.write(watched);
            }
            sender.core.write(watched);
            AtomicBoolean confirmed = new AtomicBoolean();
            sender.onHeld = which -> {
                if (which.test(watched.stamp())) {
                    assertThat(peer.disk).containsValue(watched);
                    confirmed.set(true);
                }
            };
            network.connect(sender, peer);
            while (!sender.reconciled) {
                assertThat(network.run(1)).as("seed %d makes progress", seed).isTrue();
            }
            assertThat(confirmed).as("seed %d", seed).isTrue();
            assertThat(sender.disk).containsAllEntriesOf(peer.disk);
        }
    }

    @Test
    void aPeerWithAFullDiskRelaysARecordAtOnceAndConfirmsItOnceItIsStored() {
        for (int seed : SEEDS) {
            Network network = new Network(seed, 3);
            Node sender = network.nodes.get(0);
            Node relay = network.nodes.get(1);
            Node leaf = network.nodes.get(2);
            DurableRecord watched = record(AUTHORITY, "a", 1, "x");
            AtomicBoolean confirmed = new AtomicBoolean();
            sender.onHeld = which -> confirmed.compareAndSet(false, which.test(watched.stamp()));
            relay.full = true;
            network.connect(sender, relay);
            network.connect(relay, leaf);
            network.run(network.random.nextInt(5));

            sender.core.write(watched);
            while (!leaf.disk.containsValue(watched)) {
                assertThat(network.run(1)).as("seed %d makes progress", seed).isTrue();
            }
            assertThat(network.nowNanos).isZero();
            network.run(50);
            assertThat(confirmed).as("seed %d", seed).isFalse();

            relay.disk.putAll(relay.unwritten);
            relay.unwritten.clear();
            assertThat(network.run(1_000)).as("messages are still being sent").isFalse();
            assertThat(confirmed).as("seed %d", seed).isTrue();
        }
    }

    @Test
    void equalTablesDoNotConfirmARecordThatIsNotStored() {
        for (int seed : SEEDS) {
            Network network = new Network(seed, 2);
            Node sender = network.nodes.get(0);
            Node peer = network.nodes.get(1);
            DurableRecord watched = record(AUTHORITY, "a", 1, "x");
            sender.onHeld = which -> assertThat(which.test(watched.stamp())).isFalse();
            sender.full = seed % 2 == 0;
            peer.full = true;
            sender.core.write(watched);
            peer.core.write(watched);

            network.connect(sender, peer);
            network.run(50);

            assertThat(sender.reconciled).as("seed %d", seed).isTrue();
        }
    }

    @Test
    void twoPeersThatBothFailedToStoreARecordConfirmItOnceTheyHave() {
        Network network = new Network(1, 2);
        DurableRecord watched = record(AUTHORITY, "a", 1, "x");
        AtomicBoolean confirmed = new AtomicBoolean();
        network.nodes.get(0).onHeld = which -> confirmed.compareAndSet(false, which.test(watched.stamp()));
        for (Node node : network.nodes) {
            node.full = true;
            node.core.write(watched);
        }
        network.connect(network.nodes.get(0), network.nodes.get(1));
        network.run(50);

        network.nodes.forEach(node -> node.unwritten.clear());
        network.run(1_000);

        assertThat(confirmed).isTrue();
    }

    @Test
    void anHonestAuthorIsToldWhenItsQuotaIsExhausted() {
        RecordCore core = new Network(0, 1).any().core;
        for (int i = 0; i < RecordTable.NODE_QUOTA; i++) {
            core.write(record("n0", "k" + i, 1, ""));
        }

        assertThat(core.table().nextSequence(new RecordId("n0", "k0"), author -> true))
                .isEqualTo(2);
        assertThatThrownBy(() -> core.table().nextSequence(new RecordId("n0", "a"), author -> true))
                .hasMessageContaining("quota");
    }

    /** One direction of a link. The opposite one has the negated number. */
    private record Pipe(Node from, Node to, Queue<RecordMessage> messages) {}

    private static final class Network {
        final Random random;
        final List<Node> nodes = new ArrayList<>();
        final Map<Integer, Pipe> pipes = new TreeMap<>();
        long nowNanos;
        int lastLink;

        Network(int seed, int size) {
            random = new Random(seed);
            for (int i = 0; i < size; i++) {
                nodes.add(new Node(this, "n" + i));
            }
        }

        Node any() {
            return nodes.get(random.nextInt(nodes.size()));
        }

        void connect(Node one, Node other) {
            if (one != other) {
                int link = ++lastLink;
                pipes.put(link, new Pipe(one, other, new ArrayDeque<>()));
                pipes.put(-link, new Pipe(other, one, new ArrayDeque<>()));
                one.core.linkOpened(link, false);
                other.core.linkOpened(-link, false);
            }
        }

        void cut(int link) {
            pipes.remove(link).from().core.linkClosed(link);
            pipes.remove(-link).from().core.linkClosed(-link);
        }

        /** Delivers messages and fires timers; returns false once nothing is left to do. */
        boolean run(int steps) {
            for (int step = 0; step < steps; step++) {
                List<Integer> busy = pipes.keySet().stream()
                        .filter(link -> !pipes.get(link).messages().isEmpty())
                        .toList();
                long wake = nodes.stream()
                        .mapToLong(node -> node.core.nextWakeNanos())
                        .min()
                        .orElseThrow();
                if (!busy.isEmpty()) {
                    int link = busy.get(random.nextInt(busy.size()));
                    Node to = pipes.get(link).to();
                    to.core.received(nowNanos, -link, pipes.get(link).messages().remove());
                    to.review();
                } else if (wake != TreeProtocol.NEVER) {
                    nowNanos = Math.max(nowNanos, wake);
                    nodes.forEach(node -> node.core.tick(nowNanos));
                } else {
                    return false;
                }
            }
            return true;
        }

        void settleInAChain() {
            for (int i = 1; i < nodes.size(); i++) {
                connect(nodes.get(i - 1), nodes.get(i));
            }
            assertThat(run(1_000_000)).as("messages are still being sent").isFalse();
        }
    }

    private static final class Node implements RecordCore.Actions {
        final Network network;
        final String name;
        final Map<RecordId, DurableRecord> disk = new TreeMap<>();
        final Map<RecordId, DurableRecord> unwritten = new TreeMap<>();
        final List<String> toReview = new ArrayList<>();
        RecordCore core;
        Consumer<Predicate<RecordStamp>> onHeld = which -> {};
        boolean full;
        boolean reconciled;
        int verifications;

        Node(Network network, String name) {
            this.network = network;
            this.name = name;
            restart();
        }

        List<Integer> links() {
            return network.pipes.keySet().stream()
                    .filter(link -> network.pipes.get(link).from() == this)
                    .toList();
        }

        void restart() {
            links().forEach(network::cut);
            core = new RecordCore(disk.values(), this::isValid, this);
        }

        boolean isValid(DurableRecord record) {
            verifications++;
            return Arrays.equals(record.proof(), SIGNED) && !isVoid(record);
        }

        boolean isVoid(DurableRecord record) {
            DurableRecord revocation =
                    disk.get(new RecordId(AUTHORITY, REVOKED + record.id().author()));
            return revocation != null
                    && !new String(revocation.body(), StandardCharsets.UTF_8)
                            .equals(record.stamp().digest());
        }

        void review() {
            toReview.forEach(author -> core.recheckAuthor(author, this::isVoid));
            toReview.clear();
        }

        @Override
        public void send(int link, RecordMessage message) {
            Optional.ofNullable(network.pipes.get(link))
                    .ifPresent(pipe -> pipe.messages().add(message));
        }

        @Override
        public void store(DurableRecord record) {
            (full ? unwritten : disk).put(record.id(), record);
            if (record.id().key().startsWith(REVOKED)) {
                toReview.add(record.id().key().substring(REVOKED.length()));
            }
        }

        @Override
        public Set<RecordId> unsaved() {
            return unwritten.keySet();
        }

        @Override
        public void delete(RecordId id) {
            disk.remove(id);
        }

        @Override
        public void peerHolds(int link, Predicate<RecordStamp> which) {
            onHeld.accept(which);
        }

        @Override
        public void reconciled(int link) {
            reconciled = true;
        }
    }
}
