package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.base.text.ProgramOutput;
import dev.banyan.server.admin.json.HookLine;

/** Formats the state of a hook: the program that a member runs for a received file. */
final class HookText {
    private HookText() {}

    /** Formats the state, as in {@code succeeded}, {@code running} or {@code exit code 1: no such service}. */
    static String of(HookLine hook) {
        return switch (hook.state()) {
            case "RUNNING" -> "running";
            case "WORKED" -> "succeeded";
            default ->
                hook.exitCode() == null
                        ? ProgramOutput.inOneLine(hook.output())
                        : ProgramOutput.appendTo("exit code " + hook.exitCode(), hook.output());
        };
    }
}
