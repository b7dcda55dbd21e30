package dev.banyan.server.admin.routes;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Splits the large chunks of HTTP chunked encoding in one connection's requests into smaller chunks (pieces), because Pekko holds
 * a whole chunk in memory and RFC 9112 does not limit a chunk's size. All other bytes are unchanged. After unexpected
 * framing, all further bytes pass through for Pekko to validate. Not thread-safe.
 */
final class ChunkSplitter {
    /** The largest chunk that Pekko receives. */
    static final int CHUNK_BYTES_MAX = 256 * 1024;

    /** Higher than Pekko's own limits on the length of a line. */
    private static final int LINE_BYTES_MAX = 16 * 1024;

    private static final Pattern SIZE = Pattern.compile("0*(\\p{XDigit}{1,15})[ \\t]*(?:;.*)?\r\n");
    /** Matches a Content-Length, chunked encoding, or unexpected framing (WebSocket, folded line, other values). */
    private static final Pattern FRAMING_HEADER = Pattern.compile("(?is)content-length:\\s*(?<length>\\d{1,18})\\s*"
            + "|(?<chunked>transfer-encoding:\\s*chunked\\s*)"
            + "|(?:content-length|transfer-encoding|sec-websocket-key|[ \\t]).*");

    /** The kinds of line in a request. {@code CHUNK_END} is the empty line after a chunk's data. */
    private enum Line {
        HEADER,
        SIZE,
        CHUNK_END,
        TRAILER
    }

    private Line expectedLine = Line.HEADER;
    private ByteString partialLine = ByteString.emptyByteString();
    private long contentLength;
    private boolean isChunked;

    /** The bytes to pass through before the next line or piece. */
    private long dataBytes;

    /** The rest of a large chunk after the current piece. */
    private long restOfChunkBytes;

    /** Returns the bytes for Pekko. Only an incomplete chunk-size line is held back. */
    ByteString split(ByteString received) {
        ByteString input = partialLine.concat(received);
        ByteString output = ByteString.emptyByteString();
        int copiedUpTo = expectedLine == Line.SIZE ? 0 : partialLine.size();
        int at = 0;
        while (at < input.size()) {
            int start = at;
            if (dataBytes > 0) {
                at += (int) Math.min(dataBytes, input.size() - at);
                dataBytes -= at - start;
                if (dataBytes == 0 && restOfChunkBytes > 0) {
                    output = output.concat(input.slice(copiedUpTo, at)).concat(startNextPiece("\r\n"));
                    copiedUpTo = at;
                }
                continue;
            }
            int end = input.indexOf((byte) '\n', at) + 1;
            if (end > 0) {
                at = end;
                readLine(input.slice(start, end).decodeString(StandardCharsets.ISO_8859_1));
                if (restOfChunkBytes > 0) {
                    output = output.concat(input.slice(copiedUpTo, start)).concat(startNextPiece(""));
                    copiedUpTo = at;
                }
            } else if (input.size() - at > LINE_BYTES_MAX) {
                passRestThrough();
            } else {
                break;
            }
        }
        partialLine = input.drop(at).compact();
        return output.concat(input.slice(copiedUpTo, expectedLine == Line.SIZE ? at : input.size()));
    }

    private ByteString startNextPiece(String endOfPrevious) {
        dataBytes = Math.min(restOfChunkBytes, CHUNK_BYTES_MAX);
        restOfChunkBytes -= dataBytes;
        return ByteString.fromString(endOfPrevious + Long.toHexString(dataBytes) + "\r\n");
    }

    private void readLine(String line) {
        boolean isEmpty = line.equals("\r\n") || line.equals("\n");
        switch (expectedLine) {
            case HEADER -> readHeader(line, isEmpty);
            case SIZE -> readSize(SIZE.matcher(line));
            case CHUNK_END -> expectedLine = Line.SIZE;
            case TRAILER -> expectedLine = isEmpty ? Line.HEADER : Line.TRAILER;
        }
    }

    /** Need not handle Content-Length together with Transfer-Encoding: Pekko refuses that and disconnects. */
    private void readHeader(String line, boolean isEmpty) {
        Matcher field = FRAMING_HEADER.matcher(line);
        if (isEmpty) {
            expectedLine = isChunked ? Line.SIZE : Line.HEADER;
            dataBytes = contentLength;
            contentLength = 0;
            isChunked = false;
        } else if (field.matches()) {
            if (field.group("length") != null) {
                contentLength = Long.parseLong(field.group("length"));
            } else if (field.group("chunked") != null) {
                isChunked = true;
            } else {
                passRestThrough();
            }
        }
    }

    private void readSize(Matcher size) {
        if (!size.matches()) {
            passRestThrough();
            return;
        }
        long bytes = Long.parseLong(size.group(1), 16);
        expectedLine = bytes == 0 ? Line.TRAILER : Line.CHUNK_END;
        restOfChunkBytes = bytes > CHUNK_BYTES_MAX ? bytes : 0;
        dataBytes = bytes;
    }

    private void passRestThrough() {
        dataBytes = Long.MAX_VALUE;
    }
}
