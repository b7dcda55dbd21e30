package dev.banyan.bench.simulate;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.bench.simulate.SimulationRun.Curves;
import dev.banyan.bench.simulate.SimulationRun.Point;
import dev.banyan.sim.CodecSizes;
import dev.banyan.sim.SimGroup;
import dev.banyan.sim.SimGroupSettings;
import dev.banyan.sim.SimNames;
import dev.banyan.sim.SimNode;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.forest.CompactTree;
import dev.banyan.tree.narada.MeshView;
import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.Percentiles;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One run of {@code banyan simulate}: members join a group and form its tree, and then the faults of the {@link Scenario} occur. */
public final class TreeScenario {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final double NANOS_PER_MILLI = 1e6;
    /** After the run, the invariants must hold within this multiple of (heartbeat interval + 1 s). */
    private static final int SETTLE_HEARTBEATS = 30;

    private final SimulationPlan plan;
    private final SimulationWorld world;
    private final SimGroupSettings settings;
    private final SimGroup group;
    private final TreeMap<NodeId, WatchedBuilder> builders = new TreeMap<>();
    private final JoinWatch joins = new JoinWatch();
    private final Convergence convergence;
    private final Faults faults;
    private @Nullable Percentiles controlBytesPerSecond;
    private int maxFanOut;

    /** Prepares a run. The world must have as many members as the plan. */
    public TreeScenario(SimulationPlan plan, SimulationWorld world) {
        if (world.topology().size() != plan.members()) {
            throw new IllegalArgumentException("the world must have the plan's " + plan.members() + " members, has "
                    + world.topology().size());
        }
        this.plan = plan;
        this.world = world;
        this.settings = SimGroupSettings.from(Section.at(config(), "banyan"), plan.fanOut());
        this.group = new SimGroup(
                plan.seed(), settings, world.topology()::oneWayNanos, this::createAndRegisterBuilder, new CodecSizes());
        if (plan.members() <= SimulationPlan.MEMBER_TABLE_MEMBERS_MAX) {
            group.useEdgeNodes(List.of(world.source()));
        }
        this.convergence = new Convergence(plan);
        this.faults = new Faults(
                group, plan, world, Duration.ofNanos(settings.liveness().deadAfterNanos()));
        group.simulation().setRerunCommand(rerunCommand());
        group.observe(this::onTreeEvent);
        scheduleJoins();
        faults.schedule();
    }

    private WatchedBuilder createAndRegisterBuilder(Member self, RandomGenerator random) {
        WatchedBuilder builder =
                new WatchedBuilder(self.id(), settings.builder().create(self, random));
        builders.put(self.id(), builder);
        return builder;
    }

    private void scheduleJoins() {
        SplittableRandom random = new SplittableRandom(plan.seed());
        for (int i = 0; i < plan.members(); i++) {
            int member = i;
            long at = i == world.source() ? 0 : 1 + random.nextLong(plan.joinNanos());
            group.simulation().at(at, "join " + i, () -> join(member));
        }
    }

    private Config config() {
        Config baseConfig = ConfigFactory.defaultReference()
                // Disable idle mode: the scenario models a busy tree, but computes deliveries instead of sending data.
                .withValue("banyan.tree.attach.idle-after", ConfigValueFactory.fromAnyRef("0s"))
                .withValue(
                        "banyan.tree.protocol",
                        ConfigValueFactory.fromAnyRef(plan.protocol().settingName()));
        return plan.heartbeat()
                .map(heartbeat -> baseConfig.withValue(
                        heartbeatKey(), ConfigValueFactory.fromAnyRef(heartbeat.toMillis() + "ms")))
                .orElse(baseConfig);
    }

    private String heartbeatKey() {
        return switch (plan.protocol()) {
            case NICE -> "banyan.tree.nice.heartbeat-interval";
            case NARADA -> "banyan.tree.narada.refresh-interval";
            case PLANNED -> "banyan.tree.planned.here-interval";
        };
    }

    private String rerunCommand() {
        StringBuilder command = new StringBuilder("./banyan simulate --protocol "
                + plan.protocol().settingName() + " --members " + plan.members() + " --seed " + plan.seed()
                + " --fan-out " + plan.fanOut() + " --duration "
                + plan.duration().toSeconds() + "s");
        plan.heartbeat()
                .ifPresent(heartbeat -> command.append(" --heartbeat ")
                        .append(heartbeat.toMillis())
                        .append("ms"));
        if (plan.scenario() != Scenario.NONE) {
            command.append(" --scenario ").append(plan.scenario());
        }
        world.options().forEach(word -> command.append(' ').append(quoted(word)));
        return command.toString();
    }

    /** Quotes a word for a POSIX shell. */
    private static String quoted(String word) {
        return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private void join(int member) {
        NodeId id = group.join(member, member == world.source() ? 1 : 0);
        joins.joinStarted(group.simulation().nowNanos(), id);
    }

    private void onTreeEvent(long nowNanos, NodeId node, TreeEvent event) {
        if (event instanceof TreeEvent.ChildAttached) {
            int children =
                    group.node(node).map(n -> n.attachment().children().size()).orElse(0);
            maxFanOut = Math.max(maxFanOut, children);
        } else if (event instanceof TreeEvent.ParentChanged change) {
            joins.parentChanged(nowNanos, node, change);
            faults.recoveries().parentChanged(nowNanos, node, change);
        }
    }

    /**
     * Runs to the end, and then until the group has settled. Call it once.
     *
     * @param progress receives the elapsed virtual seconds
     * @throws dev.banyan.tree.sim.SimViolation if a safety invariant is violated; the message says how to reproduce it
     */
    public SimulationRun run(LongConsumer progress) {
        Simulation simulation = group.simulation();
        for (long second = 1; second <= plan.endSeconds(); second++) {
            simulation.runUntil(second * SECOND_NANOS);
            if (convergence.isSampleDue(second)) {
                convergence.addSample(second, treeQuality());
            }
            if (second == plan.duration().toSeconds()) {
                controlBytesPerSecond = ControlBytes.perSecond(simulation.metrics(), plan.members(), (double) second);
            }
            progress.accept(second);
        }
        PathQuality tree = treeQuality();
        PlainForwarding plain = PlainForwarding.of(plan.protocol(), world, livingBuilders());
        SimulationMetrics metrics = computeMetrics(tree, plain);
        Curves curves = curves(tree, plain);
        return new SimulationRun(metrics, curves, awaitSettled());
    }

    private PathQuality treeQuality() {
        return PathQuality.of(world.topology(), world.source(), new TreePaths(group));
    }

    private SortedMap<NodeId, WatchedBuilder> livingBuilders() {
        TreeMap<NodeId, WatchedBuilder> living = new TreeMap<>();
        for (SimNode node : group.alive()) {
            WatchedBuilder builder = builders.get(node.id());
            if (builder != null) {
                living.put(node.id(), builder);
            }
        }
        return living;
    }

    private Duration heartbeat() {
        return switch (plan.protocol()) {
            case NICE -> settings.nice().heartbeatInterval();
            case NARADA -> settings.builder().narada().refreshInterval();
            case PLANNED -> settings.builder().planned().hereInterval();
        };
    }

    /** Runs until the members form one tree and {@link #structureCheck} passes; on timeout, returns the violation. */
    private Optional<String> awaitSettled() {
        Supplier<Optional<String>> structureCheck = structureCheck();
        long settleSeconds = SETTLE_HEARTBEATS * heartbeat().toSeconds() + SETTLE_HEARTBEATS;
        Optional<String> violation = Optional.empty();
        for (long second = plan.endSeconds(); second <= plan.endSeconds() + settleSeconds; second++) {
            group.simulation().runUntil(second * SECOND_NANOS);
            Optional<String> structureViolation = structureCheck.get();
            violation = group.treeDefect()
                    .map(why -> "the members do not form one tree: " + why)
                    .or(() -> structureViolation);
            if (violation.isEmpty()) {
                return violation;
            }
        }
        return violation.map(why -> why + "; " + settleSeconds + " s after the end, seed " + plan.seed()
                + "; run again: " + rerunCommand());
    }

    /** Returns a check of NICE's clusters or Narada's mesh. Called repeatedly, it reports violations that persist. */
    private Supplier<Optional<String>> structureCheck() {
        return switch (plan.protocol()) {
            case NICE -> {
                NiceInvariants clusters = new NiceInvariants();
                yield () -> firstViolation("NICE's clusters do not converge: ", clusters.check(clusterRosters()));
            }
            case NARADA -> {
                MeshInvariants mesh = new MeshInvariants(settings.builder().narada());
                yield () -> firstViolation("Narada's mesh does not converge: ", mesh.check(meshes()));
            }
            case PLANNED -> Optional::empty;
        };
    }

    private static Optional<String> firstViolation(String prefix, List<String> violations) {
        return violations.stream().findFirst().map(why -> prefix + why + " (and " + (violations.size() - 1) + " more)");
    }

    private SortedMap<NodeId, List<ClusterRoster>> clusterRosters() {
        TreeMap<NodeId, List<ClusterRoster>> rosters = new TreeMap<>();
        livingBuilders().forEach((node, builder) -> rosters.put(node, builder.clusters()));
        return rosters;
    }

    private List<MeshView> meshes() {
        return livingBuilders().values().stream()
                .flatMap(builder -> builder.mesh().stream())
                .toList();
    }

    private SimulationMetrics computeMetrics(PathQuality tree, PlainForwarding plain) {
        PathMetrics paths = tree.metrics();
        Optional<CompactTree> compact = compactTree(tree);
        Percentiles join = Rounded.percentilesOrZero(joins.joinMillis());
        Percentiles peersKnownToBuilder = Rounded.percentilesOrZero(livingBuilders().values().stream()
                .map(builder -> (double) builder.peersKnown().size())
                .toList());
        Percentiles peersKnownToNode = Rounded.percentilesOrZero(group.alive().stream()
                .map(node -> (double) countPeersKnownToNode(node))
                .toList());
        Percentiles bytes = controlBytesPerSecond != null ? controlBytesPerSecond : Rounded.percentilesOrZero();
        return new SimulationMetrics(
                plan.protocol().settingName(),
                plan.members(),
                (int) group.alive().stream()
                        .filter(node -> isJoined(tree, node))
                        .count(),
                plan.seed(),
                world.sourceLocationName(),
                world.filledPairs(),
                plan.fanOut(),
                maxFanOut,
                paths.stretchP50(),
                paths.stretchP90(),
                paths.stretchMax(),
                compact.map(c -> Rounded.of(tree.meanDelayNanos() / c.meanDelayNanos()))
                        .orElse(null),
                compact.map(c -> Rounded.of((double) tree.maxDelayNanos() / c.maxDelayNanos()))
                        .orElse(null),
                paths.stressMean(),
                paths.stressMax(),
                paths.outDegreeMean(),
                paths.outDegreeMax(),
                paths.pathHopsMean(),
                Rounded.of(bytes.mean()),
                Rounded.of(bytes.at(99)),
                Rounded.of(bytes.max()),
                (int) peersKnownToBuilder.at(99),
                (int) peersKnownToNode.at(99),
                Rounded.of(join.at(50)),
                Rounded.of(join.at(99)),
                Rounded.of((double) joins.parentChanges() / plan.members()),
                Rounded.of(coordinateErrorP50()),
                convergence.secondsToFinalQuality(),
                plan.endSeconds(),
                plan.scenario().toString(),
                plain.nice(),
                plain.mesh(),
                faults.metrics());
    }

    private int countPeersKnownToNode(SimNode node) {
        TreeSet<NodeId> peersKnownToNode = new TreeSet<>(node.attachment().knownPeers());
        Optional.ofNullable(builders.get(node.id()))
                .ifPresent(builder -> peersKnownToNode.addAll(builder.peersKnown()));
        return peersKnownToNode.size();
    }

    private double coordinateErrorP50() {
        return Rounded.percentilesOrZero(group.alive().stream()
                        .flatMap(node ->
                                node.attachment().coordinateErrorP50().stream().boxed())
                        .toList())
                .at(50);
    }

    private static boolean isJoined(PathQuality tree, SimNode node) {
        return node.attachment().isAttached() && tree.isReached(SimNames.index(node.id()));
    }

    /** Builds the reference tree; empty if the group is too large, a member is not in the source's tree, or all delays are zero. */
    private Optional<CompactTree> compactTree(PathQuality tree) {
        if (plan.members() > SimulationPlan.COMPACT_TREE_MEMBERS_MAX || tree.reachedCount() != plan.members()) {
            return Optional.empty();
        }
        return Optional.of(CompactTree.of(world.topology()::oneWayNanos, plan.members(), world.source(), plan.fanOut()))
                .filter(compact -> compact.maxDelayNanos() > 0);
    }

    private Curves curves(PathQuality tree, PlainForwarding plain) {
        return new Curves(
                cumulativeDistribution(tree.stretches()),
                cumulativeDistribution(plain.stretches()),
                convergence.samples().stream()
                        .map(s -> new Point(s.second(), s.meanDelayNanos() / NANOS_PER_MILLI))
                        .toList(),
                faults.deliveries().stream()
                        .map(d -> new Point((double) d.sentNanos() / SECOND_NANOS, d.share()))
                        .toList());
    }

    private static List<Point> cumulativeDistribution(double[] stretches) {
        if (stretches.length == 0) {
            return List.of();
        }
        Percentiles stretch = Rounded.percentilesOrZero(stretches);
        return IntStream.rangeClosed(0, 100)
                .mapToObj(percent -> new Point(stretch.at(percent), percent / 100.0))
                .toList();
    }
}
