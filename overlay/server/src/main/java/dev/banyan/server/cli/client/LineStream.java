package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** An open response of newline-delimited JSON. Read it once, with {@link #forEach}. */
public final class LineStream {
    private final InputStream body;
    private final String description;

    /** Consumes the lines of a stream. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles one line, and returns whether to continue.
         *
         * @throws IOException if the line is malformed
         */
        boolean handle(String line) throws IOException;
    }

    LineStream(InputStream body, String description) {
        this.body = body;
        this.description = description;
    }

    /**
     * Passes each line to the handler, except the empty ones, which are keep-alives. Then closes the stream.
     *
     * @return true if the node ended the stream, false if the handler did
     * @throws CommandFailedException if the connection is lost, or the handler finds a line malformed
     */
    public boolean forEach(Handler handler) {
        return forEach(handler, () -> {});
    }

    /** As {@link #forEach(Handler)}, and runs {@code onIdle} whenever all lines that have arrived are handled. */
    public boolean forEach(Handler handler, Runnable onIdle) {
        return forEachIncludingEmpty(line -> line.isEmpty() || handler.handle(line), onIdle);
    }

    /** As {@link #forEach(Handler, Runnable)}, but includes the empty lines. */
    public boolean forEachIncludingEmpty(Handler handler, Runnable onIdle) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!handler.handle(line)) {
                    return false;
                }
                if (!lines.ready()) {
                    onIdle.run();
                }
            }
            return true;
        } catch (IOException e) {
            throw new CommandFailedException(
                    description + " was interrupted: " + e.getMessage() + "; the node may have stopped", e);
        }
    }
}
