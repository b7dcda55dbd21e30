package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.PublisherId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResumePointTest {
    private static final Instant START = Instant.parse("2024-01-01T12:00:00Z");
    private static final Duration RETENTION = Duration.ofMinutes(3);
    private static final long RUN = 7;

    private final ResumePoint point = ResumePoint.of(ListenOptions.latest(), RUN, START);

    private static PublisherId publisher(int number) {
        return new PublisherId("a", 5, number);
    }

    private void deliver(PublisherId publisher, long number, Instant published, Instant now) {
        point.onDelivered(new Delivery.Message<>("", publisher, number, published, Headers.NONE), now);
        assertThat(point.id()).hasSizeLessThanOrEqualTo(1024);
    }

    private void deliverOnly(PublisherId publisher, Instant now) {
        deliver(publisher, 1, now, now);
        point.onDelivered(new Delivery.PublisherEnded<>(publisher, Delivery.PublisherEnded.Cause.CLOSED), now);
    }

    private ResumePoint parsed() {
        return ResumePoint.parse(point.id()).orElseThrow();
    }

    @Test
    void readsAnIdOfVersion1() {
        ListenOptions options = ResumePoint.parse("1.7.lfls.1.0.0~9.0.z.5.YQ~1.1.0.0")
                .orElseThrow()
                .options(RETENTION);

        assertThat(options.startTime()).hasValue(Instant.ofEpochSecond(1));
        assertThat(options.processed())
                .containsOnlyKeys(publisher(1), publisher(2), publisher(9))
                .containsEntry(publisher(9), 35L);
    }

    @Test
    void rejectsMalformedIds() {
        assertThat(List.of(
                        "17",
                        "2.7.0.0.0.0",
                        "1.7.-1.0.0.0",
                        "1.7.0.0.0.0~1.0.1.0",
                        "1.7.0.0.0.0~1.zzzzz.0.5.YQ",
                        "1.7.0.0.0.0~",
                        "1.7.0.0.0.0~1.2zz.0.5.YQ~1.2zz.0.0"))
                .allMatch(id -> ResumePoint.parse(id).isEmpty());
    }

    @Test
    void continuesAfterMessagesAndGapsAndKeepsThePositionOfALostPublisher() {
        deliver(publisher(1), 4, START, START);
        point.onDelivered(new Delivery.PublisherEnded<>(publisher(1), Delivery.PublisherEnded.Cause.LOST), START);
        point.onDelivered(new Delivery.Gap<>(publisher(2), 1, 9, Delivery.Gap.Reason.SLOW), START);

        assertThat(parsed().options(RETENTION).processed()).isEqualTo(Map.of(publisher(1), 4L, publisher(2), 9L));
        assertThat(parsed().options(RETENTION).startTime()).hasValue(START);
    }

    @Test
    void consecutiveClosedPublishersTakeOneEntryAndNeverCoverAnUnreadOne() {
        IntStream.rangeClosed(1, 2000).filter(i -> i != 700).forEach(i -> deliverOnly(publisher(i), START));

        assertThat(point.id()).hasSizeLessThan(80);
        assertThat(parsed().options(RETENTION).processed()).hasSize(1999).doesNotContainKey(publisher(700));
    }

    @Test
    void withTooManyPublishersItRepeatsThePeriodOfRetention() {
        point.onReady(START);
        IntStream.rangeClosed(1, 1000)
                .forEach(i -> deliverOnly(new PublisherId("node-" + i % 50, 5, i), START.plusSeconds(i)));

        Instant retained = START.plusSeconds(1000).minus(RETENTION);
        assertThat(parsed().options(RETENTION).startTime().orElseThrow())
                .isBetween(retained.minusSeconds(30), retained);
    }

    @Test
    void anOldPositionOrAnotherRunIsAnInterruption() {
        assertThat(parsed().resume(RUN, START.plusSeconds(80), RETENTION, Instant.EPOCH))
                .isFalse();
        assertThat(parsed().resume(RUN, START.plusSeconds(100), RETENTION, Instant.EPOCH))
                .isTrue();
        assertThat(parsed().resume(RUN + 1, START, RETENTION, Instant.EPOCH)).isTrue();
    }

    @Test
    void aPositionFromAClockThatWasAheadIsAnInterruptionOnce() {
        Instant ahead = START.plusSeconds(3600);
        point.onReady(ahead);
        point.tick(ahead.plusSeconds(5));

        assertThat(point.resume(RUN, START.plusSeconds(600), RETENTION, Instant.EPOCH))
                .isTrue();
        assertThat(parsed().resume(RUN, START.plusSeconds(601), RETENTION, Instant.EPOCH))
                .isFalse();
    }

    @Test
    void aConnectedSubscriberFollowsAClockThatIsSetBack() {
        Instant ahead = START.plusSeconds(3600);
        point.onReady(ahead);
        point.tick(ahead.plusSeconds(5));
        point.tick(START.plusSeconds(600));
        point.tick(START.plusSeconds(605));

        assertThat(parsed().resume(RUN, START.plusSeconds(606), RETENTION, Instant.EPOCH))
                .isFalse();
        assertThat(parsed().resume(RUN, START.plusSeconds(900), RETENTION, Instant.EPOCH))
                .isTrue();
    }

    @Test
    void anIdleSubscriberStaysCurrentButOneWithABacklogDoesNot() {
        point.onReady(START);
        IntStream.rangeClosed(1, 600).forEach(i -> deliver(publisher(1), i, START, START.plusSeconds(i)));
        assertThat(parsed().resume(RUN, START.plusSeconds(601), RETENTION, Instant.EPOCH))
                .isTrue();

        point.tick(START.plusSeconds(605));
        assertThat(parsed().resume(RUN, START.plusSeconds(606), RETENTION, Instant.EPOCH))
                .isFalse();
    }

    @Test
    void anInterruptionWhileTheSubscriberWasAwayIsReportedOnce() {
        assertThat(point.resume(RUN, START.plusSeconds(9), RETENTION, START.plusSeconds(5)))
                .isTrue();
        assertThat(parsed().resume(RUN, START.plusSeconds(10), RETENTION, START.plusSeconds(5)))
                .isFalse();
    }

    @Test
    void aStartThatMovedDuringAPendingReplayIsAnInterruption() {
        Instant now = START.plusSeconds(1000);
        point.onReady(now);
        IntStream.rangeClosed(1, 100).forEach(i -> deliver(new PublisherId("node-" + i, 5, i), 1, START, now));
        point.tick(now.plusSeconds(5));

        assertThat(parsed().resume(RUN, now.plusSeconds(6), RETENTION, Instant.EPOCH))
                .isTrue();
    }
}
