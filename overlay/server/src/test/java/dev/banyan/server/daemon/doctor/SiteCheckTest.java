package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SiteCheckTest {
    private static MemberLine member(String name, String address, @Nullable String site) {
        return new MemberLine(name, address, 1, new TreeMap<>(), null, false, true, "edge", site, null, null);
    }

    private static MemberLine behindNat(String name, String site) {
        Reachability nat = new Reachability("nat", "203.0.113.7", false, null);
        return new MemberLine(name, "h:1", 1, new TreeMap<>(), null, false, true, "edge", site, null, nat);
    }

    @Test
    void inferredSitesBehindNatAreNoReasonToLabelTheOtherMembers() {
        assertThat(SiteCheck.examine(List.of(member("a", "h:1", null), behindNat("b", "nat-203.0.113.7/b"))))
                .isEmpty();
        assertThat(SiteCheck.examine(List.of(member("a", "h:1", null), behindNat("b", "shop"))))
                .singleElement()
                .asString()
                .contains("a has no site");
    }

    @Test
    void aGroupWithoutSitesHasNoFindings() {
        assertThat(SiteCheck.examine(List.of(member("a", "outbound", null), member("b", "outbound", null))))
                .isEmpty();
    }

    @Test
    void membersWithoutTheLabelAreNamed() {
        assertThat(SiteCheck.examine(List.of(member("a", "h:1", "eu"), member("b", "h:2", null))))
                .singleElement()
                .asString()
                .contains("b has no site");
    }

    @Test
    void aSiteIsReportedOnlyIfAllItsMembersDialOut() {
        List<MemberLine> members = List.of(
                member("a", "h:1", "eu"),
                member("b", "outbound", "eu"),
                member("c", "outbound", "shop"),
                member("d", "outbound", "shop"));

        assertThat(SiteCheck.examine(members))
                .singleElement()
                .asString()
                .contains("all 2 members of site shop only dial out", "remove banyan.link.inbound = off");
    }
}
