package dev.banyan.server.admin.routes;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Encoded events of a subscription.
 *
 * @param endsSharedLine whether the bytes include the end of a line of {@link SharedLines}
 */
record ResponseChunk(ByteString bytes, boolean endsSharedLine) {
    private static final int SLICE_BYTES = 128 << 10;

    ResponseChunk concat(ResponseChunk next) {
        return new ResponseChunk(bytes.concat(next.bytes), endsSharedLine || next.endsSharedLine);
    }

    /** Splits the chunk, so that a connection buffers little of it. The result can be iterated once, and then retains no bytes. */
    @SuppressWarnings("StreamToIterable") // mapConcat iterates once
    Iterable<ResponseChunk> slices() {
        Queue<ResponseChunk> slices = new ArrayDeque<>();
        for (ByteString rest = bytes; rest.nonEmpty(); rest = rest.drop(SLICE_BYTES)) {
            slices.add(new ResponseChunk(rest.take(SLICE_BYTES), endsSharedLine && rest.size() <= SLICE_BYTES));
        }
        return Stream.generate(slices::poll).limit(slices.size())::iterator;
    }
}
