package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A replicated table with one value per member of a group, such as its load, version or health. Each member writes only
 * its own value and reads all values locally. All members must use the same codec for a table. Thread-safe; no method
 * waits for another member.
 *
 * <pre>{@code
 * StateTable<Load> load = group.state("load", TopicCodec.json(Load.class));
 * load.put(new Load(0.3));
 * load.all().stream().filter(MemberValue::alive).forEach(System.out::println);
 * }</pre>
 *
 * <p>The table is eventually consistent. A value propagates over the tree, usually within a few milliseconds per hop.
 * If a member writes more than 20 times per second, intermediate values may be skipped, but never the last one. A value
 * is retained while its member is in the group, and for {@code banyan.state.grace} afterwards.
 *
 * @param <T> the type of the values
 */
public interface StateTable<T> {
    /** Returns the table's name, which is unique in its group. */
    String name();

    /**
     * Sets this member's value.
     *
     * @return a stage that completes when the value is stored locally, before it is replicated. It fails with an
     *     {@link OverlayException} if {@code banyan.state.memory} is exhausted
     * @throws OverlayException if the value cannot be encoded, or is longer than {@code banyan.state.value-limit}
     */
    CompletionStage<Done> put(T value);

    /**
     * Sets this member's value and blocks until it is stored locally; see {@link #put(Object)}.
     *
     * @throws OverlayException on timeout, or if the value is rejected; see {@link Await#result}
     */
    default void put(T value, Duration timeout) {
        Await.call(
                "StateTable.put",
                timeout,
                () -> put(value),
                () -> "the value for table " + name() + " is not stored yet");
    }

    /** Removes this member's value, if there is one. */
    CompletionStage<Done> remove();

    /**
     * Returns a member's value from the local replica; empty if there is none.
     *
     * @throws OverlayException if the value cannot be decoded
     */
    Optional<MemberValue<T>> get(String member);

    /**
     * Returns all values in the local replica, sorted by member name. Values that cannot be decoded are logged and
     * omitted.
     */
    List<MemberValue<T>> all();

    /**
     * Returns a source that emits the values that exist when it is materialized, and then every change. A slow consumer
     * receives only the latest change of each member. Values that cannot be decoded are omitted. The source completes
     * when this node leaves the group.
     */
    Source<StateChange<T>, NotUsed> changes();

    /**
     * Calls a listener with the existing values and then with every change, as described for {@link #changes}. Threads and errors are as for {@link Group#onReceived}.
     */
    Subscription onChange(Consumer<? super StateChange<T>> listener);
}
