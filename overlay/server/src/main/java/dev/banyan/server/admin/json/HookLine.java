package dev.banyan.server.admin.json;

import dev.banyan.overlay.HookResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the hook of a member stands ({@code banyan.receive.hook}).
 *
 * @param state RUNNING, WORKED or FAILED
 * @param exitCode of the program; null as long as it runs, and if it was ended or could not run
 * @param output its last lines; where there is no exit code the last one says why
 */
public record HookLine(String state, @Nullable Integer exitCode, List<String> output) {
    public HookLine {
        output = List.copyOf(output);
    }

    /** As the API tells it. */
    public static HookLine of(HookResult hook) {
        return new HookLine(
                hook.state().name(),
                hook.exitCode().isPresent() ? hook.exitCode().getAsInt() : null,
                hook.output());
    }
}
