package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.DeployHook;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.deploy.core.Application;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads an {@link Application} (a version's hooks and images) from a record. Throws {@link IllegalArgumentException}
 * for malformed input.
 */
public final class ApplicationCodec {
    /** Marks a version that has an application. It is written in the position where other versions have the digest of their manifest. */
    static final String TAG = "application 1";

    private ApplicationCodec() {}

    /** Reads the fields of {@link Application#write}. Builds {@link DeployOptions} only to check their limits. */
    static Application read(FieldReader in) {
        Map<DeployHook, List<String>> hooks = new EnumMap<>(DeployHook.class);
        in.list(DeployHook.values().length, item -> Map.entry(DeployHook.ofKey(item.text()), command(item)))
                .forEach(hook -> hooks.put(hook.getKey(), hook.getValue()));
        List<Application.Image> images =
                in.list(DeployOptions.IMAGES_MAX, item -> new Application.Image(item.text(), item.text()));
        DeployOptions.defaults()
                .withHooks(hooks)
                .withImages(images.stream().map(Application.Image::toString).toList());
        return new Application(commandsByHookKey(hooks), images);
    }

    /** Reads the words of a command as bytes, because a script may contain line breaks, which {@link FieldReader#text} refuses. */
    private static List<String> command(FieldReader in) {
        return in.list(DeployOptions.HOOK_BYTES_MAX, word -> new String(word.bytes(), StandardCharsets.UTF_8));
    }

    public static SortedMap<String, List<String>> commandsByHookKey(Map<DeployHook, List<String>> hooks) {
        SortedMap<String, List<String>> commands = new TreeMap<>();
        hooks.forEach((hook, command) -> commands.put(hook.key(), command));
        return commands;
    }
}
