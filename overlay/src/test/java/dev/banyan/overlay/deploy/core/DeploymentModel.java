package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Says what each member may run at any time, and must run in the end. It uses no type of the product: it knows the commands, the outcomes and selectors
 * that the operator is shown, and the {@link Machine}s. The message of a violation begins with its kind.
 */
final class DeploymentModel {
    /** The time that a record or a survey may be on its way. */
    private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** An outage of this length exceeds the threshold of failed checks. */
    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(6);

    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The arguments of a deployment. */
    record Order(String id, String version, String selector, int maxFailures, Duration bake) {}

    private static final class Rollout {
        final Order order;
        final long startNanos;
        final Map<Machine, Long> switchNanos = new LinkedHashMap<>();
        final Set<Machine> failed = new LinkedHashSet<>();
        int migrationsLeft = 1;
        boolean migrated;

        Rollout(Order order, long startNanos) {
            this.startNanos = startNanos;
            this.order = order;
        }
    }

    /** The model's knowledge of a member. */
    private static final class Member {
        /** For each version, the uptime at which it was last permitted. */
        final Map<String, Long> permitted = new TreeMap<>();

        /** The environments that have given it each version. */
        final Map<String, Set<Environment>> received = new TreeMap<>();

        /** The environments whose stable version it already ran when they selected it, so that it did not switch. */
        final Map<String, Set<Environment>> confirmed = new TreeMap<>();

        final Map<String, Environment> offered = new TreeMap<>();

        /** The last environment that has selected it alone. */
        Optional<Environment> followed = Optional.empty();

        long uptimeNanos;
        List<String> labelsAtSwitch = List.of();
    }

    /** One environment, and the commands that name it. */
    final class Environment {
        final ModelHistory history = new ModelHistory(machines);

        /** The versions that an abort or a rollback has taken from members. */
        private final Map<Machine, Set<String>> withdrawn = new LinkedHashMap<>();

        /** The members that it has selected while they ran some version. */
        private final Set<Machine> adopted = new LinkedHashSet<>();

        /** The open rollout, after those that it has superseded. */
        private final List<Rollout> unfinished = new ArrayList<>();

        /** The current selector and, during a rollout, the one that an abort restores. */
        private List<String> selectors = List.of();

        private boolean reverted;
        private boolean everReverted;
        private long endedNanos;

        private Optional<Rollout> open() {
            return unfinished.isEmpty() ? Optional.empty() : Optional.of(unfinished.get(unfinished.size() - 1));
        }

        boolean isRollingOut() {
            return !unfinished.isEmpty();
        }

        private boolean claims(Machine member) {
            return selectors.stream().anyMatch(selector -> Machine.selects(selector, member.labels));
        }

        private boolean selectsAlone(Machine member) {
            return !selectors.isEmpty() && Machine.selects(selectors.get(0), member.labels) && !isElsewhere(member);
        }

        private boolean isElsewhere(Machine member) {
            return environments.values().stream().anyMatch(other -> other != this && other.claims(member));
        }

        private boolean gave(Machine member) {
            return of(member).received.getOrDefault(member.current, Set.of()).contains(this);
        }

        void started(Order order, String selectorAfterAbort) {
            Rollout rollout = new Rollout(order, nowNanos);
            rollout.migrated = !migrates;
            rollouts.put(order.id(), rollout);
            unfinished.add(rollout);
            selectors = List.of(order.selector(), selectorAfterAbort);
            reverted = false;
        }

        void promoted(String version) {
            List<String> tested = history.versions();
            require(
                    !isRollingOut() && (reverted ? tested.contains(version) : tested.indexOf(version) == 0),
                    "wrong version: %s is promoted",
                    version);
        }

        /** A resumption after a failure forgives the members that have failed. */
        void resumed(boolean afterFailure, boolean retriesMigration, boolean skipsMigration) {
            Rollout rollout = open().orElseThrow();
            if (afterFailure || retriesMigration) {
                rollout.failed.clear();
                rollout.switchNanos.clear();
            }
            rollout.migrationsLeft += retriesMigration ? 1 : 0;
            rollout.migrated |= skipsMigration;
        }

        void succeeded() {
            Rollout rollout = open().orElseThrow();
            Order order = rollout.order;
            List<Machine> failed = new ArrayList<>();
            for (Machine member : machines) {
                Long switched = rollout.switchNanos.get(member);
                boolean isFine = member.up
                        ? member.current.equals(order.version()) && nowNanos - OUTAGE_NANOS < member.outageNanos
                        : switched == null;
                long joinedNanos = Math.max(member.disturbedNanos, otherEndedNanos());
                // A latecomer does not restart the bake time.
                boolean isBaked = switched == null
                        || joinedNanos >= rollout.startNanos - LAG_NANOS
                        || nowNanos - switched >= order.bake().toNanos();
                if (selectsAlone(member)
                        && nowNanos - joinedNanos > LAG_NANOS
                        && (!isFine || !isBaked || rollout.failed.contains(member))) {
                    failed.add(member);
                }
            }
            require(failed.size() <= order.maxFailures(), "false success: %s despite %s", order, failed);
            history.succeeded(order.version(), order.selector());
            selectors = List.of(order.selector());
            unfinished.clear();
            endedNanos = nowNanos;
        }

        private long otherEndedNanos() {
            return environments.values().stream()
                    .filter(other -> other != this)
                    .mapToLong(other -> other.endedNanos)
                    .max()
                    .orElse(0);
        }

        void repaired() {
            endedNanos = nowNanos;
        }

        void aborted(String selector) {
            revert(selector, () -> {});
        }

        void rolledBackTo(String version, Optional<String> where, String shownScope, String selector) {
            revert(selector, () -> history.returnTo(version, where.orElse(shownScope)));
        }

        /** @param continues whether the command said that it continues the last rollback */
        void rolledBack(Optional<String> where, boolean continues, boolean isRepeated, String selector) {
            if (isRollingOut()) {
                aborted(selector);
            } else if (continues) {
                require(reverted && !isQuiet(), "rollback without effect: the last one has finished");
                aborted(selector);
            } else {
                List<Machine> late = reverted && isRepeated ? late() : List.of();
                require(late.isEmpty(), "rolled back twice: %s had not returned", late);
                revert(selector, () -> history.undo(where.orElse(selectors.get(0))));
            }
        }

        /** A rollback without options has been refused. */
        void rollbackRefused() {
            boolean isPossible = !reverted
                    && machines.stream()
                            .anyMatch(member -> selectsAlone(member)
                                    && history.snapshot(member).stream()
                                                    .map(Machine::bytesOf)
                                                    .distinct()
                                                    .count()
                                            > 1);
            require(!isRollingOut() && !isPossible, "rollback refused: there is a deployment to undo");
        }

        private void revert(String selector, Runnable change) {
            for (Machine member : machines) {
                Set<String> versions = withdrawn.computeIfAbsent(member, any -> new TreeSet<>());
                versions.addAll(history.snapshot(member));
                unfinished.forEach(rollout -> versions.add(rollout.order.version()));
            }
            change.run();
            withdrawn.forEach((member, versions) -> history.snapshot(member).forEach(versions::remove));
            unfinished.clear();
            selectors = List.of(selector);
            reverted = true;
            everReverted = true;
            endedNanos = nowNanos;
        }

        private boolean isQuiet() {
            return nowNanos - endedNanos > QUIET_NANOS
                    && machines.stream().anyMatch(this::selectsAlone)
                    && machines.stream()
                            .allMatch(member -> member.up
                                    && nowNanos - QUIET_NANOS > Math.max(member.busyNanos, member.disturbedNanos)
                                    && (member.current.isEmpty()
                                            || (member.outageNanos > nowNanos
                                                    && !member.drained
                                                    && !member.failedSinceDrain))
                                    && (member.current.equals(history.stable(member))
                                            || !(gave(member) || claims(member))));
        }

        /** The responding members that have yet to leave a withdrawn version. */
        List<Machine> late() {
            return machines.stream()
                    .filter(member -> member.up
                            && of(member)
                                    .received
                                    .getOrDefault(member.current, Set.of())
                                    .equals(Set.of(this))
                            && of(member).labelsAtSwitch.equals(member.labels)
                            && withdrawn.getOrDefault(member, Set.of()).contains(member.current)
                            && !history.snapshot(member).contains(member.current)
                            && !history.stable(member).isEmpty()
                            && !isElsewhere(member))
                    .map(Machine.class::cast)
                    .toList();
        }

        private void observe(Machine member, Member known) {
            boolean isSelected = selectsAlone(member);
            Rollout rollout = open().orElse(null);
            if (rollout != null && !isSelected) {
                rollout.switchNanos.remove(member);
                rollout.failed.remove(member);
            } else if (rollout != null) {
                withdrawn.getOrDefault(member, new TreeSet<>()).remove(rollout.order.version());
                if (rollout.migrated) {
                    permit(known, rollout.order.version());
                }
                if (rollout.switchNanos.containsKey(member)
                        && member.up
                        && member.served
                        && nowNanos - OUTAGE_NANOS - LAG_NANOS > Math.max(member.outageNanos, member.disturbedNanos)) {
                    rollout.failed.add(member);
                }
            }
            if (isSelected && !member.current.isEmpty()) {
                adopted.add(member);
                if (member.current.equals(history.stable(member))) {
                    known.confirmed
                            .computeIfAbsent(member.current, any -> new LinkedHashSet<>())
                            .add(this);
                }
            }
            known.followed = isSelected ? Optional.of(this) : known.followed;
            // The member need not have switched for the withdrawn deployment, if it already ran that version.
            boolean isUndone = known.followed.equals(Optional.of(this))
                    && withdrawn.getOrDefault(member, Set.of()).contains(member.current);
            if (isSelected
                    || isUndone
                    || (everReverted
                            && (gave(member)
                                    || ((adopted.contains(member) || claims(member)) && !isElsewhere(member))))) {
                String stable = history.stable(member);
                if (!stable.isEmpty()) {
                    permit(known, stable);
                } else if (gave(member)) {
                    known.received.forEach((version, givers) -> {
                        if (!givers.equals(Set.of(this))
                                || !Set.of(this).containsAll(known.confirmed.getOrDefault(version, Set.of()))) {
                            permit(known, version);
                        }
                    });
                }
            }
        }

        private void permit(Member known, String version) {
            known.permitted.put(version, known.uptimeNanos);
            known.offered.put(version, this);
        }
    }

    private final List<? extends Machine> machines;
    private final boolean migrates;
    private final Map<String, Environment> environments = new TreeMap<>();
    private final Map<String, Rollout> rollouts = new TreeMap<>();
    private final Map<Machine, Member> members = new LinkedHashMap<>();
    private long nowNanos;

    DeploymentModel(List<? extends Machine> machines, boolean migrates) {
        this.machines = machines;
        this.migrates = migrates;
    }

    Environment in(String environment) {
        return environments.computeIfAbsent(environment, any -> new Environment());
    }

    private Member of(Machine member) {
        return members.computeIfAbsent(member, any -> new Member());
    }

    /** Must precede every command, fault, outcome and switch. */
    void advanceTo(long nanos) {
        long elapsedNanos = nanos - nowNanos;
        nowNanos = nanos;
        for (Machine member : machines) {
            Member known = of(member);
            known.uptimeNanos += member.up ? elapsedNanos : 0;
            environments.values().forEach(environment -> environment.observe(member, known));
        }
    }

    void switching(Machine member, String version) {
        Member known = of(member);
        Long permitted = known.permitted.get(version);
        require(
                permitted != null && known.uptimeNanos - permitted <= LAG_NANOS,
                "wrong version: %s switches to %s",
                member,
                version);
        known.labelsAtSwitch = member.labels;
        Environment giver = Objects.requireNonNull(known.offered.get(version));
        known.received.computeIfAbsent(version, any -> new LinkedHashSet<>()).add(giver);
        giver.open()
                .filter(rollout -> rollout.order.version().equals(version)
                        && !giver.history.stable(member).equals(version))
                .ifPresent(rollout -> rollout.switchNanos.put(member, nowNanos));
    }

    void migrating(String id) {
        Rollout rollout = Objects.requireNonNull(rollouts.get(id));
        rollout.migrationsLeft--;
        require(rollout.migrationsLeft >= 0, "repeated migration: %s", rollout.order);
    }

    void migrated(String id) {
        Objects.requireNonNull(rollouts.get(id)).migrated = true;
    }

    /** The violations that remain after all faults and rollouts have ended. */
    List<String> unsettled() {
        List<String> faults = new ArrayList<>();
        for (Environment environment : environments.values()) {
            environment.late().forEach(member -> faults.add("not rolled back: " + member));
            for (Machine member : machines) {
                String stable = environment.history.stable(member);
                if (environment.selectsAlone(member) && !stable.isEmpty()) {
                    if (!member.current.equals(stable)) {
                        faults.add("not converged: " + member + " must run " + stable);
                    } else if (member.drained) {
                        faults.add("left drained: " + member);
                    }
                }
            }
        }
        machines.stream()
                .filter(member -> member.drained && member.current.startsWith("good") && !member.failedSinceDrain)
                .forEach(member -> faults.add("left drained: " + member));
        return faults;
    }

    private static void require(boolean condition, String violation, Object... values) {
        assertThat(condition).withFailMessage(violation, values).isTrue();
    }
}
