package dev.banyan.overlay.files.hook;

import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.List;

/**
 * The settings in {@code banyan.receive} for the hook, the program that runs after content has been received.
 *
 * @param command program and arguments; empty for none
 * @param from names of the nodes whose files start the hook
 * @param timeout the time limit of one run
 */
public record HookSettings(List<String> command, List<String> from, Duration timeout) {
    /** The keys of the hooks that only deployments run. A configuration is allowed to omit these keys. */
    static final List<String> LIFECYCLE_HOOK_KEYS = List.of("before-rollout", "before-switch", "after-healthy");

    public HookSettings {
        command = List.copyOf(command);
        from = List.copyOf(from);
    }

    public static HookSettings from(Section receive) {
        List<String> command = command(receive, "hook");
        List<String> from = receive.texts("hook-from");
        for (String name : from) {
            if (!Names.NODE.matcher(name).matches()) {
                throw receive.invalid(
                        "hook-from", "must list node names, such as [\"build-1\"], but contains '" + name + "'");
            }
        }
        return new HookSettings(command, from, receive.positiveDuration("hook-timeout"));
    }

    /** Whether transfers from the node {@code source} start the hook. */
    public boolean isEnabledFor(String source) {
        return !command.isEmpty() && from.contains(source);
    }

    /** Whether any source can start the hook. */
    public boolean isUsed() {
        return !command.isEmpty() && !from.isEmpty();
    }

    /** Reads a program and its arguments; empty for none. */
    public static List<String> command(Section receive, String key) {
        List<String> command = LIFECYCLE_HOOK_KEYS.contains(key) ? receive.texts(key, List.of()) : receive.texts(key);
        if (!command.isEmpty() && command.getFirst().isBlank()) {
            throw receive.invalid(
                    key, "must begin with a program, such as [\"/usr/local/bin/deploy\"], was " + command);
        }
        return command;
    }
}
