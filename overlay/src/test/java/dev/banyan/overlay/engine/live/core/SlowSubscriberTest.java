package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a subscription that takes nothing does to a stream of its node, and what it is told when it reads again. */
@Tag("long")
class SlowSubscriberTest extends OneNode {
    private static final StreamId OWN = new StreamId(TOPIC, ME, 1);
    private static final long TAKEN = 1000;

    private StreamPosition end = StreamPosition.START;

    /** The root of a group publishes as fast as it may; its own subscription has taken a little. */
    private List<LiveEffect> publishesForAMinute() {
        core.rootChanged(++now, true);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE, _ -> false);
        core.creditGranted(++now, SUBSCRIPTION, TAKEN);
        core.publisherOpened(++now, OWN);
        return publishesFor(60);
    }

    private List<LiveEffect> publishesFor(int seconds) {
        return publishesForTenths(10 * seconds);
    }

    private List<LiveEffect> publishesForTenths(int tenths) {
        List<LiveEffect> effects = new ArrayList<>();
        for (int i = 0; i < tenths; i++) {
            now += SECOND / 10;
            effects.addAll(core.tick(++now));
            long room = room(OWN);
            if (room > end.offset()) {
                int bytes = (int) (room - end.offset());
                end = new StreamPosition(end.number() + 1, room);
                effects.addAll(publishes(OWN, end, bytes));
            }
        }
        return effects;
    }

    private long room(StreamId stream) {
        return Objects.requireNonNull(inside().status(stream)).creditEnd();
    }

    @ParameterizedTest
    @ValueSource(strings = {"4 MiB", "0"})
    void isWaitedForOnlyOnce(String replay) {
        core = withSettings("banyan.live.replay = " + replay);
        assertThat(only(LiveEffect.SubscriberDemoted.class, publishesForAMinute()))
                .hasSize(1);
    }

    @Test
    void hearsOfOneGapWhenItReadsAgain() {
        assertThat(only(LiveEffect.GapFound.class, publishesForAMinute())).isEmpty();

        List<LiveEffect> effects = core.creditGranted(++now, SUBSCRIPTION, TAKEN + 1);

        List<LiveEffect.GapFound> gaps = only(LiveEffect.GapFound.class, effects);
        assertThat(gaps).hasSize(1);
        assertThat(only(LiveEffect.Deliver.class, effects))
                .containsExactly(new LiveEffect.Deliver(
                        SUBSCRIPTION, OWN, gaps.get(0).resume().offset(), 1));
    }

    @Test
    void hearsOfTheGapBeforeTheEnd() {
        core = withSettings("banyan.live.replay = 0");
        publishesForAMinute();
        now += SECOND;

        List<LiveEffect> effects = core.publisherClosed(++now, OWN);

        assertThat(effects)
                .containsSubsequence(
                        new LiveEffect.GapFound(SUBSCRIPTION, OWN, end, GapReason.SLOW),
                        new LiveEffect.StreamEnded(SUBSCRIPTION, OWN, EndCause.CLOSED));
    }

    @Test
    void isWaitedForAgainWhenItHasCaughtUp() {
        publishesForAMinute();
        core.creditGranted(++now, SUBSCRIPTION, end.offset());
        assertThat(only(LiveEffect.SubscriberDemoted.class, publishesFor(60))).hasSize(1);
    }

    /** Reads so much at a time, so often. @return what it and the publisher brought about, who publishes as fast as it may */
    private List<LiveEffect> readsOn(int bytes, int everyTenths) {
        publishesForAMinute();
        List<LiveEffect> effects = new ArrayList<>();
        long granted = TAKEN;
        for (int i = 0; i < 300; i++) {
            granted += bytes;
            effects.addAll(core.creditGranted(++now, SUBSCRIPTION, granted));
            effects.addAll(publishesForTenths(everyTenths));
        }
        return effects;
    }

    @Test
    void isWaitedForAgainWhenItReadsOnSteadilyThoughItIsFarBehind() {
        List<LiveEffect> effects = readsOn(50_000, 5);
        assertThat(only(LiveEffect.GapFound.class, effects))
                .as("until it has read for a grace")
                .hasSizeBetween(1, 3);
        assertThat(only(LiveEffect.SubscriberDemoted.class, effects)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"33000, 8", "100000, 100"})
    void isWaitedForNoLongerWhileItReadsLessThanItMust(int bytes, int everyTenths) {
        List<LiveEffect> effects = readsOn(bytes, everyTenths);
        assertThat(only(LiveEffect.SubscriberDemoted.class, effects)).isEmpty();
    }

    @Test
    void isNotAmongThoseThatHaveAMessageUntilItHasCaughtUp() {
        publishesForAMinute();
        assertThat(membersThatHaveTheLast()).containsExactly(0);
        core.creditGranted(++now, SUBSCRIPTION, end.offset());
        assertThat(membersThatHaveTheLast()).containsExactly(1);
    }

    @Test
    void isNamedInAReceiptThatIsRequestedAfterTheWatermarkHasPassed() {
        publishesForAMinute();
        now += SECOND;
        core.tick(++now);

        assertThat(only(LiveEffect.ReceiptReady.class, core.receiptRequested(++now, OWN, end.number(), end.offset())))
                .flatExtracting(LiveEffect.ReceiptReady::departed)
                .containsExactly(new Departed(ME, Optional.of(OWN), Departed.Cause.DEMOTED));
    }

    private List<Integer> membersThatHaveTheLast() {
        now += SECOND;
        core.tick(++now);
        List<LiveEffect> effects = core.receiptRequested(++now, OWN, end.number(), end.offset());
        return only(LiveEffect.ReceiptReady.class, effects).stream()
                .map(LiveEffect.ReceiptReady::members)
                .toList();
    }

    @Test
    void isNamedToPublishersThatWaitForAReceipt() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE, _ -> false);
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true));
        for (long room = room(STREAM); room > end.offset(); room = room(STREAM)) {
            sends(1, end.offset(), (int) (room - end.offset()));
            end = new StreamPosition(end.number() + 1, room);
            appended(STREAM, end, StreamPosition.UNKNOWN);
        }
        now += 2 * SECOND;
        assertThat(only(LiveFrame.Report.class, core.tick(++now)))
                .flatExtracting(LiveFrame.Report::departed)
                .containsExactly(new Departed(ME, Optional.of(STREAM), Departed.Cause.DEMOTED));
    }
}
