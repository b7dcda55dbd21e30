package dev.banyan.overlay.files.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.NeighboursOnly;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.ClockMark;
import dev.banyan.overlay.files.release.core.FileOrder;
import dev.banyan.overlay.files.release.core.ReleaseClock;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends of one name on a chain of members whose clocks are hours apart and jump. Messages and commits interleave at random.
 */
@Tag("long")
class SendOrderSimulationTest {
    private static final int MEMBERS = 4;
    private static final int SEEDS = 200;
    private static final long EPOCH_MILLIS = 1_800_000_000_000L;
    private static final long SKEW_MILLIS = Duration.ofHours(6).toMillis();

    @Test
    @Tag("smoke")
    void simultaneousSendsLeaveOneVersion() {
        forEachSeed(chain -> {
            List<TransferHeader> sent = List.of(chain.send(0), chain.send(1), chain.send(MEMBERS - 1));
            chain.assertAllHave(highest(sent));
        });
    }

    @Test
    void bothSidesOfAPartitionAgreeAndASendAfterItWins() {
        forEachSeed(chain -> {
            int link = chain.random.nextInt(MEMBERS - 1);
            chain.cut(link);
            List<TransferHeader> sent = List.of(chain.send(link), chain.send(MEMBERS - 1));
            chain.run(chain.random.nextInt(30));
            chain.connect(link);
            chain.assertAllHave(highest(sent));

            chain.assertAllHave(chain.send(chain.random.nextInt(MEMBERS)));
        });
    }

    @Test
    void aSendWinsOverThoseThatItsSourceHasHeardOfAlsoAfterARestart() {
        forEachSeed(chain -> {
            TransferHeader last = chain.send(0);
            for (int round = 0; round < 5; round++) {
                int source = chain.random.nextInt(MEMBERS);
                if (chain.random.nextBoolean()) {
                    chain.assertAllHave(last);
                    chain.restart(source);
                }
                chain.runUntilHeard(source, last);
                last = chain.send(source);
            }
            chain.assertAllHave(last);
        });
    }

    @Test
    void aSourceThatRestartsInIsolationStillReplacesItsOwnFile() {
        forEachSeed(chain -> {
            chain.assertAllHave(chain.send(0));
            chain.restart(0);
            chain.cut(0);
            TransferHeader again = chain.send(0);
            chain.connect(0);
            chain.assertAllHave(again);
        });
    }

    @Test
    void aSourceThatRestartsInIsolationReplacesTheFileThatItHasReceived() {
        forEachSeed(chain -> {
            chain.assertAllHave(chain.send(0));
            chain.assertAllHave(chain.send(MEMBERS - 1));
            chain.restart(0);
            chain.cut(0);
            TransferHeader last = chain.send(0);
            chain.connect(0);
            chain.assertAllHave(last);
        });
    }

    private static TransferHeader highest(List<TransferHeader> sent) {
        return sent.stream()
                .reduce((one, other) -> other.wasSentAfter(one) ? other : one)
                .orElseThrow();
    }

    private static void forEachSeed(Consumer<Chain> scenario) {
        IntStream.range(0, SEEDS).forEach(seed -> scenario.accept(new Chain(seed)));
    }

    /** One incarnation of a member. Its outcomes, its file and its clock mark outlast it. */
    private static final class Node {
        final NodeId id;
        final TransferCoordinator coordinator;
        final ReleaseClock clock = new ReleaseClock();
        final List<TransferId> heard = new ArrayList<>();
        final List<FileOrder.Key> receiving = new ArrayList<>();
        final Deque<TransferMessage> fromParent = new ArrayDeque<>();
        final Deque<TransferMessage> fromChild = new ArrayDeque<>();
        FileOrder order = new FileOrder(100);
        String file = "";
        ClockMark mark = ClockMark.NONE;

        Node(int index, long incarnation) {
            id = new NodeId("n" + index, incarnation, "n" + index + ":1");
            coordinator =
                    new TransferCoordinator(Fixtures.member(id), Fixtures.directorySettings(), new NeighboursOnly());
        }

        void storeClock(long wallMillis) {
            if (!mark.covers(clock.latestMillis(), wallMillis)) {
                mark = ClockMark.of(clock.latestMillis(), wallMillis);
            }
        }
    }

    /** Link {@code i} joins member {@code i} and its child {@code i + 1}. No offer expires. */
    private static final class Chain {
        final SplittableRandom random;
        private final int seed;
        private final List<Node> nodes = new ArrayList<>();
        private long sends;

        Chain(int seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            IntStream.range(0, MEMBERS).forEach(index -> nodes.add(new Node(index, 1)));
            IntStream.range(0, MEMBERS - 1).forEach(this::connect);
        }

        void connect(int link) {
            Node parent = nodes.get(link);
            Node child = nodes.get(link + 1);
            apply(link, parent.coordinator.neighbourUp(0, child.id, LinkRole.CHILD));
            apply(link + 1, child.coordinator.neighbourUp(0, parent.id, LinkRole.PARENT));
        }

        void cut(int link) {
            Node parent = nodes.get(link);
            Node child = nodes.get(link + 1);
            apply(link, parent.coordinator.neighbourDown(0, child.id));
            apply(link + 1, child.coordinator.neighbourDown(0, parent.id));
            parent.fromChild.clear();
            child.fromParent.clear();
        }

        void restart(int index) {
            int[] links = IntStream.of(index - 1, index)
                    .filter(link -> link >= 0 && link < MEMBERS - 1)
                    .toArray();
            IntStream.of(links).forEach(this::cut);
            Node before = nodes.get(index);
            before.heard.forEach(id -> before.order.recordOfferEnded(key(id)));
            Node after = new Node(index, before.id.incarnation() + 1);
            after.order = before.order;
            after.file = before.file;
            after.mark = before.mark;
            long wallMillis = wallMillis();
            after.clock.observe(after.mark.resumeMillis(wallMillis), wallMillis);
            nodes.set(index, after);
            IntStream.of(links).forEach(this::connect);
        }

        TransferHeader send(int index) {
            Node node = nodes.get(index);
            TransferHeader header = new TransferHeader(
                    new TransferId(node.id.name(), node.id.incarnation(), ++sends),
                    node.id,
                    "app",
                    1,
                    FileMetadata.UNKNOWN,
                    Fixtures.CHUNK,
                    1,
                    RecipientSet.ALL,
                    new TransferKind.File(node.clock.next(wallMillis())));
            node.storeClock(wallMillis());
            node.heard.add(header.id());
            apply(index, node.coordinator.send(0, header, 0, Optional.empty()));
            return header;
        }

        private long wallMillis() {
            return EPOCH_MILLIS + random.nextLong(-SKEW_MILLIS, SKEW_MILLIS);
        }

        private static FileOrder.Key key(TransferId id) {
            return new FileOrder.Key(id.toString(), "app");
        }

        private void apply(int index, List<CoordinatorEffect> effects) {
            Node node = nodes.get(index);
            for (CoordinatorEffect effect : effects) {
                if (effect instanceof CoordinatorEffect.SendMessage send) {
                    boolean up = send.peer().name().compareTo(node.id.name()) < 0;
                    (up ? nodes.get(index - 1).fromChild : nodes.get(index + 1).fromParent).add(send.message());
                } else if (effect instanceof CoordinatorEffect.Start start
                        && !start.header().source().name().equals(node.id.name())) {
                    FileOrder.Key key = key(start.header().id());
                    node.order.recordAnnouncement(
                            key, "group", start.header().stamp().millis());
                    node.receiving.add(key);
                } else if (effect instanceof CoordinatorEffect.End end) {
                    node.order.recordOfferEnded(key(end.id()));
                    node.receiving.remove(key(end.id()));
                }
            }
        }

        private void deliver(int index, int from, TransferMessage message) {
            Node node = nodes.get(index);
            if (message instanceof TransferMessage.Announce announce) {
                node.clock.observe(announce.header().stamp().millis(), wallMillis());
                node.storeClock(wallMillis());
                node.heard.add(announce.header().id());
            }
            apply(index, node.coordinator.messageReceived(0, nodes.get(from).id, message));
        }

        private void commit(Node node) {
            FileOrder.Key key = node.receiving.remove(random.nextInt(node.receiving.size()));
            if (node.order.outcome(key).isEmpty()) {
                node.order.record(key, new FileOrder.Outcome("", ""));
                node.file = key.transfer();
            }
        }

        /** Delivers one message or commits one file; false if there is nothing to do. */
        private boolean step() {
            List<Runnable> steps = new ArrayList<>();
            IntStream.range(0, MEMBERS).forEach(index -> {
                Node node = nodes.get(index);
                if (!node.fromParent.isEmpty()) {
                    steps.add(() -> deliver(index, index - 1, node.fromParent.remove()));
                }
                if (!node.fromChild.isEmpty()) {
                    steps.add(() -> deliver(index, index + 1, node.fromChild.remove()));
                }
                if (!node.receiving.isEmpty()) {
                    steps.add(() -> commit(node));
                }
            });
            if (!steps.isEmpty()) {
                steps.get(random.nextInt(steps.size())).run();
            }
            return !steps.isEmpty();
        }

        void run(int steps) {
            IntStream.range(0, steps).forEach(_ -> step());
        }

        void runUntilHeard(int index, TransferHeader header) {
            while (!nodes.get(index).heard.contains(header.id())) {
                assertThat(step()).as("seed=%d: %s arrives", seed, header.id()).isTrue();
            }
        }

        /** Runs to the end, and asserts that all members but its source have the file. */
        void assertAllHave(TransferHeader header) {
            for (int steps = 0; step(); steps++) {
                assertThat(steps).as("seed=%d: steps", seed).isLessThan(10_000);
            }
            assertThat(nodes.stream()
                            .filter(node -> !node.id.name().equals(header.id().source()))
                            .map(node -> node.file))
                    .as("seed=%d", seed)
                    .containsOnly(header.id().toString());
        }
    }
}
