package dev.banyan.server.admin.request;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.tree.config.BitRate;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Parses values that occur in several bodies or query parameters. Invalid ones cause a {@link BadRequestException}. */
public final class RequestValues {
    /** The name of the field or parameter that holds a label selector. */
    public static final String WHERE = "where";

    private RequestValues() {}

    /** Parses the value of {@link #WHERE}. */
    public static Selector selector(String text) {
        return BadRequestException.validating("'" + WHERE + "': ", () -> Selector.parse(text));
    }

    /** Returns the names of recipients after validating them. */
    public static List<String> requireNonBlankNames(List<String> names) {
        if (names.stream().anyMatch(String::isBlank)) {
            throw new BadRequestException("'to' contains an empty name: " + names);
        }
        return names;
    }

    /** Parses a rate limit, and returns it in bits per second. */
    public static long parseRate(String field, String text) {
        return BadRequestException.validating(
                "'" + field + "' is not a valid limit: ",
                () -> SendOptions.requireLimit(BitRate.parse(text).bitsPerSecond()));
    }

    static Path absolutePath(String text) {
        Path path;
        try {
            path = Path.of(text);
        } catch (InvalidPathException e) {
            throw new BadRequestException(
                    "'file' is not a path: " + e.getReason() + ": " + BadRequestException.quoted(text));
        }
        if (!path.isAbsolute()) {
            throw new BadRequestException(
                    "'file' must be an absolute path on the node, was " + BadRequestException.quoted(text));
        }
        for (Path element : path) {
            if (element.toString().equals("..")) {
                throw new BadRequestException("'file' must not contain '..', was " + BadRequestException.quoted(text));
            }
        }
        return path;
    }

    /** Returns the value if {@code used}, and otherwise empty, so that the field is omitted from the JSON. */
    static <T> Optional<T> onlyIf(boolean used, T value) {
        return used ? Optional.of(value) : Optional.empty();
    }
}
