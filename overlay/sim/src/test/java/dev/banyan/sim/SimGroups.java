package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.tree.Cases;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.nice.Nice;
import dev.banyan.tree.nice.NiceSettings;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.TreeProtocol;
import dev.banyan.tree.sim.SimDelay;
import dev.banyan.tree.sim.SimSettings;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** Ready-made simulated groups for tests. */
final class SimGroups {
    private static final Config CONFIG = ConfigFactory.load();
    private static final Map<String, SimGroupSettings> PARSED = new ConcurrentHashMap<>();

    private static final StackWalker CALLER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private SimGroups() {}

    static LongStream seeds() {
        return seeds(40);
    }

    /** Returns the seeds to run; see {@link Cases}. */
    static LongStream seeds(int full) {
        return Cases.seedStream(full);
    }

    /** How to run the calling test again with the simulation's seed alone. */
    static String rerun(Simulation simulation) {
        return rerun(simulation, CALLER.getCallerClass());
    }

    static String rerun(Simulation simulation, Class<?> test) {
        return "seed=" + simulation.seed() + "; run again: " + command(test, simulation.seed());
    }

    static SimPublisher publisher(WorkloadGroup group, StreamId stream) {
        return Workloads.of(group.node(stream.publisher()).orElseThrow())
                .live()
                .publisher(stream)
                .orElseThrow();
    }

    /** Lets so many join by chance within that time, node 0 at once, and goes on until {@code until}. */
    static WorkloadGroup grown(
            WorkloadGroup group, int members, Duration joins, int preferenceOfTheFirst, Duration until) {
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(simulation.seed());
        for (int i = 0; i < members; i++) {
            int index = i;
            simulation.at(
                    i == 0 ? 0 : random.nextLong(joins.toNanos()),
                    "join " + i,
                    () -> group.join(index, index == 0 ? preferenceOfTheFirst : 0));
        }
        simulation.runUntil(until.toNanos());
        return group;
    }

    /** As {@link #grown}, within 4 s, with that uplink in bits per second for everybody. */
    static WorkloadGroup grownOnUplinks(WorkloadGroup group, int members, long uplink) {
        for (int i = 0; i < members; i++) {
            group.simulation().limitUplink(i, uplink);
        }
        return grown(group, members, Duration.ofSeconds(4), 1, Duration.ofSeconds(10));
    }

    static void becomesOneTree(WorkloadGroup group, Duration within) {
        Simulation simulation = group.simulation();
        long limit = simulation.nowNanos() + within.toNanos();
        while (group.treeDefect().isPresent() && simulation.nowNanos() < limit) {
            simulation.runFor(Duration.ofMillis(100));
        }
        assertThat(group.treeDefect())
                .as("%s at %d ms", rerun(simulation, CALLER.getCallerClass()), simulation.nowNanos() / 1_000_000)
                .isEmpty();
    }

    /** Freezes a node for that long, if it runs. */
    static void freeze(Simulation simulation, int node, long nanos) {
        if (simulation.isAlive(node) && !simulation.isFrozen(node)) {
            simulation.freeze(node);
            simulation.at(simulation.nowNanos() + nanos, "thaw " + node, () -> {
                if (simulation.isFrozen(node)) {
                    simulation.thaw(node);
                }
            });
        }
    }

    private static String command(Class<?> test, long seed) {
        return "mvn test -pl overlay/sim -am -Dbanyan.excluded.tests=none -Dsurefire.failIfNoSpecifiedTests=false -Dtest="
                + test.getSimpleName() + " -Dbanyan.seed=" + seed;
    }

    static SimGroupSettings settings(int fanOut) {
        return SimGroupSettings.from(Section.at(CONFIG, "banyan"), fanOut);
    }

    /** Builders that run the {@link Nice} clustering protocol. */
    static SimGroup.BuilderFactory nice(NiceSettings settings) {
        return (self, random) -> new Nice(self.id(), settings, random);
    }

    /** Nodes on a random plane, 1 to 150 ms apart. */
    static SimDelay plane(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 7919);
        double[] x = random.doubles(4096).toArray();
        double[] y = random.doubles(4096).toArray();
        return (a, b) -> 1_000_000 + (long) (100_000_000 * StrictMath.hypot(x[a] - x[b], y[a] - y[b]));
    }

    static WorkloadGroup withoutBuilder(long seed, int fanOut) {
        WorkloadGroup group = new WorkloadGroup(
                seed, settings(fanOut), plane(seed), (id, random) -> new NoBuilder(), new CodecSizes());
        group.simulation().setRerunCommand(command(CALLER.getCallerClass(), seed));
        return group;
    }

    /** As {@link #withoutBuilder}, but everybody is as far from everybody. */
    static WorkloadGroup equidistant(long seed, int fanOut) {
        return equidistant(seed, fanOut, network -> network);
    }

    /** As {@link #equidistant(long, int)} on a changed network. */
    static WorkloadGroup equidistant(long seed, int fanOut, UnaryOperator<SimSettings> network) {
        SimGroupSettings settings = onNetwork(settings(fanOut), network);
        WorkloadGroup group = new WorkloadGroup(
                seed, settings, (a, b) -> 20_000_000, (id, random) -> new NoBuilder(), new CodecSizes());
        group.simulation().setRerunCommand(command(CALLER.getCallerClass(), seed));
        return group;
    }

    /** As {@link #withNice}, where each datagram is lost with that probability. */
    static WorkloadGroup losingDatagrams(long seed, int fanOut, double loss) {
        SimGroupSettings settings = onNetwork(
                settings(fanOut),
                n -> new SimSettings(
                        loss, n.linkLoss(), n.retransmitDelay(), n.jitterMax(), n.dialTimeout(), n.linkBuffers()));
        return withNice(seed, settings, CALLER.getCallerClass());
    }

    private static SimGroupSettings onNetwork(SimGroupSettings s, UnaryOperator<SimSettings> network) {
        return new SimGroupSettings(
                s.fanOut(), s.attach(), s.builder(), s.liveness(), s.group(), network.apply(s.network()));
    }

    /**
     * As {@link #equidistant(long, int)}, but members keep the first place that they get. To look for better ones is most of what a simulation of
     * thousands takes.
     */
    static WorkloadGroup atFirstPlaces(long seed, int fanOut) {
        Config config = CONFIG.withValue("banyan.tree.attach.improve-minimum", ConfigValueFactory.fromAnyRef("1h"));
        SimGroupSettings settings = SimGroupSettings.from(Section.at(config, "banyan"), fanOut);
        WorkloadGroup group = new WorkloadGroup(
                seed, settings, (a, b) -> 20_000_000, (id, random) -> new NoBuilder(), new CodecSizes());
        group.simulation().setRerunCommand(command(CALLER.getCallerClass(), seed));
        return group;
    }

    /** Small windows and little memory for live streams, so that they are used up with few bytes. */
    static WorkloadGroup withLittleMemory(long seed, int fanOut, boolean nice) {
        Config little = ConfigFactory.parseString(
                        "banyan.live { window = 256 KiB, frozen-window = 1 MiB, minimum-window = 8 KiB,"
                                + " replay = 128 KiB, memory = 2 MiB, stream-limit = 32, slow-progress = 16 KiB }")
                .withFallback(CONFIG);
        SimGroupSettings settings = SimGroupSettings.from(Section.at(little, "banyan"), fanOut);
        WorkloadGroup group = new WorkloadGroup(
                seed,
                settings,
                plane(seed),
                nice ? nice(settings.nice()) : (id, random) -> new NoBuilder(),
                new CodecSizes());
        group.simulation().setRerunCommand(command(CALLER.getCallerClass(), seed));
        return group;
    }

    /** As {@link #equidistant(long, int)}, with these settings of {@code banyan.live}. */
    static WorkloadGroup withLive(long seed, int fanOut, String live) {
        return withSettings(seed, fanOut, "banyan.live {" + live + "}", CALLER.getCallerClass());
    }

    /** As {@link #equidistant(long, int)}, with these settings. */
    static WorkloadGroup withSettings(long seed, int fanOut, String overrides) {
        return withSettings(seed, fanOut, overrides, CALLER.getCallerClass());
    }

    private static WorkloadGroup withSettings(long seed, int fanOut, String overrides, Class<?> test) {
        SimGroupSettings settings = PARSED.computeIfAbsent(fanOut + overrides, key -> {
            Config config = ConfigFactory.parseString(overrides).withFallback(CONFIG);
            return SimGroupSettings.from(Section.at(config, "banyan"), fanOut);
        });
        WorkloadGroup group = new WorkloadGroup(
                seed, settings, (a, b) -> 20_000_000, (id, random) -> new NoBuilder(), new CodecSizes());
        group.simulation().setRerunCommand(command(test, seed));
        return group;
    }

    static WorkloadGroup withNice(long seed, int fanOut) {
        return withNice(seed, settings(fanOut), CALLER.getCallerClass());
    }

    /** As {@link #withNice}, where the source sends further copies only for repairs. */
    static WorkloadGroup withOneSourceCopy(long seed, int fanOut) {
        Config config = CONFIG.withValue("banyan.bulk.max-source-copies", ConfigValueFactory.fromAnyRef(1));
        return withNice(seed, SimGroupSettings.from(Section.at(config, "banyan"), fanOut), CALLER.getCallerClass());
    }

    /** As {@link #withNice}, where finished transfers are offered for so long. */
    static WorkloadGroup keeping(long seed, int fanOut, Duration keep) {
        Config config = CONFIG.withValue("banyan.bulk.keep", ConfigValueFactory.fromAnyRef(keep.toMillis() + "ms"));
        return withNice(seed, SimGroupSettings.from(Section.at(config, "banyan"), fanOut), CALLER.getCallerClass());
    }

    private static WorkloadGroup withNice(long seed, SimGroupSettings settings, Class<?> test) {
        WorkloadGroup group = new WorkloadGroup(seed, settings, plane(seed), nice(settings.nice()), new CodecSizes());
        group.simulation().setRerunCommand(command(test, seed));
        return group;
    }

    static WorkloadGroup withPlanned(long seed, int fanOut) {
        Config planned = CONFIG.withValue("banyan.tree.protocol", ConfigValueFactory.fromAnyRef("planned"));
        SimGroupSettings settings = SimGroupSettings.from(Section.at(planned, "banyan"), fanOut);
        WorkloadGroup group =
                new WorkloadGroup(seed, settings, plane(seed), settings.builder()::create, new CodecSizes());
        group.simulation().setRerunCommand(command(CALLER.getCallerClass(), seed));
        return group;
    }

    /** A builder that knows nobody: the attachment must do without candidates. */
    private static final class NoBuilder implements TreeProtocol {
        @Override
        public List<Effect> handle(long nowNanos, Input input) {
            return List.of();
        }

        @Override
        public long nextWakeNanos() {
            return NEVER;
        }
    }
}
