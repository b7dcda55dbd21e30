package dev.banyan.server.cli.client;

import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.PurgeReport;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.admin.request.LoginBodies.ConsoleCodeRequest;
import dev.banyan.server.admin.request.NodeBodies.LimitsRequest;
import dev.banyan.server.admin.request.NodeBodies.RevokeRequest;
import dev.banyan.server.admin.request.TopicBodies.BackupRequest;
import dev.banyan.server.admin.request.TopicBodies.PurgeRequest;
import dev.banyan.server.cli.CommandFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Calls the admin API of a running node. This class has the general calls, such as those about the node and its group,
 * and returns separate clients for transfers, topics and other features.
 *
 * <p>Every method blocks until the node responds, and throws a {@link CommandFailedException} if the node is unreachable or rejects the
 * request. Not thread-safe.
 */
public final class AdminClient {
    private final AdminConnection connection;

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

    public AdminClient(NodeAddress address) {
        this(new LocalConnection(address));
    }

    AdminClient(AdminConnection connection) {
        this.connection = connection;
    }

    /** Whether the node is reached through its remote port, which offers only some calls. */
    public boolean isRemote() {
        return connection.remote().isPresent();
    }

    /**
     * Limits the time that a command to a remote node spends on uploading, queueing and retrying.
     *
     * @param limit empty or zero for no limit; a command passes zero if it does not wait for its operation to finish
     */
    public void setWaitLimit(Optional<Duration> limit) {
        connection.setWaitLimit(limit);
    }

    /** Returns what remains of the {@link #setWaitLimit} limit; for a local node or without a limit, the argument. */
    public Optional<Duration> remainingWait(Optional<Duration> limit) {
        return connection.remainingWait(limit);
    }

    public TransferClient transfers() {
        return new TransferClient(connection);
    }

    public DownloadClient downloads() {
        return new DownloadClient(connection);
    }

    public TopicClient topics() {
        return new TopicClient(connection);
    }

    public StateClient state() {
        return new StateClient(connection);
    }

    public QueryClient queries() {
        return new QueryClient(connection);
    }

    /** Returns the {@code host:port} of the admin API. */
    public String address() {
        return connection.address();
    }

    /** Returns a path in a private directory: the node's state directory or, if remote, the stored login's. */
    public Path stateFile(String name) {
        return connection.stateFile(name);
    }

    /** Returns whether anything responds at the address, healthy or not. Throws for a remote node. */
    public boolean isReachable() {
        try {
            connection.local().probe();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Creates a single-use login code for the console. */
    public ConsoleCode consoleCode(boolean readOnly) {
        return connection.post(
                "/v1/console",
                new ConsoleCodeRequest(readOnly ? Optional.of(true) : Optional.empty()),
                ConsoleCode.class);
    }

    public NodeStatus status() {
        return connection.get("/v1/status", NodeStatus.class);
    }

    /** Returns the members of the group, sorted by name. */
    public List<MemberLine> members() {
        return connection.get("/v1/members", Members.class).members();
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
        return connection.get("/v1/topics", KnownTopics.class).topics();
    }

    public DurableReport durableTopics() {
        return connection.getDeferred("/v1/durable", DurableReport.class);
    }

    public PurgeReport purge(String topic, boolean isPattern) {
        return connection.post("/v1/durable/purges", new PurgeRequest(topic, isPattern), PurgeReport.class);
    }

    public List<PurgeReport> purges() {
        return connection
                .getDeferred("/v1/durable/purges", PurgeReport.History.class)
                .purges();
    }

    /** Has the node copy its stored messages to a new file on its host. */
    public DurableBackup backUpStore(Path file) {
        return connection.postDeferred(
                "/v1/durable/backup", new BackupRequest(file.toAbsolutePath().toString()), DurableBackup.class);
    }

    public void deleteDurableName(String name) {
        connection.post("/v1/durable/" + UrlText.segment(name) + "/delete", new EmptyRequest(), Map.class);
    }

    public TreeReport tree() {
        return connection.get("/v1/tree", TreeReport.class);
    }

    /** Returns the reasons why a member chose its parent. */
    public WhyReport explainParent(String member) {
        return connection.get("/v1/members/" + UrlText.segment(member) + "/why", WhyReport.class);
    }

    /** Returns the last {@code limit} entries of the event log, oldest first. */
    public List<JournalEntry> events(int limit) {
        return connection.get("/v1/journal?limit=" + limit, Events.class).entries();
    }

    public LimitsReport limits() {
        return connection.get("/v1/limits", LimitsReport.class);
    }

    /** Changes some bandwidth limits, and returns all of them. */
    public LimitsReport changeLimits(LimitsRequest changes) {
        return connection.post("/v1/limits", changes, LimitsReport.class);
    }

    /** Returns the revocations that the node knows, oldest first. */
    public List<RevocationLine> revocations() {
        return connection.get("/v1/revocations", Revocations.class).revocations();
    }

    /** Submits a signed revocation, and returns how far it has spread. Idempotent. */
    public RevocationReport revoke(String signedRevocation) {
        return connection.post("/v1/revocations", new RevokeRequest(signedRevocation), RevocationReport.class);
    }

    /** Reloads the node's configuration and certificates. */
    public ReloadReport reload() {
        return connection.post("/v1/reload", new EmptyRequest(), ReloadReport.class);
    }

    /** Asks the node to leave, and returns once the node has started leaving. */
    public void leave() {
        connection.post("/v1/leave", new EmptyRequest());
    }

    public DeploymentClient deployments() {
        return new DeploymentClient(connection);
    }

    public ImageClient images() {
        return new ImageClient(connection);
    }

    public StorageClient storage() {
        return new StorageClient(connection);
    }
}
