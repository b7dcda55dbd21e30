package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.live.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A build of Banyan.
 *
 * @param launcher the command that runs it
 * @param features those that it has
 * @param detectsNat whether its nodes find out that they are behind NAT, and report it
 */
public record Build(List<String> launcher, Set<Feature> features, boolean detectsNat) {
    /** The first use of a build can create its class archive. */
    private static final Duration HELP_TIMEOUT = Duration.ofMinutes(15);

    /**
     * Finds the features of a build from its help.
     *
     * @throws dev.banyan.bench.live.BenchException if it does not run
     */
    public static Build probe(List<String> launcher) {
        Set<Feature> features = EnumSet.allOf(Feature.class);
        String commands = help(launcher, "--help");
        if (!lists(commands, "join")) {
            features.removeAll(Set.of(Feature.JOIN, Feature.REVOKE));
        }
        if (!lists(commands, "image")) {
            features.removeAll(Set.of(Feature.IMAGE, Feature.PATCH));
        }
        if (!help(launcher, "publish", "--help").contains("--copies")) {
            features.remove(Feature.DURABLE_TOPIC);
        }
        return new Build(launcher, features, help(launcher, "members", "--help").contains("reachability"));
    }

    /** Returns whether the build precedes 0.2.0, which added images, lifecycle hooks, and the guarantees T2 and T3. */
    public boolean legacy() {
        return !features.contains(Feature.IMAGE);
    }

    private static boolean lists(String help, String command) {
        return help.lines().anyMatch(line -> line.startsWith("  " + command + "  "));
    }

    private static String help(List<String> launcher, String... arguments) {
        return Shell.run(HELP_TIMEOUT, command(launcher, List.of(arguments)).toArray(String[]::new));
    }

    /** Returns the command line of one of its commands. */
    List<String> command(List<String> arguments) {
        return command(launcher, arguments);
    }

    private static List<String> command(List<String> launcher, List<String> arguments) {
        List<String> words = new ArrayList<>(launcher);
        words.addAll(arguments);
        return words;
    }
}
