package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts, in a file, how often each unprocessed message of a durable subscription has been delivered. The file is
 * written for every message, so syncing it would be too slow. An unsynced file survives a process crash, and its loss
 * only causes further deliveries. Thread-safe.
 */
public final class DeliveryAttempts {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryAttempts.class);
    private static final TopicCodec<Saved> CODEC = TopicCodec.json(Saved.class);
    private static final int VERSION = 1;

    /**
     * The maximum number of messages that have a count. One is too few: after a crash, earlier messages may be
     * redelivered first, and would evict the count of the message that caused the crash.
     */
    private static final int MESSAGES_MAX = 64;

    record MessageId(PublisherId publisher, long number) {}

    record Count(MessageId message, int attempts) {}

    record Saved(int version, List<Count> counts) {}

    private final Path file;
    private final Executor disk;

    // On the disk thread.
    private final Map<MessageId, Integer> counts = new BoundedMap<>(MESSAGES_MAX);
    private boolean isWriteFailing;

    DeliveryAttempts(Path file, Executor disk) {
        this.file = file;
        this.disk = disk;
        disk.execute(this::load);
    }

    private void load() {
        try {
            Saved saved = CODEC.decode(ByteBuffer.wrap(JsonFile.readJson(file)));
            Encoding.checkVersion(saved.version(), VERSION);
            saved.counts().forEach(count -> counts.put(count.message(), count.attempts()));
        } catch (NoSuchFileException none) {
            counts.clear();
        } catch (IOException | RuntimeException e) {
            LOG.warn("counting delivery attempts from zero, because {} is unreadable: {}", file, e.getMessage());
        }
    }

    /** Records an attempt unless the limit is reached. In both cases, returns the number of earlier attempts. */
    public CompletableFuture<Integer> begin(PublisherId publisher, long number, int limit) {
        return CompletableFuture.supplyAsync(
                () -> {
                    MessageId message = new MessageId(publisher, number);
                    int earlier = counts.getOrDefault(message, 0);
                    if (earlier < limit) {
                        setAndSave(message, earlier + 1);
                    }
                    return earlier;
                },
                disk);
    }

    /** Undoes one attempt that {@link #begin} recorded for this message. */
    public void retract(PublisherId publisher, long number) {
        MessageId message = new MessageId(publisher, number);
        disk.execute(() -> setAndSave(message, counts.getOrDefault(message, 0) - 1));
    }

    /** Forgets a message, because it has been processed or moved to the dead-letter topic. */
    public void clear(PublisherId publisher, long number) {
        disk.execute(() -> setAndSave(new MessageId(publisher, number), 0));
    }

    private void setAndSave(MessageId message, int attempts) {
        if (counts.remove(message) == null && attempts <= 0) {
            return;
        }
        if (attempts > 0) {
            counts.put(message, attempts);
        }
        save();
    }

    private void save() {
        List<Count> all = counts.entrySet().stream()
                .map(count -> new Count(count.getKey(), count.getValue()))
                .toList();
        try {
            byte[] bytes = Checksum.append(Encoding.encode(CODEC, new Saved(VERSION, all)));
            AtomicFile.writeUnsynced(file, file.resolveSibling(file.getFileName() + "-new"), out -> out.write(bytes));
            isWriteFailing = false;
        } catch (IOException e) {
            if (!isWriteFailing) {
                LOG.warn("cannot write {}: {}; a restart will reset the delivery attempts", file, e.getMessage());
            }
            isWriteFailing = true;
        }
    }
}
