package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's list of the stores of its group, that is, of the nodes that record durable topics. A store that is offline is remembered, also
 * across restarts, until all its messages have expired, but at most for {@link #REMEMBERED_MAX}. Thread-safe.
 */
final class StoreCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCatalog.class);
    private static final String FILE = "stores.json";
    private static final int VERSION = 1;
    private static final int OFFLINE_STORES_MAX = 256;
    private static final Duration REMEMBERED_MAX = Duration.ofDays(90);
    private static final TopicCodec<Saved> CODEC = TopicCodec.json(Saved.class);

    record Saved(int version, List<KnownStore> stores) {}

    private final StoreHost host;
    private final ListedStores listed;
    private final Executor disk;
    private final long startedNanos;

    /** When each node's store went offline. Monotonic, so that a wall-clock jump cannot end {@code store-wait}. */
    private final Map<String, Long> offlineSinceNanos = new ConcurrentHashMap<>();

    /** This node's store comes first, because it is the cheapest to read. */
    private volatile List<KnownStore> stores = List.of();

    StoreCatalog(StoreHost host, Executor disk, long startedNanos) {
        this.host = host;
        this.listed = host.listedStores();
        this.disk = disk;
        this.startedNanos = startedNanos;
        host.directory()
                .map(directory -> directory.resolve(FILE))
                .filter(Files::exists)
                .ifPresent(file -> {
                    try {
                        importStores(JsonFile.readJson(file));
                    } catch (IOException e) {
                        LOG.warn("ignoring {}: {}", file, e.toString());
                    }
                });
    }

    List<KnownStore> all() {
        return stores.stream()
                .filter(store -> store.online()
                        || host.millis() - store.offlineSinceMillis()
                                < Math.min(store.maxAgeMillis(), REMEMBERED_MAX.toMillis()))
                .toList();
    }

    /** Returns the stores that may be used for a topic name or an encoded topic pattern. */
    List<KnownStore> storesOf(String key) {
        List<KnownStore> all = all();
        return all.stream()
                .filter(store -> listed.storesAnyOf(store, key) && !isImpostor(store, key, all))
                .toList();
    }

    /**
     * Returns a test of whether a topic has a store, online or not. The test is not thread-safe, and reuses a false
     * result until the list of stores changes.
     */
    BooleanSupplier hasStoreTest(String topic) {
        return new BooleanSupplier() {
            private List<KnownStore> storesAtLastMiss = List.of();

            @Override
            public boolean getAsBoolean() {
                List<KnownStore> current = stores;
                if (!current.equals(storesAtLastMiss) && !storesOf(topic).isEmpty()) {
                    return true;
                }
                storesAtLastMiss = current;
                return false;
            }
        };
    }

    /** Whether an unlisted store claims a listed store's ID, and so could falsify positions kept under that ID. */
    private boolean isImpostor(KnownStore store, String key, List<KnownStore> all) {
        return !listed.rules().permits(key, store.node())
                && all.stream()
                        .anyMatch(other ->
                                other.id() == store.id() && !other.equals(store) && listed.lists(key, other.node()));
    }

    /** Whether a single store has every topic that {@code key} matches, and may be used for each. */
    boolean isFullyStored(String key) {
        return storesOf(key).stream().anyMatch(store -> listed.storesAllOf(store, key));
    }

    /** Returns the stores that have a topic in common with one of the patterns. */
    List<KnownStore> sharingTopicsWith(List<String> patterns) {
        List<String> keys = patterns.stream()
                .distinct()
                .map(pattern -> new TopicFilter(pattern).key())
                .toList();
        return all().stream()
                .filter(store -> keys.stream().anyMatch(key -> listed.storesAnyOf(store, key)))
                .toList();
    }

    /**
     * Whether a store is online, or has been offline for less than {@code banyan.topic.store-wait}. Time before this
     * node's start does not count.
     */
    boolean isAwaited(KnownStore store) {
        Long sinceNanos = offlineSinceNanos.get(store.node());
        return store.online()
                || sinceNanos == null
                || !host.hasElapsed(host.settings().storeWait(), sinceNanos);
    }

    /** Converts a past reading of the wall clock to the monotonic clock. */
    private long nanosAt(long millis) {
        return host.nanos() - TimeUnit.MILLISECONDS.toNanos(Math.max(0, host.millis() - millis));
    }

    boolean isOnline(String address) {
        return stores.stream()
                .anyMatch(store -> store.online() && store.address().equals(address));
    }

    /** Sets the stores that are online, and marks all others as offline. */
    synchronized void setOnline(List<KnownStore> online) {
        replaceAndSave(
                online.stream()
                        .filter(store -> store.isValid() && store.online() && TopicFilter.isInternal(store.address()))
                        .toList(),
                all());
    }

    /** Adds the unknown stores of an {@link #export} as offline. Returns the export's valid stores, as exported. */
    synchronized List<KnownStore> importStores(byte[] exported) throws IOException {
        if (exported.length == 0) {
            return List.of();
        }
        Saved saved = CODEC.decode(ByteBuffer.wrap(exported));
        Encoding.checkVersion(saved.version(), VERSION);
        List<KnownStore> learned = Stream.ofNullable(saved.stores())
                .flatMap(List::stream)
                .filter(store -> store != null && store.isValid())
                .toList();
        replaceAndSave(
                stores.stream().filter(KnownStore::online).toList(),
                Stream.concat(all().stream(), learned.stream()).toList());
        return learned;
    }

    /** Encodes the stores, halving the list until it fits. An empty list gives no bytes, to avoid loading Jackson. */
    byte[] export(int bytesMax) {
        for (List<KnownStore> included = all();
                !included.isEmpty();
                included = included.subList(0, included.size() / 2)) {
            byte[] bytes = Encoding.encode(CODEC, new Saved(VERSION, included));
            if (bytes.length <= bytesMax) {
                return bytes;
            }
        }
        return new byte[0];
    }

    private void replaceAndSave(List<KnownStore> online, List<KnownStore> others) {
        Map<String, KnownStore> byNode = new TreeMap<>();
        online.forEach(store -> byNode.put(store.node(), store));
        for (KnownStore store : others) {
            if (byNode.size() < online.size() + OFFLINE_STORES_MAX) {
                byNode.putIfAbsent(store.node(), store.asOffline(host.millis()));
            }
        }
        List<KnownStore> next = byNode.values().stream()
                .sorted(Comparator.comparing(store -> !store.node().equals(host.node())))
                .toList();
        List<KnownStore> offline =
                next.stream().filter(store -> !store.online()).toList();
        offlineSinceNanos
                .keySet()
                .retainAll(offline.stream().map(KnownStore::node).toList());
        offline.forEach(store -> offlineSinceNanos.putIfAbsent(
                store.node(), Math.max(startedNanos, nanosAt(store.offlineSinceMillis()))));
        if (!next.equals(stores)) {
            stores = next;
            if (host.directory().isPresent()) {
                disk.execute(this::save);
            }
        }
    }

    private void save() {
        try {
            JsonFile.writeJson(AtomicFile.at(host.prepareFile(FILE)), export(Integer.MAX_VALUE));
        } catch (IOException e) {
            LOG.warn("cannot save the list of storing nodes: {}", e.toString());
        }
    }
}
