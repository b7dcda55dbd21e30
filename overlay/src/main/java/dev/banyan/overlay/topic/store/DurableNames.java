package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves each durable name's position in its own file. An unsaved position causes redelivery, never loss. */
final class DurableNames {
    private static final Logger LOG = LoggerFactory.getLogger(DurableNames.class);
    private static final TopicCodec<ReadPosition.Saved> CODEC = TopicCodec.json(ReadPosition.Saved.class);
    private static final String DIRECTORY = "subscribers";
    private static final String SUFFIX = ".json";
    private static final int NAMES_MAX = 4096;

    /** The pause after saving is this many times as long as saving took, so that many or large positions cannot occupy the disk. */
    private static final int PAUSE_FACTOR = 10;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    private final StoreHost host;
    private final Executor disk;
    private final Map<String, ReadPosition> positions = new TreeMap<>();
    private final Map<String, String> errorByUnusableName = new TreeMap<>();
    private final Set<String> inUse = new HashSet<>();
    private final Map<String, DeliveryAttempts> attempts = new ConcurrentHashMap<>();
    private boolean saving;
    private boolean saveFailing;
    private long nextSaveNanos;

    /** Reads all files. Blocks. */
    DurableNames(StoreHost host, Executor disk) {
        this.host = host;
        this.disk = disk;
        this.nextSaveNanos = host.nanos();
        host.directory()
                .map(directory -> directory.resolve(DIRECTORY))
                .filter(Files::exists)
                .ifPresent(directory -> {
                    try (Stream<Path> files = Files.list(directory)) {
                        files.filter(file -> file.toString().endsWith(SUFFIX)).forEach(this::load);
                    } catch (IOException e) {
                        throw new OverlayException("cannot read the durable subscribers in " + directory + ": " + e, e);
                    }
                });
    }

    private void load(Path file) {
        String fileName = String.valueOf(file.getFileName());
        String name = fileName.substring(0, fileName.length() - SUFFIX.length());
        try {
            ReadPosition.Saved saved = CODEC.decode(ByteBuffer.wrap(JsonFile.readJson(file)));
            Encoding.checkVersion(saved.version(), ReadPosition.VERSION);
            positions.put(name, ReadPosition.restore(saved));
        } catch (IOException | RuntimeException e) {
            LOG.warn("the durable name {} is unusable: cannot read {}: {}", name, file, e.getMessage());
            errorByUnusableName.put(name, "cannot read " + file + ": " + e.getMessage());
        }
    }

    Map<String, ReadPosition> positions() {
        return positions;
    }

    boolean isInUse(String name) {
        return inUse.contains(name);
    }

    /** Returns the delivery counts of the unprocessed messages of a name that is in use. Any thread. */
    DeliveryAttempts attempts(String name) {
        return attempts.computeIfAbsent(name, _ -> new DeliveryAttempts(attemptsFile(name), disk));
    }

    private Path attemptsFile(String name) {
        return host.directory().orElseThrow().resolve(DIRECTORY).resolve(name + ".attempts");
    }

    private static OverlayException inUseError(String name) {
        return new OverlayException(
                "the durable name " + name + " is in use on this node; end that subscription first");
    }

    /** Reserves a name until {@link #release}, and returns its position unless the name is new. */
    Optional<ReadPosition> claim(String name, String topicKey) {
        if (isInUse(name)) {
            throw inUseError(name);
        }
        ReadPosition known = positions.get(name);
        String remedy = "; choose another name, or delete one with 'banyan subscriber remove NAME'";
        if (errorByUnusableName.containsKey(name)) {
            throw new OverlayException(errorByUnusableName.get(name) + remedy);
        }
        if (known != null && !describe(known.key).equals(describe(topicKey))) {
            throw new OverlayException("the durable name " + name + " belongs to " + describe(known.key) + remedy);
        }
        if (known == null && positions.size() >= NAMES_MAX) {
            throw new OverlayException("this node has reached its limit of " + NAMES_MAX + " durable names" + remedy);
        }
        NameRules.current().violation(name + SUFFIX).ifPresent(rule -> {
            throw new OverlayException("the durable name " + name + " cannot have a file: " + rule);
        });
        // Some file systems would map names that differ only in case to the same file.
        if (known == null
                && Stream.concat(positions.keySet().stream(), inUse.stream()).anyMatch(name::equalsIgnoreCase)) {
            throw new OverlayException("the durable name " + name + " differs from another one only in case" + remedy);
        }
        inUse.add(name);
        return Optional.ofNullable(known);
    }

    /** Describes a topic or pattern. A pattern without wildcards gets the same description as the topic of that name. */
    private static String describe(String topicKey) {
        String text = TopicFilter.display(topicKey);
        return !text.equals(topicKey) && (text.contains("*") || text.contains(">"))
                ? "the pattern " + text
                : "the topic " + text;
    }

    void create(String name, ReadPosition position, Runnable created, Consumer<String> failed) {
        positions.put(name, position);
        save(name, position, created, cause -> {
            positions.remove(name, position);
            failed.accept(cause);
        });
    }

    void release(String name, CompletableFuture<Void> saved) {
        inUse.remove(name);
        flush(name, saved);
    }

    void flush(String name, CompletableFuture<Void> saved) {
        ReadPosition position = positions.get(name);
        if (position == null) {
            afterWrites(() -> saved.complete(null));
            return;
        }
        // Save even an unchanged position, because a write in progress may yet fail.
        save(name, position, () -> saved.complete(null), cause -> {
            position.dirty = true;
            saved.completeExceptionally(
                    new OverlayException(cause + "; its messages will be delivered again after a restart"));
        });
    }

    void delete(String name, CompletableFuture<Boolean> existed) {
        if (isInUse(name)) {
            existed.completeExceptionally(inUseError(name));
            return;
        }
        if (positions.remove(name) == null && errorByUnusableName.remove(name) == null) {
            existed.complete(false);
            return;
        }
        attempts.remove(name);
        disk.execute(() -> {
            try {
                Files.deleteIfExists(attemptsFile(name));
                file(name).delete();
                existed.complete(true);
            } catch (IOException e) {
                String cause = "cannot delete the durable name " + name + ": " + e;
                host.loop().execute(() -> errorByUnusableName.put(name, cause));
                existed.completeExceptionally(new OverlayException(cause, e));
            }
        });
    }

    /**
     * Saves changed positions when due. Returns whether further ticks are needed. That is so while any name exists,
     * even an unused one, because a consumer may acknowledge messages after its Pekko source has ended.
     */
    boolean tick() {
        long startNanos = host.nanos();
        if (!saving
                && startNanos - nextSaveNanos >= 0
                && positions.values().stream().anyMatch(position -> position.dirty)) {
            saving = true;
            saveAll(() -> {
                saving = false;
                nextSaveNanos =
                        host.nanos() + Math.min(PAUSE_FACTOR * (host.nanos() - startNanos), PAUSE_MAX.toNanos());
            });
        }
        return !positions.isEmpty();
    }

    void saveAll(Runnable done) {
        positions.forEach(this::saveIfChanged);
        afterWrites(done);
    }

    private void afterWrites(Runnable task) {
        disk.execute(() -> host.loop().execute(task));
    }

    private void saveIfChanged(String name, ReadPosition position) {
        if (position.dirty) {
            save(name, position, () -> saveFailing = false, cause -> {
                position.dirty = true;
                if (!saveFailing) {
                    LOG.warn("{}; its messages will be delivered again after a restart", cause);
                }
                saveFailing = true;
            });
        }
    }

    private void save(String name, ReadPosition position, Runnable done, Consumer<String> failed) {
        ReadPosition.Saved saved = position.toSaved();
        position.dirty = false;
        disk.execute(() -> {
            try {
                JsonFile.writeJson(file(name), Encoding.encode(CODEC, saved));
                host.loop().execute(done);
            } catch (IOException e) {
                host.loop()
                        .execute(() -> failed.accept(
                                "cannot save the position of the durable name " + name + ": " + e.getMessage()));
            }
        });
    }

    private AtomicFile file(String name) throws IOException {
        return AtomicFile.at(host.prepareFile(DIRECTORY + "/" + name + SUFFIX));
    }
}
