package dev.banyan.server.admin.routes;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.server.admin.request.DownloadBodies.FetchRequest;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Fetches that wait for their first byte. A client that loses its connection meanwhile repeats its request. The
 * repeated request joins the original fetch, so that a slow origin does not have to start over. Thread-safe.
 */
final class WaitingFetches {
    /** The limit on waiting fetches. Further fetches still run, but a repeated request cannot join them. */
    private static final int COUNT_MAX = 1024;

    private record Key(String id, FetchRequest request) {}

    private final Map<Key, CompletionStage<FetchedContent>> waiting = new ConcurrentHashMap<>();

    /**
     * Serves a request from the waiting fetch with the same ID and body, or starts a new one.
     *
     * @param id the request ID that the client has chosen; if it is empty, a new fetch is always started
     * @param respond builds the response; its stage completes when the first bytes have arrived
     */
    <T> CompletionStage<T> join(
            String id,
            FetchRequest request,
            Supplier<CompletionStage<FetchedContent>> fetch,
            Function<FetchedContent, CompletionStage<T>> respond) {
        Key key = new Key(id, request);
        CompletionStage<FetchedContent> content = id.isEmpty() || waiting.size() >= COUNT_MAX
                ? fetch.get()
                : waiting.computeIfAbsent(key, _ -> fetch.get());
        return content.thenCompose(respond).whenComplete((_, _) -> waiting.remove(key, content));
    }
}
