package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Uploads binary messages over a WebSocket of the admin API, on a separate thread, while it receives the node's
 * reports.
 *
 * @param <R> the final result
 */
public final class WebSocketUpload<R> implements WebSocket.Listener {
    /** No node accepts a larger message, whatever its configured limit. */
    public static final int MESSAGE_BYTES_MAX = 1 << 28;

    private static final long ERROR_REPORT_WAIT_MILLIS = 2000;
    private static final String END_MESSAGE = "{\"end\":true}";

    private final ReportParser<R> parser;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final StringBuilder partialReport = new StringBuilder();

    public interface MessageSource {
        /** Passes every message to the sink, blocking as necessary. */
        void sendTo(Sink sink) throws IOException;
    }

    public interface Sink {
        /** Blocks until the message is sent. */
        void accept(byte[] message) throws IOException;
    }

    /** Interprets the node's reports. */
    interface ReportParser<R> {
        /**
         * Parses one report.
         *
         * @return the final result, or null if more reports follow
         * @throws IOException if the node reports an error
         */
        @Nullable
        R parse(String json) throws IOException;
    }

    private WebSocketUpload(ReportParser<R> parser) {
        this.parser = parser;
    }

    /**
     * Sends all messages and waits for the final result.
     *
     * @param errorPrefix the start of the error message
     * @throws CommandFailedException if the node is unreachable, rejects the upload or disconnects, or the source fails
     */
    static <R> R send(
            AdminClient connection, String target, MessageSource messages, ReportParser<R> parser, String errorPrefix) {
        WebSocketUpload<R> upload = new WebSocketUpload<>(parser);
        WebSocket webSocket = connection.local().openWebSocket(target, upload);

        Thread.ofPlatform().name("banyan-sender").daemon().start(() -> upload.send(webSocket, messages));
        try {
            return upload.result.get();
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        } catch (ExecutionException e) {
            throw new CommandFailedException(
                    errorPrefix + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        } finally {
            webSocket.abort();
        }
    }

    private void send(WebSocket webSocket, MessageSource messages) {
        try {
            messages.sendTo(message -> awaitSent(webSocket.sendBinary(ByteBuffer.wrap(message), true)));
            awaitSent(webSocket.sendText(END_MESSAGE, true));
        } catch (ConnectionLostException e) {
            // Delay the failure: the node's own error report is more informative, and might still be in transit.
            CompletableFuture.delayedExecutor(ERROR_REPORT_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> result.completeExceptionally(e));
        } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    private static final class ConnectionLostException extends IOException {
        private static final long serialVersionUID = 1;

        ConnectionLostException(Throwable cause) {
            super("the connection to the node was lost: " + cause.getMessage(), cause);
        }
    }

    private static void awaitSent(CompletableFuture<WebSocket> sent) throws IOException {
        try {
            sent.join();
        } catch (CompletionException e) {
            throw new ConnectionLostException(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence text, boolean last) {
        partialReport.append(text);
        if (last) {
            onReport(partialReport.toString());
            partialReport.setLength(0);
        }
        webSocket.request(1);
        return null;
    }

    private void onReport(String text) {
        try {
            R finalResult = parser.parse(text);
            if (finalResult != null) {
                result.complete(finalResult);
            }
        } catch (IOException e) {
            result.completeExceptionally(e);
        }
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket webSocket, int status, String reason) {
        result.completeExceptionally(new IOException("the node closed the connection before the upload was complete"));
        return null;
    }

    @Override
    public void onError(WebSocket webSocket, Throwable error) {
        result.completeExceptionally(new ConnectionLostException(error));
    }
}
