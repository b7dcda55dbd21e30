package dev.banyan.overlay.files.release.receive;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.hook.HookSettings;
import dev.banyan.overlay.files.hook.Hooks;
import dev.banyan.overlay.files.release.store.Pins;
import dev.banyan.overlay.files.release.store.Pruning;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hook logs the source of each run. */
class ReceiveCompletionTest {
    private final long aheadMillis =
            System.currentTimeMillis() + Duration.ofDays(1).toMillis();

    @TempDir
    Path in;

    @TempDir
    Path state;

    private ReceiveStorage storage;

    @BeforeEach
    void start() {
        HookSettings settings = new HookSettings(
                List.of("/bin/sh", "-c", "echo $BANYAN_SOURCE >> " + state.resolve("log")),
                List.of("a", "b", "last"),
                SOON);
        storage = new ReceiveStorage(
                new ReceivedDirectories(
                        false,
                        FileOpener.SYSTEM,
                        new Pruning(InstantSource.system(), later -> {}, Pins.NONE, List.of()),
                        DiskBudget.withoutLimits()),
                new ReceivedFiles(Optional.of(state.resolve("received")), later -> {}),
                new Hooks(settings, state.resolve("hooks"), "n", (target, version) -> {}),
                null,
                () -> Optional.of(in));
    }

    @AfterEach
    void stop() {
        storage.hooks().close();
    }

    private ReceiveCompletion transfer(String source) {
        TransferHeader header = new TransferHeader(
                new TransferId(source, 1, 1),
                new NodeId(source, 1, "h:1"),
                "f",
                1,
                FileMetadata.UNKNOWN,
                1 << 14,
                1,
                RecipientSet.ALL,
                new TransferKind.File(aheadMillis));
        return new ReceiveCompletion(storage, header, () -> true);
    }

    private ReceiveCompletion commit(String source) throws IOException {
        ReceiveCompletion completion = transfer(source);
        Path copy = Files.writeString(in.resolve("copy"), source);
        completion.beforeFileCommit(in.resolve("f"), copy, false);
        Files.move(copy, in.resolve("f"), StandardCopyOption.ATOMIC_MOVE);
        return completion;
    }

    private static void verify(ReceiveCompletion completion) {
        CompletableFuture<MemberState> settled = new CompletableFuture<>();
        completion.stateChanged(new MemberState.Verified(), next -> {
            if (next instanceof MemberState.Verified verified && verified.isSettled()) {
                settled.complete(next);
            }
        });
        assertThat(settled).succeedsWithin(SOON);
    }

    /** A further send waits for a run that has begun, so the log is complete afterwards. */
    private void assertRuns(String sources) throws IOException {
        verify(commit("last"));
        assertThat(state.resolve("log")).hasContent(sources + "last");
    }

    private void awaitRun(String source) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(state.resolve("log")).hasContent(source));
    }

    @Test
    void aTransferThatEndsDuringItsCommitRunsItsHook() throws IOException {
        commit("a").transferEnded();

        awaitRun("a");
    }

    @Test
    void aTransferThatEndsAfterItsResultDoesNotRunItsHookAgain() throws IOException {
        ReceiveCompletion completion = commit("a");
        verify(completion);
        completion.transferEnded();

        assertRuns("a\n");
    }

    @Test
    void aCommitThatFailsUnreportedLeavesNoPendingHook() throws IOException {
        ReceiveCompletion completion = transfer("a");
        completion.beforeFileCommit(in.resolve("f"), Files.writeString(in.resolve("copy"), "a"), false);
        completion.transferEnded();
        stop();

        assertThat(state.resolve("hooks")).isEmptyDirectory();
        assertThat(state.resolve("log")).doesNotExist();
    }

    @Test
    void theHookOfATransferThatEndsWithTheNodeRunsAtTheNextStart() throws IOException {
        ReceiveCompletion completion = commit("a");
        stop();
        completion.transferEnded();
        start();
        storage.hooks().resume();

        awaitRun("a");
    }

    @Test
    void anEndedTransferRunsNoHookAfterALaterSendOfTheSameContent() throws IOException {
        ReceiveCompletion earlier = commit("a");
        ReceiveCompletion later = transfer("b");
        later.beforeFileCommit(in.resolve("f"), in.resolve("f"), true);
        verify(later);
        earlier.transferEnded();

        assertRuns("b\n");
    }

    @Test
    void aFileThatIsReportedAfterALaterOneRunsNoHook() throws IOException {
        ReceiveCompletion earlier = commit("a");
        verify(commit("b"));
        verify(earlier);

        assertRuns("b\n");
    }

    @Test
    void theClockReadingIsStoredBeforeTheCommit() throws IOException {
        transfer("a").beforeFileCommit(in.resolve("f"), Files.writeString(in.resolve("copy"), "a"), false);
        stop();
        start();

        assertThat(storage.files().clock().resumeMillis()).isGreaterThanOrEqualTo(aheadMillis);
    }
}
