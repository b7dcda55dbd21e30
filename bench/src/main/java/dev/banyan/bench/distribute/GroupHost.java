package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The embedded Banyan node in one worker process of a {@link GroupCrew}. It sends or receives files. */
final class GroupHost implements Crew.Recipient {
    /**
     * The state of one transfer at this node.
     *
     * @param lackingBytes the part of the file that was not on disk when the node learned of the transfer
     */
    record Progress(boolean complete, long lackingBytes, long receivedBytes) {}

    final EmbeddedNode node;
    final BuildSource buildSource;
    private final Map<String, CompletableFuture<Long>> arrivalNanosByFile = new ConcurrentHashMap<>();
    private @Nullable Transfer lastTransfer;

    GroupHost(String name, Map<String, Object> settings) {
        node = new EmbeddedNode(name, settings);
        buildSource = new BuildSource(node);
    }

    void join() {
        node.join();
        node.group()
                .onReceived(file ->
                        arrivalNanos(String.valueOf(file.path().getFileName())).complete(System.nanoTime()))
                .ended()
                .whenComplete((_, error) ->
                        System.err.println("the listener of received files ended: " + (error == null ? "" : error)));
    }

    /** Starts a transfer, and returns the {@link System#nanoTime} of its start. */
    long send(Path file) {
        long startNanos = System.nanoTime();
        lastTransfer = node.group().send(file);
        return startNanos;
    }

    void cancelTransfer() {
        Objects.requireNonNull(lastTransfer).cancel("measured");
    }

    Progress progress(String name) {
        return node.group().transfers().stream()
                .filter(transfer -> transfer.fileName().equals(name))
                .findFirst()
                .map(transfer -> new Progress(
                        transfer.state() == TransferStatus.State.COMPLETE,
                        transfer.fileBytes() - transfer.resumedBytes(),
                        transfer.bytesReceived()))
                .orElse(new Progress(false, 0, 0));
    }

    @Override
    public long awaitFile(String name) {
        return arrivalNanos(name).join();
    }

    private CompletableFuture<Long> arrivalNanos(String name) {
        return arrivalNanosByFile.computeIfAbsent(name, _ -> new CompletableFuture<>());
    }
}
