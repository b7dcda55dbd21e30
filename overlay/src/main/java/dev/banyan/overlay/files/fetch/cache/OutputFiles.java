package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The output files of local clients, from which the node serves segments (parts of a large download) that have left its
 * cache. The files belong to their users and may change, so every read is verified against the digests that the segment
 * had in the cache. Blocking; thread-safe.
 */
public final class OutputFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutputFiles.class);
    private static final int FILES_MAX = 64;

    /** At the default sizes, this is 64 GiB of content and 8 MiB of digests. The oldest segment is dropped first. */
    private static final int SEGMENTS_MAX = 1024;

    /** An open file keeps its disk space after it is deleted, so it is closed when no member has requested a segment for this time. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private record Segment(Output output, long offset, VerifiedFile content) {}

    private final Set<Output> outputs = new HashSet<>();
    private final Map<String, Segment> segments = new LinkedHashMap<>();
    private final Consumer<String> onDropped;

    /** @param onDropped receives the key of each segment that is no longer available; must not block */
    public OutputFiles(Consumer<String> onDropped) {
        this.onDropped = onDropped;
    }

    /** Opens a file that a client is writing. Returns empty if it is unreadable, too many are open, or on Windows. */
    public Optional<Output> open(Path path) {
        try {
            // On Windows, the next download could not replace a file that the node still has open.
            if (!AtomicRenamer.system().isBlockedByReaders() && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                Output output =
                        new Output(path, FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
                if (admit(output)) {
                    return Optional.of(output);
                }
                output.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot open an output file", e);
        }
        LOG.info(
                "cannot serve segments from the client's output file; members that fall behind the cache will use the origin");
        return Optional.empty();
    }

    private synchronized boolean admit(Output output) {
        return outputs.size() < FILES_MAX && outputs.add(output);
    }

    /** Returns a segment, if its client has written it. Closing the result is optional. */
    public Optional<CachedFile> find(String key) {
        Segment segment;
        synchronized (this) {
            segment = segments.get(key);
        }
        if (segment == null
                || !segment.output()
                        .hasLengthAtLeast(segment.offset() + segment.content().sizeBytes())) {
            return Optional.empty();
        }
        segment.output().recentlyRequested.set(true);
        return Optional.of(new CachedFile(
                segment.output().path, segment.content(), _ -> segment.output().close()));
    }

    private synchronized void put(String key, Segment segment) {
        if (outputs.contains(segment.output())) {
            segments.put(key, segment);
        }
        if (segments.size() > SEGMENTS_MAX) {
            drop(segments.keySet().iterator().next());
        }
    }

    private synchronized void remove(Output output) {
        outputs.remove(output);
        Map.copyOf(segments).forEach((key, segment) -> {
            if (segment.output().equals(output)) {
                drop(key);
            }
        });
    }

    private void drop(String key) {
        segments.remove(key);
        onDropped.accept(key);
    }

    @Override
    public synchronized void close() {
        List.copyOf(outputs).forEach(Output::close);
    }

    /** One client's file. It stays readable when the client renames it. */
    public final class Output {
        private final Path path;
        private final FileChannel channel;
        private final AtomicBoolean recentlyRequested = new AtomicBoolean();

        private Output(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }

        /** Records that the client has received this cached segment, and will write it at {@code offset} of this file. */
        public void add(String key, long offset, VerifiedFile cached) throws StoreException {
            int digestBytes = Digests.DIGEST_BYTES;
            byte[] digests = new byte[cached.chunkCount() * digestBytes];
            for (int index = 0; index < cached.chunkCount(); index++) {
                System.arraycopy(cached.digest(index), 0, digests, index * digestBytes, digestBytes);
            }
            VerifiedFile content = new VerifiedFile(
                    new FileRegion(path, channel, offset, () -> {}), cached.sizeBytes(), cached.chunkBytes(), index -> {
                        recentlyRequested.set(true);
                        return Arrays.copyOfRange(digests, index * digestBytes, (index + 1) * digestBytes);
                    });
            put(key, new Segment(this, offset, content));
        }

        /** Closes the file once members have stopped requesting it. Call when the client has finished. */
        public void closeWhenIdle() {
            CompletableFuture.delayedExecutor(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, ListenerThreads.POOL)
                    .execute(() -> {
                        if (recentlyRequested.getAndSet(false)) {
                            closeWhenIdle();
                        } else {
                            close();
                        }
                    });
        }

        private boolean hasLengthAtLeast(long end) {
            try {
                return channel.size() >= end;
            } catch (IOException e) {
                return false;
            }
        }

        private void close() {
            remove(this);
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("cannot close an output file", e);
            }
        }
    }
}
