package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends authenticated requests to a node's admin API or remote port, and turns failures into messages for the user. A {@code target} is an encoded path
 * with an optional query. A {@code body} is a request record; it is declared as {@code Object} so that bytecode verification
 * does not load every record at start-up. Streams, uploads and probes need a {@link #local} node. Not thread-safe.
 */
abstract class AdminConnection {
    /** Longer than a working node stays silent. A slow response can take longer, because it sends keep-alives. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    record ErrorBody(String error) {
        ErrorBody {
            Objects.requireNonNull(error);
        }
    }

    private record EmptyBody() {}

    /** The name under which the contacted node knows an image; see {@link PushedName#withoutRemoteAddress}. */
    PushedName nameOnNode(PushedName enteredName) {
        return enteredName;
    }

    /** See {@link AdminClient#setWaitLimit}. */
    void setWaitLimit(Optional<Duration> limit) {
        if (limit.isPresent() && !limit.get().isZero()) {
            remote().ifPresent(remote -> remote.retries().setTimeLimit(limit.get()));
        }
    }

    /** See {@link AdminClient#remainingWait}. */
    Optional<Duration> remainingWait(Optional<Duration> limit) {
        return remote().flatMap(remote -> remote.retries().remaining())
                .map(left -> left.toMillis() < 1 ? Duration.ofMillis(1) : left)
                .or(() -> limit);
    }

    <T> T get(String target, Class<T> type) {
        return read(send(target, null), type);
    }

    <T> T post(String target, Object body, Class<T> type) {
        return read(send(target, body), type);
    }

    void post(String target, Object body) {
        post(target, body, EmptyBody.class);
    }

    /** Posts a slow request. The node may send a success status early, so an error can follow in the body. */
    <T> T postDeferred(String target, Object body, Class<T> type) {
        return readDeferred(send(target, body), type);
    }

    /** As {@link #postDeferred}, for a GET. */
    <T> T getDeferred(String target, Class<T> type) {
        return readDeferred(send(target, null), type);
    }

    /** As {@link #exchange}, but throws {@link CommandFailedException} if the node is unreachable. */
    Response send(String target, @Nullable Object body) {
        try {
            return exchange(target, body);
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    <T> T readDeferred(Response response, Class<T> type) {
        String json = response.body().stripLeading();
        if (json.startsWith("{\"error\":")) {
            throw rejection(response.status(), json);
        }
        return read(response, type);
    }

    <T> T read(Response response, Class<T> type) {
        if (!response.isSuccess()) {
            throw rejection(response.status(), response.body());
        }
        try {
            return Json.read(response.body(), type);
        } catch (IOException e) {
            throw notANode(response.status(), e);
        }
    }

    /** As {@link #get}, for the progress of an operation. A remote request is retried while a restarted node rejoins its group. */
    <T> T poll(String target, Class<T> type) {
        return get(target, type);
    }

    /** Present if the node is reached through its remote port. */
    Optional<RemoteConnection> remote() {
        return Optional.empty();
    }

    /** Returns the {@code host:port} in use. */
    abstract String address();

    /** Returns the path of the named file in a directory that only this user can read. */
    abstract Path stateFile(String name);

    /** Returns the response whatever its status. Posts {@code body} as JSON, or sends a GET if it is null. */
    abstract Response exchange(String target, @Nullable Object body) throws IOException;

    /** Sends a GET whose response the node may delay until it has a final result, but by at most {@code wait} (whole seconds). */
    Response longPoll(String target, Duration wait) throws IOException {
        return exchange(target, null);
    }

    /** Returns this connection, for a call that only the admin port offers. */
    LocalConnection local() {
        throw new CommandFailedException(
                "the remote port does not support this command; run it on the machine of a node");
    }

    /** Returns the failure for an error response. */
    abstract CommandFailedException rejection(int status, String body);

    /** Returns the failure for a response that is not from a Banyan node. */
    abstract CommandFailedException notANode(int status, IOException e);

    /** Returns the failure for a request that got no response. */
    abstract CommandFailedException unreachable(IOException e);
}
