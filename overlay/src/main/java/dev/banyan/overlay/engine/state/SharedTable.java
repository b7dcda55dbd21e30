package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.StateChange;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.Feed;
import dev.banyan.overlay.base.threads.FeedSubscription;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Value;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link StateTable} on top of {@link Tables}, encoding and decoding the values with the application's codec. */
final class SharedTable<T> implements StateTable<T> {
    private static final Logger LOG = LoggerFactory.getLogger(SharedTable.class);

    private final String name;
    private final ValueCodec<T> codec;
    private final Tables tables;

    SharedTable(String name, TopicCodec<T> codec, Tables tables) {
        this.name = name;
        this.codec = new ValueCodec<>(codec);
        this.tables = tables;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CompletionStage<Done> put(T value) {
        return tables.put(name, new Value(codec.encode(value, "the value for table " + name)));
    }

    @Override
    public CompletionStage<Done> remove() {
        return tables.put(name, null);
    }

    @Override
    public Optional<MemberValue<T>> get(String member) {
        return Optional.ofNullable(tables.get(name, member)).map(this::toMemberValue);
    }

    private MemberValue<T> toMemberValue(Tables.Row row) {
        Entry entry = row.entry();
        T value = codec.decode(entry.value().orElseThrow(), "the value of " + entry.owner() + " in table " + name);
        Instant written = Instant.ofEpochMilli(entry.writtenMillis());
        return new MemberValue<>(entry.owner(), value, entry.number(), written, row.alive());
    }

    @Override
    public List<MemberValue<T>> all() {
        return tables.rowsOf(name).values().stream()
                .flatMap(row -> toMemberValueOrWarn(row).stream())
                .toList();
    }

    private Optional<MemberValue<T>> toMemberValueOrWarn(Tables.Row row) {
        try {
            return Optional.of(toMemberValue(row));
        } catch (OverlayException e) {
            LOG.warn("{}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public Source<StateChange<T>, NotUsed> changes() {
        return Source.unfoldResourceAsync(
                        () -> CompletableFuture.completedFuture(tables.watch(name)), TableWatch::next, watch -> {
                            tables.unwatch(watch);
                            return CompletableFuture.completedFuture(Done.getInstance());
                        })
                .mapConcat(this::currentChangeOf);
    }

    @Override
    public Subscription onChange(Consumer<? super StateChange<T>> listener) {
        return FeedSubscription.<StateChange<T>>start("table " + name, ChangeFeed::new, listener);
    }

    /** Reads each value when the listener is ready for it, so that a slow listener needs no buffer. */
    private final class ChangeFeed implements Feed<StateChange<T>> {
        private final TableWatch watch = tables.watch(name);
        private final Runnable wake;
        private @Nullable CompletableFuture<Optional<String>> nextChangedMember;
        private boolean exhausted;

        ChangeFeed(Runnable wake) {
            this.wake = wake;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // a watch does not fail
        public @Nullable StateChange<T> poll() {
            while (!exhausted) {
                if (nextChangedMember == null) {
                    nextChangedMember = watch.next();
                    nextChangedMember.thenRun(wake);
                }
                if (!nextChangedMember.isDone()) {
                    return null;
                }
                Optional<String> member = nextChangedMember.join();
                nextChangedMember = null;
                exhausted = member.isEmpty();
                List<StateChange<T>> change =
                        member.map(SharedTable.this::currentChangeOf).orElse(List.of());
                if (!change.isEmpty()) {
                    return change.getFirst();
                }
            }
            return null;
        }

        @Override
        public boolean isExhausted() {
            return exhausted;
        }

        @Override
        public void close() {
            tables.unwatch(watch);
        }
    }

    /** Returns the member's current value, or its absence, as one change; no change if it cannot be decoded. */
    private List<StateChange<T>> currentChangeOf(String member) {
        Tables.Row row = tables.get(name, member);
        if (row == null) {
            return List.of(new StateChange<>(member, Optional.empty()));
        }
        return toMemberValueOrWarn(row)
                .map(value -> List.of(new StateChange<>(member, Optional.of(value))))
                .orElse(List.of());
    }
}
