package dev.banyan.overlay;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Options for a subscription, including those of {@link SubscribeOptions}. Immutable.
 *
 * <pre>{@code
 * topic.listen(ListenOptions.latest().onError((delivery, error) -> LOG.warn("skipped {}", delivery, error)), listener);
 * }</pre>
 */
public final class ListenOptions {
    private static final Pattern DURABLE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,127}");

    private SubscribeOptions basic;
    private Map<PublisherId, Long> processed = Map.of();
    private Optional<Instant> since = Optional.empty();
    private boolean startsWithNewestStored;
    private boolean resumes;
    private boolean tracksCursor;
    private boolean skipsOwnMessages;
    private Optional<String> cursor = Optional.empty();
    private Optional<String> durableName = Optional.empty();
    private Optional<BiConsumer<Delivery<?>, Exception>> errorHandler = Optional.empty();
    private Optional<DeliveryLimit> deliveryLimit = Optional.empty();

    private ListenOptions(SubscribeOptions basic) {
        this.basic = Objects.requireNonNull(basic, "options");
    }

    private ListenOptions copy() {
        ListenOptions copy = new ListenOptions(basic);
        copy.processed = processed;
        copy.since = since;
        copy.startsWithNewestStored = startsWithNewestStored;
        copy.resumes = resumes;
        copy.tracksCursor = tracksCursor;
        copy.skipsOwnMessages = skipsOwnMessages;
        copy.cursor = cursor;
        copy.durableName = durableName;
        copy.errorHandler = errorHandler;
        copy.deliveryLimit = deliveryLimit;
        return copy;
    }

    /** Returns options with this start position and {@link SlowPolicy}. */
    public static ListenOptions of(SubscribeOptions options) {
        return new ListenOptions(options);
    }

    /** Returns options that start with new messages. */
    public static ListenOptions latest() {
        return of(SubscribeOptions.latest());
    }

    /** Returns options that start with the newest stored message of each durable topic, and continue with new messages. */
    public static ListenOptions last() {
        ListenOptions options = latest();
        options.startsWithNewestStored = true;
        return options;
    }

    /**
     * Returns options that start with each publisher's first message at or after a time, by the publisher's clock. If no node stores
     * the topic and the time is more than {@code banyan.live.retain} ago, the first delivery is a
     * {@linkplain Delivery#marksInterruption notice of interruption}.
     */
    public static ListenOptions since(Instant time) {
        ListenOptions options = of(SubscribeOptions.from(1));
        options.since = Optional.of(time);
        return options;
    }

    /**
     * Returns options that continue an earlier subscription. Publishers that are not in the map start with their first message.
     *
     * @param processed for each publisher, the number of the last message that was processed or covered by a gap
     */
    public static ListenOptions after(Map<PublisherId, Long> processed) {
        ListenOptions options = of(SubscribeOptions.from(1));
        options.processed = Map.copyOf(processed);
        options.resumes = true;
        return options;
    }

    /** As {@link #after(Map)}, but publishers that are not in the map start as with {@link #since(Instant)}. */
    public static ListenOptions after(Map<PublisherId, Long> processed, Instant othersSince) {
        ListenOptions options = after(processed);
        options.since = Optional.of(othersSince);
        return options;
    }

    /** Returns the {@link SlowPolicy} and start position. Options such as {@link #startTime} skip further messages. */
    public SubscribeOptions basic() {
        return basic;
    }

    /** Returns the number of the last message to skip, by publisher. */
    public Map<PublisherId, Long> processed() {
        return processed;
    }

    /** Returns whether these options continue an earlier subscription; see {@link #after(Map)}. */
    public boolean resumes() {
        return resumes;
    }

    /** Returns the time from which messages are delivered, for the publishers that are not in {@link #processed}. */
    public Optional<Instant> startTime() {
        return since;
    }

    /** Returns whether the subscription starts with the newest stored message of each topic. */
    public boolean startsWithLast() {
        return startsWithNewestStored;
    }

    /** Returns the name under which this node stores the subscription's position. */
    public Optional<String> durableName() {
        return durableName;
    }

    /** Returns the limit on the attempts to deliver one message; see {@link #withDeliveryLimit}. */
    public Optional<DeliveryLimit> deliveryLimit() {
        return deliveryLimit;
    }

    /** Returns whether the subscription provides {@link Subscription#cursor}. */
    public boolean tracksCursor() {
        return tracksCursor;
    }

    /** Returns the {@linkplain Subscription#cursor cursor} after which the replay of stored messages starts. */
    public Optional<String> cursor() {
        return cursor;
    }

    /** Returns a copy whose subscription provides {@link Subscription#cursor}, for an application that saves its position itself. */
    public ListenOptions withCursor() {
        ListenOptions copy = copy();
        copy.tracksCursor = true;
        return copy;
    }

    /**
     * As {@link #withCursor()}, but continues after a cursor, which may have been obtained on any node. For durable topics, the cursor
     * replaces the start time and does not depend on any publisher's clock. Combine it with {@link #after(Map)} to also skip the
     * messages that were processed after the cursor. The subscription fails if the cursor is malformed, and delivers a notice of
     * interruption if the set of stores has changed. A subscription with a durable name ignores the cursor.
     */
    public ListenOptions withCursor(String savedCursor) {
        ListenOptions copy = withCursor();
        copy.cursor = Optional.of(savedCursor);
        return copy;
    }

    /** Returns whether the subscription omits the messages of this node; see {@link #withoutOwnMessages}. */
    public boolean skipsOwnMessages() {
        return skipsOwnMessages;
    }

    /**
     * Returns a copy whose subscription omits the messages that were published on a node with this node's name. They are
     * not decoded. The gaps and ends of their publishers are still delivered, and this node still counts as a subscriber.
     */
    public ListenOptions withoutOwnMessages() {
        ListenOptions copy = copy();
        copy.skipsOwnMessages = true;
        return copy;
    }

    /** Returns the handler for the exceptions of the listener. */
    public Optional<BiConsumer<Delivery<?>, Exception>> errorHandler() {
        return errorHandler;
    }

    /** Returns a copy with this policy for a slow subscription. */
    public ListenOptions withSlowPolicy(SlowPolicy policy) {
        ListenOptions copy = copy();
        copy.basic = basic.withSlowPolicy(policy);
        return copy;
    }

    /**
     * Returns a copy that continues where the last subscription of this name stopped on this node. These options' start
     * position applies only when the name is first used.
     *
     * @throws IllegalArgumentException unless the name has 1 to 128 letters, digits, '.', '_' or '-', and starts with a
     *     letter or digit
     */
    public ListenOptions withDurableName(String name) {
        if (!DURABLE_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a durable name must have 1 to 128 letters, digits, '.', '_' or '-', and start with a letter or digit, such as billing, was '"
                            + name + "'");
        }
        ListenOptions copy = copy();
        copy.durableName = Optional.of(name);
        return copy;
    }

    /**
     * Returns a copy that moves a message to a dead-letter topic once it has been delivered {@code attempts} times without being
     * processed. An attempt is recorded before the delivery, so it also counts if the process crashes. A listener that throws gets the
     * message again after a pause. A Pekko Streams source emits nothing further until the last message is
     * {@linkplain Subscription#acknowledge acknowledged}.
     *
     * @throws IllegalArgumentException if there is no durable name yet, or {@link DeliveryLimit} rejects an argument
     */
    public ListenOptions withDeliveryLimit(int attempts, String deadLetterTopic) {
        if (durableName.isEmpty()) {
            throw new IllegalArgumentException("a delivery limit requires a durable name; set that first");
        }
        ListenOptions copy = copy();
        copy.deliveryLimit = Optional.of(new DeliveryLimit(attempts, deadLetterTopic));
        return copy;
    }

    /**
     * Returns a copy that passes the listener's exceptions to a handler, and continues. The handler runs on the listener's thread, and
     * the delivery then counts as processed, unless a {@linkplain #withDeliveryLimit delivery limit} repeats it. If the handler throws,
     * the subscription ends. Pekko Streams sources ignore the handler.
     */
    public ListenOptions onError(BiConsumer<Delivery<?>, Exception> handler) {
        ListenOptions copy = copy();
        copy.errorHandler = Optional.of(handler);
        return copy;
    }
}
