package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateCore;
import dev.banyan.overlay.engine.state.core.Value;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All shared values that have come to this node, for the application: any thread may look. One thread at a time tells what has changed. */
public final class Tables {
    /** Takes what this node writes to the group. */
    @FunctionalInterface
    public interface Writer {
        /**
         * Writes or removes this node's value in a table.
         *
         * @return fails with an {@link OverlayException} if there is no room
         */
        CompletionStage<Done> put(String table, Optional<Value> value);
    }

    /** An entry, and whether its owner is a member. */
    record Kept(Entry entry, boolean alive) {}

    /** Names of tables that a node uses itself begin so. */
    public static final String RESERVED = "banyan.";

    private static final NavigableMap<String, Kept> NONE = Collections.unmodifiableNavigableMap(new TreeMap<>());

    private static final Logger LOG = LoggerFactory.getLogger(Tables.class);

    private final String group;
    private final int valueBytesMax;
    private final Writer writer;
    private final Map<String, NavigableMap<String, Kept>> tables = new ConcurrentHashMap<>();
    /** What this node has written and not removed. */
    private final Map<String, Value> own = new ConcurrentHashMap<>();

    /** See {@link #revisionOf}. */
    private final Map<String, AtomicLong> revisions = new ConcurrentHashMap<>();

    private final Map<String, Lazy<?>> features = new ConcurrentHashMap<>();
    private final List<TableWatch> watches = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    /** When there was last no room; on the event loop. */
    private final WarningBackoff refusalWarnings = new WarningBackoff();

    /**
     * Tables of a group without values.
     *
     * @param group its name
     * @param valueBytesMax longest value that this node writes
     */
    public Tables(String group, int valueBytesMax, Writer writer) {
        this.group = group;
        this.valueBytesMax = valueBytesMax;
        this.writer = writer;
    }

    /**
     * The table of that name.
     *
     * @throws OverlayException if this is no name for a table
     */
    public <T> StateTable<T> table(String name, TopicCodec<T> codec) {
        if (name.startsWith(RESERVED)) {
            throw new OverlayException("the table name " + name + " starts with the reserved prefix " + RESERVED
                    + "; choose another name");
        }
        return reserved(name, codec);
    }

    /** Any table. */
    public <T> StateTable<T> reserved(String name, TopicCodec<T> codec) {
        try {
            return new SharedTable<>(Entry.requireTable(name), codec, this);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("invalid table name in group " + group + ": " + e.getMessage(), e);
        }
    }

    /** Names of all tables of applications in which some member has a value, in their order. */
    public List<String> names() {
        return tables.entrySet().stream()
                .filter(table -> !table.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .filter(name -> !name.startsWith(RESERVED))
                .sorted()
                .toList();
    }

    /** Returns a counter that increases after every change of a table, for caching what is derived from it. */
    public LongSupplier revisionOf(String table) {
        return revisions.computeIfAbsent(table, name -> new AtomicLong())::get;
    }

    /** Visits the entries of a table by owner, with whether the owner is a member. */
    public void forEach(String table, BiConsumer<Entry, Boolean> visitor) {
        of(table).values().forEach(kept -> visitor.accept(kept.entry(), kept.alive()));
    }

    CompletionStage<Done> put(String table, @Nullable Value value) {
        if (value != null && value.bytes().length > valueBytesMax && !table.startsWith(RESERVED)) {
            throw new OverlayException("the value for table " + table + " has " + value.bytes().length
                    + " bytes, at most " + valueBytesMax + " are allowed (banyan.state.value-limit)");
        }
        if (closed) {
            return CompletableFuture.failedFuture(
                    new OverlayException("this node has left group " + group + "; join it again"));
        }
        // What is written again after a fault must not overtake this.
        synchronized (own) {
            if (value == null) {
                own.remove(table);
            } else {
                own.put(table, value);
            }
            return writer.put(table, Optional.ofNullable(value));
        }
    }

    @Nullable
    Kept get(String table, String member) {
        return of(table).get(member);
    }

    /** Not to be changed. */
    NavigableMap<String, Kept> of(String table) {
        return tables.getOrDefault(table, NONE);
    }

    TableWatch watch(String table) {
        TableWatch watch = new TableWatch(table);
        // First, so that it hears of whoever writes meanwhile.
        watches.add(watch);
        of(table).keySet().forEach(watch::changed);
        if (closed) {
            watch.end();
        }
        return watch;
    }

    void unwatch(TableWatch watch) {
        watches.remove(watch);
    }

    /** Starts a feature when any member has a value in its table. Call it before the group starts. */
    public void startOnValue(String table, Lazy<?> feature) {
        features.put(table, feature);
    }

    // ---- what the group tells

    /** An entry is new here, or its owner has left or come back. */
    public void changed(Entry entry, boolean alive) {
        if (entry.value().isPresent()) {
            tables.computeIfAbsent(entry.table(), name -> new ConcurrentSkipListMap<>())
                    .put(entry.owner(), new Kept(entry, alive));
            tell(entry);
            Lazy<?> feature = features.get(entry.table());
            if (feature != null) {
                feature.start();
            }
        } else {
            forgotten(entry);
        }
    }

    /** An entry is here no more. */
    public void forgotten(Entry entry) {
        NavigableMap<String, Kept> table = tables.get(entry.table());
        if (table != null && table.remove(entry.owner()) != null) {
            if (table.isEmpty()) {
                tables.remove(entry.table());
            }
            tell(entry);
        }
    }

    private void tell(Entry entry) {
        AtomicLong revision = revisions.get(entry.table());
        if (revision != null) {
            revision.incrementAndGet();
        }
        for (TableWatch watch : watches) {
            if (watch.table().equals(entry.table())) {
                watch.changed(entry.owner());
            }
        }
    }

    /** There was no room for the value of another member. */
    public void refused(Entry entry) {
        if (!refusalWarnings.takeDue(System.nanoTime())) {
            return;
        }
        if (entry.table().equals(StateCore.MEMBER_TABLE)) {
            LOG.warn(
                    "group {}: {} is not listed as a member because the member table is full; split the group",
                    group,
                    entry.owner());
            return;
        }
        LOG.warn(
                "group {}: dropped the value of {} in table {} because the state memory is full; raise"
                        + " banyan.state.memory",
                group,
                entry.owner(),
                entry.table());
    }

    /** This node is in the group anew, and knows nothing of it yet: what it had written goes there again. */
    public void begunAnew() {
        tables.values().forEach(table -> table.values().forEach(kept -> forgotten(kept.entry())));
        synchronized (own) {
            own.forEach((table, value) -> writer.put(table, Optional.of(value)));
        }
    }

    /** This node has left the group. */
    public void close() {
        closed = true;
        watches.forEach(TableWatch::end);
    }
}
