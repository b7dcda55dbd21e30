package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files, downloads and topics from and to members that only dial out. A dial to one of them fails the run. */
@Tag("long")
class OutboundTransferSimulationTest {
    private static final int CHUNK = 64 * 1024;
    private static final long FILE = 96L * CHUNK;
    private static final double COPY_SECONDS = FILE * 8.0 / OutboundGroup.UPLINK;
    private static final String KEY = "sha256:content";

    static LongStream seeds() {
        return SimGroups.seeds(4);
    }

    private static OutboundGroup group(long seed, int reachable, int outbound) {
        return group(seed, reachable, outbound, SimGroups.settings(4));
    }

    /** Without the cap, the source would help the few relays, whose uplinks are the bottleneck. */
    private static OutboundGroup cappedGroup(long seed, int reachable, int outbound) {
        Config config =
                ConfigFactory.parseString("banyan.bulk.max-source-copies = 1").withFallback(ConfigFactory.load());
        return group(seed, reachable, outbound, SimGroupSettings.from(Section.at(config, "banyan"), 4));
    }

    private static OutboundGroup group(long seed, int reachable, int outbound, SimGroupSettings settings) {
        OutboundGroup members =
                new OutboundGroup(seed, reachable, outbound, OutboundTransferSimulationTest.class, settings).formTree();
        members.limitUplinks();
        return members;
    }

    /** A transfer, and the members that are to get it unless they die. */
    private record Sent(OutboundGroup members, int source, TransferId id, List<Integer> recipients) {
        static Sent toAll(OutboundGroup members, int source, long bytes, int stripes) {
            List<Integer> others = members.group.alive().stream()
                    .map(SimNode::index)
                    .filter(i -> i != source)
                    .toList();
            return new Sent(members, source, members.group.send(source, bytes, CHUNK, stripes), others);
        }

        static Sent to(OutboundGroup members, int source, List<Integer> recipients) {
            RecipientSet names = new RecipientSet(
                    recipients.stream().map(i -> members.node(i).id().name()).toList());
            int stripes = Math.min(4, recipients.size());
            return new Sent(members, source, members.group.send(source, FILE, CHUNK, stripes, names), recipients);
        }

        /** Returns the time that it took, in multiples of the time of one copy. */
        double await() {
            double seconds = members.await(
                    "all have the file",
                    () -> recipients.stream()
                            .flatMap(index -> members.group.node(index).stream())
                            .allMatch(node -> node.transfers()
                                    .transfer(id)
                                    .filter(transfer -> transfer.core().memberState() instanceof MemberState.Verified)
                                    .isPresent()),
                    Duration.ofSeconds(60));
            return seconds / COPY_SECONDS;
        }

        double copies() {
            return members.node(source)
                            .transfers()
                            .transfer(id)
                            .orElseThrow()
                            .core()
                            .stats()
                            .sentBytes()
                    / (double) FILE;
        }

        TransferOutcome outcome() {
            SimTransfers transfers = members.node(source).transfers();
            members.await(
                    "the source has all results",
                    () -> transfers.outcome(id).orElseThrow().complete(),
                    Duration.ofSeconds(60));
            return transfers.outcome(id).orElseThrow();
        }

        void assertCutOff(List<Integer> expected) {
            assertThat(outcome().unverified())
                    .as(members.rerun())
                    .allMatch(entry -> entry.state() instanceof MemberState.Failed failed
                            && failed.reason().contains("open the link ports"))
                    .map(entry -> SimNames.index(entry.node()))
                    .containsExactlyInAnyOrderElementsOf(expected);
        }

        /** A member that takes chunks from the source. */
        int firstRelay() {
            return members.group.alive().stream()
                    .filter(node -> node.id().isDialable()
                            && node.transfers().transfer(id).isPresent())
                    .findFirst()
                    .orElseThrow()
                    .index();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void threeRelaysShareTheWorkOfFiftyAndTheSourceSendsOneCopy(long seed) {
        OutboundGroup members = cappedGroup(seed, 3, 50);

        Sent sent = Sent.toAll(members, 3, FILE, 4);

        assertThat(sent.await()).as(members.rerun()).isLessThan(1.25 * 51 / 3);
        assertThat(sent.copies()).as(members.rerun()).isLessThanOrEqualTo(1.1);
        assertThat(sent.outcome().verified()).hasSize(52);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLargeGroupGetsAFileInLittleMoreThanTheTimeOfOneCopy(long seed) {
        OutboundGroup members = group(seed, 60, 4);

        Sent sent = Sent.toAll(members, 60, FILE, 4);

        assertThat(sent.await()).as(members.rerun()).isLessThan(2);
        assertThat(sent.copies()).as(members.rerun()).isLessThanOrEqualTo(1.1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allGetTheFileWhenTheParentOfTheSourceDies(long seed) {
        OutboundGroup members = group(seed, seed % 2 == 0 ? 3 : 20, 20);
        int source = members.outbound().get(0);
        Sent striped = Sent.toAll(members, source, FILE, 4);
        Sent small = Sent.toAll(members, source, 4 * CHUNK, 1);
        members.simulation.runFor(Duration.ofMillis(members.random.nextInt(400)));

        members.group.crash(members.parentOf(source));

        striped.await();
        small.await();
        assertThat(striped.copies()).as(members.rerun()).isLessThanOrEqualTo(2);
        assertThat(striped.outcome().verified())
                .as(members.rerun())
                .hasSize(striped.recipients().size() - 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void extraRelaysCarryAFileBetweenThemAndAreNotCounted(long seed) {
        OutboundGroup members = cappedGroup(seed, 5, 40);
        List<Integer> recipients = members.outbound().subList(1, seed % 2 == 0 ? 2 : 40);

        Sent sent = Sent.to(members, 5, recipients);

        sent.await();
        assertThat(sent.copies()).as(members.rerun()).isLessThanOrEqualTo(1.1);
        assertThat(sent.outcome().membersCount()).isEqualTo(recipients.size());
        assertThat(sent.outcome().verified().stream().map(SimNames::index))
                .containsExactlyInAnyOrderElementsOf(recipients);
    }

    /** Eight reachable members, two that only dial out, and member 10, whose link port is blocked. */
    private static OutboundGroup groupWithBlockedMember(long seed) {
        OutboundGroup members = group(seed, 8, 2);
        var _ = members.group.joinUnreachable(10, 0);
        members.awaitOneTree(Duration.ofSeconds(60));
        return members;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSendToMembersThatCannotConnectToItsSourceIsRelayed(long seed) {
        OutboundGroup members = groupWithBlockedMember(seed);
        Sent.to(members, 10, List.of(8, 9)).await();
    }

    /** Returns the edge nodes that accept connections and have no children, so that no tree link connects two of them. */
    private static List<Integer> leaves(OutboundGroup members) {
        List<NodeId> parents = members.group.alive().stream()
                .flatMap(node -> node.attachment().parent().stream())
                .toList();
        return members.group.alive().stream()
                .filter(node -> node.id().isEdge() && node.id().isDialable() && !parents.contains(node.id()))
                .map(SimNode::index)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void recipientsBehindAFirewallAreReachedAlongTheTreeAndTheNextSendDoesNotWait(long seed) {
        OutboundGroup members = group(seed, 20, 0);
        List<Integer> leaves = leaves(members);
        members.simulation.partition(leaves.subList(0, 1), leaves.subList(1, 2));
        Sent.to(members, leaves.get(0), leaves.subList(1, 2)).await();
        assertThat(members.node(leaves.get(1)).group().unreachablePeers(members.simulation.nowNanos()))
                .containsExactly(members.node(leaves.get(0)).id());

        long beganNanos = members.simulation.nowNanos();
        Sent.to(members, leaves.get(0), leaves.subList(1, 2)).await();
        assertThat(Duration.ofNanos(members.simulation.nowNanos() - beganNanos))
                .as(members.rerun())
                .isLessThan(Duration.ofMillis(2900));
    }

    /** Twenty members. A firewall admits no new connection from or to those in the set, but keeps their tree links. */
    private static OutboundGroup groupWithFirewall(long seed, Set<Integer> blocked) {
        OutboundGroup members = new OutboundGroup(seed, 20, 0, OutboundTransferSimulationTest.class);
        members.group.setReachability((from, to) -> !blocked.contains(from) && !blocked.contains(to));
        members.formTree().limitUplinks();
        return members;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void onlyRecipientsThatCanOpenNoLinkFailAndTheyCatchUpWhenTheyCan(long seed) {
        Set<Integer> firewall = new TreeSet<>();
        OutboundGroup members = groupWithFirewall(seed, firewall);
        List<Integer> leaves = leaves(members);
        List<Integer> blocked = leaves.subList(3, seed % 2 == 0 ? 4 : 6);
        firewall.addAll(blocked);
        Sent sent = Sent.to(members, leaves.get(0), leaves.subList(1, 3 + blocked.size()));

        members.simulation.runFor(Duration.ofSeconds(60));

        sent.assertCutOff(blocked);
        firewall.clear();
        sent.await();
        members.await(
                "the source has withdrawn the failures",
                () -> sent.outcome().unverified().isEmpty(),
                Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRecipientWithAFullDiskDoesNotKeepTheSendWaitingForABlockedOne(long seed) {
        Set<Integer> firewall = new TreeSet<>();
        OutboundGroup members = groupWithFirewall(seed, firewall);
        List<Integer> leaves = leaves(members);
        members.node(leaves.get(1)).transfers().disk().setFreeBytes(0);
        firewall.add(leaves.get(2));
        Sent sent = Sent.to(members, leaves.get(0), leaves.subList(1, 3));

        members.simulation.runFor(Duration.ofSeconds(60));

        assertThat(sent.outcome().unverified())
                .as(members.rerun())
                .hasSize(2)
                .allMatch(entry -> entry.state() instanceof MemberState.Failed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSendIsRelayedIfASourceThatOnlyDialsOutCannotConnectToItsRecipient(long seed) {
        OutboundGroup members = groupWithBlockedMember(seed);
        Sent.to(members, 8, List.of(10)).await();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noRecipientFailsBecauseTheSourceWasPaused(long seed) {
        OutboundGroup members = group(seed, 8, 2);
        Sent sent = Sent.to(members, 7, List.of(5, 6, 8));
        members.simulation.runFor(Duration.ofMillis(200));

        members.simulation.freeze(7);
        members.simulation.runFor(Duration.ofSeconds(90));
        members.simulation.thaw(7);

        assertThat(sent.outcome().unverified()).as(members.rerun()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aBlockedSourceReachesTheRecipientsThroughItsParentIfThatIsOneOfThem(long seed) {
        OutboundGroup members = groupWithBlockedMember(seed);
        int parent = members.parentOf(10);

        Sent.to(members, 10, List.of(parent, (parent + 3) % 8, (parent + 5) % 8))
                .await();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aBlockedRecipientDoesNotCutOffTheOthers(long seed) {
        Sent.to(groupWithBlockedMember(seed), 4, List.of(5, 6, 8, 10)).await();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anExtraRelayThatDiesOrFreezesIsReplaced(long seed) {
        OutboundGroup members = group(seed, 4, 10);
        Sent sent = Sent.to(members, 4, members.outbound().subList(1, 4));
        members.simulation.runFor(Duration.ofMillis(100 + members.random.nextInt(1000)));

        if (seed % 2 == 0) {
            members.simulation.freeze(sent.firstRelay());
        } else {
            members.group.crash(sent.firstRelay());
        }

        sent.await();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void relaysThatCannotStoreTheFileStillPassItOn(long seed) {
        OutboundGroup members = group(seed, 3, 12);
        IntStream.range(0, 3)
                .forEach(index -> members.node(index).transfers().disk().setFreeBytes(0));
        List<Integer> recipients = members.outbound().subList(1, 12);

        new Sent(members, 3, members.group.send(3, FILE, CHUNK, 4), recipients).await();
        Sent.to(members, 3, recipients).await();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyShareOneDownloadAlsoWithThoseThatAskLater(long seed) {
        OutboundGroup members = group(seed, 3, 20);
        members.group.origin().configure(FILE, CHUNK, 2_000_000);
        int first = seed % 2 == 0 ? 0 : 3;
        members.group.requestContent(first, KEY);

        for (int client : members.outbound()) {
            members.simulation.runFor(Duration.ofMillis(members.random.nextInt(600)));
            members.group.requestContent(client, KEY);
        }

        members.await(
                "all have the content",
                () -> members.outbound().stream()
                        .allMatch(client ->
                                Workloads.of(members.node(client)).fetches().isCached(KEY)),
                Duration.ofSeconds(30));
        assertThat(members.group.origin().sentBytes()).as(members.rerun()).isEqualTo(FILE);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aTopicLosesNoMessageWhenTheParentOfThePublisherDies(long seed) {
        OutboundGroup members = group(seed, 3, 50);
        members.outbound()
                .forEach(index -> members.group.subscribe(index, 1, "news", StartAt.LATEST, SlowPolicy.DEMOTE));
        members.simulation.runFor(Duration.ofSeconds(2));
        StreamId stream = members.group.openPublisher(3, "news", 1);

        for (int step = 0; step < 20; step++) {
            members.group.publish(stream, 5, 200, false);
            members.simulation.runFor(Duration.ofMillis(20));
            if (step == 10) {
                members.group.crash(members.parentOf(3));
            }
        }
        members.simulation.runFor(Duration.ofSeconds(5));

        for (int index : members.outbound()) {
            SimSubscriber.StreamProgress reading = Workloads.of(members.node(index))
                    .live()
                    .subscriber(1)
                    .orElseThrow()
                    .progressByStream()
                    .get(stream);
            assertThat(reading.lastNumber()).as(members.rerun()).isEqualTo(100);
            assertThat(reading.gaps()).as(members.rerun()).isEmpty();
        }
    }
}
