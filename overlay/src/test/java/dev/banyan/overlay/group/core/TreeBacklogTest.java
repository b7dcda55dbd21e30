package dev.banyan.overlay.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.NeighboursOnly;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferLimit;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TreeBacklogTest {
    private static final int MEMBERS = 2000;
    private static final int SEATS_PER_PART = 200;
    private static final int UNSENT_LIMIT = 128 * 1024;
    private static final int BYTES_PER_MILLI = 10_000_000 / 8 / 1000;
    private static final NodeId SOURCE = Fixtures.node("m0");
    private static final NodeId RELAY = Fixtures.node("m1");
    private static final NodeId CHILD = Fixtures.node("m1999");
    private static final CborCodec<TransferMessage> CODEC = TransferSchema.codec(1 << 20);
    private static final List<StripePlan.Seat> SEATS = IntStream.range(0, MEMBERS)
            .mapToObj(i -> new StripePlan.Seat(
                    Fixtures.node("m" + i),
                    "10.0.0.1:" + (10_000 + i),
                    Collections.nCopies(4, i == 0 ? StripePlan.NO_PARENT : (i - 1) / 4),
                    Optional.empty()))
            .toList();

    private final SlowLink link = new SlowLink();
    private final TreeBacklog backlog = new TreeBacklog(link);
    private final TransferCoordinator relay = coordinator(RELAY);
    private long nowNanos;

    /** Sends 10 Mbit/s. */
    private static final class SlowLink implements TreeBacklog.Wire {
        final List<Object> written = new ArrayList<>();
        long unsentBytes;
        long unsentBytesMax;
        long totalBytes;

        @Override
        public boolean isWritable() {
            return unsentBytes < UNSENT_LIMIT;
        }

        @Override
        public void write(TransferMessage message) {
            written.add(message);
            int bytes = CODEC.encode(message).length;
            totalBytes += bytes;
            unsentBytes += bytes;
            unsentBytesMax = Math.max(unsentBytesMax, unsentBytes);
        }

        @Override
        public void write(StateMessage message) {
            written.add(message);
        }
    }

    private static TransferCoordinator coordinator(NodeId node) {
        return new TransferCoordinator(Fixtures.member(node), Fixtures.directorySettings(), new NeighboursOnly());
    }

    private static TransferId id(int number) {
        return new TransferId(SOURCE.name(), SOURCE.incarnation(), number);
    }

    private static TransferMessage.Announce announce(int number) {
        TransferHeader header = new TransferHeader(
                id(number),
                SOURCE,
                "file " + number,
                1 << 30,
                FileMetadata.UNKNOWN,
                1 << 20,
                4,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        return new TransferMessage.Announce(
                header, false, true, TransferLimit.NONE, Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static TransferMessage.Plan part(int number, long epoch, int index) {
        int first = index * SEATS_PER_PART;
        return new TransferMessage.Plan(
                id(number), epoch, SOURCE, first, MEMBERS, SEATS.subList(first, first + SEATS_PER_PART));
    }

    private void run(List<CoordinatorEffect> effects) {
        for (CoordinatorEffect effect : effects) {
            if (effect instanceof CoordinatorEffect.SendMessage send
                    && send.peer().equals(CHILD)) {
                backlog.send(send.message());
            }
        }
    }

    private void relayReceives(int number, int fromPart, int toPart) {
        if (fromPart == 0) {
            run(relay.messageReceived(nowNanos, SOURCE, announce(number)));
        }
        IntStream.range(fromPart, toPart)
                .forEach(i -> run(relay.messageReceived(nowNanos, SOURCE, part(number, 1, i))));
    }

    private void drain() {
        do {
            nowNanos += 10 * Fixtures.MILLI;
            run(relay.tick(nowNanos));
            link.unsentBytes = Math.max(0, link.unsentBytes - 10 * BYTES_PER_MILLI);
            backlog.resume();
        } while (link.unsentBytes > 0);
    }

    /** The number of plans that the child can put together from what was written. */
    private long plansAtChild() {
        TransferCoordinator child = coordinator(CHILD);
        child.neighbourUp(nowNanos, RELAY, LinkRole.PARENT);
        return link.written.stream()
                .flatMap(message -> child.messageReceived(nowNanos, RELAY, (TransferMessage) message).stream())
                .filter(CoordinatorEffect.SetPlannedParents.class::isInstance)
                .count();
    }

    @Test
    void theResponsesOfALargeSubtreeWaitForAFullLinkInOrder() {
        StateMessage.Answer answer =
                new StateMessage.Answer("m", Optional.of(new Value(new byte[16 << 10])), Optional.empty());
        List<StateMessage> responses = IntStream.range(0, 1000)
                .<StateMessage>mapToObj(i -> new StateMessage.Answers(i, 0, List.of(answer), false))
                .toList();
        link.unsentBytes = UNSENT_LIMIT;

        responses.forEach(backlog::send);
        assertThat(link.written).hasSizeBetween(1, TreeBacklog.RESPONSE_OVERFILL_BYTES / (16 << 10));

        link.unsentBytes = 0;
        backlog.resume();
        assertThat(link.written).isEqualTo(responses);
    }

    @Test
    @Tag("long")
    void aMemberBehindASlowLinkGetsThePlansOfAllKeptTransfersWithoutOverflowingIt() {
        relay.neighbourUp(0, SOURCE, LinkRole.PARENT);
        IntStream.rangeClosed(1, 16).forEach(number -> relayReceives(number, 0, 10));
        run(relay.neighbourUp(0, CHILD, LinkRole.CHILD));
        // These are passed on as fast as the relay's own parent sends them.
        IntStream.rangeClosed(17, 32).forEach(number -> relayReceives(number, 0, 10));
        drain();

        assertThat(plansAtChild()).isEqualTo(32);
        assertThat(link.totalBytes).as("more than a link may buffer").isGreaterThan(2 << 20);
        assertThat(link.unsentBytesMax / BYTES_PER_MILLI)
                .as("delay of a heartbeat in ms")
                .isLessThan(150);
    }

    @Test
    void aMemberThatAttachesWhileAPlanArrivesGetsAllOfIt() {
        relay.neighbourUp(0, SOURCE, LinkRole.PARENT);
        relayReceives(1, 0, 4);
        run(relay.neighbourUp(0, CHILD, LinkRole.CHILD));
        relayReceives(1, 4, 10);
        drain();
        assertThat(plansAtChild()).isEqualTo(1);
    }

    @Test
    void onlyAnnouncementsHoldUpOtherMessagesAndPlansGoLast() {
        StateMessage before = new StateMessage.Whole(1);
        StateMessage after = new StateMessage.Whole(2);
        link.unsentBytes = UNSENT_LIMIT;
        backlog.send(part(1, 1, 0));
        backlog.send(before);
        backlog.send(announce(2));
        backlog.send(part(2, 1, 0));
        backlog.send(after);
        assertThat(link.written).containsExactly(before);
        drain();
        assertThat(link.written).containsExactly(before, announce(2), after, part(2, 1, 0), part(1, 1, 0));
    }

    @Test
    void dropsPlansThatAreReplacedOrWhoseTransferHasEnded() {
        TransferMessage ended = new TransferMessage.Ended(id(2), "finished", false);
        link.unsentBytes = UNSENT_LIMIT;
        List.of(part(1, 1, 0), part(2, 1, 0), part(1, 2, 0), part(1, 1, 1), part(1, 2, 0), ended)
                .forEach(backlog::send);
        drain();
        assertThat(link.written).containsExactly(ended, part(1, 2, 0));
    }

    @Test
    void isBoundedWhenThePeerDoesNotRead() {
        link.unsentBytes = UNSENT_LIMIT;
        IntStream.rangeClosed(1, TreeBacklog.PLANS_MAX + 1).forEach(number -> backlog.send(part(number, 1, 0)));
        backlog.send(announce(1));
        IntStream.range(0, TreeBacklog.MESSAGES_MAX).forEach(i -> backlog.send(new StateMessage.Whole(i + 1)));
        assertThat(link.written).containsExactly(announce(1));
        backlog.flush();
        assertThat(link.written).hasSize(TreeBacklog.MESSAGES_MAX + 1);
        assertThat(backlog.isEmpty()).isTrue();
    }
}
