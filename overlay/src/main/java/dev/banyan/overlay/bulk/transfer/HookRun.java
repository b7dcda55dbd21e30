package dev.banyan.overlay.bulk.transfer;

import java.util.ArrayList;
import java.util.List;

/**
 * What became of the hook at a member that has the file: the program that its operator has run for what arrives.
 *
 * @param over whether it has ended, or will not run
 * @param exitCode of the program; -1 as long as there is none, and if there will be none
 * @param output its last lines, and behind them why there is no exit code; at most {@value #LINES_MAX} lines and about {@value #CHARS_MAX}
 *     characters in all
 */
public record HookRun(boolean over, int exitCode, List<String> output) {
    /** Most lines of the output that travel. */
    public static final int LINES_MAX = 5;
    /** Characters of the output that travel. */
    public static final int CHARS_MAX = 400;
    /** It runs, or waits for its turn. */
    public static final HookRun UNDER_WAY = new HookRun(false, -1, List.of());

    public HookRun {
        output = UntrustedText.lastLines(output, LINES_MAX, CHARS_MAX);
    }

    /** The program has ended by itself. */
    public static HookRun ended(int exitCode, List<String> output) {
        return new HookRun(true, exitCode, output);
    }

    /**
     * It has not worked, and there is no exit code.
     *
     * @param output of the program, if it has run
     */
    public static HookRun failed(String why, List<String> output) {
        List<String> lines = new ArrayList<>(output);
        lines.add(why);
        return new HookRun(true, -1, lines);
    }

    /** Whether the program has ended well. */
    public boolean worked() {
        return over && exitCode == 0;
    }
}
