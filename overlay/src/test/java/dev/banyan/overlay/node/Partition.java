package dev.banyan.overlay.node;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlaySettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;

/** A network between real nodes that can fall silent between its two sides: control messages are lost, and links carry nothing. */
@SuppressWarnings("deprecation") // Artery takes the orders of the former transport in its test mode
final class Partition implements AutoCloseable {
    private static final String EAST = "east-";
    private static final String WEST = "west-";

    /** Of all nodes; the sides take turns. */
    final List<String> names;

    private final Set<Integer> ports = new HashSet<>();
    private final List<Line> lines = new ArrayList<>();
    private volatile CompletableFuture<Boolean> healed = CompletableFuture.completedFuture(true);

    Partition(int nodes) {
        names = IntStream.range(0, nodes)
                .mapToObj(i -> (i % 2 == 0 ? EAST : WEST) + i)
                .toList();
    }

    static boolean separates(String one, String other) {
        return one.startsWith(EAST) != other.startsWith(EAST);
    }

    /** The settings of a node in this network. Any thread. */
    synchronized OverlaySettings connect(OverlaySettings settings) {
        int listening = unusedPort();
        int advertised = unusedPort();
        try {
            lines.add(new Line(advertised, listening, this::holdIfItCrosses));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return settings.with("banyan.link.port", listening)
                .with("banyan.link.advertised-port", advertised)
                .with("banyan.pekko.remote.artery.advanced.test-mode", true);
    }

    private int unusedPort() {
        return IntStream.generate(FreePorts::next)
                .filter(ports::add)
                .findFirst()
                .orElseThrow();
    }

    /** The greeting of a link names both its ends. */
    private void holdIfItCrosses(String greeting) {
        if (greeting.contains(EAST) && greeting.contains(WEST)) {
            healed.join();
        }
    }

    void split(Nodes nodes) {
        healed = new CompletableFuture<>();
        throttle(nodes, ThrottlerTransportAdapter.blackholeThrottleMode());
    }

    void heal(Nodes nodes) {
        throttle(nodes, ThrottlerTransportAdapter.unthrottledThrottleMode());
        healed.complete(true);
    }

    private void throttle(Nodes nodes, ThrottlerTransportAdapter.ThrottleMode mode) {
        for (String name : names) {
            ExtendedActorSystem system =
                    (ExtendedActorSystem) nodes.node(name).system().classicSystem();
            names.stream()
                    .filter(other -> separates(name, other))
                    .map(other -> new ThrottlerTransportAdapter.SetThrottle(
                            nodes.node(other).system().address(), ThrottlerTransportAdapter.bothDirection(), mode))
                    .forEach(((RemoteActorRefProvider) system.provider()).transport()::managementCommand);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        healed.complete(true);
        for (Line line : lines) {
            line.close();
        }
    }
}
