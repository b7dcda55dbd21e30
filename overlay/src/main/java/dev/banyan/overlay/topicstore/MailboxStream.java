package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.buffer.BufferPools;
import dev.banyan.overlay.live.MessageFormat;
import dev.banyan.overlay.live.OutgoingStream;
import dev.banyan.overlay.live.PublisherListener;
import dev.banyan.overlay.live.core.LiveEffect;
import io.netty.buffer.ByteBuf;
import java.time.Duration;

/** The stream from this node to one {@link StoreMailbox}. A datagram is split into messages that fit any window. */
final class MailboxStream implements PublisherListener {
    static final int FIRST = 1;
    static final int LAST = 2;

    /** A header block that addresses no member, so that the wildcard subscriptions of older releases skip the message. */
    private static final byte[] FOR_NOBODY = {0, 1, 0, 3, 0, 't', 'o', 0, 0, 0, 1, '='};

    /** Where the flags are in a message. The fragment follows them. */
    static final int FLAGS_OFFSET = MessageFormat.HEADER_BYTES + FOR_NOBODY.length;

    private static final int FRAGMENT_BYTES = 8 << 10;
    private static final long BACKLOG_BYTES_MAX = 16 << 20;
    /** Short, because an open stream takes a slot of the stream table on every ancestor. */
    private static final Duration IDLE = Duration.ofSeconds(3);

    private static final Duration STALLED = Duration.ofSeconds(10);

    private final StoreHost host;
    private final OutgoingStream stream;
    private long sentBytes;
    private volatile long writtenBytes;
    private volatile long activeNanos;
    private volatile boolean over;

    MailboxStream(StoreHost host, String address) {
        this.host = host;
        this.activeNanos = host.nanos();
        this.stream = host.streams().publish(address, this);
    }

    /** Drops the datagram if the stream is closed or the backlog is full. */
    void send(byte[] datagram) {
        if (over || sentBytes - writtenBytes > BACKLOG_BYTES_MAX) {
            return;
        }
        if (sentBytes == writtenBytes) {
            activeNanos = host.nanos();
        }
        int capacity = datagram.length + (datagram.length / FRAGMENT_BYTES + 1) * (FLAGS_OFFSET + 1);
        ByteBuf out = BufferPools.forMessage(capacity).directBuffer(capacity);
        for (int at = 0; at < datagram.length; at += FRAGMENT_BYTES) {
            int bytes = Math.min(FRAGMENT_BYTES, datagram.length - at);
            out.writeInt(MessageFormat.lengthWord(FOR_NOBODY.length + 1 + bytes, true))
                    .writeLong(0)
                    .writeBytes(FOR_NOBODY);
            out.writeByte((at == 0 ? FIRST : 0) | (at + bytes == datagram.length ? LAST : 0))
                    .writeBytes(datagram, at, bytes);
        }
        sentBytes += out.readableBytes();
        stream.write(out);
    }

    /** Closes the stream if it has failed, stalled or been idle, and returns whether it did. */
    boolean closeIfUseless() {
        boolean useless = over || host.hasElapsed(sentBytes == writtenBytes ? IDLE : STALLED, activeNanos);
        if (useless) {
            close();
        }
        return useless;
    }

    void close() {
        over = true;
        stream.close();
    }

    @Override
    public void written(long offset) {
        activeNanos = host.nanos();
        writtenBytes = offset;
    }

    @Override
    public void receipt(LiveEffect.ReceiptReady receipt) {}

    @Override
    public void audience(int members) {}

    @Override
    public void leaving(String reason) {
        close();
    }

    @Override
    public void failed(String reason) {
        over = true;
    }
}
