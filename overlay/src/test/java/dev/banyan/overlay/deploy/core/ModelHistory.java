package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The stable versions of one environment of {@link DeploymentModel}. A selector is the set of all label combinations that it matches. */
final class ModelHistory {
    private static final List<List<String>> COMBINATIONS = Stream.of("test", "live", "none")
            .flatMap(stage -> Stream.of("a", "b", "c", "none").map(zone -> List.of("stage=" + stage, "zone=" + zone)))
            .toList();

    /** A successful deployment, and the combinations from which no rollback has withdrawn it. */
    private record Success(String version, List<List<String>> selected, List<List<String>> snapshot) {
        Success(String version, List<List<String>> selected) {
            this(version, selected, new ArrayList<>(selected));
        }
    }

    /** The newest first. */
    private final List<Success> successes = new ArrayList<>();

    private final List<? extends Machine> machines;

    ModelHistory(List<? extends Machine> machines) {
        this.machines = machines;
    }

    private static List<List<String>> within(String selector, List<List<String>> combinations) {
        return combinations.stream()
                .filter(labels -> Machine.selects(selector, labels))
                .toList();
    }

    void succeeded(String version, String selector) {
        successes.add(0, new Success(version, within(selector, COMBINATIONS)));
    }

    List<String> versions() {
        return successes.stream().map(Success::version).toList();
    }

    /** The versions that were deployed to a member's labels and not withdrawn, the newest first. */
    List<String> snapshot(Machine member) {
        return successes.stream()
                .filter(one -> one.snapshot.contains(member.labels))
                .map(Success::version)
                .toList();
    }

    /** Empty if the member has no stable version. */
    String stable(Machine member) {
        for (Success one : successes) {
            if (one.snapshot.contains(member.labels)) {
                return one.version;
            }
        }
        return "";
    }

    private boolean reaches(List<List<String>> combinations, String scope) {
        return combinations.containsAll(within(scope, COMBINATIONS))
                || machines.stream()
                        .anyMatch(member -> within(scope, combinations).contains(member.labels));
    }

    /** Withdraws the last deployment within a scope, and its bytes back to the last other version that all those members had. */
    void undo(String scope) {
        Success last = successes.stream()
                .filter(one -> reaches(one.snapshot, scope))
                .findFirst()
                .orElseThrow(() -> new AssertionError("wrong version: there is nothing to roll back for " + scope));
        List<List<String>> members = within(scope, last.selected);
        for (Success one : successes) {
            if (Machine.bytesOf(one.version).equals(Machine.bytesOf(last.version))) {
                one.snapshot.removeAll(members);
            } else if (one.snapshot.containsAll(members)) {
                return;
            }
        }
    }

    /** Makes a version stable again wherever it was deployed within a scope. */
    void returnTo(String version, String scope) {
        for (Success old : List.copyOf(successes)) {
            if (old.version.equals(version) && !within(scope, old.selected).isEmpty()) {
                List<List<String>> members = within(scope, old.selected);
                List<Success> later = successes.stream()
                        .takeWhile(one -> !one.version.equals(version) || !one.snapshot.containsAll(members))
                        .toList();
                if (later.size() == successes.size()) {
                    successes.add(0, new Success(version, members));
                } else {
                    later.stream()
                            .filter(one -> !one.version.equals(version))
                            .forEach(one -> one.snapshot.removeAll(members));
                }
            }
        }
    }
}
