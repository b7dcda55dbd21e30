package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.ClusterView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LostMembersTest {
    private static final Optional<Map<String, String>> WEB = Optional.of(Map.of("role", "web"));

    private final LostMembers lost = new LostMembers(List.of(), name -> WEB);

    private static ClusterView.Member member(String name, String status, boolean reachable) {
        return new ClusterView.Member(name, name + ":7350", status, reachable);
    }

    private void observe(long second, List<String> group, ClusterView.Member... cluster) {
        lost.observeCluster(Instant.ofEpochSecond(second), List.of(cluster), group);
    }

    private void loseB() {
        observe(0, List.of("b"), member("b", "Up", true));
        observe(10, List.of(), member("b", "Up", false));
    }

    @Test
    void aDeadMemberStaysListedForADayAfterTheClusterHasRemovedIt() {
        loseB();
        observe(70, List.of(), member("b", "Down", false));
        observe(86_000, List.of());
        assertThat(lost.all()).containsExactly(new LostMember("b", "1970-01-01T00:00:10Z", WEB));
        observe(87_000, List.of());
        assertThat(lost.all()).isEmpty();
    }

    @Test
    void aFailedEdgeStaysListedUntilItReturns() {
        lost.observeTable(Instant.ofEpochSecond(10), List.of("e"), Set.of("a"));
        lost.observeTable(Instant.ofEpochSecond(500), List.of(), Set.of("a"));
        observe(500, List.of("a"), member("a", "Up", true));
        assertThat(lost.all()).containsExactly(new LostMember("e", "1970-01-01T00:00:10Z", WEB));

        lost.observeTable(Instant.ofEpochSecond(600), List.of(), Set.of("a", "e"));
        assertThat(lost.all()).isEmpty();
    }

    @Test
    void aRestartedMemberIsNoLongerListed() {
        loseB();
        observe(20, List.of("b"), member("b", "Up", true), member("b", "Down", false));
        assertThat(lost.all()).isEmpty();
    }

    @Test
    void membersThatLeaveAndThoseOfOtherGroupsAreNotListed() {
        observe(0, List.of("b"), member("b", "Up", true), member("other", "Up", true));
        observe(10, List.of(), member("b", "Exiting", false), member("other", "Up", false));
        assertThat(lost.all()).isEmpty();
    }
}
