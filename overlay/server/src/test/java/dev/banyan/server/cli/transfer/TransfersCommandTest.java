package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Savings;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.Console.TerminalFeatures;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.TestConsole;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class TransfersCommandTest extends AdminCommandTest {
    private static final String SAVINGS = "\"savings\":" + Json.line(Savings.NONE);
    private static final String COMPLETE =
            "{\"id\":\"node-1/17/1\",\"source\":\"node-1\",\"fileName\":\"README.md\",\"fileBytes\":128700000,"
                    + "\"verifiedBytes\":128700000,\"resumedBytes\":0,\"state\":\"COMPLETE\",\"bytesReceived\":128900000,"
                    + "\"duplicateBytes\":200000,\"rejectedChunks\":0,\"bytesSent\":257400000,\"limitBitsPerSecond\":40000000,\"links\":2,\"longestStallMillis\":12.5,"
                    + "\"detail\":\"\",\"outcome\":\"PARTIAL\","
                    + "\"receivers\":{\"members\":3,\"verified\":2,\"failed\":1,\"verifiedBytes\":257400000,\"hooksRunning\":0,\"hooksFailed\":0},\"directory\":false,\"growing\":false,\"rollback\":false,\"hook\":null,"
                    + SAVINGS + ",\"percent\":66}";
    private static final String FAILED =
            "{\"id\":\"node-22/17/1\",\"source\":\"node-22\",\"fileName\":\"a\",\"fileBytes\":1000,"
                    + "\"verifiedBytes\":999,\"resumedBytes\":500,\"state\":\"FAILED\",\"bytesReceived\":499,"
                    + "\"duplicateBytes\":0,\"rejectedChunks\":0,\"bytesSent\":0,\"limitBitsPerSecond\":0,\"links\":0,\"longestStallMillis\":0.0,"
                    + "\"detail\":\"no space left\",\"outcome\":null,\"receivers\":null,\"directory\":false,\"growing\":false,\"rollback\":false,\"hook\":null,"
                    + SAVINGS + ",\"percent\":99}";

    private static final String SENT =
            "{\"id\":\"node-1/17/1\",\"fileName\":\"a\",\"fileBytes\":1,\"members\":1,\"verified\":0,"
                    + "\"failed\":0,\"verifiedBytes\":0,\"bytesSent\":0,\"seconds\":1.0,\"done\":false,\"error\":null,"
                    + "\"unfinished\":[],\"missing\":[],\"notes\":[]," + SAVINGS + "}";

    @Test
    void listsThemInColumns() {
        answer(COMPLETE + "," + FAILED);

        assertThat(run("transfer", "list")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .containsExactly(
                        "id            file       state    done  verified      size   received      sent        limit"
                                + "    resumed",
                        "node-1/17/1   README.md  partial  66 %    2 of 3  128.7 MB   128.9 MB  257.4 MB  40.0 Mbit/s"
                                + "    0 bytes",
                        "node-22/17/1  a          failed   99 %              1.0 kB  499 bytes   0 bytes            -"
                                + "  500 bytes  no space left");
    }

    @Test
    void aFailedHookShowsAsFailedOnTheSenderAndOnTheRecipient() {
        String sent = COMPLETE.replace("PARTIAL", "COMPLETE").replace("\"hooksFailed\":0", "\"hooksFailed\":1");
        String received = FAILED.replace("FAILED", "COMPLETE")
                .replace("\"outcome\":null", "\"outcome\":\"COMPLETE\"")
                .replace("no space left", "")
                .replace("\"rollback\":false", "\"rollback\":true")
                .replace(
                        "\"hook\":null",
                        "\"hook\":{\"state\":\"FAILED\",\"exitCode\":3,\"output\":[\"no such service\"]}");
        answer(sent + "," + received);

        assertThat(run("transfer", "list")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out())
                .contains("README.md  failed", "hook failed on 1 member", "rollback", "exit code 3: no such service")
                .doesNotContain("complete");
    }

    @Test
    void aNarrowTerminalShowsWhatMattersMostAndWholeFigures() {
        String id = "node-1/1766526000000/12";
        answer(COMPLETE.replace("node-1/17/1", id).replace("README.md", "backup-of-2024-05-01.tar") + "," + FAILED);

        assertThat(watched(60))
                .containsExactly(
                        "id                       file        state    done  verified",
                        id + "  bac~01.tar  partial  66 %    2 of 3",
                        "node-22/17/1             a           failed   99 %",
                        "    no space left");
        assertThat(watched(80))
                .allMatch(line -> line.length() <= 80)
                .first()
                .asString()
                .contains("verified", "size");
    }

    private List<String> watched(int columns) {
        TestConsole terminal =
                new TestConsole(new TerminalFeatures(true, true, columns, false, StandardCharsets.UTF_8));
        assertThat(terminal.run("transfer", "list", "--node", admin.config())).isEqualTo(ExitCode.OK);
        return terminal.out().lines().toList();
    }

    @Test
    void showsWhoHasAFileAndHowFarTheOthersAre() {
        String members = "{\"transfer\":" + COMPLETE + ",\"members\":["
                + "{\"member\":\"node-2\",\"state\":\"RECEIVING\",\"verifiedBytes\":64350000,\"detail\":\"\",\"hook\":null},"
                + "{\"member\":\"node-3\",\"state\":\"VERIFIED\",\"verifiedBytes\":128700000,\"detail\":\"\",\"hook\":null},"
                + "{\"member\":\"node-4\",\"state\":\"GONE\",\"verifiedBytes\":0,\"detail\":\"it died\",\"hook\":null}]}";
        admin.answers("GET /v1/transfers/node-1/17/1/members", 200, members);

        assertThat(run("transfer", "status", "node-1/17/1")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .containsExactly(
                        "README.md, 128.7 MB, from node-1: partial, 2 of 3 verified",
                        "  node-3  verified   100 %",
                        "  node-2  receiving   50 %",
                        "  node-4  gone              it died");
        TestConsole second = new TestConsole();
        assertThat(second.run("transfer", "status", "node-1/17/1", "--json", "--node", admin.config()))
                .isEqualTo(ExitCode.OK);
        assertThat(second.out()).isEqualTo(members + "\n");
    }

    @Test
    void showsTheBottleneckOfARunningTransferIfTheNodeCanMeasureIt() {
        String path = "GET /v1/transfers/node-1/17/1/";
        admin.answers(
                path + "members", 200, "{\"transfer\":" + COMPLETE.replace("\"PARTIAL\"", "null") + ",\"members\":[]}");
        assertThat(run("transfer", "status", "node-1/17/1")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).doesNotContain("bottleneck");

        admin.answers(
                path + "bottleneck",
                200,
                "{\"bottleneck\":{\"member\":\"b\",\"cause\":\"DISK\",\"node\":\"b\",\"peer\":\"\",\"limit\":\"\","
                        + "\"description\":\"the disk of b\"}}");
        assertThat(run("transfer", "status", "node-1/17/1")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).contains("  slowest: b; bottleneck: the disk of b\n");
    }

    @Test
    void showsTheBottleneckOfADownloadThatOnlyThisNodeHasFinished() {
        String path = "GET /v1/transfers/node-1/17/1/";
        admin.answers(
                path + "members",
                200,
                "{\"transfer\":" + COMPLETE.replace("PARTIAL", "COMPLETE")
                        + ",\"members\":[{\"member\":\"b\",\"state\":\"RECEIVING\",\"verifiedBytes\":1,\"detail\":\"\"}]}");
        admin.answers(
                path + "bottleneck",
                200,
                "{\"bottleneck\":{\"member\":\"b\",\"cause\":\"UPLINK\",\"node\":\"node-1\",\"peer\":\"\",\"limit\":\"\","
                        + "\"description\":\"the uplink of node-1\"}}");

        assertThat(run("transfer", "status", "node-1/17/1")).isEqualTo(ExitCode.OK);

        assertThat(recorded.out()).contains("  slowest: b; bottleneck: the uplink of node-1\n");
    }

    @Test
    void aRecipientShowsOnlyItselfAndNamesTheSource() {
        admin.answers(
                "GET /v1/transfers/node-22/17/1/members",
                200,
                "{\"transfer\":" + FAILED
                        + ",\"members\":[{\"member\":\"node-1\",\"state\":\"FAILED\",\"verifiedBytes\":999,"
                        + "\"detail\":\"no space left\"}]}");

        assertThat(run("transfer", "status", "node-22/17/1")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .containsExactly(
                        "a, 1.0 kB, from node-22: failed, no space left",
                        "  node-1  failed  99 %  no space left",
                        "only node-22 knows the progress of the other recipients; run this command there");
    }

    @Test
    void rejectedChunksHaveAColumnOnceThereAreAny() {
        answer(COMPLETE.replace("\"rejectedChunks\":0", "\"rejectedChunks\":12") + "," + FAILED);

        assertThat(run("transfer", "list")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines().toList())
                .satisfiesExactly(
                        headings -> assertThat(headings).contains("rejected"),
                        first -> assertThat(first).contains("12 chunks"),
                        second -> assertThat(second).contains("0 chunks"));
    }

    @Test
    void saysThatThereAreNone() {
        answer("");

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("no transfers\n");
    }

    @Test
    void jsonIsAnArrayOfTheReports() {
        answer(COMPLETE + "," + FAILED);

        assertThat(run("transfer", "list", "--json")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("[" + COMPLETE + "," + FAILED + "]\n");
    }

    @Test
    void aTransferIsLimited() {
        admin.answers("POST /v1/transfers/node-1/17/1/limit", 200, SENT)
                .answers("POST /v1/transfers/node-1/17/1/limit", 200, SENT);

        assertThat(run("transfer", "limit", "node-1/17/1", "40mbit"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
        assertThat(run("transfer", "limit", "node-1/17/1", "none"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines())
                .containsExactly("node-1/17/1: limited to 40mbit per node", "node-1/17/1: no limit");
        assertThat(admin.requests())
                .containsExactly(
                        "POST /v1/transfers/node-1/17/1/limit {\"limit\":\"40mbit\"}",
                        "POST /v1/transfers/node-1/17/1/limit {\"limit\":\"0bit\"}");
    }

    @Test
    void aTransferIsCancelled() {
        admin.answers("POST /v1/transfers/node-1/17/1/cancel", 200, SENT);

        assertThat(run("transfer", "cancel", "node-1/17/1")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("node-1/17/1: cancelled\n");
    }

    @Test
    void cancelCountsTheRecipientsThatAlreadyHaveTheFile() {
        admin.answers(
                "POST /v1/transfers/node-1/17/1/cancel",
                200,
                SENT.replace("\"members\":1,\"verified\":0", "\"members\":3,\"verified\":1"));

        assertThat(run("transfer", "cancel", "node-1/17/1")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("node-1/17/1: cancelled; 1 of 3 recipients already have the file\n");
    }

    @Test
    void theNodeMayBeNamedBeforeWhatIsDoneToATransfer() {
        admin.answers("POST /v1/transfers/node-1/17/1/cancel", 200, SENT)
                .answers("POST /v1/transfers/node-1/17/1/limit", 200, SENT);

        assertThat(runAsIs("transfer", "--node", admin.config(), "cancel", "node-1/17/1"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
        assertThat(runAsIs("transfer", "--node", admin.config(), "limit", "node-1/17/1", "none"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
        assertThat(admin.requests()).hasSize(2);
    }

    @Test
    void settingsBeforeWhatIsDoneToATransferHoldToo() {
        assertThat(runAsIs(
                        "transfer", "--set", "banyan.admin.port=0", "--node", admin.config(), "cancel", "node-1/17/1"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("is not running");
    }

    @Test
    void anInvalidIdOrRateIsAUsageError() {
        assertThat(run("transfer", "cancel", "../leave")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("'../leave' is not a transfer ID");
        assertThat(run("transfer", "limit", "node-1/17/1", "fast")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("'fast'");
        assertThat(run("transfer", "limit", "node-1/17/1", "2tbit")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("1000000000000");
        assertThat(admin.requests()).isEmpty();
    }

    private int runAsIs(String... arguments) {
        return recorded.run(arguments);
    }

    private void answer(String transfers) {
        admin.answers("GET /v1/transfers", 200, "{\"transfers\":[" + transfers + "]}");
    }
}
