package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.HookLine;
import java.util.List;

/** Formats the state of a member's hook. */
final class HookText {
    private HookText() {}

    /** As in {@code succeeded}, {@code running} or {@code exit code 1: no such service}. */
    static String of(HookLine hook) {
        List<String> output = hook.output();
        String last = output.isEmpty() ? "" : output.get(output.size() - 1);
        return switch (hook.state()) {
            case "RUNNING" -> "running";
            case "WORKED" -> "succeeded";
            default ->
                hook.exitCode() == null ? last : "exit code " + hook.exitCode() + (last.isEmpty() ? "" : ": " + last);
        };
    }
}
