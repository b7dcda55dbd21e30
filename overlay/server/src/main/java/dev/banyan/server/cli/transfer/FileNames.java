package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.UsageException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates the file names that users give. */
public final class FileNames {

    private FileNames() {}

    /** If this system or its locale cannot store a name or a '/'-separated path, returns the reason and the remedy. */
    public static Optional<String> violation(String text) {
        return Stream.of(text.split("/", -1))
                .filter(name -> !name.equals(".") && !name.equals(".."))
                .flatMap(name -> NameRules.current().violation(name).stream())
                .findFirst();
    }

    /** Returns {@code target}, or throws if writing it would replace a file whose name differs only in case or Unicode normalization. */
    public static Path requireNoNameClash(Path target) {
        try {
            Optional<Path> other = NameRules.findAlias(target.toAbsolutePath().normalize());
            if (other.isPresent()) {
                throw new CommandFailedException(
                        "cannot write " + target + ": the file system treats it as " + other.get()
                                + ", which would be replaced; move that file, or choose another name or directory");
            }
            return target;
        } catch (IOException e) {
            throw new CommandFailedException("cannot list the directory of " + target + ": " + e, e);
        }
    }

    /** Returns whether the text is a file name without a path, and this system can store it. */
    public static boolean isValid(String text) {
        if (violation(text).isPresent()) {
            return false;
        }
        try {
            Path path = Path.of(text).normalize();
            return !text.isBlank()
                    && !text.equals("..")
                    && path.getNameCount() == 1
                    && path.equals(path.getFileName())
                    && path.toString().equals(text);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Throws {@link UsageException} unless the value of an option is absent or {@linkplain #isValid valid}. */
    static void requireValid(String option, @Nullable String name) {
        if (name != null && !isValid(name)) {
            throw new UsageException(violation(name)
                    .map(rule -> option + ": " + rule)
                    .orElse(option + " must be a file name without a path, was '" + name + "'"));
        }
    }
}
