package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;

import java.net.http.WebSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Collects what a node says. */
final class RecordingListener implements WebSocket.Listener {
    final List<String> heard = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final CompletableFuture<Void> goodbye;

    RecordingListener() {
        this(CompletableFuture.completedFuture(null));
    }

    /** Answers the node's close not before this is complete. */
    RecordingListener(CompletableFuture<Void> goodbye) {
        this.goodbye = goodbye;
    }

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
        heard.add(text.toString());
        socket.request(1);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
        closed.complete(null);
        return goodbye;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        closed.completeExceptionally(error);
    }

    List<String> all() {
        closed.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join();
        return heard;
    }
}
