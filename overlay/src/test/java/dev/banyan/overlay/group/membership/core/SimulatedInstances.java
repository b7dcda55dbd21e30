package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs {@link MembershipCore}s with the default settings on a network with random delays, and a minimal model of Pekko Cluster. */
final class SimulatedInstances {
    private static final MembershipSettings DEFAULTS = new MembershipSettings(
            Duration.ofSeconds(60), Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(10), 2000);

    private static final int DELAY_MILLIS_MAX = 200;
    private static final int JOIN_RETRY_MILLIS = 3000;
    private static final int CONNECT_TIMEOUT_MILLIS = 2000;

    private record Event(long nanos, long order, Runnable action) {}

    private final SplittableRandom random;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private final Map<String, Instance> running = new LinkedHashMap<>();
    private long nowNanos;
    private long eventCount;
    private int foundedCount;

    SimulatedInstances(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Starts an instance at a random time within {@code spreadMillis}. */
    void start(String address, int spreadMillis, Supplier<SeedList> seeds) {
        after(random.nextInt(spreadMillis), () -> {
            Instance instance = new Instance(address, seeds);
            running.put(address, instance);
            instance.execute(instance.core.started(nowNanos));
            instance.tick(40);
        });
    }

    /** Ends an instance, which stays in its cluster as an unreachable member. Connections to it time out. */
    void kill(String address) {
        Instance killed = running.remove(address);
        if (killed != null && killed.cluster != null) {
            announce(killed.cluster);
        }
    }

    int foundedCount() {
        return foundedCount;
    }

    /** Runs until this many instances are in one cluster, and returns how long that took; at most ten minutes. */
    Duration runUntilOneClusterOf(int count) {
        long startNanos = nowNanos;
        while (nowNanos - startNanos < TimeUnit.MINUTES.toNanos(10)
                && (running.size() != count
                        || running.values().stream()
                                .anyMatch(one -> one.core.size().members() != count))) {
            run(Duration.ofMillis(250));
        }
        return Duration.ofNanos(nowNanos - startNanos);
    }

    void run(Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (!events.isEmpty() && events.element().nanos() <= endNanos) {
            Event event = events.remove();
            nowNanos = event.nanos();
            event.action().run();
        }
        nowNanos = endNanos;
    }

    private void after(int millis, Runnable action) {
        events.add(new Event(nowNanos + TimeUnit.MILLISECONDS.toNanos(millis), eventCount++, action));
    }

    private void send(String address, Consumer<Instance> delivery) {
        after(random.nextInt(DELAY_MILLIS_MAX), () -> {
            Instance receiver = running.get(address);
            if (receiver != null && !receiver.rebuilding) {
                delivery.accept(receiver);
            }
        });
    }

    private void announce(Set<Instance> cluster) {
        for (Instance member : cluster) {
            List<ClusterPeer> others = cluster.stream()
                    .filter(other -> !other.equals(member))
                    .map(other -> new ClusterPeer(
                            other.address, other.address, "Up", true, false, other.isRunning(), false, "0.4.0", false))
                    .toList();
            if (member.isRunning()) {
                member.execute(member.core.clusterChanged(nowNanos, true, others));
            }
        }
    }

    private final class Instance {
        private final String address;
        private final Supplier<SeedList> seeds;
        private final MembershipCore core;
        private @Nullable Set<Instance> cluster;
        private @Nullable String joinTarget;
        private boolean rebuilding;
        private long lookedUpNanos = nowNanos;

        Instance(String address, Supplier<SeedList> seeds) {
            this.address = address;
            this.seeds = seeds;
            this.core = new MembershipCore(
                    new NodeId("n" + random.nextInt(1_000_000), 1, address),
                    seeds.get(),
                    List.of(),
                    DEFAULTS,
                    TestMembership.SEED_WAIT);
        }

        boolean isRunning() {
            return equals(running.get(address));
        }

        void tick(int earlyTicksLeft) {
            after(earlyTicksLeft > 0 && !core.isMember() ? 250 : 1000, () -> {
                if (isRunning()) {
                    if (nowNanos - lookedUpNanos
                            >= core.lookupInterval(nowNanos, Duration.ofSeconds(1))
                                    .toNanos()) {
                        lookedUpNanos = nowNanos;
                        core.setSeeds(seeds.get());
                    }
                    execute(core.tick(nowNanos));
                    tick(earlyTicksLeft - 1);
                }
            });
        }

        void execute(List<MembershipEffect> effects) {
            for (MembershipEffect effect : effects) {
                switch (effect) {
                    case MembershipEffect.Probe probe -> probe.addresses().forEach(this::probe);
                    case MembershipEffect.CheckPorts check -> check.addresses().forEach(this::checkPort);
                    case MembershipEffect.Join join -> {
                        joinTarget = join.address();
                        join(join.address());
                    }
                    case MembershipEffect.FoundCluster _ -> {
                        foundedCount++;
                        send(address, _ -> enter(new LinkedHashSet<>()));
                    }
                    case MembershipEffect.DownSelf _ -> send(address, _ -> execute(core.selfRemoved(nowNanos)));
                    case MembershipEffect.Rebuild _ -> rebuild();
                    default -> {}
                }
            }
        }

        /** Pekko repeats a request until it is granted or replaced. */
        private void join(String target) {
            if (target.equals(joinTarget) && isRunning()) {
                send(target, contact -> enter(contact.cluster));
                after(JOIN_RETRY_MILLIS, () -> join(target));
            }
        }

        private void probe(String target) {
            ClusterSize own = core.size();
            send(target, receiver -> {
                ClusterSize other = receiver.core.size();
                receiver.execute(receiver.core.probedBy(nowNanos, address, own));
                send(address, _ -> execute(core.probeAnswered(nowNanos, target, other)));
            });
        }

        private void checkPort(String target) {
            PortState state = running.containsKey(target) ? PortState.OPEN : PortState.CLOSED;
            after(
                    state == PortState.OPEN ? 0 : CONNECT_TIMEOUT_MILLIS,
                    () -> send(address, _ -> execute(core.portChecked(nowNanos, target, state))));
        }

        private void enter(@Nullable Set<Instance> next) {
            if (cluster == null && next != null && !rebuilding) {
                cluster = next;
                joinTarget = null;
                next.add(this);
                announce(next);
            }
        }

        private void rebuild() {
            rebuilding = true;
            Set<Instance> former = cluster;
            cluster = null;
            if (former != null) {
                former.remove(this);
                announce(former);
            }
            after(1000, () -> {
                rebuilding = false;
                execute(core.started(nowNanos));
            });
        }
    }
}
