package dev.banyan.bench.live.node;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.live.Summary;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The mean cost of a command.
 *
 * @param wallMillis from the command's start to its exit
 * @param cpuMillis including its child processes
 */
public record CommandCost(double wallMillis, double cpuMillis) {
    private static final int DIGITS = 1;
    /** Repeats a command. Java cannot read the CPU time of a process that has exited, so the shell's {@code times} reports it. */
    private static final String REPEAT_SCRIPT =
            "n=$1; shift; while [ \"$n\" -gt 0 ]; do \"$@\" >/dev/null || exit 1; n=$((n - 1)); done; times";

    private static final Pattern TIME = Pattern.compile("(\\d+)m(\\d+[.,]\\d+)s");

    /**
     * Runs a command once to warm the page cache, and then measures the given number of runs.
     *
     * @throws BenchException if it fails
     */
    static CommandCost of(int runCount, List<String> command) {
        run(1, command);
        long begin = System.nanoTime();
        String output = run(runCount, command);
        double millis = (System.nanoTime() - begin) / 1e6;
        return new CommandCost(
                Summary.round(millis / runCount, DIGITS),
                Summary.round(childrenCpuSeconds(output) * 1e3 / runCount, DIGITS));
    }

    private static String run(int runCount, List<String> command) {
        return Shell.run("sh", "-c", REPEAT_SCRIPT, "sh", runCount, command);
    }

    /** Parses the output of {@code times}: the shell's own user and system time, then those of its children. */
    static double childrenCpuSeconds(String output) {
        List<MatchResult> all = TIME.matcher(output).results().toList();
        if (all.size() < 4) {
            throw new BenchException("the shell reported no CPU times: " + output.strip());
        }
        return seconds(all.get(all.size() - 2)) + seconds(all.getLast());
    }

    private static double seconds(MatchResult time) {
        return 60 * Double.parseDouble(time.group(1))
                + Double.parseDouble(time.group(2).replace(',', '.'));
    }
}
