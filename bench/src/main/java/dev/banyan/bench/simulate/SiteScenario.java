package dev.banyan.bench.simulate;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.sim.CodecSizes;
import dev.banyan.sim.SimGroup;
import dev.banyan.sim.SimGroupSettings;
import dev.banyan.sim.SimSites;
import dev.banyan.sim.SimTransfer;
import dev.banyan.sim.SimTransfers;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Forms a group in several sites, sends a file from member 0, and counts the copies that cross between sites. Deterministic. */
public final class SiteScenario {
    private static final long FILE_BYTES = 4 << 20;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int STRIPES = 4;
    private static final long UPLINK_BITS_PER_SECOND = 100_000_000;
    private static final int JOINS_PER_SECOND = 250;
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final Duration PHASE_TIMEOUT = Duration.ofMinutes(10);

    /**
     * The figures of one site: a region, or a zone in a region. Copies are bytes divided by the size of the file.
     *
     * @param treeEntries the links of the group's tree that enter the site; each would carry every message of a topic
     * @param copies the copies of the file that entered the site
     * @param minimum the fewest copies that must enter: 0 if the source is in the site, otherwise 1
     * @param unicast the copies that would enter if the source sent every member its own copy
     */
    public record Row(String name, int members, int treeEntries, double copies, int minimum, int unicast) {}

    /**
     * The result of a run. {@code crossings}, {@code minimum} and {@code unicast} are sums over the {@link Row}s of the
     * zones, or of the regions if there are no zones.
     *
     * @param verified the recipients that have the file
     * @param sourceCopies the copies that the source sent
     * @param crossings the copies that entered a site
     * @param seconds the virtual time of the transfer
     */
    public record Report(
            int members,
            long seed,
            long fileBytes,
            int verified,
            double seconds,
            double sourceCopies,
            double crossings,
            int minimum,
            int unicast,
            List<Row> sites) {}

    private final int members;
    private final long seed;
    private final boolean hasZones;
    private final SimSites sites;
    private final SimGroup group;

    /** @throws IllegalArgumentException if there are fewer members than sites */
    public SiteScenario(SimulationPlan plan, int regions, int zones) {
        this.members = plan.members();
        this.seed = plan.seed();
        this.hasZones = zones > 1;
        this.sites = new SimSites(regions, zones, members, seed);
        Config config = ConfigFactory.load()
                .withValue(
                        "banyan.tree.protocol",
                        ConfigValueFactory.fromAnyRef(plan.protocol().settingName()));
        SimGroupSettings settings = SimGroupSettings.from(Section.at(config, "banyan"), plan.fanOut());
        this.group = new SimGroup(seed, settings, sites::oneWayNanos, settings.builder()::create, new CodecSizes());
        sites.applyTo(group, UPLINK_BITS_PER_SECOND);
    }

    /** Runs the scenario; call once. */
    public Report run() {
        Simulation simulation = group.simulation();

        long joinNanos = Duration.ofSeconds(2 + members / JOINS_PER_SECOND).toNanos();
        for (int i = 0; i < members; i++) {
            int index = i;

            simulation.at(joinNanos / members * index, "join", () -> group.join(index, index == 0 ? 1 : 0));
        }
        simulation.runUntil(joinNanos);
        runUntilOrTimeout(() -> sites.isEnteredOnce(group));
        long beganNanos = simulation.nowNanos();
        TransferId id = group.send(0, FILE_BYTES, CHUNK_BYTES, STRIPES);
        SimTransfers source = group.node(0).orElseThrow().transfers();
        runUntilOrTimeout(
                () -> source.outcome(id).filter(TransferOutcome::complete).isPresent());
        long endedNanos = group.alive().stream()
                .flatMap(node -> node.transfers().transfer(id).stream())
                .mapToLong(SimTransfer::finishedNanos)
                .max()
                .orElse(0);
        List<Row> rows = rows();
        // If there are zones (named REGION/ZONE), sum only those. Traffic into a region also enters one of its zones,
        // and would otherwise be counted twice.
        List<Row> innermost = rows.stream()
                .filter(row -> !hasZones || row.name().contains("/"))
                .toList();
        return new Report(
                members,
                seed,
                FILE_BYTES,
                source.outcome(id).orElseThrow().verifiedCount(),
                Rounded.of(Math.max(0, endedNanos - beganNanos) / 1e9).doubleValue(),
                copies(source.transfer(id).orElseThrow().core().stats().sentBytes()),
                copies(innermost.stream()
                        .mapToLong(row -> sites.enteredBytes(row.name()))
                        .sum()),
                innermost.stream().mapToInt(Row::minimum).sum(),
                innermost.stream().mapToInt(Row::unicast).sum(),
                rows);
    }

    private void runUntilOrTimeout(BooleanSupplier condition) {
        long endNanos = group.simulation().nowNanos() + PHASE_TIMEOUT.toNanos();
        do {
            group.simulation().runFor(STEP);
        } while (!condition.getAsBoolean() && group.simulation().nowNanos() < endNanos);
    }

    private List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        sites.enteringEdgeCounts(group).forEach((name, enteringLinks) -> {
            List<Integer> siteMembers = sites.membersOf(name);
            boolean hasSource = siteMembers.contains(0);
            rows.add(new Row(
                    name,
                    siteMembers.size(),
                    enteringLinks,
                    copies(sites.enteredBytes(name)),
                    hasSource ? 0 : 1,
                    hasSource ? 0 : siteMembers.size()));
        });
        return rows;
    }

    private static double copies(long bytes) {
        return Rounded.of((double) bytes / FILE_BYTES).doubleValue();
    }
}
