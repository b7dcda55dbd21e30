package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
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

/** The application's view of a group's state tables. Any thread may read them; one thread at a time may apply changes. */
public final class Tables {
    @FunctionalInterface
    public interface Writer {
        /**
         * Writes or removes this node's value in a table.
         *
         * @return fails with an {@link OverlayException} if there is no room
         */
        CompletionStage<Done> put(String table, Optional<Value> value);
    }

    /** An entry, and whether its owner is still a member. */
    record Row(Entry entry, boolean alive) {}

    /** The prefix of the names of Banyan's own tables. */
    public static final String RESERVED_PREFIX = "banyan.";

    private static final NavigableMap<String, Row> EMPTY_TABLE = Collections.unmodifiableNavigableMap(new TreeMap<>());

    private static final Logger LOG = LoggerFactory.getLogger(Tables.class);

    private final String group;
    private final int valueBytesMax;
    private final Writer writer;
    private final Map<String, NavigableMap<String, Row>> tables = new ConcurrentHashMap<>();
    /** This node's current values, by table. */
    private final Map<String, Value> ownValues = new ConcurrentHashMap<>();

    /** See {@link #revisionOf}. */
    private final Map<String, AtomicLong> revisions = new ConcurrentHashMap<>();

    private final Map<String, Lazy<?>> featuresByTable = new ConcurrentHashMap<>();
    private final List<TableWatch> watches = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    /** Confined to the event loop. */
    private final WarningBackoff refusalWarnings = new WarningBackoff();

    /** @param valueBytesMax the maximum size of a value that this node writes, except in a reserved table */
    public Tables(String group, int valueBytesMax, Writer writer) {
        this.group = group;
        this.valueBytesMax = valueBytesMax;
        this.writer = writer;
    }

    /** Returns a table, or throws {@link OverlayException} if the name is invalid or reserved. */
    public <T> StateTable<T> table(String name, TopicCodec<T> codec) {
        if (name.startsWith(RESERVED_PREFIX)) {
            throw new OverlayException("the table name " + name + " starts with the reserved prefix " + RESERVED_PREFIX
                    + "; choose another name");
        }
        return reservedTable(name, codec);
    }

    /** As {@link #table}, but accepts a reserved name. */
    public <T> StateTable<T> reservedTable(String name, TopicCodec<T> codec) {
        try {
            return new SharedTable<>(Entry.requireValidTableName(name), codec, this);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("invalid table name in group " + group + ": " + e.getMessage(), e);
        }
    }

    /** The sorted names of the applications' tables in which some member has a value. */
    public List<String> names() {
        return tables.entrySet().stream()
                .filter(table -> !table.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .filter(name -> !name.startsWith(RESERVED_PREFIX))
                .sorted()
                .toList();
    }

    /** Returns a counter that increases after every change of a table, for caching data derived from the table. */
    public LongSupplier revisionOf(String table) {
        return revisions.computeIfAbsent(table, _ -> new AtomicLong())::get;
    }

    /** Visits a table's entries in the order of their owners, each with whether its owner is still a member. */
    public void forEach(String table, BiConsumer<Entry, Boolean> visitor) {
        rowsOf(table).values().forEach(row -> visitor.accept(row.entry(), row.alive()));
    }

    CompletionStage<Done> put(String table, @Nullable Value value) {
        if (value != null && value.bytes().length > valueBytesMax && !table.startsWith(RESERVED_PREFIX)) {
            throw new OverlayException(
                    Reason.TOO_LARGE,
                    "the value for table " + table + " has " + value.bytes().length + " bytes, at most " + valueBytesMax
                            + " are allowed (banyan.state.value-limit)");
        }
        if (closed) {
            return CompletableFuture.failedFuture(
                    new OverlayException(Reason.CLOSED, "this node has left group " + group + "; join it again"));
        }
        // The lock keeps this write in order with those of rejoined().
        synchronized (ownValues) {
            if (value == null) {
                ownValues.remove(table);
            } else {
                ownValues.put(table, value);
            }
            return writer.put(table, Optional.ofNullable(value));
        }
    }

    @Nullable
    Row get(String table, String member) {
        return rowsOf(table).get(member);
    }

    /** Returns a live view of a table's rows by owner. Callers must not modify it. */
    NavigableMap<String, Row> rowsOf(String table) {
        return tables.getOrDefault(table, EMPTY_TABLE);
    }

    TableWatch watch(String table) {
        TableWatch watch = new TableWatch(table);
        // Registered before the table is read, so that no concurrent change is missed.
        watches.add(watch);
        rowsOf(table).keySet().forEach(watch::changed);
        if (closed) {
            watch.end();
        }
        return watch;
    }

    void unwatch(TableWatch watch) {
        watches.remove(watch);
    }

    /** Arranges for the feature to start once a member has a value in the table. Call before the group starts. */
    public void startOnValue(String table, Lazy<?> feature) {
        featuresByTable.put(table, feature);
    }

    // ---- input from the group

    /** Applies a changed entry, or the departure or return of its owner. {@code alive} is whether the owner is a member. */
    public void changed(Entry entry, boolean alive) {
        if (entry.value().isPresent()) {
            tables.computeIfAbsent(entry.table(), _ -> new ConcurrentSkipListMap<>())
                    .put(entry.owner(), new Row(entry, alive));
            advanceRevisionAndNotify(entry);
            Lazy<?> feature = featuresByTable.get(entry.table());
            if (feature != null) {
                feature.start();
            }
        } else {
            removeRow(entry);
        }
    }

    public void removeRow(Entry entry) {
        NavigableMap<String, Row> table = tables.get(entry.table());
        if (table != null && table.remove(entry.owner()) != null) {
            if (table.isEmpty()) {
                tables.remove(entry.table());
            }
            advanceRevisionAndNotify(entry);
        }
    }

    private void advanceRevisionAndNotify(Entry entry) {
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

    /** Warns, at a limited rate, that an entry of another member was dropped for lack of room. */
    public void warnRefused(Entry entry) {
        if (!refusalWarnings.shouldLog(System.nanoTime())) {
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

    /** Empties the tables and writes this node's values again, after it has rejoined the group. */
    public void rejoined() {
        tables.values().forEach(table -> table.values().forEach(row -> removeRow(row.entry())));
        synchronized (ownValues) {
            ownValues.forEach((table, value) -> writer.put(table, Optional.of(value)));
        }
    }

    /** Ends all watches and rejects further writes, because this node has left the group. */
    public void close() {
        closed = true;
        watches.forEach(TableWatch::end);
    }
}
