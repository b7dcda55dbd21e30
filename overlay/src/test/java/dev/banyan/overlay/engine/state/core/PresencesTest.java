package dev.banyan.overlay.engine.state.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PresencesTest {
    private static final long SECOND = 1_000_000_000L;

    private final Presences presences = new Presences();

    private static Presence gone(String owner, long stamp) {
        return new Presence(owner, stamp, 1, true, 60_000, 5, false);
    }

    private List<Presence> compared(int bucket) {
        List<Presence> compared = new ArrayList<>();
        presences.forEachUnforgotten(bucket, compared::add);
        return compared;
    }

    @Test
    void comparesEachPresenceInItsOwnersBucketOnly() {
        for (int i = 0; i < 1_000; i++) {
            presences.put(gone("m" + i, i), 0);
        }
        int total = 0;
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            for (Presence presence : compared(bucket)) {
                assertThat(Entries.bucketOf(presence.owner())).isEqualTo(bucket);
                total++;
            }
        }
        assertThat(total).isEqualTo(1_000);
    }

    @Test
    void passesOnTheRemainingGraceTime() {
        presences.put(gone("a", 1), 0);
        assertThat(presences.getWithRemainingGrace("a", 20 * SECOND))
                .isEqualTo(gone("a", 1).withGrace(40_000));
    }

    @Test
    void forgetsAnOwnerAfterItsLatestGraceTimeAndRemembersThatForAnHour() {
        presences.put(gone("a", 1), 0);
        presences.put(gone("a", 2), 30 * SECOND);
        assertThat(presences.pollExpired(60 * SECOND)).isNull();
        assertThat(presences.pollExpired(90 * SECOND)).isEqualTo(gone("a", 2).afterGrace());
        assertThat(compared(Entries.bucketOf("a"))).isEmpty();
        assertThat(presences.pollExpired(3_600 * SECOND)).isNull();
        assertThat(presences.get("a")).isEqualTo(gone("a", 2).afterGrace());
        assertThat(presences.pollExpired(3_700 * SECOND)).isNull();
        assertThat(presences.get("a")).isNull();
    }

    @Test
    void remembersTheLatestTenThousandForgottenOwnersAndAllThatReturned() {
        presences.put(gone("returned", 1).afterGrace(), 0);
        Presence back = new Presence("returned", 2, 1, false, 0, 5, true);
        presences.put(back, 0);
        for (int i = 0; i <= 10_000; i++) {
            presences.put(gone("m" + i, 3).afterGrace(), 0);
        }
        assertThat(presences.get("m0")).isNull();
        assertThat(presences.get("m1")).isNotNull();
        assertThat(presences.get("returned")).isEqualTo(back);
    }
}
