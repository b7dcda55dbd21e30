package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Receives the file of {@code banyan receive} on its temporary node: the newest available file, or else the next file that is sent,
 * optionally restricted to one name. Other files remain in the staging directory. Used once, by one thread.
 */
final class FileReception {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** The limit on the wait for admission to the cluster, which normally takes less time. */
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(30);
    /** The wait for the parent's announcements of available transfers, which arrive right after this node attaches. */
    private static final Duration ANNOUNCEMENT_WAIT = Duration.ofMillis(200);

    private final Console console;
    private final Overlay node;
    private final Request request;
    private final Path staging;
    private final CompletableFuture<String> signal;
    private final long startNanos = System.nanoTime();

    /**
     * The file to wait for.
     *
     * @param group the group in which it is sent
     * @param fileName its name; empty for any
     * @param directory the target directory
     * @param timeout the time limit, from the start of the node until the file is complete
     * @param isEdge whether the node joins as an edge node instead of a core node
     */
    record Request(String group, Optional<String> fileName, Path directory, Duration timeout, boolean isEdge) {}

    /**
     * The JSON result.
     *
     * @param transfer the transfer ID
     * @param source the node that sent the file
     * @param path the file's absolute path
     * @param bytes its size
     * @param seconds the time from the start of the node until the file was complete
     */
    record Result(String transfer, String source, String path, long bytes, double seconds) {}

    /**
     * @param staging the node's receive directory, on the same file system as the target
     * @param signal completes with the name of a signal that ends the wait
     */
    FileReception(Console console, Overlay node, Request request, Path staging, CompletableFuture<String> signal) {
        this.console = console;
        this.node = node;
        this.request = request;
        this.staging = staging;
        this.signal = signal;
    }

    /**
     * Joins the group and waits for the file.
     *
     * @throws CommandFailedException on a timeout, a signal or a failed transfer
     */
    Result receive() {
        Group group = join(request.group());
        awaitAdmission();
        pauseAndCheckSignal(ANNOUNCEMENT_WAIT);
        TransferStatus transfer = awaitTransfer(group);
        try (Progress progress = console.progressOrLog("receiving " + transfer.fileName(), transfer.fileBytes(), "")) {
            TransferStatus status = transfer;
            while (status.state() != TransferStatus.State.COMPLETE) {
                requireNotFailed(status);
                showProgress(status, progress);
                requireTimeLeft(() -> transfer.fileName() + " is still incomplete");
                pauseAndCheckSignal(POLL_INTERVAL);
                status = find(group, transfer.id()).orElse(status);
            }
            showProgress(status, progress);
            return new Result(
                    transfer.id(),
                    transfer.source(),
                    moveToTarget(transfer.fileName()).toString(),
                    status.fileBytes(),
                    (System.nanoTime() - startNanos) / 1e9);
        }
    }

    /** Updates the display. Piped input shows only a byte count, because its size is unknown until it ends. */
    private static void showProgress(TransferStatus status, Progress progress) {
        if (status.growing()) {
            progress.setRemark(Format.bytes(status.verifiedBytes()) + " so far");
        } else {
            progress.setRemark("");
            progress.setTotal(status.fileBytes());
            progress.advanceTo(status.verifiedBytes());
        }
    }

    private Path moveToTarget(String fileName) {
        Path target = FileNames.requireNoNameClash(request.directory().resolve(fileName));
        if (Files.isDirectory(staging.resolve(fileName)) && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailedException("received the directory " + fileName + ", but " + target
                    + " already exists (--into); move it away and repeat the command");
        }
        // Without --file, the sender chooses the name, so replacing would let it overwrite any file in the directory.
        if (request.fileName().isEmpty() && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailedException("received " + fileName + ", but " + target
                    + " already exists; to replace it, repeat the command with --file " + ShellWord.of(fileName));
        }
        try {
            // A received directory is a symbolic link to its current version, so move that version, not the link.
            AtomicFile.at(target).moveFrom(staging.resolve(fileName).toRealPath());
            return target;
        } catch (IOException e) {
            throw new CommandFailedException("cannot move " + fileName + " to " + target + " (--into): " + e, e);
        }
    }

    /** Waits until the cluster admits this node. An isolated node would form its own tree and never get the file. */
    private void awaitAdmission() {
        long deadline = System.nanoTime() + Math.min(remainingNanos(), ADMISSION_TIMEOUT.toNanos());
        while (true) {
            ClusterView view = node.cluster().toCompletableFuture().join();
            if (view.state() == ClusterView.State.MEMBER
                    && (request.isEdge() || view.members().size() > 1)) {
                return;
            }
            view.obstacle().ifPresent(obstacle -> {
                throw new CommandFailedException("cannot join the cluster: " + obstacle);
            });
            if (System.nanoTime() >= deadline && request.isEdge()) {
                throw new CommandFailedException(edgeAdvice(view));
            } else if (System.nanoTime() >= deadline) {
                throw new CommandFailedException("cannot join a cluster through " + view.seeds()
                        + " (--seed); check that a node is running there, that it can reach this one at "
                        + node.controlAddress()
                        + " (--host), that --cluster matches, and that the seed is"
                        + " exactly the address that 'banyan status' shows on that node");
            }
            pauseAndCheckSignal(POLL_INTERVAL);
        }
    }

    private static String edgeAdvice(ClusterView view) {
        return (view.detail().isEmpty() ? "" : view.detail() + "; ") + "check that " + view.seeds()
                + " (--edge-seed) are link addresses as 'banyan status' shows them, and that --cluster matches";
    }

    private Group join(String name) {
        try {
            CompletableFuture<Group> joined = node.join(name).toCompletableFuture();
            CompletableFuture.anyOf(joined, signal).get(remainingNanos(), TimeUnit.NANOSECONDS);
            requireNoSignal();
            return joined.join();
        } catch (TimeoutException e) {
            throw timedOut(
                    "not attached to the tree of group " + name,
                    request.isEdge()
                            ? edgeAdvice(node.cluster().toCompletableFuture().join())
                            : "check --seed and --cluster against 'banyan status' on a node of the cluster");
        } catch (ExecutionException e) {
            throw new CommandFailedException("cannot join group " + name + ": " + e.getCause(), e);
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        }
    }

    private TransferStatus awaitTransfer(Group group) {
        boolean warned = false;
        while (true) {
            Optional<TransferStatus> transfer = group.transfers().stream()
                    .filter(FileReception::isRelevant)
                    .filter(t -> request.fileName().map(t.fileName()::equals).orElse(true))
                    .reduce((_, newer) -> newer);
            if (transfer.isPresent()) {
                return transfer.get();
            }
            Optional<String> groupMismatch = groupMismatch();
            if (!warned && groupMismatch.isPresent()) {
                warned = true;
                console.notice(groupMismatch.get() + "; still waiting for a file");
            }
            requireTimeLeft(
                    () -> request.fileName().map(name -> name + " was not").orElse("no file was") + " sent to group "
                            + group.name()
                            + groupMismatch.map(groups -> " (" + groups + ")").orElse(""));
            pauseAndCheckSignal(POLL_INTERVAL);
        }
    }

    /** Returns a warning if the other known nodes are only in other groups, which suggests a misspelled group name. */
    private Optional<String> groupMismatch() {
        List<String> groups = node.cluster().toCompletableFuture().join().otherGroups();
        return groups.isEmpty() || groups.contains(request.group())
                ? Optional.empty()
                : Optional.of("group " + request.group() + " has no other known member, and the other nodes are in "
                        + String.join(", ", groups) + "; check the group name");
    }

    /** Returns false for a transfer that ended before this node received any of it. */
    private static boolean isRelevant(TransferStatus status) {
        return status.state() != TransferStatus.State.ENDED || status.verifiedBytes() > 0;
    }

    private static Optional<TransferStatus> find(Group group, String id) {
        return group.transfers().stream().filter(t -> t.id().equals(id)).findFirst();
    }

    private static void requireNotFailed(TransferStatus status) {
        if (status.state() == TransferStatus.State.FAILED) {
            throw new CommandFailedException(status.fileName() + " from " + status.source() + " cannot be stored: "
                    + status.detail() + "; send it again");
        }
        if (status.state() == TransferStatus.State.ENDED) {
            throw new CommandFailedException(status.source() + " ended the transfer of " + status.fileName()
                    + " before it was complete"
                    + (status.detail().isEmpty() ? "" : ": " + status.detail()) + "; send it again");
        }
    }

    private void pauseAndCheckSignal(Duration time) {
        Waiting.pause(time);
        requireNoSignal();
    }

    private void requireNoSignal() {
        if (signal.isDone()) {
            throw new CommandFailedException(
                    "stopped by " + signal.join() + " before the file was received", ExitCode.ofSignal(signal.join()));
        }
    }

    private void requireTimeLeft(Supplier<String> problem) {
        if (remainingNanos() <= 0) {
            throw timedOut(problem.get(), "increase it and try again");
        }
    }

    private CommandFailedException timedOut(String problem, String advice) {
        return new CommandFailedException(
                "timed out after " + Durations.format(request.timeout()) + " (--timeout): " + problem + "; " + advice);
    }

    private long remainingNanos() {
        return request.timeout().toNanos() - (System.nanoTime() - startNanos);
    }
}
