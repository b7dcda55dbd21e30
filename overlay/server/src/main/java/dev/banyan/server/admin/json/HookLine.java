package dev.banyan.server.admin.json;

import dev.banyan.overlay.HookResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member's hook, the command that runs after a file has been received ({@code banyan.receive.hook}).
 *
 * @param state RUNNING, WORKED (the hook succeeded) or FAILED
 * @param exitCode null while the hook runs, and if it was killed or could not start
 * @param output the last lines that the hook printed; without an exit code, the last line gives the cause
 */
public record HookLine(String state, @Nullable Integer exitCode, List<String> output) {
    public HookLine {
        output = List.copyOf(output);
    }

    public static HookLine of(HookResult hook) {
        return new HookLine(
                hook.state().name(),
                hook.exitCode().isPresent() ? hook.exitCode().getAsInt() : null,
                hook.output());
    }
}
