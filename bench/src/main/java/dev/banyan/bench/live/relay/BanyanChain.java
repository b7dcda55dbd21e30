package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.Certificates;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Worker;
import dev.banyan.bench.live.LoadPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.SubscribeOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Chain} of Banyan nodes. Their fan-outs allow only one tree: the source is the root with one child, the relay,
 * whose children are all the leaves. The relay does not subscribe.
 */
final class BanyanChain {
    private static final Duration TREE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Jvm RELAY_JVM = Jvm.tuned("-Xmx192m");
    private static final Jvm UNMEASURED_JVM = Jvm.tuned("-Xmx192m", Jvm.C1_ONLY);
    private static final String SOURCE = "source";

    private final Harness harness;
    private final String workerNamePrefix;
    private final @Nullable Certificates certificateAuthority;
    private List<String> seeds = List.of();

    BanyanChain(Harness harness, String workerNamePrefix, boolean tls) {
        this.harness = harness;
        this.workerNamePrefix = workerNamePrefix;
        certificateAuthority = tls ? new Certificates(harness.scratch()) : null;
    }

    /** Starts the workers, and waits for the tree. A leaf subscribes only when the chain activates it. */
    Chain start(int fanOut) {
        Worker<ChainNode> source = startAndJoin(SOURCE, UNMEASURED_JVM, 1);
        seeds = List.of(source.<String>call(host -> host.node.overlay().controlAddress()));
        Worker<ChainNode> relay = startAndJoin("relay", RELAY_JVM, fanOut);
        awaitChildren(relay, 0); // attach the relay first, so that no leaf takes the source's only child slot
        List<Worker<ChainNode>> leaves = IntStream.range(0, fanOut)
                .mapToObj(i -> startAndJoin("leaf-" + i, UNMEASURED_JVM, 0))
                .toList();
        awaitChildren(relay, fanOut);
        return new Chain(source, relay, leaves, leaf -> {
            leaves.get(leaf).run(ChainNode::subscribe);
            source.run(host -> host.publisher().awaitSubscribers(leaf + 1));
        });
    }

    private Worker<ChainNode> startAndJoin(String name, Jvm jvm, int fanOut) {
        Map<String, Object> settings =
                new TreeMap<>(certificateAuthority == null ? Map.of() : certificateAuthority.issue(name));
        settings.put("banyan.seed-nodes", seeds);
        settings.put("banyan.tree.fan-out", fanOut);
        settings.put("banyan.tree.root-preference", name.equals(SOURCE) ? 1 : 0);
        Worker<ChainNode> worker = harness.startWorker(
                workerNamePrefix + "-" + name, jvm, () -> new ChainNode(new EmbeddedNode(name, settings)));
        worker.run(host -> host.node.join());
        return worker;
    }

    /** Waits until the relay is the source's child, and has this many children. */
    private static void awaitChildren(Worker<ChainNode> relay, int count) {
        Await.<EmbeddedNode.TreeView>value(
                TREE_TIMEOUT,
                POLL_INTERVAL,
                () -> relay.call(host -> host.node.tree()),
                tree -> tree.parent().equals(SOURCE) && tree.children() == count,
                tree -> "the nodes did not form a chain; the relay reports " + tree);
    }

    private static final class ChainNode implements Chain.Source, Chain.Leaf {
        final EmbeddedNode node;
        private @Nullable LoadPublisher publisher;
        private volatile long receivedBytes;

        ChainNode(EmbeddedNode node) {
            this.node = node;
        }

        LoadPublisher publisher() {
            if (publisher == null) {
                publisher = new LoadPublisher(node.topic().publisher());
            }
            return publisher;
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes; volatile publishes the count
        void subscribe() {
            node.listen(SubscribeOptions.latest(), delivery -> {
                if (delivery instanceof Delivery.Message<byte[]> message) {
                    receivedBytes += message.value().length;
                }
            });
        }

        @Override
        public void startSending(int sizeBytes) {
            publisher().flood(sizeBytes);
        }

        @Override
        public void stop() throws InterruptedException {
            publisher().stop();
        }

        @Override
        public long receivedBytes() {
            return receivedBytes;
        }
    }
}
