package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.group.status.DurableStatus;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.group.status.NodeStatus.Member;
import dev.banyan.overlay.group.status.NodeStatus.Membership;
import dev.banyan.overlay.group.status.NodeStatus.Place;
import dev.banyan.overlay.group.status.NodeStatus.Traffic;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.Console.TerminalFeatures;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusCommandTest extends AdminCommandTest {
    private static final Membership MEMBER = new Membership(
            "MEMBER",
            "",
            List.of("127.0.0.1:7351"),
            List.of(
                    new Member("node-1", "127.0.0.1:7351", "Up", true, "0.3.0"),
                    new Member("node-20", "127.0.0.1:7352", "Leaving", false, "0.3.0")));

    private static final Place CHILD = new Place("node-20", "node-9", true, 0.42, 41.6, 0.123, 4, List.of("a", "b"), 5);
    private static final Traffic TRAFFIC = new Traffic(
            1_200,
            128_700_000,
            900,
            400_000_000,
            1_000_000_000,
            20_000_000,
            new TreeMap<>(Map.of("PEER_GONE", 2L, "OTHER_GROUP", 1L)),
            0,
            0,
            0);

    private List<NodeStatus.Slow> slow = List.of();
    private String role = "core";
    private int edges;

    private static final TopicStats TOPICS = new TopicStats(1, 3, 1, 2, 65_536, 1 << 27, 4, 5, 7, 8, 6, 9);

    @Test
    void showsMembershipPlaceAndTrafficBelowEachOther() {
        answer(MEMBER, CHILD, TRAFFIC);

        assertThat(run("status")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .containsExactly(
                        "name         node-1, up 2 h 3 min, pid 4711",
                        "cluster      banyan, group main",
                        "addresses    control 127.0.0.1:7351, links 127.0.0.1:7361",
                        "pauses       the process paused 2 times, 1.3 s in total",
                        "membership   MEMBER; 2 members",
                        "             node-1   127.0.0.1:7351  Up       reachable",
                        "             node-20  127.0.0.1:7352  Leaving  UNREACHABLE",
                        "position     parent node-9 (round trip 0.4 ms), 42 ms from the root node-20",
                        "             2 of 4 children: a, b; 5 descendants",
                        "             coordinates predict round trips to within 12 % (median)",
                        "traffic      sent 128.7 MB of file data and 1.2 kB on tree links, received 900 bytes; limited to 400.0"
                                + " Mbit/s up, 1.0 Gbit/s down, 20.0 Mbit/s as a source",
                        "links ended  2 PEER_GONE, 1 rejected (different group)",
                        "topics       1 publisher and 2 subscriptions here; 3 streams of 1 topic known, 65.5 kB of 134.2 MB memory used",
                        "             4 slow receivers demoted, 5 rejected by limits, 6 protocol errors",
                        "transfers    1 running, 2 retained for late joiners");
    }

    @Test
    void anEdgeShowsItsRoleAndSeedsButNoControlAddress() {
        role = "edge";
        edges = 997;
        Member self = new Member("node-1", "127.0.0.1:7361", "Edge", true, "0.3.0");
        answer(new Membership("JOINING", "no seed responds", List.of("10.0.0.7:7360"), List.of(self)), CHILD, TRAFFIC);

        assertThat(run("status")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .contains(
                        "role         edge; the group has 2 core nodes and 997 edge nodes",
                        "addresses    links 127.0.0.1:7361",
                        "membership   JOINING: no seed responds",
                        "             edge seeds: 10.0.0.7:7360");
    }

    @Test
    void saysWhatANodeWaitsForThatIsNoMemberYet() {
        answer(
                new Membership("JOINING", "no seed answers", List.of("10.0.0.7:7350", "10.0.0.8:7350"), List.of()),
                new Place(null, null, false, 0, 0, null, 4, List.of(), 0),
                new Traffic(0, 0, 0, 0, 0, 0, new TreeMap<>(), 0, 0, 0));

        assertThat(run("status")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .contains(
                        "membership  JOINING: no seed answers",
                        "            seeds: 10.0.0.7:7350, 10.0.0.8:7350",
                        "position    none: no root is known yet",
                        "            0 of 4 children; 0 descendants",
                        "traffic     sent 0 bytes of file data and 0 bytes on tree links, received 0 bytes; no limit");
    }

    @Test
    void namesThoseThatWereTooSlowMostOften() {
        slow = IntStream.rangeClosed(1, 7)
                .mapToObj(i -> new NodeStatus.Slow("prices", "node-" + i, i == 7 ? "DISCONNECT" : "DEMOTE", i))
                .toList();
        answer(MEMBER, CHILD, TRAFFIC);

        assertThat(run("status")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .containsSubsequence(
                        "             node-7 was too slow for prices 7 times (disconnect)",
                        "             node-6 was too slow for prices 6 times (demote)",
                        "             node-3 was too slow for prices 3 times (demote)",
                        "             and 2 more (see --json)",
                        "transfers    1 running, 2 retained for late joiners");
        assertThat(recorded.out()).doesNotContain("node-2 was");
    }

    @Test
    void saysThatItIsTheRoot() {
        answer(MEMBER, new Place("node-1", null, true, 0, 0, null, 4, List.of(), 1), TRAFFIC);

        assertThat(run("status")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines()).contains("position     root", "             0 of 4 children; 1 descendant");
    }

    @Test
    void linesKeepToTheWidthOfTheTerminal() {
        answer(MEMBER, CHILD, TRAFFIC);

        for (int columns : new int[] {60, 80}) {
            TestConsole terminal =
                    new TestConsole(new TerminalFeatures(true, true, columns, false, StandardCharsets.UTF_8));
            assertThat(terminal.run("status", "--node", admin.config())).isEqualTo(ExitCode.OK);
            assertThat(terminal.out().lines()).allMatch(line -> line.length() <= columns);
            assertThat(terminal.out()).contains("20.0", "UNREACHABLE", "late");
        }
    }

    @Test
    void saysThatItIsCutOff() {
        answer(MEMBER, new Place("node-9", "node-9", false, 3, 1.5, null, 4, List.of(), 0), TRAFFIC);

        assertThat(run("status")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).contains("1.5 ms from the root node-9; NOT ATTACHED");
    }

    @Test
    void jsonIsTheReport() {
        String report = answer(MEMBER, CHILD, TRAFFIC);

        assertThat(run("status", "--json")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo(report + "\n");
    }

    @Test
    void unknownFieldsFromANewerNodeAreIgnored() {
        String report = answer(MEMBER, CHILD, TRAFFIC);
        admin.answers("GET /v1/status", 200, report.replaceFirst("\\{", "{\"mood\":\"good\","));
        run("status");

        assertThat(run("status", "--json")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).endsWith(report + "\n");
    }

    private String answer(Membership membership, Place place, Traffic traffic) {
        NodeStatus status = new NodeStatus(
                "node-1",
                "banyan",
                "main",
                4711,
                17,
                "127.0.0.1:7351",
                "127.0.0.1:7361",
                7_400.5,
                new NodeStatus.Pauses(2, 1.25),
                membership,
                place,
                traffic,
                TOPICS,
                slow,
                1,
                2,
                new NodeStatus.TransferEnds(new TreeMap<>(), new TreeMap<>()),
                new NodeStatus.Fetched(0, 0, 0),
                new NodeStatus.Progress(0, 0, 0, 0, 0, 0, Map.of(), Map.of()),
                new NodeStatus.Resources(List.of(), 0, 0, 0, 0, 0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>()),
                null,
                role,
                new TreeMap<>(Map.of("core", 2, "edge", edges)),
                new NodeStatus.SiteStatus("", 0, 0, 0),
                List.of(),
                List.of(),
                DurableStatus.UNUSED,
                null);
        String json = JsonMapper.builder().build().valueToTree(status).toString();
        admin.answers("GET /v1/status", 200, json);
        return json;
    }
}
