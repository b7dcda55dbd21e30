package dev.banyan.bench.harness;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.net.link.LinkCounters;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.DeploymentReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A node in this JVM. It must join a group before it is used. A failed wait throws a {@link BenchException}, or a
 * {@code CompletionException} in the methods of {@link NodeHandle}. Closing simulates a crash.
 */
public final class EmbeddedNode implements NodeHandle, AutoCloseable {
    /** The name of the group of {@link #join}, and of its {@link #topic}. */
    private static final String BENCH_NAME = "bench";

    /**
     * The node's view of the tree. {@code root} and {@code parent} are empty if there is none or it is unknown.
     *
     * @param parents the parent of each of the node's descendants
     */
    public record TreeView(boolean attached, String root, String parent, int children, Map<String, String> parents) {}

    private final OverlayNode node;
    private @Nullable GroupMember groupMember;
    private @Nullable Transfer transfer;

    /** Starts a node with these settings, whose keys are fully qualified. */
    public EmbeddedNode(String name, Map<String, Object> settings) {
        OverlaySettings all = OverlaySettings.load().withName(name);
        for (Map.Entry<String, Object> setting : settings.entrySet()) {
            all = all.with(setting.getKey(), setting.getValue());
        }
        node = OverlayNode.start(all.config());
    }

    /** Registers a listener that receives the cause if the node stops because of a failure. */
    public void onFailure(Consumer<Throwable> listener) {
        node.ended().exceptionally(failure -> {
            listener.accept(failure);
            return null;
        });
    }

    public Overlay overlay() {
        return node;
    }

    /** Joins the group of the benchmarks, and waits until the node is in its tree. */
    public void join() {
        groupMember = node.member(BENCH_NAME);
        Await.result(node.join(BENCH_NAME), "joining");
    }

    /** Joins the group that a standalone node joins, without waiting. */
    public void joinMainGroup() {
        groupMember = node.member(node.settings().mainGroup());
    }

    public Group group() {
        return member();
    }

    private GroupMember member() {
        return Objects.requireNonNull(groupMember, "not joined");
    }

    public Topic<byte[]> topic() {
        return group().topic(BENCH_NAME, TopicCodec.bytes());
    }

    public TreeView tree() {
        TreeSnapshot tree = Await.result(group().tree(), "reading the tree");
        Map<String, String> parents = new TreeMap<>();
        tree.subtree().forEach(descendant -> parents.put(descendant.name(), descendant.parent()));
        return new TreeView(
                tree.attached(),
                tree.root().orElse(""),
                tree.parent().orElse(""),
                tree.children().size(),
                parents);
    }

    /** Subscribes to the {@link #topic}, and waits until ready. Reports the subscription's end on standard error. */
    public void listen(SubscribeOptions options, Consumer<Delivery<byte[]>> listener) {
        Subscription subscription = topic().listen(options, listener);
        subscription
                .ended()
                .whenComplete((_, error) -> System.err.println("subscription ended: " + (error == null ? "" : error)));
        Await.result(subscription.ready(), "subscribing");
    }

    @Override
    public void close() {
        node.crash();
    }

    @Override
    public CompletableFuture<Position> position() {
        // Avoid Group.tree: it completes on a callback thread, so sampling all nodes would start hundreds of threads.
        return member().lifecycle()
                .session()
                .tree()
                .thenApply(EmbeddedNode::position)
                .toCompletableFuture();
    }

    private static Position position(TreeSnapshot tree) {
        String root = tree.root().orElse("");
        List<String> roster = root.equals(tree.self())
                ? tree.subtree().stream().map(TreeSnapshot.Node::name).toList()
                : null;
        return new Position(tree.attached(), root, tree.subtree().size(), roster);
    }

    @Override
    public Sockets sockets() {
        LinkCounters counters = node.linkCounters();
        return new Sockets(counters.sockets(), counters.peakSockets());
    }

    @Override
    public Members members() {
        int roundTrips = awaitWithoutTimeout(member().roundTrips()).size();
        return new Members(names(), roundTrips);
    }

    @Override
    public List<String> names() {
        return member().members().stream().map(MemberInfo::name).toList();
    }

    @Override
    public boolean knowsStore() {
        return !member().durableTopics().storedPatterns().isEmpty();
    }

    @Override
    public List<String> surveyedNames() {
        return awaitWithoutTimeout(member().survey()).members().stream()
                .map(TreeSurvey.Member::name)
                .toList();
    }

    @Override
    public void send(Path file, long limitBitsPerSecond) {
        transfer = member().send(file, SendOptions.defaults().withLimit(limitBitsPerSecond));
    }

    @Override
    public void removeLimit() {
        Objects.requireNonNull(transfer).limit(0);
    }

    @Override
    public Sending transferStatus() {
        Transfer latest = Objects.requireNonNull(transfer);
        TransferProgress progress = latest.progressNow();
        if (!progress.done()) {
            return new Sending(false, progress.verified(), progress.verifiedBytes(), progress.bytesSent(), Map.of());
        }
        TransferResult result = awaitWithoutTimeout(latest.completion());
        Map<String, String> missing = new TreeMap<>();
        result.missing().forEach(member -> missing.put(member.member(), member.outcome() + " " + member.detail()));
        return new Sending(true, (int) result.verified(), progress.verifiedBytes(), result.bytesSent(), missing);
    }

    @Override
    public CompletableFuture<?> subscribe(String topic, Optional<String> durableName, MessageCheck check) {
        ListenOptions options =
                durableName.map(ListenOptions.latest()::withDurableName).orElse(ListenOptions.latest());
        return member().topic(topic, TopicCodec.text())
                .listen(options, delivery -> {
                    if (delivery instanceof Delivery.Message<String> message) {
                        check.received(message.value());
                    } else if (delivery instanceof Delivery.Gap<String> gap && !gap.marksEndOfReplay()) {
                        if (gap.publisher().equals(PublisherId.NONE)) {
                            check.onInterruption();
                        } else if (!gap.marksInterruption()) {
                            check.recordViolation(
                                    "missed messages " + gap.from() + " to " + gap.to() + " (" + gap.reason() + ")");
                        }
                    }
                })
                .ready()
                .toCompletableFuture();
    }

    @Override
    public Acknowledged publish(int subscribers, Duration timeout) {
        Publisher<String> publisher = group().topic(FLEET_NAME, TopicCodec.text())
                .publisher(PublisherOptions.defaults().withAck(Ack.ALL).withTimeout(timeout));
        awaitWithoutTimeout(publisher.awaitSubscribers(subscribers, timeout));
        List<CompletionStage<Receipt>> receipts = IntStream.rangeClosed(1, MessageCheck.MESSAGES)
                .mapToObj(number -> publisher.publish(MessageCheck.message(number)))
                .toList();
        Receipt last = receipts.stream()
                .map(EmbeddedNode::awaitWithoutTimeout)
                .toList()
                .get(receipts.size() - 1);
        awaitWithoutTimeout(publisher.closeAsync());
        return new Acknowledged(
                last.number(),
                last.members(),
                last.departed().stream().map(Receipt.Departed::member).toList());
    }

    @Override
    public void publish(String topic, IntStream numbers, int copies, Duration timeout) {
        Topic<String> target = member().topic(topic, TopicCodec.text());
        PublisherOptions options = PublisherOptions.defaults().withTimeout(timeout);
        try (BlockingPublisher<String> publisher = copies == 0
                ? target.blockingPublisher(options)
                : target.blockingPublisher(options, AckRequirement.stored(copies))) {
            numbers.mapToObj(MessageCheck::message).forEach(publisher::publish);
        }
    }

    @Override
    public void putState(String value) {
        awaitWithoutTimeout(table().put(value));
    }

    @Override
    public String stateOf(String member) {
        return table().get(member).map(MemberValue::value).orElse("");
    }

    @Override
    public void deploy(Path directory, DeployOptions options) {
        awaitWithoutTimeout(group().deployments().deploy(directory, FLEET_NAME, options));
    }

    @Override
    public DeploymentReport deployment() {
        return DeploymentReport.of(awaitWithoutTimeout(group().deployments().status(FLEET_NAME)));
    }

    private StateTable<String> table() {
        return member().state(FLEET_NAME, TopicCodec.text());
    }

    /** Waits indefinitely, because the benchmark applies a timeout to the whole request. */
    private static <T> T awaitWithoutTimeout(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
