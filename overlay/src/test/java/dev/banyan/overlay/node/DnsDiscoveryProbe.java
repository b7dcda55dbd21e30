package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Starts five identical instances whose only seed is one DNS name, replaces them one by one on new addresses, and then
 * kills and restarts all. Exits with 0 if they always form one group, and lose no message without notice.
 */
final class DnsDiscoveryProbe {
    private static final int COUNT = 5;
    private static final String NAME = "cache.test";
    private static final Duration WAIT = Duration.ofSeconds(90);

    private final FaultInjector faults = new FaultInjector();
    private final List<Instance> running = new CopyOnWriteArrayList<>();
    private final List<String> silentLosses = new CopyOnWriteArrayList<>();
    private final List<Duration> steps = new ArrayList<>();
    private final int port;
    private int lastHost = 10;

    private DnsDiscoveryProbe(int port) {
        this.port = port;
    }

    /** The arguments are the port, the number of rounds, and the time that a step may take. */
    public static void main(String[] args) {
        try {
            List<Duration> steps = new ArrayList<>();
            for (int round = 1; round <= Integer.parseInt(args[1]); round++) {
                List<Duration> own = new DnsDiscoveryProbe(Integer.parseInt(args[0])).runRound();
                System.out.println(
                        "round " + round + ": ms to one group after the start, each replacement and the restart: "
                                + own.stream().map(Duration::toMillis).toList());
                steps.addAll(own);
            }
            assertThat(steps).allMatch(step -> step.compareTo(Duration.parse(args[2])) <= 0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private List<Duration> runRound() throws IOException {
        add(COUNT, List.of());
        for (int i = 0; i < COUNT; i++) {
            Instance old = running.removeFirst();
            if (i % 2 == 0) {
                old.node.close();
            } else {
                faults.kill(old.node);
            }
            add(1, List.of(old.host));
        }
        add(COUNT, killAll());
        joinThroughEdgeSeeds();
        killAll();
        assertThat(silentLosses).isEmpty();
        return steps;
    }

    private List<String> killAll() {
        List<String> hosts = running.stream().map(instance -> instance.host).toList();
        running.forEach(instance -> faults.kill(instance.node));
        running.clear();
        return hosts;
    }

    /** Starts instances at once, while the running ones publish. DNS still has the {@code stale} addresses. */
    private void add(int count, List<String> stale) throws IOException {
        List<String> added =
                IntStream.range(0, count).mapToObj(_ -> "127.0.0." + ++lastHost).toList();
        List<String> hosts = new ArrayList<>(stale);
        running.forEach(instance -> hosts.add(instance.host));
        hosts.addAll(added);
        publishRecords(hosts);

        long startNanos = System.nanoTime();
        List<CompletableFuture<Boolean>> starts = added.stream()
                .map(host -> CompletableFuture.supplyAsync(
                        () -> running.add(new Instance(host)), task -> new Thread(task).start()))
                .toList();
        await("one group").atMost(WAIT).pollInterval(Duration.ofMillis(50)).until(() -> {
            starts.forEach(start -> start.getNow(false));
            running.forEach(instance -> instance.publisher.publish("traffic"));
            return isOneGroup();
        });
        steps.add(Duration.ofNanos(System.nanoTime() - startNanos));

        Set<String> markers =
                running.stream().map(one -> one.host + " after " + lastHost).collect(Collectors.toSet());
        running.forEach(one -> one.publisher.publish(one.host + " after " + lastHost));
        await("every marker at every instance")
                .atMost(WAIT)
                .until(() -> running.stream().allMatch(one -> one.received.containsAll(markers)));
    }

    private static void publishRecords(List<String> hosts) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        hosts.forEach(host -> lines.add(host + " " + NAME));
        Path file = Path.of(System.getProperty("jdk.net.hosts.file"));
        Files.move(Files.write(Path.of(file + ".new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private boolean isOneGroup() {
        List<Instance> all = List.copyOf(running);
        Set<String> names = all.stream().map(one -> one.node.name()).collect(Collectors.toSet());
        return names.size() == COUNT
                && all.stream()
                        .allMatch(one -> one.group.members().stream()
                                .map(member -> member.name())
                                .collect(Collectors.toSet())
                                .containsAll(names));
    }

    private void joinThroughEdgeSeeds() {
        OverlayNode edge = faults.start(OverlaySettings.load().withEdgeSeeds(List.of(NAME + ":" + (port + 1))));
        Group group = edge.join("main", WAIT);
        await("the edge node").atMost(WAIT).until(() -> group.members().size() == COUNT + 1);
        faults.kill(edge);
    }

    private final class Instance {
        private final String host;
        private final OverlayNode node;
        private final Group group;
        private final BlockingPublisher<String> publisher;
        private final Set<String> received = ConcurrentHashMap.newKeySet();
        private final Map<PublisherId, Long> lastNumbers = new ConcurrentHashMap<>();

        Instance(String host) {
            this.host = host;
            this.node = faults.start(OverlaySettings.load()
                    .withHost(host)
                    .withControlPort(port)
                    .withLinkPort(port + 1)
                    .withSeeds(List.of(NAME + ":" + port)));
            this.group = node.join("main", WAIT);
            Topic<String> topic = group.topic("changes", TopicCodec.text());
            topic.listen(SubscribeOptions.latest(), this::onDelivery).waitUntilReady(WAIT);
            this.publisher = topic.blockingPublisher(PublisherOptions.defaults());
        }

        private void onDelivery(Delivery<String> delivery) {
            if (delivery instanceof Delivery.Message<String> message) {
                account(message.publisher(), message.number(), message.number());
                received.add(message.value());
            } else if (delivery instanceof Delivery.Gap<String> gap) {
                account(gap.publisher(), gap.from(), gap.to());
            } else if (delivery instanceof Delivery.PublisherEnded<String> ended) {
                lastNumbers.remove(ended.publisher());
            }
        }

        private void account(PublisherId from, long first, long last) {
            Long previous = lastNumbers.put(from, last);
            if (previous != null && first > previous + 1) {
                silentLosses.add(host + " skipped from " + previous + " to " + first + " of " + from);
            }
        }
    }
}
