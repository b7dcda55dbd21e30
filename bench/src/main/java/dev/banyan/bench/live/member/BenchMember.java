package dev.banyan.bench.live.member;

import dev.banyan.bench.live.BenchException;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node and the one topic of the benchmarks. */
public final class BenchMember implements AutoCloseable {
    private static final String GROUP = "bench";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Overlay overlay;
    private @Nullable Group group;

    private BenchMember(Overlay overlay) {
        this.overlay = overlay;
    }

    /**
     * Starts a node.
     *
     * @param seeds control addresses; none founds a cluster
     * @param settings that differ from the defaults
     */
    public static BenchMember start(String name, List<String> seeds, Map<String, Object> settings) {
        OverlaySettings all = OverlaySettings.load().withName(name).withSeeds(seeds);
        for (Map.Entry<String, Object> setting : settings.entrySet()) {
            all = all.with(setting.getKey(), setting.getValue());
        }
        return new BenchMember(Overlay.start(all));
    }

    /** What others name as a seed. */
    public String controlAddress() {
        return overlay.controlAddress();
    }

    /** What edge nodes name as a seed. */
    public String linkAddress() {
        return overlay.dataAddress();
    }

    /** Takes its place in the tree; waits for it. */
    public void join() {
        group = await(overlay.join(GROUP), "joining");
    }

    /** The group, once joined. */
    public Group group() {
        if (group == null) {
            throw new IllegalStateException("not joined");
        }
        return group;
    }

    /** The topic, of bytes as they are. */
    public Topic<byte[]> topic() {
        return group().topic("bench", TopicCodec.bytes());
    }

    /** Tells of each file that arrives from now on, on one thread at a time. */
    public void onReceived(Consumer<ReceivedFile> each) {
        group().onReceived(each)
                .ended()
                .whenComplete((ended, error) ->
                        System.err.println("the listener of received files ended: " + (error == null ? "" : error)));
    }

    /** Returns the node's current metrics. */
    public List<Metric> metrics() {
        return await(overlay.metrics(), "reading the metrics");
    }

    /** Where the node stands. */
    public TreeSnapshot tree() {
        return await(group().tree(), "reading the tree");
    }

    /**
     * Subscribes and waits until the subscription is ready. Its end is told on stderr, the log of the process.
     *
     * @param each takes what comes, on one thread at a time
     */
    public Subscription subscribe(SubscribeOptions options, Consumer<Delivery<byte[]>> each) {
        Subscription subscription = topic().listen(options, each);
        subscription
                .ended()
                .whenComplete(
                        (ended, error) -> System.err.println("subscription ended: " + (error == null ? "" : error)));
        await(subscription.ready(), "subscribing");
        return subscription;
    }

    /**
     * Waits.
     *
     * @throws BenchException if it fails or takes too long
     */
    public static <T> T await(CompletionStage<T> stage, String what) {
        try {
            return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new BenchException(what + " timed out after " + Durations.text(PATIENCE), e);
        } catch (ExecutionException | CompletionException e) {
            throw new BenchException(what + " failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    @Override
    public void close() {
        overlay.crash();
    }
}
