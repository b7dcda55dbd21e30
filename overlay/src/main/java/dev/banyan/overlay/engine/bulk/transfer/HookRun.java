package dev.banyan.overlay.engine.bulk.transfer;

import java.util.ArrayList;
import java.util.List;

/**
 * The status of a member's hook, the program that the member runs for a received file.
 *
 * @param over whether the hook has ended, or will not run
 * @param exitCode the program's exit code; -1 while it runs, or if it produced none; -2 if it was {@link #skipped}
 * @param output the last lines of its output, followed by the reason if there is no exit code; at most {@value
 *     #LINES_MAX} lines and about {@value #CHARS_MAX} characters in all
 */
public record HookRun(boolean over, int exitCode, List<String> output) {
    public static final int LINES_MAX = 5;
    public static final int CHARS_MAX = 400;
    /** The hook is running or queued. */
    public static final HookRun IN_PROGRESS = new HookRun(false, -1, List.of());

    /** The exit code of a skipped hook. It is negative, so older nodes treat it as a failure with no exit code. */
    private static final int SKIPPED = -2;

    public HookRun {
        output = UntrustedText.lastLines(output, LINES_MAX, CHARS_MAX);
    }

    /** Returns the status of a program that has exited by itself. */
    public static HookRun ended(int exitCode, List<String> output) {
        return new HookRun(true, exitCode, output);
    }

    /** Returns the status of a hook that failed without an exit code; {@code output} is empty if it did not start. */
    public static HookRun failed(String why, List<String> output) {
        List<String> lines = new ArrayList<>(output);
        lines.add(why);
        return new HookRun(true, -1, lines);
    }

    /** Returns the status of a hook that was not run, because {@code source} is not allowed to trigger it. */
    public static HookRun skipped(String source) {
        return new HookRun(true, SKIPPED, List.of("not run: banyan.receive.hook-from does not name " + source));
    }

    public boolean wasSkipped() {
        return exitCode == SKIPPED;
    }

    /** Whether the program has exited with code 0. */
    public boolean succeeded() {
        return over && exitCode == 0;
    }
}
