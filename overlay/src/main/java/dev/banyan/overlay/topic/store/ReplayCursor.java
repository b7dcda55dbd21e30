package dev.banyan.overlay.topic.store;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A point in the order in which the stores have recorded messages. An application can resume from it on any node.
 *
 * @param stamp all messages up to this stamp are delivered or unwanted
 * @param stores a digest of the awaited stores; any other store may hold further messages from before the stamp
 * @param sinceMicros the start time that the application has requested, or {@link StoreMessage#ANY_TIME}
 */
record ReplayCursor(long stamp, int stores, long sinceMicros) {

    private static final int RADIX = Character.MAX_RADIX;

    static int digestOf(List<KnownStore> stores) {
        return stores.stream().mapToInt(store -> Long.hashCode(store.id())).sum();
    }

    /** Reads the result of {@link #encode}; empty for any other text. */
    static Optional<ReplayCursor> parse(String text) {
        String[] fields = text.split("_", -1);
        try {
            return Optional.of(fields)
                    .filter(parts -> parts.length == 2 || parts.length == 3)
                    .map(parts -> new ReplayCursor(
                            Long.parseLong(parts[0], RADIX),
                            Integer.parseInt(parts[1], RADIX),
                            parts.length == 2 ? StoreMessage.ANY_TIME : Long.parseLong(parts[2], RADIX)))
                    .filter(cursor -> cursor.stamp() > 0);
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns this cursor or, if it is later than the stores' current cursor, a cursor at the beginning: a future
     * cursor comes from different stores, and says nothing about the current ones.
     */
    ReplayCursor resetIfAfter(ReplayCursor current) {
        return stamp <= current.stamp ? this : new ReplayCursor(1, stores, sinceMicros);
    }

    String encode() {
        return Long.toString(stamp, RADIX) + "_" + Integer.toString(stores, RADIX)
                + (sinceMicros == StoreMessage.ANY_TIME ? "" : "_" + Long.toString(sinceMicros, RADIX));
    }

    private static long microsOf(StoreMessage response) {
        return response instanceof StoreMessage.Clock clock ? clock.micros() : 0;
    }

    /** Asks the stores for the cursor that follows all stored messages. {@code callback} receives empty if no store responds. */
    static void fetchCurrent(StoreContext context, String key, Consumer<Optional<ReplayCursor>> callback) {
        List<KnownStore> stores = context.responsiveStores(key);
        context.askAll(stores, new StoreMessage.RaiseClock(0), clocks -> {
            long latest =
                    clocks.stream().mapToLong(ReplayCursor::microsOf).max().orElse(0);
            int digest = digestOf(context.awaitedStores(key));
            // Raise all clocks to the latest one; otherwise a new message could get a stamp before the cursor.
            context.askAll(stores.size() > 1 ? stores : List.of(), new StoreMessage.RaiseClock(latest), raised -> {
                long stamp = latest;
                for (int i = 0; i < raised.size(); i++) {
                    // A listed store may refuse to raise its clock that far (see StoreClock.of). The cursor must then
                    // not pass that clock.
                    long reached = Math.max(microsOf(clocks.get(i)), microsOf(raised.get(i)));
                    if (reached > 0
                            && context.host
                                    .listedStores()
                                    .lists(key, stores.get(i).node())) {
                        stamp = Math.min(stamp, reached);
                    }
                }
                callback.accept(Optional.of(new ReplayCursor(stamp, digest, StoreMessage.ANY_TIME))
                        .filter(_ -> latest > 0));
            });
        });
    }
}
