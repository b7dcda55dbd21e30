package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A node of {@link DeploymentSimulation}: the shipped cores on a disk that survives crashes. */
final class SimulatedMember extends Machine implements Follower.Actions {
    private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration LATE_CRASH = Duration.ofSeconds(20);

    final String site;

    // On disk. The key of a record is the name of its author, followed by the environment.
    final Map<String, Ledger> records = new TreeMap<>();
    final Set<String> versions = new TreeSet<>();
    final Set<String> modified = new TreeSet<>();
    final Map<String, Boolean> hookResults = new TreeMap<>();
    final List<String> hookRuns = new ArrayList<>();
    Optional<Installed> installed = Optional.empty();
    Follower.Stored stored = Follower.Stored.NONE;

    /** The versions whose migration has started here. */
    final List<String> migrations = new ArrayList<>();

    int side;
    boolean matches;
    long clockOffsetNanos;
    Ledger ledger = Ledger.EMPTY;
    Follower follower;
    Permits permits;
    boolean isRoot;
    boolean sending;

    /** Whether the node's drivers and standbys are suspended, as in a paused process. */
    boolean frozen;

    /** The token under which a wave has this member activating; empty otherwise. */
    String inWave = "";

    private final DeploymentSimulation world;
    private int life;
    private final Map<String, Driver> drivers = new TreeMap<>();
    private final Map<String, Standby> standbys = new TreeMap<>();
    private SortedMap<String, Ledger> ledgers = new TreeMap<>();

    /** Raised when a hook ends, so that it has only one result. */
    private int hooks;

    private Runnable kill = () -> {};
    private boolean cancelled;
    private long wakeNanos;

    SimulatedMember(DeploymentSimulation world, String name, String site, boolean matches) {
        super(name);
        this.world = world;
        this.site = site;
        this.matches = matches;
    }

    long now() {
        return world.nowNanos + clockOffsetNanos;
    }

    void start() {
        up = true;
        disturbedNanos = world.nowNanos;
        isRoot = false;
        wakeNanos = Long.MAX_VALUE;
        permits = new Permits(now());
        follower = new Follower(
                now(), name, new Follower.Programs(world.programs, Duration.ofSeconds(10), 3, true), stored, this);
        merge();
    }

    void crash() {
        up = false;
        disturbedNanos = world.nowNanos;
        busyNanos = world.nowNanos;
        drivers.clear();
        standbys.clear();
        frozen = false;
        hooks++;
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
        stored = follower.stored();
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
        ledgers = new TreeMap<>();
        records.forEach((key, record) -> ledgers.merge(environmentOf(key), record, Ledger::merge));
        ledger = ledger("");
        world.ledgerChanged(this);
        follower.update(
                new Environments(ledgers, this::isSelectedBy),
                environment -> records.entrySet().stream()
                        .filter(record -> environmentOf(record.getKey()).equals(environment))
                        .flatMap(record -> record.getValue().head().stream())
                        .toList());
        reconcile();
        ledgers.keySet().forEach(this::standBy);
    }

    private String environmentOf(String key) {
        return key.substring(name.length());
    }

    Ledger ledger(String environment) {
        return ledgers.getOrDefault(environment, Ledger.EMPTY);
    }

    SortedMap<String, Ledger> ledgersExcept(String environment) {
        SortedMap<String, Ledger> others = new TreeMap<>(ledgers);
        others.remove(environment);
        return others;
    }

    boolean isSelectedBy(String selector) {
        return matches && selects(selector, labels);
    }

    Report respond(String environment, String selector, Optional<String> scope) {
        Report report = matches
                ? follower.snapshot(now()).respond(environment, selector, scope)
                : Report.of(Report.State.OTHER, "");
        return drives(environment) ? report.withFlagIf(Report.Flag.DRIVES, true) : report;
    }

    private void write(String environment, Generation generation) {
        records.put(name + environment, ledger(environment).with(generation));
        world.written(this, environment, generation);
        merge();
    }

    void command(String environment, Generation generation) {
        drive(environment, generation);
        write(environment, generation);
    }

    boolean drives(String environment) {
        return drivers.containsKey(environment);
    }

    private void drive(String environment, Generation started) {
        if (started.phase().needsDriver()) {
            Driver driver = new Driver(world.deployers);
            drivers.put(environment, driver);
            standbys.remove(environment);
            drive(environment, driver, started);
        }
    }

    private void drive(String environment, Driver driver, Generation started) {
        poll(environment, survey -> {
            Generation head = ledger(environment).head().orElseThrow();
            if (driver.equals(drivers.get(environment)) && head.hasSameDriverAs(started)) {
                survey.flatMap(fresh -> driver.step(now(), head, fresh))
                        .ifPresent(next -> write(environment, head.with(next)));
                drive(environment, driver, started);
            } else {
                drivers.remove(environment, driver);
                standBy(environment);
            }
        });
    }

    private Optional<Generation> unfinished(String environment) {
        return ledger(environment).liveHead().filter(head -> head.phase().needsDriver());
    }

    private void standBy(String environment) {
        if (world.deployers.contains(name)
                && unfinished(environment).isPresent()
                && !drives(environment)
                && !standbys.containsKey(environment)) {
            standbys.put(environment, new Standby(name, world.deployers, false));
            standBy(environment, standbys.get(environment));
        }
    }

    private void standBy(String environment, Standby standby) {
        Optional<Position> asked = unfinished(environment).flatMap(Position::of);
        if (asked.isEmpty() || !standby.equals(standbys.get(environment))) {
            standbys.remove(environment, standby);
            return;
        }
        String driver = asked.get().turn().driver();
        if (world.member(driver).side == side && world.member(driver).drives(environment)) {
            // Stands for the survey of the driver alone.
            standby.onSurvey(now(), unfinished(environment).orElseThrow(), world.surveyDriver(driver));
            whenRunning(6000, () -> standBy(environment, standby));
            return;
        }
        poll(environment, survey -> {
            unfinished(environment)
                    .filter(head -> standby.equals(standbys.get(environment))
                            && Position.of(head).equals(asked))
                    .ifPresent(head -> survey.flatMap(fresh -> standby.onSurvey(now(), head, fresh))
                            .ifPresent(next -> {
                                drive(environment, next);
                                if (!next.equals(head)) {
                                    write(environment, next);
                                }
                            }));
            standBy(environment, standby);
        });
    }

    /** Surveys the members after a pause. The result is empty if a freeze has outdated it. */
    private void poll(String environment, Consumer<Optional<Survey>> step) {
        whenRunning(2500, () -> {
            long askedNanos = world.nowNanos;
            Survey survey = world.survey(this, environment);
            whenRunning(
                    200,
                    () -> step.accept(Optional.of(survey)
                            .filter(any -> world.nowNanos - askedNanos < Standby.TAKEOVER_DELAY.toNanos())));
        });
    }

    private void whenRunning(int millisMax, Runnable input) {
        later(millisMax, () -> {
            if (frozen) {
                whenRunning(500, input);
            } else {
                input.run();
            }
        });
    }

    @Override
    public void inspect(long number, Content content, boolean verify) {
        later(
                100,
                () -> follower.inspectionEnded(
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
    public void requestPermit(Permits.Request request) {
        SimulatedMember root = world.rootOf(this);
        Permits.Reply reply = root.permits.handle(root.now(), request);
        if (world.random.nextInt(10) > 0) {
            later(50, () -> follower.permitReplied(now(), request, reply));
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
        Generation head = ledger(follower.stored().environment()).head().orElseThrow();
        inWave = head.isInOpenWave(name)
                        && head.intent().desired().equals(next.content())
                        && !next.content().equals(head.intent().stable().orElse(null))
                ? head.token()
                : "";
        world.activating(this, head);
        cancelled = false;

        later(50, () -> {
            assertThat(versions.contains(version) || modified.contains(version))
                    .as("%s is complete on %s", version, name)
                    .isTrue();
            if (!current.equals(version)) {
                world.observer.switching(this, version);
                current = version;
            }
            if (next.run().isEmpty() || hookResults.containsKey(next.run())) {
                follower.activationStepEnded(now(), result(hookResults.getOrDefault(next.run(), true)));
            } else {
                restartService(next.run());
            }
        });
    }

    private void restartService(String run) {
        hookRuns.add(current);
        served = false;
        outageNanos = world.nowNanos;
        boolean works = !broken && (world.hasHealthChecks || world.passes(current));
        runHook(current.startsWith("hang") ? Hook.HANGS : works ? Hook.WORKS : Hook.FAILS, passed -> {
            hookResults.put(run, passed);
            failedSinceDrain |= !passed;
            if (passed && !current.startsWith("bad")) {
                outageNanos = current.startsWith("late") ? world.nowNanos + LATE_CRASH.toNanos() : NEVER;
            }
        });
    }

    private void runHook(Hook behaviour, Consumer<Boolean> effect) {
        assertThat(busyNanos).as("the end of the last hook of %s", name).isNotEqualTo(NEVER);
        busyNanos = NEVER;
        int number = hooks;
        Consumer<Boolean> end = passed -> {
            if (hooks == number) {
                hooks++;
                busyNanos = world.nowNanos;
                effect.accept(passed);
                follower.activationStepEnded(now(), result(passed));
            }
        };
        kill = () -> later(100, () -> end.accept(false));
        execute(behaviour, end);
        if (cancelled) {
            kill.run();
        }
    }

    private void execute(Hook behaviour, Consumer<Boolean> end) {
        int expected = life;
        world.at(world.nowNanos + (behaviour == Hook.HANGS ? HOOK_TIMEOUT.toNanos() : 0), () -> {
            if (life == expected) {
                later(3000, () -> end.accept(behaviour == Hook.WORKS));
            }
        });
    }

    @Override
    public void run(Follower.Program hook, Installed next, Intent intent) {
        cancelled = false;
        if (hook == Follower.Program.BEFORE_SWITCH) {
            failedSinceDrain &= drained || outageNanos <= world.nowNanos;
            drained = true;
            runHook(drain, passed -> {});
        } else {
            runHook(current.startsWith("stuck") ? Hook.HANGS : Hook.WORKS, passed -> drained &= !passed);
        }
    }

    @Override
    public void cancelHook() {
        cancelled = true;
        kill.run();
    }

    @Override
    public void migrate(Intent intent, String previous) {
        Hook behaviour = migration;
        migrations.add(intent.desired().version());
        world.observer.migrating(intent.id());
        execute(behaviour, passed -> {
            if (passed) {
                world.observer.migrated(intent.id());
            }
            follower.migrationEnded(result(passed), behaviour != Hook.HANGS);
        });
    }

    @Override
    public void checkHealth(long number, Installed next, Intent intent) {
        later(100, () -> {
            boolean passed = world.passes(current) && world.nowNanos < outageNanos && lostProbes == 0;
            lostProbes = Math.max(0, lostProbes - 1);
            served |= passed;
            if (!passed) {
                failedSinceDrain = true;
                busyNanos = Math.max(busyNanos, world.nowNanos);
            }
            follower.healthCheckEnded(now(), number, result(passed));
        });
    }

    private static Follower.Result result(boolean passed) {
        return passed ? Follower.Result.OK : new Follower.Result("exit code 1", List.of("broken"));
    }

    @Override
    public void forgetDeployment(boolean deleteFiles) {
        installed = Optional.empty();
        if (deleteFiles) {
            current = "";
        }
    }
}
