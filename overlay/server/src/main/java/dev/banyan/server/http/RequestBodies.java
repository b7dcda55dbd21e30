package dev.banyan.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Buffers the request bodies of one connection, within a memory budget that the whole server shares. Runs on the event loop. */
final class RequestBodies {
    /** The budget for buffered bodies, which all connections of a server share. */
    static final int TOTAL_BYTES_MAX = 16 << 20;

    private final Semaphore budget;
    /** The body that is being received; null once it is taken, or has exceeded the size limit or the budget. */
    private @Nullable ByteArrayOutputStream incoming;

    private int heldBytes;

    RequestBodies(Semaphore budget) {
        this.budget = budget;
    }

    /** Whether the current body is too large to be buffered. */
    boolean hasOverflowed() {
        return incoming == null;
    }

    /** Starts a body, whose length is 0 if it is unknown. */
    void begin(long announcedBytes) {
        incoming = announcedBytes > HttpExchange.BODY_BYTES_MAX ? null : new ByteArrayOutputStream();
    }

    void append(ByteBuf part) {
        ByteArrayOutputStream body = incoming;
        if (body == null) {
            return;
        }
        int bytes = part.readableBytes();
        if (body.size() + bytes <= HttpExchange.BODY_BYTES_MAX && budget.tryAcquire(bytes)) {
            heldBytes += bytes;
            body.writeBytes(ByteBufUtil.getBytes(part));
        } else {
            release(body.size());
            incoming = null;
        }
    }

    /**
     * Returns the current body, or empty if it did not fit. The returned bytes count against the
     * budget until {@link #release}.
     */
    Optional<byte[]> take() {
        Optional<byte[]> body = Optional.ofNullable(incoming).map(ByteArrayOutputStream::toByteArray);
        incoming = null;
        return body;
    }

    /** Returns bytes to the budget. Has no effect after {@link #close}. */
    void release(int bytes) {
        int released = Math.min(bytes, heldBytes);
        heldBytes -= released;
        budget.release(released);
    }

    void close() {
        release(heldBytes);
    }
}
