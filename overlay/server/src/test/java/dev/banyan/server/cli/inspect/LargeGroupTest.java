package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.Console.TerminalFeatures;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands on a group of 1,000 members in a tree of fan-out 4, of which the last three are core nodes. */
@Tag("long")
class LargeGroupTest extends AdminCommandTest {
    private static final int MEMBERS = 1000;

    private final TestConsole terminal =
            new TestConsole(new TerminalFeatures(true, true, 100, false, StandardCharsets.UTF_8));

    private static String name(int index) {
        return "n" + String.valueOf(10_000 + index).substring(2);
    }

    @BeforeEach
    void describeTheGroup() {
        List<MemberLine> members = new ArrayList<>();
        List<TreeReport.Node> nodes = new ArrayList<>();
        SortedMap<String, String> answers = new TreeMap<>();
        for (int i = 0; i < MEMBERS; i++) {
            String role = i < MEMBERS - 3 ? "edge" : "core";
            SortedMap<String, String> labels = new TreeMap<>(Map.of("rack", "r" + i % 100));
            members.add(
                    new MemberLine(name(i), "10.0.0.1:" + i, 60, labels, null, false, true, role, null, "0.2.0", null));
            int depth = i == 0 ? 0 : nodes.get((i - 1) / 4).depth() + 1;
            String parent = i == 0 ? null : name((i - 1) / 4);
            nodes.add(new TreeReport.Node(
                    name(i), parent, List.of(), depth, 1, true, null, 4, List.of(), role, null, null));
            answers.put(name(i), i == 500 ? "1.23\n" : "1.24\n");
        }
        admin.answers("GET /v1/members", 200, Json.line(Map.of("members", members)));
        admin.answers("GET /v1/tree", 200, Json.line(new TreeReport("main", name(0), nodes, List.of("x"), List.of())));
        admin.answers(
                "POST /v1/questions/version",
                200,
                Json.line(new AnswersReport(answers, List.of(), List.of("x"), new TreeMap<>(), null)));
    }

    private List<String> onTerminal(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--node", admin.config()));
        assertThat(terminal.run(all.toArray(String[]::new))).as(terminal.err()).isEqualTo(ExitCode.OK);
        return terminal.out().lines().toList();
    }

    @Test
    void aTerminalGetsASummaryAndTheFirstMembersWithTheCoreOnTop() {
        List<String> lines = onTerminal("member", "list");

        assertThat(terminal.err()).isEqualTo("1000 members: 997 edge, 3 core\n");
        assertThat(lines).hasSize(52).last().asString().startsWith("and 950 more; use --all");
        assertThat(lines.get(1)).startsWith("n997    core  10.0.0.1:997");
    }

    @Test
    void allListsEveryMemberOnATerminal() {
        assertThat(onTerminal("member", "list", "--all")).hasSize(MEMBERS + 1);
    }

    @Test
    void aPipeGetsEveryMember() {
        assertThat(List.of(run("member", "list"), run("tree"), run("ask", "version", "--min-members", "1000")))
                .containsOnly(ExitCode.OK);

        assertThat(recorded.out().lines().filter(line -> line.contains("n777"))).hasSize(3);
        assertThat(recorded.out().lines()).hasSize(3 * MEMBERS + 2);
    }

    @Test
    void filtersOfMembersCombine() throws IOException {
        String json = onTerminal("member", "list", "n8*", "n*9*9", "--where", "rack=r99", "--role", "edge", "--json")
                .get(0);

        assertThat(Json.read(json, MemberLine[].class))
                .extracting(MemberLine::name)
                .containsExactly("n099", "n199", "n299", "n399", "n499", "n599", "n699", "n799", "n899");
    }

    @Test
    void aFilterThatMatchesNoMemberFails() {
        assertThat(run("member", "list", "n1")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).isEmpty();
        assertThat(recorded.err()).contains("no member matches", "1000 members");
    }

    @Test
    void aTerminalGetsTheLevelsOfTheTreeThatFit() {
        List<String> lines = onTerminal("tree");

        assertThat(terminal.err()).isEqualTo("1001 members: 1000 in 1 tree of depth 5, 1 did not respond\n");
        assertThat(lines).hasSize(23).endsWith("no response from: x");
        assertThat(lines.get(2)).contains("n005", "4 children, 84 below");
        assertThat(lines.get(21)).startsWith("and 979 more below depth 2");
    }

    @Test
    void aSubtreeIsShownWithThePathToIt() {
        List<String> lines = onTerminal("tree", "n249", "--depth", "1");

        assertThat(terminal.err()).endsWith("path: n000 > n003 > n015 > n062 > n249\n");
        assertThat(lines).hasSize(4).last().asString().contains("n999").endsWith("core");
    }

    @Test
    void theTreeAsJsonIsCompleteUnlessItIsFiltered() throws IOException {
        onTerminal("tree", "--json");
        List<String> reports = onTerminal("tree", "--json", "--depth", "1");

        assertThat(Json.read(reports.get(0), TreeReport.class).nodes()).hasSize(MEMBERS);
        assertThat(Json.read(reports.get(1), TreeReport.class).nodes()).hasSize(5);
    }

    @Test
    void theSubtreeOfAnUnknownOrSilentMemberIsAnError() {
        assertThat(List.of(run("tree", "nobody"), run("tree", "x"))).containsOnly(ExitCode.FAILED);
        assertThat(recorded.err()).contains("no member is named nobody", "x did not respond");
    }

    @Test
    void aTerminalGetsTheFailedAndTheSlowestRecipientsOfATransfer() {
        List<TransferMembers.Member> recipients = new ArrayList<>();
        for (int i = 1; i < MEMBERS; i++) {
            String state = i == 900 ? "FAILED" : i > 990 ? "RECEIVING" : "VERIFIED";
            recipients.add(new TransferMembers.Member(name(i), state, i > 990 ? MEMBERS - i : 100, "", null));
        }
        String transfer = """
                {"id":"n000/1/1","source":"n000","fileName":"app","fileBytes":100,"state":"SENDING","detail":"",\
                "receivers":{"members":999,"verified":989,"failed":1},"savings":{"notPatched":{}}}""";
        admin.answers(
                "GET /v1/transfers/n000/1/1/members",
                200,
                "{\"transfer\":" + transfer + ",\"members\":" + Json.line(recipients) + "}");

        List<String> lines = onTerminal("transfer", "status", "n000/1/1");

        assertThat(lines.get(1)).isEqualTo("  989 verified, 9 receiving, 1 failed");
        assertThat(lines.get(2)).startsWith("  n900  failed");
        assertThat(lines.get(3)).startsWith("  n999  receiving");
        assertThat(lines).hasSize(53).endsWith("  and 949 more; use --all");
    }

    @Test
    void aTerminalGetsEqualResponsesOnce() {
        assertThat(onTerminal("ask", "version", "--min-members", "1000"))
                .containsExactly("n000, n001, n002 and 996 more: 1.24", "n500: 1.23");
        assertThat(terminal.err()).startsWith("banyan: 1000 of 1001 members responded\n");
    }
}
