package dev.banyan.server.cli.client;

import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.admin.request.RequestWriter;
import dev.banyan.server.admin.upload.UploadException;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection to a node's remote port. Retries requests, with the same idempotency key, while the node is unreachable or busy. Thread-safe. */
public final class RemoteConnection extends AdminClient {
    private static final String ACCESS_PATH = "/v1/access";
    private static final int SMALL_BODY_BYTES = 16 * 1024;
    private static final String BUSY_CODE = "busy";

    /** Request timeout, too many requests, and the failures of a restarting node or of a gateway in front of it. */
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 502, 503, 504);

    /** The error codes of transient failures that the node reports in the body, after it has sent a success status. */
    private static final Set<String> TRANSIENT_CODES = Set.of("unavailable", UploadException.Reason.TOO_MANY.code());

    /** The error in a response; both components are null if it has none. Most errors have a message, but no {@code code}. */
    record Failure(@Nullable String error, @Nullable String code) {
        static Failure in(Response response) {
            try {
                return !response.isSuccess() || response.body().stripLeading().matches("(?s)\\{\"(error|code)\":.*")
                        ? Json.read(response.body(), Failure.class)
                        : new Failure(null, null);
            } catch (IOException e) {
                return new Failure(null, null);
            }
        }
    }

    private final RemoteTransport transport;
    private final RetryPolicy retries;
    private final AccessToken token;
    private final String tokenSource;
    private final Console console;

    /** @param tokenSource describes where the token is from, as in "the token in BANYAN_TOKEN" */
    public RemoteConnection(AccessToken token, String tokenSource, Console console) {
        Consumer<String> notes = console::notice;
        Set<String> shownWarnings = ConcurrentHashMap.newKeySet();
        this.retries = new RetryPolicy(System::nanoTime, Waiting::pause, notes);
        this.transport = new RemoteTransport(token, console.environment(), retries::readTimeout, warning -> {
            if (shownWarnings.add(warning)) {
                notes.accept(warning);
            }
        });
        this.token = token;
        this.tokenSource = tokenSource;
        this.console = console;
    }

    /** Parses a token, or throws a {@link CommandFailedException} that names the token's source but does not contain the token. */
    public static AccessToken parseToken(String text, String source) {
        try {
            return AccessToken.parse(text);
        } catch (IllegalArgumentException e) {
            String problem = JoinToken.looksLikeToken(text)
                    ? "this is a join token, which adds a node to the cluster; create an access token with 'banyan access create' on the node with the remote port"
                    : e.getMessage();
            throw CommandFailedException.usage("cannot use " + source + ": " + problem);
        }
    }

    public AccessToken token() {
        return token;
    }

    @Override
    Optional<RemoteConnection> remote() {
        return Optional.of(this);
    }

    @Override
    public PushedName nameOnNode(PushedName typed) {
        return typed.withoutRemoteAddress(token.addresses());
    }

    RetryPolicy retries() {
        return retries;
    }

    Console console() {
        return console;
    }

    @Override
    public String address() {
        return transport.address();
    }

    @Override
    public Path stateFile(String name) {
        StoredLogin login = StoredLogin.locate(console.environment());
        try {
            login.createDirectory();
        } catch (IOException e) {
            throw new CommandFailedException("cannot create the directory of " + login.file() + " (" + e + ")", e);
        }
        return login.file().resolveSibling(name);
    }

    /** Returns an idempotency key for one request and its retries. */
    static String newIdempotencyKey() {
        return UUID.randomUUID().toString();
    }

    @Override
    Response exchange(String target, @Nullable Object body) {
        return body == null
                ? sendWithRetries(new HttpsEndpoint.Request("GET", target, Map.of(), new byte[0]))
                : postWithKey(target, (Record) body, newIdempotencyKey());
    }

    /** Posts JSON. The node executes a send, a push or a change to a deployment only once per key. */
    Response postWithKey(String target, Record body, String idempotencyKey) {
        return sendWithRetries(new HttpsEndpoint.Request(
                "POST",
                target,
                Map.of("Content-Type", "application/json", "Idempotency-Key", idempotencyKey),
                RequestWriter.write(body).getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the first response that is neither a transient failure nor a "busy" error. Throws if time runs out. */
    Response sendWithRetries(HttpsEndpoint.Request request) {
        while (true) {
            Response response;
            try {
                response = attempt(request);
            } catch (IOException e) {
                if (isPermanent(e) || !retries.awaitRecovery(HttpsEndpoint.describe(e))) {
                    throw unreachable(e);
                }
                continue;
            }
            Failure failure = Failure.in(response);
            if (BUSY_CODE.equals(failure.code())) {
                retries.recordResponse();
                retries.pauseAtBusyNode(String.valueOf(failure.error()));
            } else if (!TRANSIENT_STATUSES.contains(response.status())
                    && !TRANSIENT_CODES.contains(String.valueOf(failure.code()))) {
                retries.recordResponse();
                return response;
            } else if (!retries.awaitRecovery(address() + " is unavailable ("
                    + Objects.requireNonNullElse(failure.error(), "HTTP " + response.status()) + ")")) {
                throw rejection(response.status(), response.body());
            }
        }
    }

    /**
     * Sends the request once. A node that rejects the token closes the connection without reading a large body, and its response is
     * lost. If a large request fails, a small request therefore checks the token.
     */
    private Response attempt(HttpsEndpoint.Request request) throws IOException {
        try {
            return transport.send(request);
        } catch (IOException e) {
            if (request.body().length > SMALL_BODY_BYTES) {
                Response probe = transport.send(new HttpsEndpoint.Request("GET", ACCESS_PATH, Map.of(), new byte[0]));
                if (probe.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
                    return probe;
                }
            }
            throw e;
        }
    }

    /** Logs in, and returns a password that the node accepts: the access token, or an OIDC login's session token. */
    public String authenticate() {
        get(ACCESS_PATH, Map.class);
        return transport.credential();
    }

    private static boolean isPermanent(IOException failure) {
        return failure instanceof RemoteTransport.UnreachableException unreachable && unreachable.isPermanent();
    }

    @Override
    <T> T poll(String target, Class<T> type) {
        Response response = exchange(target, null);
        while (response.status() == HttpURLConnection.HTTP_CONFLICT && retries.awaitRejoin()) {
            response = exchange(target, null);
        }
        return read(response, type);
    }

    @Override
    <T> T readDeferred(Response response, Class<T> type) {
        if (Failure.in(response).error() != null) {
            throw rejection(response.status(), response.body());
        }
        return read(response, type);
    }

    @Override
    public CommandFailedException rejection(int status, String body) {
        try {
            String error = Json.read(body, ErrorBody.class).error();
            return new CommandFailedException("the node at " + address()
                    + (status == HttpURLConnection.HTTP_UNAUTHORIZED
                            ? " rejected " + tokenSource + ": "
                            : " returned an error: ")
                    + error);
        } catch (IOException e) {
            return notANode(status, e);
        }
    }

    @Override
    CommandFailedException notANode(int status, IOException e) {
        return new CommandFailedException(
                address() + " sent an unexpected response (HTTP " + status
                        + "); check that it is the remote port of a node of this release",
                e);
    }

    @Override
    CommandFailedException unreachable(IOException e) {
        return new CommandFailedException(
                HttpsEndpoint.describe(e)
                        + (isPermanent(e)
                                ? ""
                                : "; check that the node runs and that its remote port is open to this machine, or set HTTPS_PROXY"),
                e);
    }
}
