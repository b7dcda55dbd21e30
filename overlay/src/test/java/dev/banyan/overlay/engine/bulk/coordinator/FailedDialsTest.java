package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailedDialsTest {
    private final FailedDials dials = new FailedDials();
    private final RosterMember one = member("one", "a");
    private final RosterMember sameSite = member("two", "a");
    private final RosterMember otherSite = member("three", "b");

    private static RosterMember member(String name, String site) {
        NodeId id = NodeId.edge(name, 1, name + ":7360");
        return new RosterMember(
                new Member(id, new Rank(0, 1, id), 4, id.displayAddress()).withSite(Site.labelled(site)),
                Optional.empty());
    }

    /** A failure is news only if it is not known. */
    private boolean isKnownAfter(Duration time, RosterMember peer) {
        dials.recordOutcome(one, peer, false, false, 0);
        dials.expire(time.toNanos());
        return !dials.recordOutcome(one, peer, false, false, time.toNanos());
    }

    @Test
    void aFailureExpiresAfterTenMinutesInsideASiteAndAnHourBetweenSites() {
        assertThat(isKnownAfter(Duration.ofMinutes(9), sameSite)).isTrue();
        assertThat(isKnownAfter(Duration.ofMinutes(10), sameSite)).isFalse();
        assertThat(isKnownAfter(Duration.ofMinutes(59), otherSite)).isTrue();
        assertThat(isKnownAfter(Duration.ofHours(1), otherSite)).isFalse();
    }

    @Test
    void theFailureOfAnIsolatedMemberIsKeptForAnHour() {
        dials.recordOutcome(one, sameSite, false, true, 0);
        dials.expire(Duration.ofMinutes(59).toNanos());

        assertThat(dials.recordOutcome(one, sameSite, false, true, 0)).isFalse();
    }

    @Test
    void aSuccessfulDialOrAnOutageOfEitherEndWithdrawsAFailure() {
        dials.recordOutcome(one, otherSite, false, false, 0);
        assertThat(dials.recordOutcome(one, otherSite, true, false, 0)).isTrue();
        assertThat(dials.recordOutcome(one, otherSite, false, false, 0)).isTrue();

        dials.forget(Set.of(otherSite.id()));
        assertThat(dials.recordOutcome(one, otherSite, false, false, 0)).isTrue();
    }
}
