package dev.banyan.overlay.group;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.store.StoredName;
import dev.banyan.overlay.origin.Origins;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Content of this node's store, which may still come in, as its clients read it. */
final class GrowingContent implements FetchedContent {
    /**
     * A part costs a stream about the same whatever its size, so a client that lags catches up in large ones. With twice as much a node's heap
     * grew by 45 MB.
     */
    private static final int PART_BYTES_MAX = 512 * 1024;
    /** A copy that closes has its successor, or its name, that soon. */
    private static final Duration AGAIN_AFTER = Duration.ofMillis(20);
    /** When it has neither for so long, the content is lost. */
    private static final Duration LOST_AFTER = Duration.ofSeconds(5);

    private final String key;
    private final String name;
    private final long bytes;
    private final Growth growth;
    private final Path whole;
    private final Origins origins;
    private final Supplier<From> from;

    /**
     * @param key names it in the group
     * @param name for people
     * @param whole where the content is when all of it is there
     * @param origins runs the reads, and counts them
     */
    GrowingContent(String key, String name, Growth growth, Path whole, Origins origins, Supplier<From> from) {
        this.key = key;
        this.name = name;
        this.bytes = growth.bytes();
        this.growth = growth;
        this.whole = whole;
        this.origins = origins;
        this.from = from;
    }

    String key() {
        return key;
    }

    String name() {
        return name;
    }

    /** Where it is when {@link #whole} has completed. */
    Path file() {
        return whole;
    }

    /** Completes when all of it is here and has its name; fails if it will not. */
    CompletionStage<Done> whole() {
        return whole(0);
    }

    /** @param wholeNanos since when all of it is here without its name; 0 if it is not */
    private CompletionStage<Done> whole(long wholeNanos) {
        long now = System.nanoTime();
        if (growth.isWhole() && Files.exists(whole)) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        if (wholeNanos != 0 && now - wholeNanos > LOST_AFTER.toNanos()) {
            return CompletableFuture.failedFuture(
                    new OverlayException("fetched content is lost: there is no " + whole + "; fetch it again"));
        }
        return growth.more(bytes)
                .thenComposeAsync(
                        more -> whole(wholeNanos == 0 && growth.isWhole() ? now : wholeNanos),
                        CompletableFuture.delayedExecutor(
                                AGAIN_AFTER.toMillis(), TimeUnit.MILLISECONDS, origins.blocking()));
    }

    @Override
    public String version() {
        return StoredName.of(key);
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long available() {
        return growth.beyond(0);
    }

    @Override
    public From from() {
        return from.get();
    }

    @Override
    public Source<ByteString, NotUsed> content(long position) {
        requirePosition(position);
        return Source.unfoldResourceAsync(
                () -> CompletableFuture.completedFuture(new Reader(position)), this::next, reader -> close(reader));
    }

    private void requirePosition(long position) {
        if (position < 0 || position > bytes) {
            throw new IllegalArgumentException("position must be 0.." + bytes + ", was " + position);
        }
    }

    private CompletionStage<Optional<ByteString>> next(Reader reader) {
        return reader.isAtEnd()
                ? CompletableFuture.completedFuture(Optional.empty())
                : reader.more().thenComposeAsync(more -> part(reader), origins.blocking());
    }

    private CompletionStage<Optional<ByteString>> part(Reader reader) {
        byte[] part = new byte[reader.available()];
        int length = reader.read(part, 0, part.length);
        if (length > 0) {
            return CompletableFuture.completedFuture(Optional.of(ByteString.fromArrayUnsafe(part, 0, length)));
        }
        return CompletableFuture.runAsync(
                        () -> {},
                        CompletableFuture.delayedExecutor(
                                AGAIN_AFTER.toMillis(), TimeUnit.MILLISECONDS, origins.blocking()))
                .thenCompose(later -> next(reader));
    }

    private CompletionStage<Done> close(Reader reader) {
        return CompletableFuture.supplyAsync(
                () -> {
                    reader.close();
                    return Done.getInstance();
                },
                origins.blocking());
    }

    @Override
    public InputStream stream(long position) {
        requirePosition(position);
        return new Blocks(new Reader(position));
    }

    /** Reads as fast as it comes; one thread at a time. */
    private static final class Blocks extends InputStream {
        private final Reader reader;

        Blocks(Reader reader) {
            this.reader = reader;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0 || reader.isAtEnd()) {
                return length == 0 ? 0 : -1;
            }
            try {
                while (true) {
                    reader.more().get();
                    int count = reader.read(into, offset, length);
                    if (count > 0) {
                        return count;
                    }
                    TimeUnit.NANOSECONDS.sleep(AGAIN_AFTER.toNanos());
                }
            } catch (ExecutionException | OverlayException e) {
                Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
                throw new IOException(String.valueOf(cause == null ? e : cause.getMessage()), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    /** One client's way through the content; one thread at a time. */
    private final class Reader {
        private long position;
        private boolean closed;
        private @Nullable FileChannel channel;
        /** Since when the content is neither in a copy nor in its file; 0 while it is. */
        private long missingSinceNanos;

        Reader(long position) {
            this.position = position;
            growth.open();
        }

        boolean isAtEnd() {
            return position == bytes;
        }

        /** Completes when something may be there. */
        CompletableFuture<Void> more() {
            return growth.more(position);
        }

        /** How many bytes the next read gives at most, as far as they have come by now. */
        int available() {
            return (int) Math.min(PART_BYTES_MAX, growth.beyond(position));
        }

        /** @return 0 if it has to be tried again */
        int read(byte[] into, int offset, int most) {
            int length = Math.min(most, available());
            ByteBuf part = Unpooled.wrappedBuffer(into, offset, length).clear();
            boolean hasRead = length > 0
                    && (growth.read(position, length, part) || growth.isWhole() && readWhole(length, into, offset));
            if (!hasRead) {
                return 0;
            }
            missingSinceNanos = 0;
            origins.given().add(from(), length);
            position += length;
            return length;
        }

        /** From the file that has its name, once the copy is closed. */
        private boolean readWhole(int length, byte[] into, int offset) {
            try {
                FileChannel open = channel;
                if (open == null) {
                    open = FileChannel.open(whole, StandardOpenOption.READ);
                    channel = open;
                }
                ByteBuffer part = ByteBuffer.wrap(into, offset, length);
                long end = position + length;
                while (part.hasRemaining()) {
                    if (open.read(part, end - part.remaining()) < 0) {
                        throw new IOException("it ends at " + (end - part.remaining()));
                    }
                }
                return true;
            } catch (NoSuchFileException e) {
                long now = System.nanoTime();
                missingSinceNanos = missingSinceNanos == 0 ? now : missingSinceNanos;
                if (now - missingSinceNanos < LOST_AFTER.toNanos()) {
                    return false;
                }
                throw new OverlayException("fetched content is lost: there is no " + whole + "; fetch it again", e);
            } catch (IOException e) {
                throw new OverlayException("cannot read fetched content in " + whole + ": " + e, e);
            }
        }

        void close() {
            if (closed) {
                return;
            }
            closed = true;
            growth.close();
            FileChannel open = channel;
            if (open != null) {
                try {
                    open.close();
                } catch (IOException e) {
                    throw new OverlayException("cannot close " + whole + ": " + e, e);
                }
            }
        }
    }
}
