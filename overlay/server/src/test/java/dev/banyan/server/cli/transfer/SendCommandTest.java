package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.Savings;
import dev.banyan.server.admin.json.HookLine;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.SendReport.Missing;
import dev.banyan.server.admin.json.SendReport.Unfinished;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class SendCommandTest extends AdminCommandTest {
    private static final long FILE_BYTES = 1_000_000;
    private static final String ID = "node-1/17/3";
    private static final String SEND = "POST /v1/send";
    private static final String LOOK = "GET /v1/transfers/" + ID;

    @Test
    void theNodeGetsTheAbsolutePath() {
        admin.answers(SEND, 202, json(begun()));

        assertThat(run("send", "some dir/../README.md", "--detach")).isEqualTo(ExitCode.OK);
        Path file = Path.of("README.md").toAbsolutePath();
        assertThat(admin.requests()).containsExactly(SEND + " {\"file\":\"" + file + "\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"send /a", "rollback app", "preload http://127.0.0.1/a"})
    void detachPrintsTheIdAndDoesNotWait(String line) {
        startsATransferThatNeverEnds();

        assertThat(run((line + " --detach").split(" "))).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo(ID + "\n");
        assertThat(admin.requests()).doesNotContain(LOOK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"send /a", "send /a --wait 2 --json", "rollback app", "preload http://127.0.0.1/a"})
    void aTimeoutFailsTheCommandAndLeavesTheTransferRunning(String line) {
        startsATransferThatNeverEnds();

        assertThat(run((line + " --timeout 1ms").split(" "))).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("has not ended within --timeout", "'banyan transfer status " + ID);
        assertThat(admin.requests()).noneMatch(request -> request.startsWith("DELETE") || request.contains("cancel"));
    }

    @Test
    void aPreloadStartsNoFurtherEntryAfterItsTimeout() throws IOException {
        startsATransferThatNeverEnds();
        Path list = Files.write(temporary.resolve("urls"), List.of("http://127.0.0.1/a", "http://127.0.0.1/b"));

        assertThat(run("preload", "-i", list.toString(), "--parallel", "1", "--timeout", "1ms"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("were not started");
        assertThat(admin.requests())
                .filteredOn(request -> request.startsWith("POST /v1/preload"))
                .hasSize(1);
    }

    @Test
    void aTransferThatEndsWithinTheTimeoutSucceeds() {
        admin.answers(SEND, 202, json(begun()));
        admin.answers(LOOK, 200, json(report(3, 3, 0, 3 * FILE_BYTES, true, null, List.of())));

        assertThat(run("send", "/a", "--timeout", "1h")).isEqualTo(ExitCode.OK);
    }

    private void startsATransferThatNeverEnds() {
        String running = json(report(3, 1, 0, FILE_BYTES, false, null, List.of()));
        admin.answers(SEND, 202, running)
                .answers("GET /v1/deployments", 200, "{\"deployments\":[]}")
                .answers("POST /v1/releases/app/rollback", 202, running)
                .answers("POST /v1/preload", 200, "{\"sent\":" + running + "}")
                .answers(LOOK, 200, running);
    }

    @Test
    void directoryOptionsAreSentToTheNode() {
        admin.answers(SEND, 202, json(begun()));

        assertThat(run(
                        "send",
                        "/srv/app",
                        "--exclude",
                        "*.log",
                        "--exclude=a,b",
                        "--include",
                        "c",
                        "--keep-versions",
                        "3",
                        "--detach"))
                .isEqualTo(ExitCode.OK);
        assertThat(admin.requests())
                .containsExactly(
                        SEND
                                + " {\"file\":\"/srv/app\",\"exclude\":[\"*.log\",\"a,b\"],\"include\":[\"c\"],\"keepVersions\":3}");
        assertThat(run("send", "/srv/app", "--keep-versions", "101")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void executablePatternsHaveTheirOwnField() {
        admin.answers(SEND, 202, json(begun()));

        assertThat(run("send", "/srv/app", "--executable", "bin/*", "--detach")).isEqualTo(ExitCode.OK);
        assertThat(admin.requests()).containsExactly(SEND + " {\"file\":\"/srv/app\",\"executable\":[\"bin/*\"]}");
        assertThat(run("send", "-", "--name", "a", "--executable", "a")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void anErrorAfterASuccessStatusIsAFailure() {
        admin.answers(SEND, 202, "\n\n{\"error\":\"the directory /srv/app changed\"}");

        assertThat(run("send", "/srv/app")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).hasLineCount(1).contains("the directory /srv/app changed");
    }

    @Test
    void withoutWaitingItPrintsTheIdAtOnce() {
        admin.answers(SEND, 202, json(begun()));

        assertThat(run("send", "README.md", "--detach")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo(ID + "\n");
        assertThat(recorded.err()).isEmpty();
    }

    @Test
    void waitsUntilAllHaveTheFile() {
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(report(4, 0, 0, FILE_BYTES, false, null, List.of())))
                .answers(LOOK, 200, json(report(4, 3, 0, 7 * FILE_BYTES / 2, false, null, List.of())))
                .answers(LOOK, 200, json(report(4, 4, 0, 4 * FILE_BYTES, true, null, List.of())));

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("README.md: 4 of 4 verified in 1.2 s (" + ID + ")\n");
        assertThat(recorded.err().lines())
                .hasSize(3)
                .first()
                .asString()
                .matches("sending: 20 %, [0-9.]+ ([kMG]B|bytes)/s per recipient, 0 of 4 verified");
        assertThat(recorded.err()).contains("sending: 80 %", "sending: 100 %", "4 of 4 verified");
    }

    @ParameterizedTest
    @CsvSource({"4, true", "3, false"})
    void anIdleSourceSaysThatNoDataWasSentOnlyIfEveryRecipientHadTheContent(int hadIt, boolean isSaid)
            throws IOException {
        JsonMapper mapper = new JsonMapper();
        ObjectNode end = (ObjectNode) mapper.readTree(json(report(4, 4, 0, 4 * FILE_BYTES, true, null, List.of())));
        end.put("bytesSent", 0).set("savings", mapper.valueToTree(new Savings(0, hadIt * FILE_BYTES, 0, Map.of(), 0)));
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, end.toString());

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.OK);
        assertThat(recorded.err().contains("no data was sent"))
                .as(recorded.err())
                .isEqualTo(isSaid);
    }

    @Test
    void waitsUntilSoManyHaveTheFile() {
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(report(4, 1, 0, FILE_BYTES, false, null, List.of())))
                .answers(LOOK, 200, json(report(4, 2, 0, 2 * FILE_BYTES, false, null, List.of())));

        assertThat(run("send", "README.md", "--wait", "2")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("README.md: 2 of 4 verified in 1.2 s (" + ID + ")\n");
    }

    @Test
    void fewerThanWereWaitedForAreAFailure() {
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(report(2, 2, 0, 2 * FILE_BYTES, true, null, List.of())));

        assertThat(run("send", "README.md", "--wait", "3")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("README.md reached all recipients (2), but 3 were required");
    }

    @Test
    void anInvalidWaitIsAUsageError() {
        for (String wrong : List.of("some", "0", "-1", "1.5")) {
            assertThat(run("send", "README.md", "--wait=" + wrong)).isEqualTo(ExitCode.USAGE);
            assertThat(recorded.err()).contains("'" + wrong + "' is not 'all' or a positive number of members");
        }
    }

    @Test
    void theNodeGetsTheLimit() {
        admin.answers(SEND, 202, json(begun()));

        assertThat(run("send", "/a", "--detach", "--limit", "20mbit"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
        assertThat(admin.requests()).containsExactly(SEND + " {\"file\":\"/a\",\"limit\":\"20mbit\"}");
    }

    @Test
    void theNodeGetsTheNamesOfReceivers() {
        admin.answers(SEND, 202, json(begun()));

        assertThat(run("send", "/a", "--detach", "--to", "web-1,web-2", "--to=db"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
        assertThat(admin.requests()).containsExactly(SEND + " {\"file\":\"/a\",\"to\":[\"web-1\",\"web-2\",\"db\"]}");
    }

    @Test
    void aWatchedTerminalSeesABar() {
        TestConsole watched = TestConsole.watched(false);
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(report(4, 4, 0, 4 * FILE_BYTES, true, null, List.of())));

        assertThat(watched.run("send", "README.md", "--node", admin.config())).isEqualTo(ExitCode.OK);
        assertThat(watched.err()).contains("sending", "100 %");
        assertThat(watched.out()).contains("README.md: 4 of 4 verified");
    }

    @Test
    void aNoteThatArrivesWithTheResultsIsPrinted() {
        String done = json(report(4, 4, 0, 4 * FILE_BYTES, true, null, List.of()))
                .replace("\"notes\":[]", "\"notes\":[\"skipped members without a receive directory: relay\"]");
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, done);

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.OK);
        assertThat(recorded.err()).containsOnlyOnce("banyan: skipped members without a receive directory: relay");
    }

    @Test
    void failedRecipientsAreListedWithOutcomeAndReason() {
        List<Missing> missing = List.of(
                new Missing("node-3", "FAILED", "no space left on device"), new Missing("node-44", "GONE", "it died"));
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(report(4, 2, 2, 2 * FILE_BYTES, true, null, missing)));

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out().lines())
                .containsExactly(
                        "README.md: 2 of 4 verified in 1.2 s (" + ID + ")",
                        "  node-3   FAILED  no space left on device",
                        "  node-44  GONE    it died");
        assertThat(recorded.err()).contains("banyan: README.md is missing on 2 of 4 members");
    }

    @Test
    void waitsForTheHooksOfThoseThatHaveTheFile() {
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(withHooks(3, false, new SendReport.Hooks(2, 1, 0, List.of()))))
                .answers(LOOK, 200, json(withHooks(3, true, new SendReport.Hooks(0, 3, 0, List.of()))));
        assertThat(run("send", "README.md", "--wait", "2")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out())
                .isEqualTo("README.md: 3 of 3 verified, hook succeeded on 3 of 3 in 1.2 s (" + ID + ")\n");
    }

    @Test
    void whereTheHookHasNotWorkedIsNamedWithItsLastLines() {
        SendReport.Hooks hooks = new SendReport.Hooks(
                0,
                1,
                2,
                List.of(
                        new SendReport.HookFailure("web-2", new HookLine("FAILED", 3, List.of("a", "no such service"))),
                        new SendReport.HookFailure(
                                "web-3", new HookLine("FAILED", null, List.of("ended after 300 s")))));
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, json(withHooks(3, true, hooks)));
        assertThat(run("send", "README.md")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out().lines())
                .containsExactly(
                        "README.md: 3 of 3 verified, hook succeeded on 1 of 3 in 1.2 s (" + ID + ")",
                        "  web-2  HOOK  exit code 3: a | no such service",
                        "  web-3  HOOK  ended after 300 s");
        assertThat(recorded.err())
                .contains(
                        "the hook for README.md failed on web-2 (exit code 3: a | no such service), web-3 (ended after"
                                + " 300 s); send it again");
    }

    @Test
    void aDryRunShowsHowMuchEachRecipientNeeds() {
        SendReport.DryRun rehearsal = new SendReport.DryRun(
                2.1,
                List.of(new SendReport.Shortfall("web-1", 0), new SendReport.Shortfall("web-2", 300_000)),
                List.of("old-1"));
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, json(rehearsed(rehearsal, List.of())));
        assertThat(run("send", "/a", "--dry-run")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(admin.requests()).contains(SEND + " {\"file\":\"/a\",\"dryRun\":true}");
        assertThat(recorded.out().lines())
                .containsExactly(
                        "README.md, 1.0 MB: 2 members would receive it; about 3 s",
                        "  web-1  up to date",
                        "  web-2  needs 300.0 kB",
                        "  old-1  OLDER           this member, or one that relays to it, is too old for dry runs;"
                                + " upgrade it");
    }

    @Test
    void aDryRunFailsIfARecipientWouldFail() {
        SendReport.DryRun rehearsal = new SendReport.DryRun(null, List.of(), List.of());
        Missing missing = new Missing("web-3", "FAILED", "no room");
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, json(rehearsed(rehearsal, List.of(missing))));
        assertThat(run("send", "/a", "--dry-run")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("would not reach 1 of 4 members");
    }

    private static SendReport rehearsed(SendReport.DryRun rehearsal, List<Missing> missing) {
        return new SendReport(
                ID,
                "README.md",
                FILE_BYTES,
                4,
                3,
                0,
                0,
                0,
                1,
                true,
                null,
                List.of(),
                missing,
                List.of(),
                null,
                rehearsal,
                null,
                null,
                Savings.NONE);
    }

    @Test
    void aFileThatReachesNobodyIsAFailure() {
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, json(report(0, 0, 0, 0, true, null, List.of())));

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("no member received README.md", "'banyan status'");
    }

    @Test
    void aFailureOfTheSourceIsReported() {
        admin.answers(SEND, 202, json(begun()))
                .answers(LOOK, 200, json(report(4, 0, 4, 0, true, "the file has changed", List.of())));

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("the node could not send README.md: the file has changed");
    }

    @Test
    void jsonIsTheReportAtTheEndAndNothingElseOnStdout() {
        SendReport end = report(4, 3, 1, 3 * FILE_BYTES, true, null, List.of(new Missing("node-3", "LEFT", "it left")));
        admin.answers(SEND, 202, json(begun())).answers(LOOK, 200, json(end));

        assertThat(run("send", "README.md", "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).isEqualTo(json(end) + "\n");
    }

    @Test
    void sendingIsNeverAskedForTwice() {
        admin.dropsConnection(SEND);

        assertThat(run("send", "README.md")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("no response from " + admin.address());
        assertThat(admin.requests()).hasSize(1);
    }

    @Test
    void aRefusalIsTold() {
        admin.answers(SEND, 409, "{\"error\":\"cannot read /README.md: no such file\"}");

        assertThat(run("send", "/README.md")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .isEqualTo("banyan: the node at " + admin.address()
                        + " returned an error: cannot read /README.md: no such file\n");
    }

    @Test
    void aUrlIsRejectedWithAlternatives() {
        assertThat(run("send", "https://example.org/pub/f.iso?mirror=2")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .contains("banyan preload", "curl -fL URL | banyan send - --name f.iso --node ")
                .doesNotContain("mirror=2");
        assertThat(run("send", "http://example.org")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("curl -fL http://example.org | banyan send - --name NAME ");
        assertThat(admin.requests()).isEmpty();
    }

    @Test
    void aFileThatStartsWithADashGetsAHint() throws IOException {
        Path file = Files.createFile(Path.of("-dash.txt"));
        try {
            assertThat(run("send", file.toString())).isEqualTo(ExitCode.USAGE);
        } finally {
            Files.delete(file);
        }
        assertThat(recorded.err()).hasLineCount(1).contains("to name the file, write ./-dash.txt.");
    }

    private static SendReport begun() {
        return report(0, 0, 0, 0, false, null, List.of());
    }

    private static SendReport report(
            int members,
            int verified,
            int failed,
            long verifiedBytes,
            boolean done,
            @Nullable String error,
            List<Missing> missing) {
        return report(members, verified, failed, verifiedBytes, done, error, missing, null);
    }

    private static SendReport withHooks(int members, boolean done, SendReport.Hooks hooks) {
        return report(members, members, 0, members * FILE_BYTES, done, null, List.of(), hooks);
    }

    private static SendReport report(
            int members,
            int verified,
            int failed,
            long verifiedBytes,
            boolean done,
            @Nullable String error,
            List<Missing> missing,
            SendReport.@Nullable Hooks hooks) {
        List<Unfinished> unfinished = done ? List.of() : List.of(new Unfinished("node-4", 100));
        return new SendReport(
                ID,
                "README.md",
                FILE_BYTES,
                members,
                verified,
                failed,
                verifiedBytes,
                FILE_BYTES,
                1.23,
                done,
                error,
                unfinished,
                missing,
                List.of(),
                hooks,
                null,
                null,
                null,
                Savings.NONE);
    }

    private static String json(SendReport report) {
        return JsonMapper.builder().build().valueToTree(report).toString();
    }
}
