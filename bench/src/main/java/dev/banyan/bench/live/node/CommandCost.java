package dev.banyan.bench.live.node;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Shell;
import dev.banyan.bench.live.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What a command takes, on average.
 *
 * @param wallMillis from its start to its end
 * @param cpuMillis processor time of it and all it runs
 */
public record CommandCost(double wallMillis, double cpuMillis) {
    private static final int DIGITS = 1;
    /** The shell tells the processor time of what it ran: no process can ask for that of one that has ended. */
    private static final String REPEAT =
            "n=$1; shift; while [ \"$n\" -gt 0 ]; do \"$@\" >/dev/null || exit 1; n=$((n - 1)); done; times";

    private static final Pattern TIME = Pattern.compile("(\\d+)m(\\d+[.,]\\d+)s");

    /**
     * Runs a command, first once so that its files are in memory, then as often as told.
     *
     * @throws BenchException if it fails
     */
    static CommandCost of(int times, List<String> command) {
        run(1, command);
        long begin = System.nanoTime();
        String told = run(times, command);
        double millis = (System.nanoTime() - begin) / 1e6;
        return new CommandCost(
                Summary.round(millis / times, DIGITS), Summary.round(childrenSeconds(told) * 1e3 / times, DIGITS));
    }

    private static String run(int times, List<String> command) {
        List<String> words = new ArrayList<>(List.of("sh", "-c", REPEAT, "sh", Integer.toString(times)));
        words.addAll(command);
        return Shell.run(words.toArray(String[]::new));
    }

    /** @param told by {@code times}: user and system time of the shell, then of what it ran */
    static double childrenSeconds(String told) {
        List<MatchResult> all = TIME.matcher(told).results().toList();
        if (all.size() < 4) {
            throw new BenchException("the shell reported no CPU times: " + told.strip());
        }
        return seconds(all.get(all.size() - 2)) + seconds(all.get(all.size() - 1));
    }

    private static double seconds(MatchResult time) {
        return 60 * Double.parseDouble(time.group(1))
                + Double.parseDouble(time.group(2).replace(',', '.'));
    }
}
