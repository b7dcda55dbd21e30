package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that the hooks and the health check are executable, without starting them. */
public final class HookProgramValidator {

    /** Linux reads at most this many bytes of a script's first line. */
    private static final int FIRST_LINE_MAX = 255;

    private HookProgramValidator() {}

    /**
     * Throws a configuration error if one of the configured programs cannot be started.
     *
     * @param receive the section {@code banyan.receive}; the error names the offending key in it
     */
    public static void requireExecutable(Section receive) {
        Stream.concat(Stream.of("hook", "health-check"), HookSettings.LIFECYCLE_HOOK_KEYS.stream())
                .forEach(key -> requireExecutable(receive, key, HookSettings.command(receive, key)));
    }

    private static void requireExecutable(Section receive, String key, List<String> command) {
        if (!command.isEmpty()) {
            String name = command.getFirst();
            whyNotExecutable(name).ifPresent(reason -> {
                throw receive.unavailable(
                        key, "must begin with a program that this user can execute, was '" + name + "': " + reason);
            });
        }
    }

    private static Optional<String> whyNotExecutable(String name) {
        try {
            Optional<Path> found = Programs.find(name);
            if (found.isEmpty() && !Programs.isPath(name)) {
                return Optional.of("not found on PATH; use an absolute path");
            }
            return whyNotExecutable(found.orElse(Path.of(name)));
        } catch (InvalidPathException e) {
            return Optional.of("it is not a valid path");
        }
    }

    private static Optional<String> whyNotExecutable(Path program) {
        if (!Files.isRegularFile(program)) {
            return Optional.of(Files.exists(program) ? "it is not a regular file" : "no such file");
        }
        if (!Files.isExecutable(program)) {
            return Optional.of("it is not executable; run chmod +x on it");
        }
        return interpreter(program)
                .filter(interpreter -> !Files.isExecutable(Path.of(interpreter)))
                .map(interpreter -> "its first line names the interpreter '"
                        + interpreter.replace("\r", "\\r") + "', which does not exist or is not executable"
                        + (interpreter.endsWith("\r") ? "; save it with Unix line endings" : ""));
    }

    /** The interpreter of a script. Empty for an unreadable file, which may still be executable. */
    private static Optional<String> interpreter(Path program) {
        try (InputStream in = Files.newInputStream(program)) {
            String head = new String(in.readNBytes(FIRST_LINE_MAX), StandardCharsets.ISO_8859_1);
            return Optional.of(head)
                    .filter(text -> text.startsWith("#!"))
                    .map(text -> text.substring(2).stripLeading().split("[ \t\n]", 2)[0])
                    .filter(name -> !name.isEmpty());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
