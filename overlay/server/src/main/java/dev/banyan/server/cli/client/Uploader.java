package dev.banyan.server.cli.client;

import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.server.admin.json.UploadState;
import dev.banyan.server.admin.request.UploadRequest;
import dev.banyan.server.admin.upload.ChunkBatch;
import dev.banyan.server.admin.upload.ChunkIndex;
import dev.banyan.server.admin.upload.UploadDescription.Purpose;
import dev.banyan.server.admin.upload.UploadException;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Uploads the chunks that a node lacks, and then executes the command that uses the upload. Blocking; not thread-safe. */
final class Uploader {
    private static final String UPLOADS = "/v1/uploads";

    /** Concurrent requests hide latency. The limit is below the five connections that the JDK keeps alive. */
    private static final int REQUESTS_IN_FLIGHT = 4;

    /** An upload is retried because it is lost if the node restarts, or if another client's command consumes it. */
    private static final int ATTEMPTS_MAX = 10;

    /** Without a terminal, only an upload of at least this size prints its progress. */
    private static final long PROGRESS_LOG_BYTES_MIN = 16 * 1024 * 1024;

    /**
     * A batch may exceed {@link ChunkBatch#BASIC_CONTENT_BYTES} only if the previous batch took less time than this. On
     * a slow uplink, a large batch could exceed the node's timeout.
     */
    private static final Duration QUICK_BATCH_TIME = Duration.ofSeconds(2);

    private static final class UploadLostException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param sentBytes the size after compression */
    private record SentBatch(long contentBytes, long sentBytes) {}

    /** The node's response to a batch. {@code batchBytes} is the size limit of the next batch, or 0 if the node states none. */
    record Stored(int batchBytes) {}

    private final RemoteConnection connection;
    private final Purpose purpose;
    private final String query;
    private final String label;
    private volatile int batchBytes = ChunkBatch.BASIC_CONTENT_BYTES;

    /**
     * @param query selects the environment of a deployment; may be empty
     * @param label describes the content in messages
     */
    Uploader(RemoteConnection connection, Purpose purpose, String query, String label) {
        this.connection = connection;
        this.purpose = purpose;
        this.query = query;
        this.label = label;
    }

    /**
     * Uploads the content, posts the command to {@code path}, and returns its result. The command takes effect at most once.
     *
     * @param names the names under which the node looks for earlier versions
     * @param request creates the command's body from the ID of the upload
     */
    <T> T execute(
            UploadSource.Opener opener,
            Function<SourceContent, List<String>> names,
            String path,
            Function<String, Record> request,
            Class<T> type) {
        // Check the token before reading the content, which may take long.
        connection.authenticate();
        try (UploadSource source = opener.open()) {
            ChunkIndex index = ChunkIndex.of(source.content());
            UploadRequest description = describe(source, names.apply(source.content()), index);
            String requestKey = RemoteConnection.newIdempotencyKey();
            connection.retries().startClock();
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                try {
                    String id = upload(description, source.content(), index);
                    return parseResult(
                            requireNotLost(connection.postWithKey(path + query, request.apply(id), requestKey)), type);
                } catch (UploadLostException e) {
                    connection.console().notice("the node no longer has the upload of " + label + "; repeating it");
                }
            }
            throw new CommandFailedException("the node at " + connection.address() + " has lost the upload "
                    + ATTEMPTS_MAX + " times; check in its log whether it keeps restarting");
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            // The messages of the directory scanner assume a node that sends a file; adapt them to this command.
            throw new CommandFailedException(
                    String.valueOf(e.getMessage())
                            .replace(", who runs this node,", "")
                            .replaceFirst("^cannot send ", "cannot " + verb() + " "),
                    e);
        }
    }

    /** Parses the response. Adds the archive's name, which only the client knows, to the error of a push. */
    private <T> T parseResult(Response response, Class<T> type) {
        String error = RemoteConnection.Failure.in(response).error();
        if (purpose == Purpose.PUSH && error != null && response.status() != HttpURLConnection.HTTP_UNAUTHORIZED) {
            throw new CommandFailedException("cannot push " + label + ": " + error);
        }
        return connection.readDeferred(response, type);
    }

    private String verb() {
        return purpose.name().toLowerCase(Locale.ROOT);
    }

    private UploadRequest describe(UploadSource source, List<String> names, ChunkIndex index) {
        FileMetadata metadata = source.content().metadata();
        return new UploadRequest(
                verb(),
                names,
                index.bytes(),
                Optional.of(source.manifestBytes()),
                source.singleFile(),
                metadata.hasMode() ? Optional.of(metadata.mode()) : Optional.empty(),
                metadata.hasModifiedTime() ? Optional.of(metadata.modifiedNanos()) : Optional.empty(),
                source.notes(),
                index.encoded());
    }

    private static Response requireNotLost(Response response) {
        if (UploadException.Reason.UNKNOWN
                .code()
                .equals(RemoteConnection.Failure.in(response).code())) {
            throw new UploadLostException();
        }
        return response;
    }

    private String upload(UploadRequest description, SourceContent content, ChunkIndex index) throws IOException {
        UploadState state = connection.readDeferred(
                requireNotLost(connection.exchange(UPLOADS + query, description)), UploadState.class);
        BitSet missing = state.missingChunks();
        index.requireUnchanged(content, missing);
        long missingBytes = index.bytesOf(missing);
        long reusedBytes = index.bytesOf(index.dataChunks()) - missingBytes;
        long sentBytes = sendChunks(UPLOADS + "/" + UrlText.segment(state.id()), content, index, missing, missingBytes);
        connection
                .console()
                .notice("uploaded " + Format.bytes(sentBytes) + " for " + label + " ("
                        + Format.bytes(index.bytes())
                        + (reusedBytes <= 0 ? "" : ", of which the node had " + Format.bytes(reusedBytes))
                        + ")");
        return state.id();
    }

    /** Sends the given chunks to the URL path {@code uploadPath}, and returns their size after compression. */
    private long sendChunks(String uploadPath, SourceContent content, ChunkIndex index, BitSet chunks, long totalBytes)
            throws IOException {
        BlockingQueue<Integer> unsent =
                new LinkedBlockingQueue<>(chunks.stream().boxed().toList());
        ExecutorService threads = Executors.newFixedThreadPool(
                REQUESTS_IN_FLIGHT,
                Thread.ofPlatform().name("banyan-upload").daemon().factory());
        CompletionService<SentBatch> batches = new ExecutorCompletionService<>(threads);
        try (Progress progress = totalBytes < PROGRESS_LOG_BYTES_MIN
                ? connection.console().progress("uploading", totalBytes)
                : connection.console().progressOrLog("uploading", totalBytes, "")) {
            Callable<SentBatch> batch = () -> sendBatch(uploadPath, content, index, unsent);
            for (int request = 0; request < REQUESTS_IN_FLIGHT; request++) {
                var _ = batches.submit(batch);
            }
            long doneBytes = 0;
            long sentBytes = 0;
            while (doneBytes < totalBytes) {
                Optional<Duration> left = connection.retries().remaining();
                Future<SentBatch> next = left.isEmpty()
                        ? batches.take()
                        : batches.poll(left.get().toMillis(), TimeUnit.MILLISECONDS);
                if (next == null) {
                    throw new CommandFailedException("timed out, and nothing was changed: the upload of " + label
                            + " has reached " + Format.bytes(doneBytes) + " of " + Format.bytes(totalBytes)
                            + "; repeat the command to resume it, or raise --timeout");
                }
                SentBatch sent = next.get();
                doneBytes += sent.contentBytes();
                sentBytes += sent.sentBytes();
                progress.advanceTo(doneBytes);
                if (!unsent.isEmpty()) {
                    var _ = batches.submit(batch);
                }
            }
            return sentBytes;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            // The content is unreadable or has changed, so this upload can never be completed.
            connection.sendWithRetries(new HttpsEndpoint.Request("DELETE", uploadPath, Map.of(), new byte[0]));
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        } finally {
            // Not shutdownNow(): an interrupt would close the file channels, which the next attempt needs.
            unsent.clear();
            threads.shutdown();
        }
    }

    private SentBatch sendBatch(
            String uploadPath, SourceContent content, ChunkIndex index, BlockingQueue<Integer> unsent)
            throws IOException {
        List<Integer> batch = new ArrayList<>();
        if (unsent.drainTo(batch, ChunkBatch.chunksPerBatch(index, batchBytes)) == 0) {
            return new SentBatch(0, 0);
        }
        long startNanos = System.nanoTime();
        byte[] body = ChunkBatch.encode(content, index, batch);
        Response response = connection.sendWithRetries(new HttpsEndpoint.Request(
                "PUT", uploadPath + "/chunks", Map.of("Content-Type", "application/gzip"), body));
        int nodeLimitBytes =
                connection.readDeferred(requireNotLost(response), Stored.class).batchBytes();
        boolean wasQuick = System.nanoTime() - startNanos < QUICK_BATCH_TIME.toNanos();
        batchBytes = Math.max(ChunkBatch.BASIC_CONTENT_BYTES, wasQuick ? nodeLimitBytes : 0);
        return new SentBatch(batch.stream().mapToLong(index::length).sum(), body.length);
    }
}
