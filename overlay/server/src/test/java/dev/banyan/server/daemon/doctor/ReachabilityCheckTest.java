package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReachabilityCheckTest {
    private static final Reachability NAT = new Reachability("nat", "203.0.113.7", false, null);
    private static final MemberLine HUB = member("hub", null, new Reachability("direct", null, false, null));

    private static MemberLine member(String name, @Nullable String site, @Nullable Reachability reachability) {
        return new MemberLine(name, "h:1", 1, new TreeMap<>(), null, false, true, "edge", site, null, reachability);
    }

    @Test
    void aDirectNodeThatReachesItsPeersHasNoFindings() {
        assertThat(ReachabilityCheck.examine("hub", List.of(HUB, member("a", "shop", NAT)), List.of()))
                .isEmpty();
    }

    @Test
    void aNodeBehindNatIsToldItsPublicAddressAndItsRelay() {
        assertThat(ReachabilityCheck.examine("a", List.of(HUB, member("a", "shop", NAT.withRelay("hub"))), List.of()))
                .containsExactly(
                        new Finding(
                                "reachability",
                                false,
                                "this node is behind NAT, with the public address 203.0.113.7; its site shop receives through hub"));
    }

    @Test
    void peersThatCouldNotBeDialledAreNamed() {
        assertThat(ReachabilityCheck.examine("hub", List.of(HUB), List.of("a", "b")))
                .singleElement()
                .asString()
                .contains("could not connect to a, b", "relayed");
    }

    @Test
    void aGroupWithoutADirectMemberGetsAWarning() {
        assertThat(ReachabilityCheck.examine(
                        "a", List.of(member("a", "shop", NAT), member("b", "shop", NAT)), List.of()))
                .extracting(Finding::check)
                .containsExactly("reachability", "relay");
    }

    @Test
    void anOlderNodeHasNoFindings() {
        assertThat(ReachabilityCheck.examine("a", List.of(member("a", null, null)), List.of()))
                .isEmpty();
    }
}
