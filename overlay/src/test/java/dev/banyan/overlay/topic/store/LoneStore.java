package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreRig.chunk;
import static dev.banyan.overlay.topic.store.StoreRig.stream;

import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.io.File;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One real store on one thread, with a manual clock, on a simulated disk that holds only its directory. */
final class LoneStore implements AutoCloseable {
    static final int MIB = 1 << 20;
    static final int MESSAGE_BYTES = 50_000;
    static final long DISK_BYTES = 8 * MIB;
    static final long RESERVE_BYTES = MIB;
    static final Duration MAX_AGE = Duration.ofHours(1);

    final Path path;
    final Queue<Runnable> tasks = new ArrayDeque<>();

    /** What other programs use of the disk. */
    long foreignBytes;

    /** What the node could evict of its other content. */
    long cacheBytes;

    long diskBytes = DISK_BYTES;
    long maxBytes = 100 * MIB;
    boolean isOnlyCopy = true;

    /** Runs whenever the store looks at its disk. */
    Runnable onRoom = () -> {};

    TopicPermissions permissions = TopicPermissions.NONE;
    MessageSignatures signatures = MessageSignatures.none();

    StoreHost host;
    StoreFile file;
    TopicStore store;
    private long millis = System.currentTimeMillis();

    LoneStore(Path directory) {
        this.path = directory.resolve("messages.db");
    }

    void start() {
        close();
        host = new StoreHost(
                "self",
                Optional.of(path.getParent()),
                new DurableSettings(
                        List.of("orders.>"), MAX_AGE, maxBytes, StoreRig.STORE_WAIT, StoreRig.OUTAGE_MAX, List.of()),
                null,
                tasks::add,
                tasks::add,
                () -> millis * 1_000_000,
                () -> millis,
                "g",
                permissions,
                signatures);
        StoreVolume volume = new StoreVolume() {
            @Override
            public Space spaceOf(Path directory) {
                onRoom.run();
                return new Space(diskBytes, freeBytes(), RESERVE_BYTES);
            }

            @Override
            public boolean reclaim(Path directory, long spareBytes) {
                cacheBytes = 0;
                return spaceOf(directory).spareBytes() >= spareBytes;
            }
        };
        file = new StoreFile(host, path, volume, () -> isOnlyCopy);
        file.open();
        store = new TopicStore(host, file, volume);
    }

    long freeBytes() {
        return diskBytes
                - foreignBytes
                - cacheBytes
                - Stream.of(path.getParent().toFile().listFiles())
                        .mapToLong(File::length)
                        .sum();
    }

    /** Writes one message at a time, and returns whether all were synced. */
    boolean write(int first, int last) {
        List<Boolean> synced = new ArrayList<>();
        for (int number = first; number <= last; number++) {
            millis++;
            store.write(List.of(StoreUpdate.ofChunk(stream(1), chunk(number, number, MESSAGE_BYTES))), synced::add);
            run();
        }
        return !synced.contains(false);
    }

    /** The numbers of the stored messages. */
    List<Long> numbers() throws SQLException {
        return file.connection().query("SELECT last FROM chunks ORDER BY last", row -> row.getLong(1));
    }

    StoreMessage ask(StoreMessage request) {
        CompletableFuture<StoreMessage> response = new CompletableFuture<>();
        store.serve(request, response::complete);
        run();
        return response.getNow(null);
    }

    StoreMessage list() {
        return ask(new StoreMessage.ListStreams(List.of("orders.eu"), 0, StoreMessage.ANY_TIME, Set.of(), false));
    }

    void pass(Duration time) {
        millis += time.toMillis();
        store.tick();
        run();
    }

    void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
    }
}
