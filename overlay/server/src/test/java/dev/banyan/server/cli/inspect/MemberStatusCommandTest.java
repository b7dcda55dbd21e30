package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberStatusCommandTest extends AdminCommandTest {
    private static final Reachability NAT = new Reachability("nat", "203.0.113.7", false, null);
    private static final TreeReport.Lost LOST = new TreeReport.Lost("db", "2027-01-01T12:00:00Z");

    @BeforeEach
    void listOneMember() {
        MemberLine web = new MemberLine(
                "web",
                "10.0.0.7:7360",
                90,
                new TreeMap<>(Map.of("stage", "test")),
                12.0,
                true,
                true,
                "edge",
                "shop",
                "0.4.0",
                NAT);
        admin.answers("GET /v1/members", 200, Json.line(Map.of("members", List.of(web))));
    }

    private void reportTree(List<TreeReport.Node> nodes) {
        admin.answers("GET /v1/tree", 200, Json.line(new TreeReport("main", "root", nodes, List.of(), List.of(LOST))));
    }

    private static TreeReport.Node position(boolean attached) {
        return new TreeReport.Node(
                "web",
                "root",
                List.of("leaf"),
                1,
                3,
                attached,
                null,
                4,
                List.of(),
                "edge",
                "shop",
                NAT.withRelay("root"));
    }

    @Test
    void showsTheMemberAndItsPosition() {
        reportTree(List.of(position(true)));

        assertThat(run("member", "status", "web")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("""
                name          web
                role          edge
                version       0.4.0
                site          shop
                address       10.0.0.7:7360
                reachability  nat 203.0.113.7 via root
                uptime        1 min 30 s
                round trip    ~12 ms
                labels        stage=test
                position      parent root (round trip 3.0 ms), depth 1
                children      1 of 4: leaf
                """);
    }

    @Test
    void jsonHasTheMemberAndItsPosition() throws IOException {
        reportTree(List.of(position(true)));

        assertThat(run("member", "status", "web", "--json")).isEqualTo(ExitCode.OK);
        MemberStatusCommand.Report report = Json.read(recorded.out(), MemberStatusCommand.Report.class);
        assertThat(report.member().labels()).containsEntry("stage", "test");
        assertThat(report.position()).isEqualTo(position(true));
    }

    @Test
    void aDetachedMemberIsShownAndFails() {
        reportTree(List.of(position(false)));

        assertThat(run("member", "status", "web")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).contains("parent root");
        assertThat(recorded.err()).contains("web is not attached to the tree");
    }

    @Test
    void aSilentMemberIsShownWithoutAPositionAndFails() {
        reportTree(List.of());

        assertThat(run("member", "status", "web")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).contains("10.0.0.7:7360").doesNotContain("position");
        assertThat(recorded.err()).contains("web did not respond");
    }

    @ParameterizedTest
    @CsvSource({
        "wbe, no member is named wbe; 'banyan member list",
        "db, db has been unreachable since 2027-01-01T12:00:00Z"
    })
    void aNameThatIsNotListedFails(String name, String error) {
        reportTree(List.of(position(true)));

        assertThat(run("member", "status", name, "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).isEmpty();
        assertThat(recorded.err()).contains(error);
    }
}
