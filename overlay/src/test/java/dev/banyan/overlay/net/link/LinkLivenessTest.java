package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.net.link.LinkLiveness.Action.GIVE_UP;
import static dev.banyan.overlay.net.link.LinkLiveness.Action.PING;
import static dev.banyan.overlay.net.link.LinkLiveness.Action.RECOVER;
import static dev.banyan.overlay.net.link.LinkLiveness.Action.SUSPECT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkLivenessTest {
    private static final long MS = 1_000_000;
    private static final LivenessSettings SETTINGS =
            new LivenessSettings(250 * MS, 1000 * MS, 1000 * MS, 4, 3000 * MS, 8);

    private final LinkLiveness liveness = new LinkLiveness(SETTINGS, 0);

    /** Runs the core at its own wake-ups until the given time, sending its pings. */
    private List<String> runUntil(long fromNanos, long untilNanos) {
        List<String> log = new ArrayList<>();
        long now = Math.max(fromNanos, liveness.nextWakeNanos());
        while (now <= untilNanos) {
            for (LinkLiveness.Action action : liveness.takeDueActions(now)) {
                log.add(action + "@" + now / MS);
                if (action == PING) {
                    liveness.sent(now);
                }
                if (action == GIVE_UP) {
                    return log;
                }
            }
            now = Math.max(now + 1, liveness.nextWakeNanos());
        }
        return log;
    }

    @Test
    void pingsAtOnceAndThenEvery250MillisecondsOfOwnSilence() {
        liveness.received(900 * MS);
        assertThat(runUntil(0, 700 * MS)).containsExactly("PING@0", "PING@250", "PING@500");
    }

    @Test
    void aStarvedNodePingsRarelyAndWaitsLonger() {
        assertThat(liveness.setStarved(0, true)).isTrue();

        assertThat(runUntil(0, 20_000 * MS))
                .containsExactly("PING@3750", "PING@7750", "PING@11750", "SUSPECT@13000", "GIVE_UP@15000");
    }

    @Test
    void aPeerThatHasAnnouncedItsStarvationIsGivenAsLong() {
        liveness.onPong(0, LinkLiveness.STARVED);

        assertThat(runUntil(0, 20_000 * MS)).contains("SUSPECT@13000").endsWith("GIVE_UP@15000");
    }

    @Test
    void aPeerThatHasRecoveredIsGivenTheUsualTime() {
        liveness.onPong(0, LinkLiveness.STARVED);
        liveness.onPong(0, LinkLiveness.NO_LONGER_STARVED);

        assertThat(runUntil(0, 20_000 * MS)).endsWith("GIVE_UP@3000");
    }

    @Test
    void pingsOnceASecondWhileItSendsOtherThings() {
        List<Long> pings = new ArrayList<>();
        for (long now = 0; now < 3500 * MS; now += 100 * MS) {
            liveness.received(now);
            liveness.sent(now);
            if (liveness.takeDueActions(now).contains(PING)) {
                pings.add(now / MS);
            }
        }
        assertThat(pings).containsExactly(800L, 1800L, 2800L);
    }

    @Test
    void suspectsAfterASecondAndGivesUpAfterThree() {
        assertThat(runUntil(0, 10_000 * MS).stream().filter(line -> !line.startsWith("PING")))
                .containsExactly("SUSPECT@1000", "GIVE_UP@3000");
        assertThat(liveness.takeDueActions(20_000 * MS)).isEmpty();
    }

    @Test
    void recoversWhenAByteComes() {
        runUntil(0, 1500 * MS);
        assertThat(liveness.suspect()).isTrue();
        liveness.received(1600 * MS);
        assertThat(liveness.takeDueActions(1600 * MS)).contains(RECOVER);
        assertThat(liveness.suspect()).isFalse();
    }

    @Test
    void waitsTwiceAsLongForAMinuteWhenTheSuspicionWasWrong() {
        runUntil(0, 1500 * MS);
        liveness.received(1600 * MS);
        assertThat(runUntil(1600 * MS, 4000 * MS)).contains("RECOVER@1750", "SUSPECT@3600");
        liveness.received(4100 * MS);
        for (long now = 4100; now <= 64_100; now += 100) {
            liveness.received(now * MS);
            liveness.takeDueActions(now * MS);
            liveness.sent(now * MS);
        }
        assertThat(runUntil(64_100 * MS, 66_000 * MS)).contains("SUSPECT@65100");
    }

    @Test
    void allowsFourRoundTripsOfSilence() {
        runUntil(0, 400 * MS);
        assertThat(liveness.onPong(400 * MS, 0)).hasValue(400 * MS);
        liveness.received(400 * MS);
        assertThat(runUntil(400 * MS, 10_000 * MS).stream().filter(line -> !line.startsWith("PING")))
                .containsExactly("SUSPECT@2000", "GIVE_UP@3400");
    }

    @Test
    void takesTheSmallestOfTheRecentRoundTrips() {
        assertThat(liveness.rttNanos()).isEmpty();
        liveness.takeDueActions(0);
        liveness.onPong(10 * MS, 0);
        liveness.takeDueActions(1000 * MS);
        liveness.onPong(1050 * MS, 1000 * MS);
        assertThat(liveness.rttNanos()).hasValue(10 * MS);
        for (int i = 0; i < 8; i++) {
            liveness.onPong(1050 * MS, 1000 * MS);
        }
        assertThat(liveness.rttNanos()).hasValue(50 * MS);
    }

    @Test
    void ignoresAPongThatNobodyCanHaveSent() {
        liveness.takeDueActions(0);
        assertThat(liveness.onPong(100 * MS, 50 * MS)).isEmpty();
        assertThat(liveness.onPong(-5, 0)).isEmpty();
        assertThat(liveness.rttNanos()).isEmpty();
    }

    @Test
    void doesNotTakeItsOwnStallForSilenceOfThePeerAndWaitsLongerAfterIt() {
        liveness.takeDueActions(0);
        liveness.sent(0);
        assertThat(liveness.takeDueActions(5000 * MS)).containsExactly(PING);
        liveness.sent(5000 * MS);
        assertThat(runUntil(5000 * MS, 9000 * MS)).contains("SUSPECT@6750", "GIVE_UP@7750");
    }

    @Test
    void suspectsOnlyWhenDueNotBefore() {
        liveness.takeDueActions(0);
        assertThat(liveness.takeDueActions(999 * MS)).doesNotContain(SUSPECT);
    }

    @Test
    void anIdleLinkSendsKeepAlivesInPhaseAndWaitsLongerForItsPeer() {
        liveness.setKeepAlive(0, 1000 * MS, 300 * MS);

        assertThat(runUntil(0, 9000 * MS))
                .containsExactly(
                        "KEEP_ALIVE@300",
                        "KEEP_ALIVE@1300",
                        "SUSPECT@1750",
                        "KEEP_ALIVE@2300",
                        "KEEP_ALIVE@3300",
                        "GIVE_UP@3750");
        assertThat(liveness.onPong(4000 * MS, LinkLiveness.UNSOLICITED)).isEmpty();
    }

    @Test
    void theLongerTimeoutsLastUntilThePeerAnswersAtTheFullRate() {
        liveness.setKeepAlive(0, 1000 * MS, 0);
        liveness.setKeepAlive(900 * MS, 0, 0);

        assertThat(runUntil(900 * MS, 1400 * MS)).containsExactly("PING@900", "PING@1150", "PING@1400");
        liveness.onPong(1410 * MS, 1400 * MS);

        assertThat(runUntil(1410 * MS, 9000 * MS)).contains("SUSPECT@2410", "GIVE_UP@4410");
    }

    @Test
    void aLongQueuePostponesTheEndButNotTheSuspicion() {
        liveness.reportCongestion(0, 4000 * MS, 0);
        assertThat(runUntil(0, 20_000 * MS)).contains("SUSPECT@1000").endsWith("GIVE_UP@15000");
    }

    @Test
    void packetLossPostponesTheEnd() {
        liveness.reportCongestion(0, 0, 3);
        assertThat(runUntil(0, 20_000 * MS)).endsWith("GIVE_UP@4500");
    }

    @Test
    void aPathThatIsHealthyAgainGetsTheUsualTime() {
        liveness.reportCongestion(0, 4000 * MS, 3);
        for (int i = 0; i < 150; i++) {
            liveness.reportCongestion(0, 40 * MS, 3);
        }
        assertThat(runUntil(0, 20_000 * MS)).endsWith("GIVE_UP@3000");
    }

    @Test
    void silenceCountsFromTheLastBytesOnAnyLinkOfThePeer() {
        runUntil(0, 2000 * MS);
        liveness.receivedOnOtherLink(2000 * MS);
        assertThat(runUntil(2000 * MS, 20_000 * MS)).endsWith("GIVE_UP@5000");
    }

    @Test
    void takesNoReceiptForARoundTrip() {
        liveness.takeDueActions(0);
        assertThat(liveness.onPong(MS, OneWayDelay.encodeReceipt(0, 0))).isEmpty();
    }

    @Test
    void silenceThatASlowerRateAllowedDoesNotCloseTheLinkAtAFasterOne() {
        liveness.setKeepAlive(0, 25_000 * MS, 0);
        liveness.setKeepAlive(20_000 * MS, 1_000 * MS, 0);

        assertThat(liveness.takeDueActions(20_001 * MS)).doesNotContain(GIVE_UP, LinkLiveness.Action.SUSPECT);
    }
}
