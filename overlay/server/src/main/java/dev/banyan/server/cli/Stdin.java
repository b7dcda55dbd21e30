package dev.banyan.server.cli;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Wraps stdin so that read errors include advice for the user. */
public final class Stdin extends FilterInputStream {
    public Stdin(InputStream in) {
        super(in);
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
