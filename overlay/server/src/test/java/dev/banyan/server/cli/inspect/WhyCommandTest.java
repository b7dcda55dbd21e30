package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import org.junit.jupiter.api.Test;

class WhyCommandTest extends AdminCommandTest {
    private static final String AT = "2024-01-01T12:00:01.123Z";

    private void answer(String member, String change) {
        admin.answers(
                "GET /v1/members/" + member + "/why",
                200,
                "{\"member\":\"" + member + "\",\"change\":" + change + ",\"sites\":{}}");
    }

    @Test
    void tellsTheReasonAndWhoWasTurnedDown() {
        answer("node-7", """
                {"at":"%s","kind":"PARENT_CHANGED","from":"node-2","to":"node-3","cause":"CLOSER",
                "detail":"node-3 cost least of those with a free slot","rttMillis":0.4,"delayToRootMillis":0.9,"detachedMillis":0.0,
                "reason":{"basis":"LEAST_COST","other":null,"costMillis":1.0,"turnedDown":[
                {"member":"node-5","verdict":"FULL","detail":"no free slot","rttMillis":0.3,"delayToRootMillis":0.6,"costMillis":0.7},
                {"member":"node-2","verdict":"FORMER","detail":"the parent before","rttMillis":2.0,"delayToRootMillis":12.4,
                "costMillis":13.0}]}}""".formatted(AT));

        assertThat(run("why", "node-7")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines().skip(1))
                .containsExactly(
                        "reason: closer to the root: node-3 cost least of those with a free slot",
                        "        round trip  from the root    cost",
                        "node-3      0.4 ms         0.9 ms  1.0 ms  chosen",
                        "node-5      0.3 ms         0.6 ms  0.7 ms  no free slot",
                        "node-2      2.0 ms          12 ms   13 ms  the parent before");
        assertThat(recorded.out()).startsWith("node-7 has been a child of node-3 since 2024-01-01 ");
    }

    @Test
    void describesARootAnOrphanAndAnUnattachedMember() {
        answer("a", """
                {"at":"%s","kind":"PARENT_CHANGED","from":"b","to":null,"cause":"PARENT_LOST","detail":"it was the heir of the last root",
                "rttMillis":0.0,"delayToRootMillis":0.0,"detachedMillis":3.0,
                "reason":{"basis":"HEIR","other":null,"costMillis":0.0,"turnedDown":[]}}""".formatted(AT));
        answer("c", """
                {"at":"%s","kind":"ORPHANED","from":"b","to":null,"cause":"PARENT_LOST","detail":"link reset","rttMillis":null,
                "delayToRootMillis":null,"detachedMillis":null}""".formatted(AT));
        answer("d", "null");

        run("why", "a");
        run("why", "c");
        run("why", "d");

        assertThat(recorded.out().lines().map(line -> line.replaceFirst(" since .*", "")))
                .containsExactly(
                        "a has been the root",
                        "reason: b was lost: it was the heir of the last root",
                        "c has been looking for a parent",
                        "reason: b was lost: link reset",
                        "d is not attached to the tree yet");
    }

    @Test
    void anUnknownMemberIsNamed() {
        admin.answers("GET /v1/members/node-9/why", 404, "{\"error\":\"no member 'node-9'\"}");

        assertThat(run("why", "node-9")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).hasLineCount(1).contains("no member 'node-9'");
    }
}
