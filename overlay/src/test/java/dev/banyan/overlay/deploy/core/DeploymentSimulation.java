package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A group in virtual time, with three deployers. It checks the guarantees of deployments after every event. */
final class DeploymentSimulation {
    private record Event(long nanos, long number, Runnable action) {}

    /** A command, with what its author knew. */
    private record Issued(Generation generation, Ledger known, long nanos, boolean cutOff) {}

    /** Learns of events as they happen. */
    interface Observer {
        default void written(String environment, Generation generation) {}

        default void switching(Machine member, String version) {}

        default void admitted(SimulatedMember member, Generation head) {}

        default void migrating(String generation) {}

        default void migrated(String generation) {}
    }

    private static final int DEPLOYERS = 3;

    final Random random;
    final boolean hasHealthChecks;
    final Set<Follower.Program> programs;
    final List<SimulatedMember> members = new ArrayList<>();

    /** The names of the nodes that take over rollouts. */
    final Set<String> deployers = new TreeSet<>();

    long nowNanos;
    Observer observer = new Observer() {};

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
    private final Map<String, Issued> issued = new LinkedHashMap<>();
    private final Map<String, Generation> latest = new TreeMap<>();
    private final Set<String> tested = new TreeSet<>();
    private final Set<String> resumed = new TreeSet<>();

    /** The sequence of each record. */
    private final IdentityHashMap<Ledger, Long> order = new IdentityHashMap<>();

    private long numbers;

    DeploymentSimulation(long seed, int size) {
        random = new Random(seed);
        hasHealthChecks = random.nextInt(4) == 0;
        programs = hasHealthChecks
                ? Set.of(Follower.Program.HOOK, Follower.Program.HEALTH_CHECK)
                : Set.of(Follower.Program.HOOK);
        IntStream.range(0, size).forEach(index -> join());
        members.stream().limit(DEPLOYERS).forEach(member -> deployers.add(member.name));
    }

    /** A group that has no members yet. */
    DeploymentSimulation(Random random, Set<Follower.Program> programs) {
        this.random = random;
        this.programs = programs;
        hasHealthChecks = programs.contains(Follower.Program.HEALTH_CHECK);
    }

    SimulatedMember join() {
        int index = members.size();
        SimulatedMember member = new SimulatedMember(this, "n%02d".formatted(index), "site-" + index % 2, index > 0);
        members.add(member);
        member.start();
        connect();
        return member;
    }

    void at(long nanos, Runnable action) {
        events.add(new Event(nanos, numbers++, action));
    }

    void after(int millisMax, Runnable action) {
        at(nowNanos + TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(millisMax)), action);
    }

    void run(Duration time) {
        long end = nowNanos + time.toNanos();
        while (!events.isEmpty() && events.peek().nanos() <= end) {
            Event event = events.remove();
            nowNanos = event.nanos();
            event.action().run();
        }
        nowNanos = end;
    }

    // ---- the network

    private List<SimulatedMember> reachedBy(SimulatedMember node) {
        return members.stream()
                .filter(other -> other.up && other.side == node.side)
                .toList();
    }

    SimulatedMember rootOf(SimulatedMember node) {
        return reachedBy(node).get(0);
    }

    /** Elects the roots and reconciles the records, after the network has changed. */
    void connect() {
        for (SimulatedMember member : members) {
            boolean isRoot = member.up && rootOf(member) == member;
            if (isRoot && !member.isRoot) {
                member.permits.becameRoot(member.now());
            }
            member.isRoot = isRoot;
            if (member.up) {
                after(1000, () -> pull(member));
            }
        }
    }

    private void pull(SimulatedMember member) {
        if (member.up) {
            pull(member, reachedBy(member));
        }
    }

    /** Copies the newer records of other members. */
    void pull(SimulatedMember member, List<SimulatedMember> sources) {
        boolean changed = false;
        for (SimulatedMember other : sources) {
            for (Map.Entry<String, Ledger> record : other.records.entrySet()) {
                Ledger own = member.records.get(record.getKey());
                if (own == null || order.get(own) < order.get(record.getValue())) {
                    member.records.put(record.getKey(), record.getValue());
                    changed = true;
                }
            }
        }
        if (changed && member.up) {
            member.merge();
        }
    }

    /** A survey about the current generation. */
    Survey survey(SimulatedMember node, String environment) {
        Optional<Generation> head = node.ledger(environment).head();
        return survey(
                node, environment, head.map(Generation::selector).orElse(""), head.flatMap(Generation::revertedScope));
    }

    Survey survey(SimulatedMember node, String environment, String selector, Optional<String> scope) {
        SortedMap<String, Report> reports = new TreeMap<>();
        Map<String, String> sites = new TreeMap<>();
        Optional<Position> position = node.ledger(environment).head().flatMap(Position::of);
        for (SimulatedMember member : reachedBy(node)) {
            Report report = member.respond(environment, selector, scope);
            reports.put(
                    member.name,
                    position.map(asked -> asked.addComparisonTo(report, member.ledger(environment)))
                            .orElse(report));
            sites.put(member.name, member.site);
        }
        List<String> silent = members.stream()
                .filter(member ->
                        !reports.containsKey(member.name) && !member.labels.isEmpty() && member.isSelectedBy(selector))
                .map(member -> member.name)
                .toList();
        return new Survey(reports, silent, sites, (name, other) -> Machine.selects(other, member(name).labels));
    }

    /** The response of a driver that is running. */
    Survey surveyDriver(String driver) {
        Report report = Report.of(Report.State.OTHER, "").withFlagIf(Report.Flag.DRIVES, true);
        return new Survey(new TreeMap<>(Map.of(driver, report)), List.of(), Map.of(), (name, selector) -> false);
    }

    void supply(SimulatedMember requester, Content content) {
        SortedMap<String, SupplyPlan.Holding> holdings = new TreeMap<>();
        for (SimulatedMember member : reachedBy(requester)) {
            holdings.put(
                    member.name,
                    new SupplyPlan.Holding(
                            member.versions.contains(content.version()),
                            member.sending,
                            member.follower
                                    .downloads()
                                    .demand(member.now(), content)
                                    .orElse(SupplyPlan.Demand.NONE)));
        }
        Map<String, String> sites =
                members.stream().collect(Collectors.toMap(member -> member.name, member -> member.site));
        SupplyPlan.of(holdings, sites, random.nextInt(100)).forEach((holder, recipients) -> {
            SimulatedMember source = member(holder);
            source.sending = true;
            source.later(3000, () -> source.sending = false);
            recipients.forEach(recipient -> transfer(source, member(recipient), content));
        });
    }

    private void transfer(SimulatedMember source, SimulatedMember recipient, Content content) {
        int life = source.life();
        Content accepted = recipient
                .follower
                .downloads()
                .acceptTransfer(wanted -> wanted.digest().equals(content.digest()))
                .orElseThrow();
        recipient.later(3000, () -> {
            boolean arrived = source.life() == life && source.side == recipient.side;
            if (arrived) {
                recipient.versions.add(content.version());
            }
            recipient.follower.transferEnded(
                    recipient.now(),
                    accepted,
                    source.name,
                    arrived ? Optional.empty() : Optional.of("the source is gone"));
        });
    }

    SimulatedMember member(String name) {
        return members.get(Integer.parseInt(name.substring(1)));
    }

    boolean passes(String version) {
        tested.add(version);
        return !version.startsWith("bad");
    }

    // ---- the operators

    static Content content(String version) {
        return new Content(version, version, 1, false, "", List.of());
    }

    /** Runs a command, and returns whether it was accepted. */
    boolean command(SimulatedMember node, BiFunction<Commands, Commands.Stamp, Generation> command) {
        return command(node, "", survey(node, ""), command);
    }

    boolean command(
            SimulatedMember node,
            String environment,
            Survey survey,
            BiFunction<Commands, Commands.Stamp, Generation> command) {
        Ledger known = node.ledger(environment);
        Generation generation;
        try {
            generation = command.apply(
                    new Commands("app", node.name, known, survey),
                    new Commands.Stamp(Long.toHexString(random.nextLong()), random.nextLong(), ""));
        } catch (CommandRefusedException e) {
            return false;
        }
        if (known.head().filter(generation::equals).isPresent()) {
            return true;
        }
        boolean cutOff =
                2 * survey.targets().size() < generation.progress().targets().knownCount();
        if (issued.putIfAbsent(generation.id(), new Issued(generation, known, nowNanos, cutOff)) != null) {
            resumed.add(generation.id());
        }
        node.command(environment, generation);
        return true;
    }

    boolean deploy(SimulatedMember node, String version, Strategy strategy, boolean supersede) {
        node.versions.add(version);
        return command(
                node,
                (commands, stamp) -> commands.deploy(
                        stamp, Assignment.of("", content(version), ""), List.of(), strategy, supersede));
    }

    private Strategy anyStrategy() {
        int canary = random.nextInt(3);
        boolean percent = random.nextBoolean();
        return new Strategy(
                canary,
                percent ? 10 + random.nextInt(50) : random.nextInt(4),
                percent,
                Duration.ofSeconds(random.nextInt(3)),
                canary > 0 && random.nextInt(6) == 0,
                random.nextInt(5) == 0,
                new Strategy.Gate(
                        Duration.ofSeconds(1), Duration.ofSeconds(2), random.nextInt(4) / 3, random.nextInt(4) > 0, 50),
                1);
    }

    /** One random command or fault. */
    void disturb() {
        SimulatedMember any = members.get(random.nextInt(members.size()));
        SimulatedMember deployer = members.get(random.nextInt(DEPLOYERS));
        int choice = random.nextInt(24);
        if (choice < 12 && !deployer.up) {
            deployer.start();
        }
        switch (choice) {
            case 0, 1, 2, 3, 4, 5 ->
                deploy(
                        deployer,
                        (random.nextInt(4) == 0 ? "bad-" : "good-") + random.nextInt(6),
                        anyStrategy(),
                        random.nextBoolean());
            case 6, 7 -> command(deployer, (commands, stamp) -> commands.rollback(stamp, Rollback.Request.PREVIOUS));
            case 8, 9 -> command(deployer, (commands, stamp) -> commands.resume(false, Migration.Decision.NONE));
            case 10 ->
                command(deployer, (commands, stamp) -> random.nextBoolean() ? commands.pause() : commands.repair());
            case 11 ->
                command(
                        deployer,
                        (commands, stamp) -> random.nextInt(3) == 0
                                ? commands.remove(stamp, random.nextBoolean())
                                : commands.resume(false, Migration.Decision.NONE));
            case 12, 13, 14 -> any.crash();
            case 15, 16, 17 ->
                members.stream().filter(member -> !member.up).findFirst().ifPresent(SimulatedMember::start);
            case 18, 19 -> members.forEach(member -> member.side = random.nextInt(2));
            case 20 -> members.forEach(member -> member.side = 0);
            case 21 -> join();
            case 22 -> any.clockOffsetNanos += TimeUnit.MINUTES.toNanos(random.nextInt(100));
            default -> {
                any.matches = !any.matches;
                if (any.up) {
                    any.merge();
                }
            }
        }
        connect();
    }

    /** Ends the faults, and has an operator finish a rollout that waits. */
    void heal() {
        for (SimulatedMember member : members) {
            member.side = 0;
            if (!member.up) {
                member.start();
            }
        }
        connect();
        SimulatedMember operator = members.get(0);
        for (int round = 0; round < 8; round++) {
            run(Duration.ofSeconds(round == 0 ? 5 : 90));
            Generation head = operator.ledger
                    .liveHead()
                    .filter(one -> !one.phase().isFinal())
                    .orElse(null);
            if (head == null) {
                break;
            }
            if (head.phase() == Progress.Phase.FAILED
                    || survey(operator, "").targets().isEmpty()) {
                if (!command(operator, (commands, stamp) -> commands.rollback(stamp, Rollback.Request.PREVIOUS))) {
                    command(operator, (commands, stamp) -> commands.remove(stamp, false));
                }
            } else {
                command(operator, (commands, stamp) -> commands.resume(true, Migration.Decision.NONE));
            }
        }
        run(Duration.ofMinutes(3));
    }

    // ---- the guarantees

    void written(SimulatedMember author, String environment, Generation generation) {
        order.put(author.records.get(author.name + environment), numbers++);
        observer.written(environment, generation);
        Generation before = latest.put(generation.id(), generation);
        if (generation.intent().kind() == Intent.Kind.DEPLOY
                && generation.phase() == Progress.Phase.COMPLETE
                && generation.progress().turn().step() > 0) {
            String version = generation.intent().desired().version();
            assertThat(version).as("a stable version").matches("(good|late).*").isIn(tested);
            assertThat(100
                            * (int) generation.progress().targets().missed().values().stream()
                                    .filter(missed -> missed == 0)
                                    .count())
                    .as("100 times the targets that confirmed %s after %s", version, before)
                    .isGreaterThanOrEqualTo(
                            generation.intent().strategy().gate().minReachable()
                                    * generation.progress().targets().knownCount());
        }
        reachedBy(author).forEach(member -> after(1000, () -> pull(member)));
    }

    void ledgerChanged(SimulatedMember member) {
        Generation head = member.ledger.head().orElse(null);
        for (Generation one : member.ledger.generations()) {
            if (one.intent().kind() != Intent.Kind.DEPLOY
                    && issued.get(one.id()).known().find(head.id()).isPresent()) {
                throw new AssertionError(head + " has returned after " + one);
            }
        }
    }

    void activating(SimulatedMember member, Generation head) {
        Strategy strategy = head.intent().strategy();
        if (!member.inWave.isEmpty()) {
            observer.admitted(member, head);
        }
        if (member.inWave.isEmpty() || strategy.batch() == 0 || resumed.contains(head.id())) {
            return;
        }
        List<String> givenUp = latest.get(head.id()).progress().failures().stream()
                .map(Failure::member)
                .toList();
        assertThat(members.stream()
                        .filter(other -> other.inWave.equals(member.inWave)
                                && other.isSelectedBy(head.selector())
                                && !givenUp.contains(other.name))
                        .map(other -> other.name))
                .as("the members in a wave of %s", strategy)
                .hasSizeLessThanOrEqualTo(Math.max(strategy.canary(), strategy.waveSize(members.size())));
    }

    /** Returns whether a version is deployed. */
    boolean assertConverged() {
        Ledger ledger = members.get(0).ledger;
        Generation head = ledger.head().orElse(null);
        if (head == null) {
            return false;
        }
        assertThat(head.phase().isFinal()).as("%s has ended", head).isTrue();
        assertThat(ledger.generations()).as("the history").hasSize(Math.min(issued.size(), Ledger.GENERATIONS_MAX));
        Issued winner = issued.get(head.id());
        for (Issued other : issued.values()) {
            boolean isUndone = winner.cutOff()
                    && head.intent().kind() == Intent.Kind.DEPLOY
                    && other.generation().intent().kind() != Intent.Kind.DEPLOY
                    && other.nanos() > winner.nanos()
                    && winner.known()
                            .head()
                            .flatMap(base -> other.known().find(base.id()))
                            .isPresent();
            assertThat(isUndone).as("%s undoes %s", winner, other).isFalse();
        }
        for (SimulatedMember member : members) {
            assertThat(member.ledger.head().map(Generation::token)).contains(head.token());
            if (head.intent().removes()) {
                assertThat(member.installed).isEmpty();
            } else if (member.matches && head.lastStable().isPresent()) {
                Report report = member.follower.report(member.now());
                assertThat(report.state())
                        .as("%s: %s of %s", member.name, report, head)
                        .isEqualTo(Report.State.CURRENT);
                assertThat(member.current).isEqualTo(head.lastStable().get().version());
            }
        }
        return head.lastStable().isPresent();
    }
}
