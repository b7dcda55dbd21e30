package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.emulation.FrameTap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;

/** Starts nodes in this JVM and partitions or kills them, for tests. Thread-safe. */
@SuppressWarnings("deprecation") // the test mode of Pekko's Artery transport takes deprecated commands
public final class FaultInjector {
    /** The ActorSystem that runs each core node's cluster. The map's monitor serializes all changes to the partition. */
    private final Map<String, ActorSystem<?>> cores = new TreeMap<>();

    private final Map<String, String> publicAddresses = new ConcurrentHashMap<>();

    private final Map<String, FrameTap> taps = new ConcurrentHashMap<>();

    private volatile BiPredicate<String, String> separated = (_, _) -> false;

    /** Starts a node that this object can partition and kill. Ignores a join token in the environment. Throws like {@link OverlayNode#start(Config)}. */
    public OverlayNode start(OverlaySettings settings) {
        OverlaySettings testMode = settings.with("banyan.pekko.remote.artery.advanced.test-mode", true);
        OverlayNode node = NodeStartup.start(testMode, Optional.empty(), Map.of(), Network::new);
        node.clusterService()
                .ifPresent(cluster -> cluster.follow(system -> {
                    synchronized (cores) {
                        cores.put(node.name(), system);
                        partitionControlChannels();
                    }
                }));
        return node;
    }

    /**
     * Replaces the current partition. Links between separated nodes stay open and deliver nothing, and control messages are lost.
     *
     * @param separated whether two nodes, given by name, are separated; symmetric, constant and thread-safe
     */
    public void partition(BiPredicate<String, String> separated) {
        synchronized (cores) {
            this.separated = separated;
            partitionControlChannels();
        }
    }

    /**
     * Places an edge node behind an emulated NAT router. Call before the node starts. Only nodes with the same public address can
     * dial the node; other dials fail at once.
     */
    public void placeBehindNat(String nodeName, String publicAddress) {
        publicAddresses.put(nodeName, publicAddress);
    }

    /** Intercepts the frames that a node sends on its tree links. Call before the node starts. */
    public void tap(String nodeName, FrameTap tap) {
        taps.put(nodeName, tap);
    }

    public void heal() {
        partition((_, _) -> false);
    }

    /** Like {@link OverlayNode#crash}, but also suppresses the notice that Pekko remoting sends when its ActorSystem terminates. */
    public void kill(OverlayNode node) {
        synchronized (cores) {
            ActorSystem<?> dying = node.isStopped() ? null : cores.remove(node.name());
            if (dying != null) {
                cores.values().forEach(other -> setBlackhole(dying, other.address(), true));
            }
        }
        node.crash();
    }

    private void partitionControlChannels() {
        cores.forEach((name, system) -> cores.forEach((other, peer) -> {
            if (!name.equals(other)) {
                setBlackhole(system, peer.address(), separated.test(name, other));
            }
        }));
    }

    private static void setBlackhole(ActorSystem<?> system, Address peer, boolean dropsMessages) {
        RemoteActorRefProvider remoting =
                (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
        remoting.transport()
                .managementCommand(new ThrottlerTransportAdapter.SetThrottle(
                        peer,
                        ThrottlerTransportAdapter.bothDirection(),
                        dropsMessages
                                ? ThrottlerTransportAdapter.blackholeThrottleMode()
                                : ThrottlerTransportAdapter.unthrottledThrottleMode()));
    }

    /** Adds the partition and the NAT routers to a node's configured delays and rates. */
    private final class Network implements EmulatedNetwork {
        private final EmulatedNetwork configured;

        Network(EmulatedNetwork configured) {
            this.configured = configured;
        }

        @Override
        public long oneWayNanos(String fromNodeName, String toNodeName) {
            return configured.oneWayNanos(fromNodeName, toNodeName);
        }

        @Override
        public long uplinkBitsPerSecond(String nodeName) {
            return configured.uplinkBitsPerSecond(nodeName);
        }

        @Override
        public boolean isPartitioned(String fromNodeName, String toNodeName) {
            return separated.test(fromNodeName, toNodeName);
        }

        @Override
        public Optional<FrameTap> tap(String nodeName) {
            return Optional.ofNullable(taps.get(nodeName));
        }

        @Override
        public Optional<String> natAddress(String nodeName, String observerNodeName) {
            return Optional.ofNullable(publicAddresses.get(nodeName))
                    .filter(address -> !address.equals(publicAddresses.get(observerNodeName)));
        }
    }
}
