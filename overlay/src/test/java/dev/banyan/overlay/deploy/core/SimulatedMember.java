package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A node of {@link DeploymentSimulation}: the shipped cores on a disk that survives crashes. */
final class SimulatedMember implements Follower.Actions {
    final String name;
    final String site;

    // On disk.
    final Map<String, Ledger> records = new TreeMap<>();
    final Set<String> versions = new TreeSet<>();
    final Set<String> modified = new TreeSet<>();
    final Map<String, Boolean> hookResults = new TreeMap<>();
    final List<String> hookRuns = new ArrayList<>();
    Optional<Installed> installed = Optional.empty();
    Lineage lineage = Lineage.NONE;
    String current = "";

    boolean up;
    int side;
    boolean matches;
    long clockOffsetNanos;
    Ledger ledger = Ledger.EMPTY;
    Follower follower;
    Permits permits;
    boolean isRoot;
    boolean sending;

    /** Whether the hook fails for every version. */
    boolean broken;

    /** The token under which a wave has this member activating; empty otherwise. */
    String inWave = "";

    private final DeploymentSimulation world;
    private int life;
    private int drives;
    private long wakeNanos;

    SimulatedMember(DeploymentSimulation world, String name, String site, boolean matches) {
        this.world = world;
        this.name = name;
        this.site = site;
        this.matches = matches;
    }

    long now() {
        return world.nowNanos + clockOffsetNanos;
    }

    void start() {
        up = true;
        isRoot = false;
        wakeNanos = Long.MAX_VALUE;
        permits = new Permits(now());
        follower = new Follower(
                now(),
                name,
                new Follower.Programs(
                        world.hasHealthChecks
                                ? Set.of(Follower.Program.HOOK, Follower.Program.HEALTH_CHECK)
                                : Set.of(Follower.Program.HOOK),
                        Duration.ofSeconds(10),
                        3),
                new Follower.Stored(installed, lineage, "", List.of()),
                this);
        merge();
    }

    void crash() {
        up = false;
        life++;
        sending = false;
        inWave = "";
    }

    /** Runs an input after a delay, unless the node crashes first. */
    void later(int millisMax, Runnable input) {
        int expected = life;
        world.after(millisMax, () -> {
            if (life == expected) {
                input.run();
                reconcile();
            }
        });
    }

    int life() {
        return life;
    }

    void reconcile() {
        long wake = follower.reconcile(now());
        lineage = follower.stored().lineage();
        if (wake != TreeProtocol.NEVER && wake - clockOffsetNanos < wakeNanos) {
            long at = wake - clockOffsetNanos;
            assertThat(at).as("the next wake-up of %s", name).isGreaterThan(world.nowNanos);
            wakeNanos = at;
            int expected = life;
            world.at(at, () -> {
                if (life == expected && wakeNanos == at) {
                    wakeNanos = Long.MAX_VALUE;
                    reconcile();
                }
            });
        }
    }

    /** Applies the records, after one has changed. */
    void merge() {
        ledger = records.values().stream().reduce(Ledger.EMPTY, Ledger::merge);
        world.ledgerChanged(this);
        follower.update(
                new Environments(new TreeMap<>(Map.of("", ledger)), selector -> matches),
                environment -> records.values().stream()
                        .flatMap(own -> own.head().stream())
                        .toList());
        reconcile();
    }

    void write(Generation generation) {
        records.put(name, ledger.with(generation));
        world.written(this, generation);
        merge();
    }

    void command(Generation generation) {
        write(generation);
        drive(++drives, new Driver(), generation);
    }

    private void drive(int number, Driver driver, Generation started) {
        later(2500, () -> {
            Survey survey = world.survey(this);
            later(
                    200,
                    () -> ledger.head()
                            .filter(head -> number == drives && head.isDrivenAs(started))
                            .ifPresent(head -> {
                                driver.step(now(), head, survey).ifPresent(next -> write(head.with(next)));
                                drive(number, driver, started);
                            }));
        });
    }

    @Override
    public void inspect(long number, Content content, boolean verify) {
        later(
                100,
                () -> follower.inspected(
                        number,
                        new Inspection(
                                versions.contains(content.version())
                                        ? Inspection.Presence.INTACT
                                        : modified.contains(content.version())
                                                ? Inspection.Presence.MODIFIED
                                                : Inspection.Presence.MISSING,
                                current.equals(content.version()),
                                "",
                                Optional.empty())));
    }

    @Override
    public void request(Content content, String generation) {
        later(500, () -> world.supply(this, content));
    }

    @Override
    public void permit(Permits.Request request) {
        SimulatedMember root = world.rootOf(this);
        Permits.Reply reply = root.permits.handle(root.now(), request);
        if (world.random.nextInt(10) > 0) {
            later(50, () -> follower.permitted(now(), request, reply));
        }
    }

    @Override
    public void save(Installed next) {
        installed = Optional.of(next);
        inWave = next.outcome() == Installed.Outcome.PENDING ? inWave : "";
    }

    @Override
    public void activate(Installed next, Intent intent) {
        String version = next.content().version();
        Generation head = ledger.head().orElseThrow();
        inWave = head.admits(name)
                        && head.intent().desired().equals(next.content())
                        && !next.content().equals(head.intent().stable().orElse(null))
                ? head.token()
                : "";
        world.activating(this, head);
        later(50, () -> {
            assertThat(versions.contains(version) || modified.contains(version))
                    .as("%s is complete on %s", version, name)
                    .isTrue();
            current = version;
            if (hookResults.containsKey(next.run())) {
                follower.activated(now(), result(hookResults.get(next.run())));
                return;
            }
            hookRuns.add(version);
            later(3000, () -> {
                boolean passed = !broken && (world.hasHealthChecks || world.passes(version));
                hookResults.put(next.run(), passed);
                follower.activated(now(), result(passed));
            });
        });
    }

    @Override
    public void run(Follower.Program hook, Installed next, Intent intent) {}

    @Override
    public void cancel() {}

    @Override
    public void migrate(Intent intent, String previous) {}

    @Override
    public void check(long number, Installed next, Intent intent) {
        later(
                100,
                () -> follower.checked(
                        now(), number, result(world.passes(next.content().version()))));
    }

    private static Follower.Result result(boolean passed) {
        return passed ? Follower.Result.OK : new Follower.Result("exit code 1", List.of("broken"));
    }

    @Override
    public void forget(boolean deleteFiles) {
        installed = Optional.empty();
        if (deleteFiles) {
            current = "";
        }
    }
}
