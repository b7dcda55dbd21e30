package dev.banyan.server.cli.messaging;

import dev.banyan.server.cli.client.WebSocketUpload;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Splits a stream into one message per line, without the LF or CR LF. */
final class LineMessages {
    private LineMessages() {}

    static WebSocketUpload.MessageSource of(InputStream stream) {
        return sink -> {
            InputStream in = new BufferedInputStream(stream);
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            long lineNumber = 1;
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == '\n') {
                    sink.accept(withoutCarriageReturn(line.toByteArray()));
                    line.reset();
                    lineNumber++;
                } else if (line.size() == WebSocketUpload.MESSAGE_BYTES_MAX) {
                    throw new IOException("line " + lineNumber + " is longer than " + WebSocketUpload.MESSAGE_BYTES_MAX
                            + " bytes, the maximum size of a message");
                } else {
                    line.write(next);
                }
            }
            if (line.size() > 0) {
                sink.accept(line.toByteArray());
            }
        };
    }

    private static byte[] withoutCarriageReturn(byte[] line) {
        boolean endsWithCr = line.length > 0 && line[line.length - 1] == '\r';
        return endsWithCr ? Arrays.copyOf(line, line.length - 1) : line;
    }
}
