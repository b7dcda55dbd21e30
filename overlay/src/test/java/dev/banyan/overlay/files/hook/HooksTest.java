package dev.banyan.overlay.files.hook;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With programs that really run. */
class HooksTest {
    private static final NodeId BUILD = new NodeId("build", 7, "127.0.0.1:1");

    @TempDir
    Path directory;

    private Hooks hooks;
    private int transfers;
    private final List<String> goodVersions = new CopyOnWriteArrayList<>();

    private void succeeded(Path target, String version) {
        goodVersions.add(version);
    }

    @BeforeEach
    void noHookYet() {
        hooks = new Hooks(new HookSettings(List.of(), List.of(), SOON), directory, "n", this::succeeded);
    }

    @AfterEach
    void stop() {
        hooks.close();
    }

    /** Another life of the node, with this shell script as its hook. */
    private void begin(Duration timeout, String script) {
        HookSettings settings = new HookSettings(List.of("/bin/sh", "-c", script), List.of("build"), timeout);
        hooks = new Hooks(settings, directory.resolve("notes"), "n", this::succeeded);
        hooks.resume();
    }

    private Path target(String name) {
        return directory.resolve(name);
    }

    private Hooks.PendingRun arrives(String name, String content) throws IOException {
        TransferHeader header = new TransferHeader(
                new TransferId("build", 7, ++transfers),
                BUILD,
                name,
                1,
                FileMetadata.UNKNOWN,
                1 << 14,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        assertThat(hooks.isEnabledFor(header)).isTrue();
        Path fresh = Files.writeString(directory.resolve("fresh"), content);
        Hooks.PendingRun owed = hooks.prepare(header, target(name), fresh, "", false);
        Files.deleteIfExists(target(name));
        Files.move(fresh, target(name));
        return owed;
    }

    private HookRun result(Hooks.PendingRun owed) throws Exception {
        return running(owed).get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private CompletableFuture<HookRun> running(Hooks.PendingRun owed) {
        CompletableFuture<HookRun> end = new CompletableFuture<>();
        hooks.run(owed, end::complete);
        return end;
    }

    private String read(String name) throws IOException {
        return Files.exists(target(name)) ? Files.readString(target(name)) : "";
    }

    @Test
    @Tag("long")
    void theRecordsOfDeletedFilesAreRemovedWhileTheNodeRuns() throws Exception {
        begin(SOON, "test $BANYAN_NAME = kept || rm \"$BANYAN_PATH\"");
        result(arrives("consumed", "a"));
        for (int run = 0; run <= 2 * HookQueue.RUNS_PER_SWEEP; run++) {
            result(arrives("kept", "version " + run));
        }

        assertThat(new HookRecords(directory.resolve("notes")).all())
                .extracting(HookRecord::path)
                .containsExactly(target("kept"));
    }

    @Test
    void theProgramLearnsWhatHasArrivedAndTellsHowItEnds() throws Exception {
        begin(
                SOON,
                "echo begin; echo \"$BANYAN_NAME $BANYAN_SOURCE $BANYAN_DIGEST\" >&2; cat \"$BANYAN_PATH\"; exit 3");
        assertThat(result(arrives("a b", "abc\n")))
                .isEqualTo(HookRun.ended(
                        3,
                        List.of(
                                "begin",
                                "a b build edeaaff3f1774ad2888673770c6d64097e391bc362d7d6fb34982ddf0efd18cb",
                                "abc")));
    }

    @Test
    @Tag("long")
    void endlessAndBinaryOutputIsCutAndAProgramThatDoesNotEndIsEndedWithItsChildren() throws Exception {
        begin(
                Duration.ofMillis(600),
                "sleep 600 & echo $! > " + target("child")
                        + "; trap '' TERM; while :; do printf '\\033[31m\\000\\377text\\n'; done");
        HookRun end = result(arrives("file", "x"));
        assertThat(end.over()).isTrue();
        assertThat(end.succeeded()).isFalse();
        assertThat(end.output()).hasSize(HookRun.LINES_MAX).last().asString().contains("banyan.receive.hook-timeout");
        assertThat(end.output().get(0)).isEqualTo("?\ufffdtext");
        assertThat(isAlive("child")).isFalse();
    }

    private boolean isAlive(String pidFile) throws IOException {
        return ProcessHandle.of(Long.parseLong(read(pidFile).strip()))
                .filter(process -> process.info().command().isPresent())
                .isPresent();
    }

    @Test
    void whatTheProgramLeavesRunningHoldsNobodyUp() throws Exception {
        begin(SOON, "sleep 600 & echo $! > " + target("child"));
        assertThat(result(arrives("file", "x")).succeeded()).isTrue();
        assertThat(isAlive("child")).isTrue();
        ProcessHandle.of(Long.parseLong(read("child").strip())).ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void runsOnceAtATimeForANameAndTheLastThatCameIsNext() throws Exception {
        begin(
                SOON,
                "mkdir " + target("lock") + " || exit 9; cat $BANYAN_PATH >> " + target("log") + "; while [ ! -e "
                        + target("go") + " ]; do sleep 0.02; done; rmdir " + target("lock"));
        CompletableFuture<HookRun> first = running(arrives("file", "1"));
        await("it runs").until(() -> read("log").equals("1"));
        CompletableFuture<HookRun> second = running(arrives("file", "2"));
        CompletableFuture<HookRun> third = running(arrives("file", "3"));
        assertThat(second.get(SOON.toSeconds(), TimeUnit.SECONDS).output())
                .containsExactly("another version arrived before the hook could run");
        Files.createFile(target("go"));
        assertThat(first.get(SOON.toSeconds(), TimeUnit.SECONDS).succeeded()).isTrue();
        assertThat(third.get(SOON.toSeconds(), TimeUnit.SECONDS).succeeded()).isTrue();
        assertThat(read("log")).isEqualTo("13");
    }

    @Test
    void whatWasThereAndHasItsHookDoneRunsNoneUntilThatFailed() throws Exception {
        begin(SOON, "echo x >> " + target("log") + "; exit $(cat $BANYAN_PATH)");
        assertThat(result(arrives("good", "0")).succeeded()).isTrue();
        assertThat(result(sameAgain("good")).succeeded()).isTrue();
        assertThat(read("log")).isEqualTo("x\n");
        assertThat(result(arrives("bad", "1")).succeeded()).isFalse();
        assertThat(result(sameAgain("bad")).succeeded()).isFalse();
        assertThat(read("log")).isEqualTo("x\nx\nx\n");
    }

    private Hooks.PendingRun sameAgain(String name) throws IOException {
        TransferHeader header = new TransferHeader(
                new TransferId("build", 7, ++transfers),
                BUILD,
                name,
                1,
                FileMetadata.UNKNOWN,
                1 << 14,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        return hooks.prepare(header, target(name), target(name), "", true);
    }

    @Test
    void whatHadNotEndedWhenTheNodeDiedRunsAgainAndNoSecondOneBesideIt() throws Exception {
        String script = "echo $$ >> " + target("pids") + "; [ -e " + target("go") + " ] || sleep 600";
        begin(SOON, script);
        var _ = running(arrives("file", "x"));
        await("it runs").until(() -> read("pids").lines().count() == 1);
        hooks.abandon();
        assertThat(isAlive("pids")).isTrue();
        Files.createFile(target("go"));
        begin(SOON, script);
        await("it runs again").until(() -> read("pids").lines().count() == 2);
        Files.writeString(target("first"), read("pids").lines().findFirst().orElseThrow());
        assertThat(isAlive("first")).isFalse();
    }

    @Test
    void whatArrivedAndHadNoTurnBeforeTheNodeDiedHasOneAtTheNextStart() throws Exception {
        begin(SOON, "exit 0");
        arrives("file", "x");
        arrives("replaced", "1");
        Files.delete(target("replaced"));
        hooks.abandon();
        begin(SOON, "echo $BANYAN_NAME >> " + target("log"));
        await("it has run").until(() -> read("log").equals("file\n"));
        hooks.close();
        begin(SOON, "echo again >> " + target("log"));
        hooks.close();
        assertThat(read("log")).isEqualTo("file\n");
    }

    @Test
    void aNodeThatStopsEndsItsHookAndSaysSo() throws Exception {
        begin(SOON, "echo $$ > " + target("pid") + "; sleep 600");
        CompletableFuture<HookRun> end = running(arrives("file", "x"));
        await("it runs").until(() -> !read("pid").isBlank());
        hooks.close();
        assertThat(isAlive("pid")).isFalse();
        assertThat(end.get(SOON.toSeconds(), TimeUnit.SECONDS).output())
                .singleElement()
                .asString()
                .contains("run again when the node starts");
    }

    @Test
    void aProgramThatIsGoneIsNamed() throws Exception {
        hooks = new Hooks(
                new HookSettings(List.of("/no/such/program"), List.of("build"), SOON),
                directory.resolve("notes"),
                "n",
                this::succeeded);
        assertThat(result(arrives("file", "x")).output())
                .singleElement()
                .asString()
                .contains("cannot start the hook", "/no/such/program");
    }

    private Hooks.PendingRun versionArrives(String version) throws IOException {
        TransferHeader header = new TransferHeader(
                new TransferId("build", 7, ++transfers),
                BUILD,
                "app",
                1,
                FileMetadata.UNKNOWN,
                1 << 14,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        Path files = Files.createDirectory(target(version));
        Hooks.PendingRun owed = hooks.prepare(header, target("app"), files, version, false);
        Files.deleteIfExists(target("app"));
        Files.createSymbolicLink(target("app"), files);
        return owed;
    }

    @Test
    void aVersionWhoseHookSucceededIsReportedAlsoAfterARestart() throws Exception {
        begin(SOON, "[ $BANYAN_DIGEST = good ]");
        result(versionArrives("bad"));
        result(versionArrives("good"));
        assertThat(goodVersions).containsExactly("good");

        hooks.close();
        begin(SOON, "exit 1");
        hooks.close();

        assertThat(goodVersions).containsExactly("good", "good");
    }

    @Test
    void theHookDoesNotRunForAVersionThatIsReportedAfterItsSuccessor() throws Exception {
        begin(SOON, "true");
        Hooks.PendingRun first = versionArrives("first");
        Hooks.PendingRun second = versionArrives("second");

        assertThat(result(second).succeeded()).isTrue();
        assertThat(result(first).output()).containsExactly("another version arrived before the hook could run");
        assertThat(goodVersions).containsExactly("second");
    }

    private CompletableFuture<HookRun> deployed(Invocation invocation) throws IOException {
        CompletableFuture<HookRun> end = new CompletableFuture<>();
        hooks.runDeployed("run", invocation, Files.createDirectories(invocation.target), end::complete);
        return end;
    }

    @Test
    void theHookOfADeploymentRunsEvenIfItCannotBeRecorded() throws Exception {
        Files.createFile(target("notes"));
        begin(SOON, "echo $BANYAN_ROLLBACK");

        assertThat(deployed(new Invocation("build", target("shop"), "1", Map.of("BANYAN_ROLLBACK", "true"))))
                .succeedsWithin(SOON)
                .isEqualTo(HookRun.ended(0, List.of("true")));
    }

    @Test
    @Tag("long")
    void hooksThatHangDelayNoOtherDeploymentAndEndWhenTheyAreCancelled() throws Exception {
        begin(SOON.multipliedBy(2), "trap '' TERM; env -i sleep 600 & echo $! >$BANYAN_PATH.pid; wait");
        Map<Invocation, CompletableFuture<HookRun>> runs = new HashMap<>();
        List<ProcessHandle> children = new ArrayList<>();
        for (int number = 0; number < 6; number++) {
            String name = "app-" + number;
            Invocation invocation = new Invocation("build", target(name), "1", Map.of());
            runs.put(invocation, deployed(invocation));
            String pid = await().until(() -> read(name + ".pid"), text -> text.endsWith("\n"));
            children.add(ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow());
        }

        runs.keySet().forEach(Invocation::cancel);

        runs.values().forEach(run -> assertThat(run).succeedsWithin(SOON).matches(result -> !result.succeeded()));
        assertThat(children).allMatch(child -> child.info().command().isEmpty());
    }
}
