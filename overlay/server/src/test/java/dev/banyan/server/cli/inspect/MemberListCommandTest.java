package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberListCommandTest extends AdminCommandTest {
    private static final Reachability DIRECT = new Reachability("direct", null, false, null);
    private static final Reachability NAT = new Reachability("nat", "203.0.113.7", false, null);

    private static MemberLine member(String name, @Nullable String version) {
        return new MemberLine(
                name,
                name + ":1",
                1,
                new TreeMap<>(Map.of("k", "v")),
                null,
                false,
                true,
                "core",
                null,
                version,
                DIRECT);
    }

    private static MemberLine edge(String name, @Nullable String site, Reachability reachability) {
        return new MemberLine(
                name, name + ":1", 1, new TreeMap<>(), null, false, true, "edge", site, "0.2.0", reachability);
    }

    private void list(MemberLine... members) {
        admin.answers("GET /v1/members", 200, Json.line(Map.of("members", members)));
    }

    @Test
    void aGroupOfDirectMembersHasNoReachabilityColumn() {
        list(member("a", "0.2.0"), member("b", "0.2.0"));

        assertThat(run("member", "list")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).doesNotContain("reachability", "direct");
    }

    @Test
    void membersThatAreNotDirectAreListedWithTheirRelay() {
        list(
                member("a", "0.2.0"),
                edge("b", "nat-203.0.113.7/b", NAT),
                edge("c", "shop", NAT),
                edge("d", null, new Reachability("outbound", null, true, null)));
        TreeReport.Node b = new TreeReport.Node(
                "b", "a", List.of(), 1, 1, true, null, 4, List.of(), "edge", null, NAT.withRelay("a"));
        admin.answers(
                "GET /v1/tree", 200, Json.line(new TreeReport("main", "a", List.of(b), List.of("c", "d"), List.of())));

        assertThat(run("member", "list")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out())
                .containsPattern("a +core +direct ")
                .containsPattern("b +edge +nat-203.0.113.7/b +nat via a ")
                .containsPattern("c +edge +shop +nat 203.0.113.7 ")
                .containsPattern("d +edge +outbound, metered ");
    }

    @Test
    void membersAreListedWithoutRelaysIfTheTreeCannotBeQueried() {
        list(member("a", "0.2.0"), edge("b", null, NAT));
        admin.answers("GET /v1/tree", 409, "{\"error\":\"it is stopping\"}");

        assertThat(run("member", "list", "--json")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).contains("\"nat\"", "\"203.0.113.7\"");
    }

    @Test
    void aGroupOfOneVersionHasNoVersionColumn() {
        list(member("a", "0.2.0"), member("b", "0.2.0"));

        assertThat(run("member", "list")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).doesNotContain("version");
        assertThat(recorded.err()).isEmpty();
    }

    @Test
    void membersOfOtherOrUnknownVersionsRemainToBeUpgraded() {
        list(member("a", "0.2.0"), member("b", "0.1.0"), member("c", null));

        assertThat(run("member", "list", "--except-version", "0.2.0")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).matches("member .* labels +version\nb .* k=v +0.1.0\nc .* k=v +-\n");
        assertThat(recorded.err()).contains("1 on 0.1.0 (b), 1 on 0.2.0 (a)", "does not know the version of c;");
    }

    @Test
    void aFinishedUpgradeIsNoErrorButAnUnknownNameIs() {
        list(member("a", "0.2.0"), member("b", "0.2.0"));

        assertThat(run("member", "list", "--except-version", "0.2.0")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEmpty();
        assertThat(recorded.err()).contains("all matching members run version 0.2.0");
        assertThat(run("member", "list", "c", "--except-version", "0.2.0")).isEqualTo(ExitCode.FAILED);
    }
}
