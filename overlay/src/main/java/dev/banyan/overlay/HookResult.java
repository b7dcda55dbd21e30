package dev.banyan.overlay;

import java.util.List;
import java.util.OptionalInt;

/**
 * The result of one member's hook: the program that runs after a file or directory has arrived
 * ({@code banyan.receive.hook}).
 *
 * @param exitCode the program's exit code; empty while it is running, or if it was killed or never started
 * @param output the last lines of its output; if it ended without an exit code, the last line gives the reason
 */
public record HookResult(State state, OptionalInt exitCode, List<String> output) {
    public HookResult {
        output = List.copyOf(output);
    }

    /** The states of a hook. */
    public enum State {
        /** The hook is running or queued. If the transfer has already ended, the outcome will not be reported. */
        RUNNING,
        /** The hook succeeded: it exited with code 0. */
        WORKED,
        /** The hook exited with another code, timed out or could not be started, or the transfer's source is not permitted to start it. */
        FAILED
    }
}
