package dev.banyan.server.admin.upload;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.zip.GZIPInputStream;

/** Decompresses gzip data that may consist of several concatenated members (RFC 1952), as bgzip's output does. */
public final class GzipMembers {
    private GzipMembers() {}

    /** Returns a stream of all members. A plain {@link GZIPInputStream} stops after a member if no further byte is available without blocking. */
    public static InputStream open(InputStream compressed, int bufferBytes) throws IOException {
        InputStream lookahead = new PushbackInputStream(compressed) {
            @Override
            public int available() throws IOException {
                int next = read();
                if (next < 0) {
                    return 0;
                }
                unread(next);
                return 1;
            }
        };
        return new GZIPInputStream(lookahead, bufferBytes);
    }
}
