package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.live.MessageFormat;
import dev.banyan.overlay.live.core.EndCause;
import dev.banyan.overlay.live.core.GapReason;
import dev.banyan.overlay.live.core.SlowPolicy;
import dev.banyan.overlay.live.core.StartAt;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Unreliable datagrams to, from and through nodes that do not route packets. An address is an internal topic, and each sender opens a stream to it. */
final class StoreMailbox implements ChunkFeed.Receiver {
    private static final int STREAMS_MAX = 256;
    private static final int WINDOW_BYTES = 4 << 20;

    /** Of all incomplete datagrams. Beyond it, those that have been silent longest are dropped. */
    private static final int PARTIAL_BYTES_MAX = MessageFormat.BODY_BYTES_MAX + WINDOW_BYTES;

    private final StoreHost host;
    private final String address;
    private final Consumer<byte[]> receiver;
    private final Runnable onReady;
    private final Map<String, MailboxStream> outgoing = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<StreamKey, ByteArrayOutputStream> partial = new LinkedHashMap<>();
    private @Nullable ChunkFeed feed;
    private boolean ready;
    private long activeNanos;
    private long partialBytes;

    StoreMailbox(StoreHost host, String address, Consumer<byte[]> receiver, Runnable onReady) {
        this.host = host;
        this.address = address;
        this.receiver = receiver;
        this.onReady = onReady;
        this.activeNanos = host.nanos();
    }

    /** Subscribes if necessary, and returns whether datagrams can arrive. */
    boolean open() {
        if (feed == null) {
            feed = new ChunkFeed(
                    host,
                    listener -> host.streams().subscribe(address, StartAt.EARLIEST, SlowPolicy.DEMOTE, listener),
                    WINDOW_BYTES,
                    this);
        }
        return ready;
    }

    void send(String to, byte[] datagram) {
        outgoing.computeIfAbsent(to, topic -> new MailboxStream(host, topic)).send(datagram);
        if (outgoing.size() > STREAMS_MAX) {
            Iterator<MailboxStream> oldest = outgoing.values().iterator();
            oldest.next().close();
            oldest.remove();
        }
    }

    /** Whether a datagram is still arriving, as a large one does over a slow link. */
    boolean isReceiving(Duration silence) {
        return !partial.isEmpty() && !host.hasElapsed(silence, activeNanos);
    }

    /** Returns whether streams remain open. */
    boolean tick() {
        outgoing.values().removeIf(MailboxStream::closeIfUseless);
        return !outgoing.isEmpty();
    }

    @Override
    public void ready() {
        ready = true;
        onReady.run();
    }

    @Override
    public void received(StreamKey stream, Chunk chunk) {
        ByteBuffer bytes = ByteBuffer.wrap(chunk.bytes());
        int at = 0;
        while (at < bytes.limit()) {
            int start = at + MailboxStream.FLAGS_OFFSET + 1;
            at += MessageFormat.HEADER_BYTES + MessageFormat.bodyBytes(bytes.getInt(at));
            if (start <= at) {
                fragment(stream, bytes.get(start - 1), bytes.slice(start, at - start));
            }
        }
    }

    private void fragment(StreamKey stream, int flags, ByteBuffer bytes) {
        ByteArrayOutputStream begun = removePartial(stream);
        ByteArrayOutputStream datagram = (flags & MailboxStream.FIRST) != 0 ? new ByteArrayOutputStream() : begun;
        if (datagram == null) {
            return;
        }
        datagram.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
        if ((flags & MailboxStream.LAST) != 0) {
            receiver.accept(datagram.toByteArray());
        } else {
            activeNanos = host.nanos();
            partial.put(stream, datagram);
            partialBytes += datagram.size();
            while (partialBytes > PARTIAL_BYTES_MAX) {
                removePartial(partial.keySet().iterator().next());
            }
        }
    }

    private @Nullable ByteArrayOutputStream removePartial(StreamKey stream) {
        ByteArrayOutputStream begun = partial.remove(stream);
        if (begun != null) {
            partialBytes -= begun.size();
        }
        return begun;
    }

    @Override
    public void jumped(StreamKey stream, long number, GapReason reason) {
        removePartial(stream);
    }

    @Override
    public void ended(StreamKey stream, long last, EndCause cause) {
        removePartial(stream);
    }

    @Override
    public void closed(String reason, boolean failure) {
        feed = null;
        ready = false;
        partial.clear();
        partialBytes = 0;
    }
}
