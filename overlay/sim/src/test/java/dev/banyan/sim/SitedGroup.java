package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A simulated group in several sites, whose member 0 is the first root. */
final class SitedGroup {
    static final int CHUNK = 64 << 10;
    static final long UPLINK = 100_000_000;

    final SimSites sites;
    final WorkloadGroup group;
    final Simulation simulation;
    final SplittableRandom random;
    final int members;

    SitedGroup(long seed, int regions, int zones, int members, String settings) {
        this.members = members;
        this.sites = new SimSites(regions, zones, members, seed);
        this.random = new SplittableRandom(seed);
        Config config = ConfigFactory.parseString(settings).withFallback(ConfigFactory.load());
        SimGroupSettings parsed = SimGroupSettings.from(Section.at(config, "banyan"), 4);
        this.group = new WorkloadGroup(seed, parsed, sites::oneWayNanos, parsed.builder()::create, new CodecSizes());
        sites.applyTo(group, UPLINK);
        this.simulation = group.simulation();
    }

    SitedGroup(long seed, int regions, int zones, int members) {
        this(seed, regions, zones, members, "");
    }

    SitedGroup unlabelled() {
        group.setSites(member -> Site.NONE);
        return this;
    }

    /** Starts all members and waits until the tree enters each site once. */
    SitedGroup formed() {
        Duration joins = Duration.ofSeconds(2 + members / 250);
        SimGroups.grown(group, members, joins, 1, joins.plusSeconds(1));
        return settled();
    }

    SitedGroup settled() {
        await(
                () -> sites.isEnteredOnce(group),
                Duration.ofMinutes(3),
                () -> group.treeDefect() + " " + sites.enteringEdgeCounts(group));
        simulation.runFor(Duration.ofSeconds(1));
        return this;
    }

    void await(BooleanSupplier condition, Duration atMost, Supplier<String> state) {
        long end = simulation.nowNanos() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(simulation.nowNanos())
                    .as(() -> rerun() + ": " + state.get())
                    .isLessThan(end);
            simulation.runFor(Duration.ofMillis(members < 1000 ? 100 : 1000));
        }
    }

    SimNode node(int index) {
        return group.node(index).orElseThrow();
    }

    TransferId send(int source, long bytes) {
        return group.send(source, bytes, CHUNK, 4);
    }

    TransferOutcome awaitOutcome(int source, TransferId id) {
        Supplier<Optional<TransferOutcome>> outcome =
                () -> node(source).transfers().outcome(id);
        await(
                () -> outcome.get().filter(TransferOutcome::complete).isPresent(),
                Duration.ofMinutes(2),
                () -> outcome.get()
                        .map(known -> known.summary() + " "
                                + known.unverified().stream().limit(5).toList())
                        .toString());
        return outcome.get().orElseThrow();
    }

    long sentBy(int member, TransferId id) {
        return node(member)
                .transfers()
                .transfer(id)
                .orElseThrow()
                .core()
                .stats()
                .sentBytes();
    }

    /** Asserts the copies that have entered each region and site: at most {@code back} for those of the source. */
    void assertCopies(int source, long bytes, double most, double back) {
        for (String name : sites.names()) {
            assertThat((double) sites.enteredBytes(name) / bytes)
                    .as("%s: copies into %s", rerun(), name)
                    .isLessThanOrEqualTo(sites.membersOf(name).contains(source) ? back : most);
        }
    }

    String rerun() {
        return SimGroups.rerun(simulation, members < 100 ? SiteSimulationTest.class : LargePlanSimulationTest.class);
    }
}
