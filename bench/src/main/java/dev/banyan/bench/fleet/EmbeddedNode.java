package dev.banyan.bench.fleet;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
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

/** A node in this JVM. */
final class EmbeddedNode implements FleetNode {
    private final OverlayNode node;
    private final GroupMember group;
    private @Nullable Transfer transfer;

    /**
     * Starts a node, which joins its group in the background.
     *
     * @param stopped called with the reason if the node stops itself
     */
    EmbeddedNode(Map<String, Object> settings, Consumer<Throwable> stopped) {
        OverlaySettings all = OverlaySettings.load();
        for (Map.Entry<String, Object> setting : settings.entrySet()) {
            all = all.with(setting.getKey(), setting.getValue());
        }
        node = OverlayNode.start(all.config());
        group = node.member(node.settings().mainGroup());
        node.ended().exceptionally(failure -> {
            stopped.accept(failure);
            return null;
        });
    }

    @Override
    public CompletableFuture<Position> position() {
        // Group.tree hands each result to a callback thread, which would start hundreds of threads for one sample.
        return group.lifecycle()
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
        return new Sockets(counters.sockets(), counters.socketsMax());
    }

    @Override
    public Members members() {
        int roundTrips = await(group.roundTrips()).size();
        return new Members(names(), roundTrips);
    }

    @Override
    public List<String> names() {
        return group.members().stream().map(MemberInfo::name).toList();
    }

    @Override
    public List<String> survey() {
        return await(group.survey()).members().stream()
                .map(TreeSurvey.Member::name)
                .toList();
    }

    @Override
    public void send(Path file, long limitBitsPerSecond) {
        transfer = group.send(file, SendOptions.defaults().withLimit(limitBitsPerSecond));
    }

    @Override
    public void unlimit() {
        Objects.requireNonNull(transfer).limit(0);
    }

    @Override
    public Sending sending() {
        Transfer latest = Objects.requireNonNull(transfer);
        TransferProgress progress = latest.progressNow();
        if (!progress.done()) {
            return new Sending(false, progress.verified(), progress.verifiedBytes(), progress.bytesSent(), Map.of());
        }
        TransferResult result = await(latest.completion());
        Map<String, String> missing = new TreeMap<>();
        result.missing().forEach(member -> missing.put(member.member(), member.outcome() + " " + member.detail()));
        return new Sending(true, (int) result.verified(), progress.verifiedBytes(), result.bytesSent(), missing);
    }

    @Override
    public CompletableFuture<?> subscribe(String topic, Optional<String> durableName, MessageCheck check) {
        ListenOptions options =
                durableName.map(ListenOptions.latest()::withDurableName).orElse(ListenOptions.latest());
        return group.topic(topic, TopicCodec.text())
                .listen(options, delivery -> {
                    if (delivery instanceof Delivery.Message<String> message) {
                        check.received(message.value());
                    } else if (delivery instanceof Delivery.Gap<String> gap && !gap.marksEndOfReplay()) {
                        if (gap.marksInterruption()) {
                            check.interrupted();
                        } else {
                            check.violated(
                                    "missed messages " + gap.from() + " to " + gap.to() + " (" + gap.reason() + ")");
                        }
                    }
                })
                .ready()
                .toCompletableFuture();
    }

    @Override
    public Acknowledged publish(int subscribers, Duration timeout) {
        Publisher<String> publisher =
                topic().publisher(PublisherOptions.defaults().withAck(Ack.ALL).withTimeout(timeout));
        await(publisher.awaitSubscribers(subscribers, timeout));
        List<CompletionStage<Receipt>> receipts = IntStream.rangeClosed(1, MessageCheck.MESSAGES)
                .mapToObj(number -> publisher.publish(MessageCheck.message(number)))
                .toList();
        Receipt last = receipts.stream().map(EmbeddedNode::await).toList().get(receipts.size() - 1);
        await(publisher.close());
        return new Acknowledged(
                last.number(),
                last.members(),
                last.departed().stream().map(Receipt.Departed::member).toList());
    }

    @Override
    public void publish(String topic, IntStream numbers, int copies, Duration timeout) {
        Topic<String> target = group.topic(topic, TopicCodec.text());
        PublisherOptions options = PublisherOptions.defaults().withTimeout(timeout);
        try (BlockingPublisher<String> publisher = copies == 0
                ? target.blockingPublisher(options)
                : target.blockingPublisher(options, AckRequirement.stored(copies))) {
            numbers.mapToObj(MessageCheck::message).forEach(publisher::publish);
        }
    }

    @Override
    public void put(String value) {
        await(table().put(value));
    }

    @Override
    public String valueOf(String member) {
        return table().get(member).map(MemberValue::value).orElse("");
    }

    @Override
    public void deploy(Path directory, DeployOptions options) {
        await(deployments().deploy(directory, CHANNEL, options));
    }

    @Override
    public DeploymentReport deployment() {
        return DeploymentReport.of(await(deployments().status(CHANNEL)));
    }

    private Deployments deployments() {
        return ((Group) group).deployments();
    }

    private Topic<String> topic() {
        return group.topic(CHANNEL, TopicCodec.text());
    }

    private StateTable<String> table() {
        return group.state(CHANNEL, TopicCodec.text());
    }

    /** Waits without a timeout: the benchmark has one for the whole order. */
    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
