package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The base of tests that play one situation on three live servers, which have all hooks. */
abstract class FleetScenario {
    static final String LIVE = "stage=live";
    static final String TEST = "stage=test";
    static final Rollback.Request NOW = new Rollback.Request(Optional.empty(), Optional.empty(), true);

    final Fleet fleet = new Fleet(new Random(1), EnumSet.allOf(Follower.Program.class));
    final SimulatedMember first = fleet.add(LIVE, "zone=a");
    final SimulatedMember second = fleet.add(LIVE, "zone=b");
    final SimulatedMember third = fleet.add(LIVE, "zone=b");

    static Strategy canary(int intervalSeconds, boolean manual) {
        return new Strategy(
                1,
                0,
                false,
                Duration.ofSeconds(intervalSeconds),
                manual,
                false,
                Fleet.batches(0).gate(),
                1);
    }

    static Rollback.Request where(String selector) {
        return new Rollback.Request(Optional.empty(), Optional.of(selector), false);
    }

    void start(String version, String selector, Strategy strategy) {
        assertThat(fleet.deploy(version, selector, strategy, true)).isTrue();
    }

    void deploy(String version, String selector) {
        start(version, selector, Fleet.batches(1));
        await(Progress.Phase.COMPLETE);
        fleet.run(2);
    }

    void rollback(Rollback.Request request, int seconds) {
        assertThat(fleet.rollback(request)).isTrue();
        fleet.run(seconds);
    }

    void await(Progress.Phase phase) {
        fleet.runUntil(200, () -> fleet.head().phase() == phase);
        assertThat(fleet.head().phase()).isEqualTo(phase);
    }

    void await(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(step).as("steps").isLessThan(20_000);
            fleet.world.run(Duration.ofMillis(10));
        }
    }

    void awaitServing(SimulatedMember server, String version) {
        await(() -> server.current.equals(version) && !server.drained);
    }

    void breakService(SimulatedMember server) {
        server.outageNanos = fleet.world.nowNanos;
    }

    List<String> running() {
        return fleet.servers.stream().map(server -> server.current).toList();
    }

    List<SimulatedMember> reachedBy(String version) {
        return fleet.servers.stream()
                .filter(server -> server.hookRuns.contains(version))
                .toList();
    }

    void assertAllServe(String version) {
        assertThat(running()).containsOnly(version);
        assertThat(fleet.servers).noneMatch(server -> server.drained);
    }
}
