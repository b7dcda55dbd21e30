package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.node.member.CoreFault;
import dev.banyan.overlay.node.member.GroupMember;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fault of the program ends a group at one node: the node joins it again by itself. */
@Tag("long")
class GroupFaultTest {
    private static final int FILE_BYTES = 6_000_000;
    private static final String INTERRUPTED = "which rejoins automatically; try again";

    @TempDir
    Path directory;

    private static <T> T join(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private static OverlaySettings inAChain(OverlaySettings settings) {
        return settings.with("banyan.tree.fan-out", 1).with("banyan.bulk.compare-patience", "1 minute");
    }

    private static void awaitRebuilt(Group group) {
        await("the group is built anew")
                .until(() -> group.journal().stream().anyMatch(OverlayEvent.GroupRebuilt.class::isInstance));
    }

    @Test
    void aFileThatWasUnderWayIsTakenUpWhereItWas() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), GroupFaultTest::inAChain)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            String interior = chain.get(1);
            Path file = nodes.file("payload.bin", FILE_BYTES);
            Transfer transfer = party.at("a").send(file, Nodes.SLOWLY);
            party.awaitBegun(chain.get(2), 0.1);

            CoreFault.in(party.at(interior), "as a test wants it");

            await("a part of the file that " + interior + " had")
                    .until(() -> party.at(interior).transfers().get(0).resumedBytes() > FILE_BYTES / 20);
            transfer.limit(0);
            await("the file at " + interior)
                    .until(() -> party.at(interior).transfers().get(0).state() == TransferStatus.State.COMPLETE);
            party.assertReceived(file, interior);
            assertThat(party.at(interior).transfers()).hasSize(1);
            assertThat(Nodes.results(transfer)).as("one result per name").containsOnlyKeys("b", "c");
            party.awaitTreeOf(3);
            assertThat(party.events(interior, OverlayEvent.GroupRebuilt.class))
                    .as("what a stream of events tells that began before")
                    .singleElement()
                    .satisfies(rebuilt -> assertThat(rebuilt.cause()).contains("as a test wants it"));
        }
    }

    @Test
    void theGroupThatTheApplicationHoldsTakesWhatBeginsAfterwards() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), s -> s)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            Group group = party.at("b");
            ActorSystem<?> system = nodes.node("b").system();
            Topic<String> news = group.topic("news", TopicCodec.text());
            Publisher<String> publisher = news.publisher();
            CompletionStage<Done> subscription = news.subscribe().runWith(Sink.ignore(), system);
            join(publisher.awaitSubscribers(1, SOON));
            Transfer underWay = group.send(nodes.file("first.bin", FILE_BYTES), Nodes.SLOWLY);
            party.awaitBegun("a", 0.1);

            CoreFault.in(group, "as a test wants it");

            assertThat(underWay.completion())
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining(INTERRUPTED);
            assertThat(subscription).failsWithin(SOON).withThrowableThat().withMessageContaining(INTERRUPTED);
            assertThat(publisher.publish("too late"))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining(INTERRUPTED);
            awaitRebuilt(group);
            join(group.awaitMembers(2, SOON));
            Path second = nodes.file("second.bin", 100_000);
            Nodes.assertVerified(group.send(second), "a");
            party.assertReceived(second, "a");
            Path third = nodes.file("third.bin", 100_000);
            Nodes.assertVerified(party.at("a").send(third), "b");
            party.assertReceived(third, "b");
            CompletionStage<Delivery<String>> heard = party.at("a")
                    .topic("news", TopicCodec.text())
                    .subscribe()
                    .runWith(Sink.head(), nodes.node("a").system());
            Publisher<String> again = news.publisher(PublisherOptions.defaults().withAck(Ack.ALL));
            join(again.awaitSubscribers(1, SOON));
            join(again.publish("hello"));
            assertThat(join(heard))
                    .isInstanceOfSatisfying(
                            Delivery.Message.class,
                            message -> assertThat(message.value()).isEqualTo("hello"));
            assertThat(nodes.node("b").member("g")).isSameAs(group);
        }
    }

    @Test
    void aCommandWaitsForTheRestartWhileQueriesAreAnswered() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a"), s -> s)) {
            GroupMember group = (GroupMember) nodes.party("g").at("a");
            GroupContext first = group.lifecycle().session();
            List<String> order = new CopyOnWriteArrayList<>();
            group.eventLog().addSynchronousListener(event -> {
                if (event instanceof OverlayEvent.GroupRebuilt) {
                    order.add("restart");
                }
            });

            CoreFault.in(group, "as a test wants it");
            await("the next session").until(() -> !group.lifecycle().session().equals(first));
            GroupContext next = group.lifecycle().session();
            next.enqueue(() -> order.add("command"));
            first.runOnLoop(() -> {
                throw new IllegalStateException("a task of the failed session must not fail the next one");
            });

            assertThat(group.tree()).succeedsWithin(SOON);
            await("the command").until(() -> order.contains("command"));
            assertThat(order).containsExactly("restart", "command");
            assertThat(next.host().self().incarnation())
                    .isGreaterThan(first.host().self().incarnation());
        }
    }

    @Test
    void aNodeWhoseTreeBuilderHasStoppedComesBackToo() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), s -> s)) {
            Nodes.Party party = nodes.party("g");
            OverlayNode node = nodes.node("b");

            Adapter.toClassic(node.system())
                    .actorSelection("/system/streaming.g-*/tree-builder")
                    .tell(PoisonPill.getInstance(), ActorRef.noSender());

            awaitRebuilt(party.at("b"));
            await("a place below the root").until(() -> party.tree("b").parent().equals(Optional.of("a")));
            party.awaitTreeOf(2);
        }
    }

    @Test
    void theMembersOfARootComeTogetherAgainAfterItsFault() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), s -> s)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();

            CoreFault.in(party.at("a"), "as a test wants it");

            awaitRebuilt(party.at("a"));
            party.awaitTreeOf(3);
            Path file = nodes.file("payload.bin", 100_000);
            Nodes.assertVerified(party.at("b").send(file), "a", "c");
            party.assertReceived(file, "a", "c");
        }
    }

    @Test
    void aGroupIsLeftWhileItsNodeWaitsToJoinItAgain() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), s -> s)) {
            Nodes.Party party = nodes.party("g");

            CoreFault.in(party.at("b"), "as a test wants it");
            await("another life").until(() -> !party.tree("b").attached());

            assertThat(party.at("b").leave()).succeedsWithin(SOON);
        }
    }

    @Test
    void aGroupIsLeftAndJoinedWhileItIsBuiltAnew() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), s -> s)) {
            Nodes.Party party = nodes.party("g");
            Group group = party.at("b");

            CoreFault.in(group, "as a test wants it");
            join(group.leave());

            Group joined = join(nodes.node("b").join("g"));
            assertThat(joined).isNotSameAs(group);
            join(joined.awaitMembers(2, SOON));
        }
    }

    @Test
    void aRejoinThatWasPendingWhenTheGroupWasLeftDoesNotDisturbTheNextMembership() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), s -> s)) {
            Group group = nodes.party("g").at("b");
            OverlayNode node = nodes.node("b");
            CompletableFuture<Group> joined = new CompletableFuture<>();

            // Under this lock, the automatic rejoin runs only after the new join.
            synchronized (node.joinLock) {
                assertThat(CoreFault.handled(group, "as a test wants it")).succeedsWithin(SOON);
                assertThat(group.leave()).succeedsWithin(SOON);
                node.member("g").joined().thenAccept(joined::complete);
            }

            join(join(joined).awaitMembers(2, SOON));
        }
    }
}
