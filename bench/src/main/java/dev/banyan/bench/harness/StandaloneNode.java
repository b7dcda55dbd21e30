package dev.banyan.bench.harness;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.ValueLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.client.LineStream;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.tree.config.BitRate;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * A {@code banyan node} process. The operations of {@link NodeHandle} use the CLI's client, so the node must run the
 * same build of Banyan as the caller, and be in the caller's network namespace. {@link #admin}, the harness's own
 * client, has neither restriction.
 */
public final class StandaloneNode implements NodeHandle {
    private final NodeLauncher launcher;
    private final AdminClient admin;
    private final ChildProcess process;
    private int socketsPeak;
    private String transferId = "";

    /** Starts the node with further options of {@code banyan node}, without waiting for it. */
    public StandaloneNode(NodeLauncher launcher, Path log, String... options) {
        this.launcher = launcher;
        admin = AdminClient.of(launcher);
        process = ChildProcess.start(launcher.name(), launcher.processBuilder(List.of(options)), log);
    }

    public NodeLauncher launcher() {
        return launcher;
    }

    public ChildProcess process() {
        return process;
    }

    /** Returns the harness's HTTP client, which is usable once {@link AdminClient#readCredentials} has succeeded. */
    public AdminClient admin() {
        return admin;
    }

    /** Returns the address that core nodes use as a seed; empty until the node is healthy. */
    public Optional<String> controlAddress() throws IOException {
        boolean healthy = admin.readCredentials()
                && admin.send("/health", null, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == 200;
        return healthy
                ? Optional.of(admin.getJson("/v1/status").path("controlAddress").asText())
                : Optional.empty();
    }

    /** Returns the number of nodes in the tree, as this node reports it; 0 until it listens. */
    public int treeSize() throws IOException {
        return admin.readCredentials() ? admin.getJson("/v1/tree").path("nodes").size() : 0;
    }

    /** Creates the CLI's client. Not cached, because the node writes its address and token only after it starts. */
    private dev.banyan.server.cli.client.AdminClient cliClient() {
        return dev.banyan.server.cli.client.AdminClient.of(NodeAddress.find(launcher.configFile(), List.of()));
    }

    @Override
    public CompletableFuture<Position> position() {
        try {
            NodeStatus.Place place = cliClient().status().place();
            return CompletableFuture.completedFuture(new Position(
                    place.attached(), Objects.requireNonNullElse(place.root(), ""), place.subtreeMembers(), null));
        } catch (CommandFailedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Counts all sockets of the process. The peak is the highest count that any call of this method has seen. */
    @Override
    public Sockets sockets() {
        int open = ProcessUsage.sockets(process.pid()).orElse(0);
        socketsPeak = Math.max(socketsPeak, open);
        return new Sockets(open, socketsPeak);
    }

    @Override
    public Members members() {
        List<MemberLine> members = cliClient().members();
        return new Members(members.stream().map(MemberLine::name).toList(), (int)
                members.stream().filter(member -> member.rttMillis() != null).count());
    }

    @Override
    public List<String> names() {
        return members().names();
    }

    @Override
    public boolean knowsStore() {
        return !cliClient().durableTopics().stores().isEmpty();
    }

    @Override
    public List<String> surveyedNames() {
        return cliClient().tree().nodes().stream().map(TreeReport.Node::name).toList();
    }

    @Override
    public void send(Path file, long limitBitsPerSecond) {
        transferId = cliClient()
                .transfers()
                .send(file, Optional.empty(), SendOptions.defaults().withLimit(limitBitsPerSecond))
                .id();
    }

    @Override
    public void removeLimit() {
        cliClient().transfers().setLimit(transferId, new BitRate(0));
    }

    @Override
    public Sending transferStatus() {
        SendReport report = cliClient().transfers().progress(transferId);
        Map<String, String> missing = new TreeMap<>();
        report.missing().forEach(member -> missing.put(member.member(), member.outcome() + " " + member.detail()));
        return new Sending(report.done(), report.verified(), report.verifiedBytes(), report.bytesSent(), missing);
    }

    @Override
    public CompletableFuture<?> subscribe(String topic, Optional<String> durableName, MessageCheck check) {
        // Messages are never acknowledged here: a test publishes too few to reach a durable subscription's limit on
        // unacknowledged messages.
        LineStream lines = cliClient()
                .topics()
                .subscribe(
                        topic, durableName.map(name -> Map.of("durable", name)).orElse(Map.of("from", "latest")));
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        Parallel.startDaemon("subscriber", () -> {
            try {
                lines.forEach(line -> {
                    TopicLine parsed = Json.read(line, TopicLine.class);
                    switch (parsed.type()) {
                        case TopicLine.READY -> ready.complete(true);
                        case TopicLine.MESSAGE -> check.received(String.valueOf(parsed.value()));
                        case TopicLine.ENDED, TopicLine.REPLAYED -> {}
                        case TopicLine.GAP -> {
                            if (TopicLine.INTERRUPTED.equals(parsed.cause())) {
                                check.onInterruption();
                            } else {
                                check.recordViolation("received " + line);
                            }
                        }
                        default -> check.recordViolation("received " + line);
                    }
                    return !check.isComplete();
                });
            } catch (CommandFailedException e) {
                check.recordViolation(String.valueOf(e.getMessage()));
                ready.completeExceptionally(e);
            }
        });
        return ready;
    }

    @Override
    public Acknowledged publish(int subscribers, Duration timeout) {
        AtomicReference<PublishReport.OfMessage> receipt = new AtomicReference<>();
        cliClient()
                .topics()
                .publish(
                        FLEET_NAME,
                        sink -> {
                            for (int number = 1; number <= MessageCheck.MESSAGES; number++) {
                                sink.accept(MessageCheck.message(number).getBytes(StandardCharsets.UTF_8));
                            }
                        },
                        Map.of("ack", "all"),
                        receipt::set);
        PublishReport.OfMessage last = Objects.requireNonNull(receipt.get(), "the publisher got no receipt");
        return new Acknowledged(
                last.number(),
                last.members(),
                last.departed().stream().map(PublishReport.Departed::member).toList());
    }

    @Override
    public void publish(String topic, IntStream numbers, int copies, Duration timeout) {
        cliClient()
                .topics()
                .publish(
                        topic,
                        sink -> {
                            for (PrimitiveIterator.OfInt next = numbers.iterator(); next.hasNext(); ) {
                                sink.accept(MessageCheck.message(next.nextInt()).getBytes(StandardCharsets.UTF_8));
                            }
                        },
                        copies == 0 ? Map.of() : Map.of("ack", "stored", "copies", Integer.toString(copies)),
                        _ -> {});
    }

    @Override
    public void putState(String value) {
        cliClient().state().put(FLEET_NAME, value);
    }

    @Override
    public String stateOf(String member) {
        return cliClient().state().values(FLEET_NAME).stream()
                .filter(line -> member.equals(line.member()))
                .map(ValueLine::displayText)
                .findFirst()
                .orElse("");
    }

    @Override
    public void deploy(Path directory, DeployOptions options) {
        var _ = cliClient()
                .deployments()
                .prepareDeployment(directory, FLEET_NAME, options)
                .start()
                .get();
    }

    @Override
    public DeploymentReport deployment() {
        return cliClient().deployments().status(FLEET_NAME);
    }
}
