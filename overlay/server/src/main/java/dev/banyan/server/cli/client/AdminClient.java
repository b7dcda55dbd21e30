package dev.banyan.server.cli.client;

import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.PurgeReport;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.admin.request.NodeBodies.RevokeRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Calls the admin API or the remote port of a running node. This class sends the requests, has general calls,
 * such as those about the group, and returns separate clients for transfers, topics and other features.
 *
 * <p>A {@code target} is an encoded path with an optional query. A {@code body} is a request record; it is declared as
 * {@code Object} so that bytecode verification does not load every record at start-up. Streams, uploads and probes need
 * a {@link #local} node.
 *
 * <p>Every method blocks until the node responds, and throws a {@link CommandFailedException} if the node is unreachable or rejects the
 * request. Not thread-safe.
 */
public abstract class AdminClient {
    /** Longer than a working node stays silent. A slow response can take longer, because it sends keep-alives. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    record ErrorBody(String error) {
        ErrorBody {
            Objects.requireNonNull(error);
        }
    }

    private record EmptyBody() {}

    record Events(List<JournalEntry> entries) {
        Events {
            entries = List.copyOf(entries);
        }
    }

    record Members(List<MemberLine> members) {
        Members {
            members = List.copyOf(members);
        }
    }

    record KnownTopics(List<TopicReport> topics) {}

    record Revocations(List<RevocationLine> revocations) {}

    /** Returns a client for a node on this machine. */
    public static AdminClient of(NodeAddress address) {
        return new LocalConnection(address);
    }

    /** Whether the node is reached through its remote port, which offers only some calls. */
    public boolean isRemote() {
        return remote().isPresent();
    }

    /**
     * Limits the time that a command to a remote node spends on uploading, queueing and retrying.
     *
     * @param limit empty or zero for no limit; a command passes zero if it does not wait for its operation to finish
     */
    public void setWaitLimit(Optional<Duration> limit) {
        if (limit.isPresent() && !limit.get().isZero()) {
            remote().ifPresent(remote -> remote.retries().setTimeLimit(limit.get()));
        }
    }

    /** Returns what remains of the {@link #setWaitLimit} limit; for a local node or without a limit, the argument. */
    public Optional<Duration> remainingWait(Optional<Duration> limit) {
        return remote().flatMap(remote -> remote.retries().remaining())
                .map(left -> left.toMillis() < 1 ? Duration.ofMillis(1) : left)
                .or(() -> limit);
    }

    public TransferClient transfers() {
        return new TransferClient(this);
    }

    public DownloadClient downloads() {
        return new DownloadClient(this);
    }

    public TopicClient topics() {
        return new TopicClient(this);
    }

    public StateClient state() {
        return new StateClient(this);
    }

    /** Returns whether anything responds at the address, healthy or not. Throws for a remote node. */
    public boolean isReachable() {
        try {
            local().probe();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public NodeStatus status() {
        return get("/v1/status", NodeStatus.class);
    }

    /** Returns the members of the group, sorted by name. */
    public List<MemberLine> members() {
        return get("/v1/members", Members.class).members();
    }

    /**
     * Fills in the members' relays, which stay unknown if the node is remote or the tree cannot be queried. Makes no
     * request if no member needs a relay.
     */
    public List<MemberLine> withRelays(List<MemberLine> members) {
        try {
            return !isRemote() && members.stream().anyMatch(MemberLine::needsRelay)
                    ? MemberLine.withRelaysFrom(tree(), members)
                    : members;
        } catch (CommandFailedException e) {
            return members;
        }
    }

    /** Returns the topics that have publishers or subscribers, as far as the node knows. */
    public List<TopicReport> knownTopics() {
        return get("/v1/topics", KnownTopics.class).topics();
    }

    public DurableReport durableTopics() {
        return getDeferred("/v1/durable", DurableReport.class);
    }

    public List<PurgeReport> purges() {
        return getDeferred("/v1/durable/purges", PurgeReport.History.class).purges();
    }

    public TreeReport tree() {
        return get("/v1/tree", TreeReport.class);
    }

    /** Returns the last {@code limit} entries of the event log, oldest first. */
    public List<JournalEntry> events(int limit) {
        return get("/v1/journal?limit=" + limit, Events.class).entries();
    }

    /** Returns the revocations that the node knows, oldest first. */
    public List<RevocationLine> revocations() {
        return get("/v1/revocations", Revocations.class).revocations();
    }

    /** Submits a signed revocation, and returns how far it has spread. Idempotent. */
    public RevocationReport revoke(String signedRevocation) {
        return post("/v1/revocations", new RevokeRequest(signedRevocation), RevocationReport.class);
    }

    /** Reloads the node's configuration and certificates. */
    public ReloadReport reload() {
        return post("/v1/reload", new EmptyRequest(), ReloadReport.class);
    }

    public DeploymentClient deployments() {
        return new DeploymentClient(this, Optional.empty());
    }

    public ImageClient images() {
        return new ImageClient(this);
    }

    public StorageClient storage() {
        return new StorageClient(this);
    }

    /** Returns an image's name without the node's remote address, with which the user may have prefixed it. */
    public PushedName nameOnNode(PushedName enteredName) {
        return enteredName;
    }

    public <T> T get(String target, Class<T> type) {
        return read(send(target, null), type);
    }

    public <T> T post(String target, Object body, Class<T> type) {
        return read(send(target, body), type);
    }

    public void post(String target, Object body) {
        post(target, body, EmptyBody.class);
    }

    /** Opens a response with one JSON value per line. {@code description} names the stream in error messages. */
    public LineStream openLines(String target, String description) {
        return local().openLineStream(target, description, Map.of());
    }

    /** Posts a slow request. The node may send a success status early, so an error can follow in the body. */
    public <T> T postDeferred(String target, Object body, Class<T> type) {
        return readDeferred(send(target, body), type);
    }

    /** As {@link #postDeferred}, for a GET. */
    public <T> T getDeferred(String target, Class<T> type) {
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
    public abstract String address();

    /** Returns a path in a private directory: the node's state directory or, if remote, the stored login's. */
    public abstract Path stateFile(String name);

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
    public abstract CommandFailedException rejection(int status, String body);

    /** Returns the failure for a response that is not from a Banyan node. */
    abstract CommandFailedException notANode(int status, IOException e);

    /** Returns the failure for a request that got no response. */
    abstract CommandFailedException unreachable(IOException e);
}
