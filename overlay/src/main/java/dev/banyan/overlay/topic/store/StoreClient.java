package dev.banyan.overlay.topic.store;

import java.util.function.Consumer;

/** Sends requests to stores. */
@FunctionalInterface
interface StoreClient {
    /** Calls back once, later, on the loop, with the response, or {@link StoreMessage.Failed} if none arrives. */
    void ask(KnownStore store, StoreMessage request, Consumer<StoreMessage> onResponse);
}
