package dev.banyan.server.admin.request;

import dev.banyan.overlay.DeployHook;
import dev.banyan.overlay.DeployOptions;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The request fields for a deployment's hooks and container images. An absent field keeps the previous value; an empty list clears it. */
public record ApplicationFields(Optional<List<Hook>> hooks, Optional<List<String>> images) {
    /**
     * One hook.
     *
     * @param name a {@link DeployHook#key}
     * @param command the program and its arguments
     */
    public record Hook(String name, List<String> command) {}

    static ApplicationFields of(DeployOptions options) {
        return new ApplicationFields(
                options.hooks()
                        .map(all -> all.entrySet().stream()
                                .map(hook -> new Hook(hook.getKey().key(), hook.getValue()))
                                .toList()),
                options.images());
    }

    /** Throws {@link IllegalArgumentException} for an invalid value. */
    DeployOptions applyTo(DeployOptions options) {
        DeployOptions withHooks = hooks.map(ApplicationFields::commandsByHook)
                .map(options::withHooks)
                .orElse(options);
        return images.map(withHooks::withImages).orElse(withHooks);
    }

    private static Map<DeployHook, List<String>> commandsByHook(List<Hook> hooks) {
        Map<DeployHook, List<String>> commands = new EnumMap<>(DeployHook.class);
        for (Hook hook : hooks) {
            if (commands.put(DeployHook.ofKey(hook.name()), hook.command()) != null) {
                throw new IllegalArgumentException("the hook " + hook.name() + " is listed twice; send one command");
            }
        }
        return commands;
    }
}
