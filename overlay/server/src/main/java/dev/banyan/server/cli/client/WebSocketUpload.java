package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Threads;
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
    /** An upper bound on the message size limit that any node can have. */
    public static final int MESSAGE_BYTES_MAX = 1 << 28;

    private static final long FINAL_REPORT_WAIT_MILLIS = 2000;
    private static final String END = "{\"end\":true}";

    private final ReportParser<R> parser;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final StringBuilder report = new StringBuilder();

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
     * @throws CommandFailedException if the node is unreachable, rejects the upload or disconnects
     */
    static <R> R send(
            AdminConnection connection,
            String target,
            MessageSource messages,
            ReportParser<R> parser,
            String errorPrefix) {
        WebSocketUpload<R> socket = new WebSocketUpload<>(parser);
        WebSocket open = connection.openWebSocket(target, socket);

        Threads.daemon("banyan-sender", () -> socket.send(open, messages)).start();
        try {
            return socket.result.get();
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        } catch (ExecutionException e) {
            throw new CommandFailedException(
                    errorPrefix + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        } finally {
            open.abort();
        }
    }

    private void send(WebSocket open, MessageSource messages) {
        try {
            messages.sendTo(message -> awaitSent(open.sendBinary(ByteBuffer.wrap(message), true)));
            awaitSent(open.sendText(END, true));
        } catch (ConnectionLostException e) {
            // The node's own error report is more informative, and may still be in transit.
            CompletableFuture.delayedExecutor(FINAL_REPORT_WAIT_MILLIS, TimeUnit.MILLISECONDS)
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
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
        report.append(text);
        if (last) {
            onReport(report.toString());
            report.setLength(0);
        }
        from.request(1);
        return null;
    }

    private void onReport(String text) {
        try {
            R end = parser.parse(text);
            if (end != null) {
                result.complete(end);
            }
        } catch (IOException e) {
            result.completeExceptionally(e);
        }
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
        result.completeExceptionally(new IOException("the node closed the connection before the upload was complete"));
        return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
        result.completeExceptionally(new ConnectionLostException(error));
    }
}
