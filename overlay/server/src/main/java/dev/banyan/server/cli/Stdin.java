package dev.banyan.server.cli;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.UnixAttributes;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;

/** Wraps stdin so that read errors include advice for the user. */
public final class Stdin extends FilterInputStream {
    public Stdin(InputStream in) {
        super(in);
    }

    /** Returns the permissions of the file from which the stdin of this process is redirected; empty for a pipe or a terminal. */
    public OptionalInt mode() {
        return in.equals(System.in) ? modeOf(Path.of("/dev/stdin")) : OptionalInt.empty();
    }

    static OptionalInt modeOf(Path descriptor) {
        try {
            // Ignore a here-document, which shells pass as an unlinked private file.
            return Files.isRegularFile(descriptor) && UnixAttributes.linkCount(descriptor) > 0
                    ? OptionalInt.of(FileModes.of(descriptor))
                    : OptionalInt.empty();
        } catch (IOException | UnsupportedOperationException e) {
            throw new CommandFailedException(
                    "cannot read the permissions of stdin (" + e + "); give them with --mode", e);
        }
    }

    @Override
    public int read() throws IOException {
        try {
            return super.read();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        try {
            return super.read(into, offset, length);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private static IOException unreadable(IOException e) {
        return new IOException(
                "cannot read stdin (" + e.getMessage()
                        + "); if it is closed, as in some daemons and cron jobs, pass a file instead",
                e);
    }
}
