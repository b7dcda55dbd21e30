package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.cluster.Build;
import dev.banyan.bench.chaos.cluster.Testbed;
import dev.banyan.bench.chaos.history.FaultKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The input of a {@link ChaosRun}, which {@link ChaosBench} passes to the worker process.
 *
 * @param unavailable the kinds of fault that cannot be injected on this machine, each with the reason
 * @param build the build with which the nodes start
 * @param upgrade the build to which the nodes are upgraded during the run; null if there is no upgrade
 * @param directory the path of the run's working directory, which receives the history and the logs
 * @param commandLine the command that started the run, shown in the HTML report
 */
record Assignment(
        ChaosOptions options,
        Testbed testbed,
        Map<FaultKind, String> unavailable,
        Build build,
        @Nullable Build upgrade,
        String directory,
        String commandLine) {}
