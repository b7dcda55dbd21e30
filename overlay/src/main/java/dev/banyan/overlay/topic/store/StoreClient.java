package dev.banyan.overlay.topic.store;

import java.util.function.Consumer;

/** Sends requests to stores. */
@FunctionalInterface
interface StoreClient {
    /** Sends a request. {@code response} is called once, later, on the loop; with {@link StoreMessage.Failed} if the store does not respond. */
    void ask(KnownStore store, StoreMessage request, Consumer<StoreMessage> response);
}
