package dev.banyan.overlay.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.config.TextFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a HOCON file and the files that it includes, reading each with {@link TextFile}. Typesafe Config's own reader
 * replaces undecodable bytes and treats a bare CR as a space, so in a file with CR line ends, a comment would hide all later settings.
 */
public final class ConfigFile {
    /** Keeps a huge file that was named by mistake from exhausting the heap. */
    private static final int BYTES_MAX = 16 << 20;

    /** Ends a cycle of includes. Typesafe Config applies its own limit only to the files that it reads itself. */
    private static final int INCLUDE_DEPTH_MAX = 50;

    /** The parser's advice on quoting, which assumes knowledge of the grammar and is longer than the error. */
    private static final Pattern QUOTING_ADVICE = Pattern.compile("\\s*\\(if you (intended|want) .*", Pattern.DOTALL);

    /** Matches a Windows path that is not quoted, or whose first backslash is not doubled. */
    private static final Pattern BAD_WINDOWS_PATH =
            Pattern.compile("[=\\[,]\\s*[A-Za-z]:[\\\\/]|\"[A-Za-z]:\\\\[^\\\\]");

    private ConfigFile() {}

    /**
     * Returns the unresolved content of a file.
     *
     * @throws ConfigException.IO if a file cannot be read or decoded
     * @throws ConfigException if a file cannot be parsed; the message may quote its content
     */
    public static Config parse(Path file) {
        return parse(file, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF), 0);
    }

    private static Config parse(Path file, ConfigParseOptions options, int depth) {
        if (depth > INCLUDE_DEPTH_MAX) {
            throw unreadable(
                    file, "includes are nested more than " + INCLUDE_DEPTH_MAX + " deep; check them for a cycle");
        }
        String text = read(file);
        try {
            return ConfigFactory.parseString(
                    text,
                    options.setOriginDescription(file.toString()).setIncluder(new Includes(file, depth + 1, null)));
        } catch (ConfigException.Parse | ConfigException.BadPath e) {
            throw new ConfigException.Generic(syntaxError(file, text, e), e);
        } catch (StackOverflowError e) {
            throw unreadable(file, "lists or objects are nested too deeply; check the brackets");
        }
    }

    private static String read(Path file) {
        if (!Files.exists(file)) {
            throw unreadable(file, "no such file");
        }
        if (Files.isDirectory(file)) {
            throw unreadable(file, "is a directory; specify a file");
        }
        if (!Files.isReadable(file)) {
            throw unreadable(file, "permission denied; make it readable by this user");
        }
        try {
            return TextFile.read(file, BYTES_MAX);
        } catch (IOException e) {
            throw unreadable(file, String.valueOf(e.getMessage()));
        }
    }

    private static ConfigException unreadable(Path file, String reason) {
        return new ConfigException.IO(ConfigOriginFactory.newSimple(file.toString()), reason);
    }

    private static String syntaxError(Path file, String text, ConfigException error) {
        ConfigOrigin origin = error.origin();
        String where = origin == null ? file.toString() : origin.description();
        String message = String.valueOf(error.getMessage());
        String what = message.startsWith(where + ": ") ? message.substring(where.length() + 2) : message;
        // The parser gives this misleading message for any unexpected token where a key should be.
        String clarified =
                what.replace("expecting a close parentheses ')' here, not:", "expected a key or a closing '}', got");
        boolean isAtWindowsPath = origin != null
                && origin.lineNumber() > 0
                && text.lines().skip(origin.lineNumber() - 1).limit(1).anyMatch(BAD_WINDOWS_PATH.asPredicate());
        return where + ": syntax error: "
                + QUOTING_ADVICE.matcher(clarified).replaceFirst("").replaceAll("\\s*\\R\\s*", " ")
                + (isAtWindowsPath ? "; " + Section.WINDOWS_PATH_ADVICE : "");
    }

    /**
     * Resolves {@code include "name"} and {@code include file("name")}. An optional file may be missing, but an
     * unreadable one is an error, because it might contain security restrictions.
     *
     * @param depth the nesting level of the included files
     * @param fallbackIncluder Typesafe Config's default includer, for URLs and the class path
     */
    private record Includes(
            Path including, int depth, @Nullable ConfigIncluder fallbackIncluder)
            implements ConfigIncluder, ConfigIncluderFile {
        /** Appended to an included name that ends in none of them. All files found are merged; earlier ones win. */
        private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return fallbackIncluder == null ? new Includes(including, depth, fallback) : this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            File sibling = new File(name).isAbsolute()
                    ? new File(name)
                    : new File(including.toFile().getParent(), name);
            Optional<ConfigObject> found = find(sibling, context);
            try {
                return found.orElseGet(
                        () -> Objects.requireNonNull(fallbackIncluder).include(context, name));
            } catch (ConfigException.IO e) {
                throw missing(name);
            }
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File file) {
            Optional<ConfigObject> found = find(file, context);
            if (found.isEmpty() && !context.parseOptions().getAllowMissing()) {
                throw missing(file.getPath());
            }
            return found.orElse(ConfigFactory.empty().root());
        }

        private Optional<ConfigObject> find(File file, ConfigIncludeContext context) {
            List<String> suffixes = EXTENSIONS.stream().anyMatch(file.getName()::endsWith) ? List.of("") : EXTENSIONS;
            return suffixes.stream()
                    .map(suffix -> new File(file + suffix))
                    .filter(File::exists)
                    .map(one -> parse(one.toPath(), context.parseOptions().setSyntaxFromFilename(one.getName()), depth))
                    .reduce(Config::withFallback)
                    .map(Config::root);
        }

        private ConfigException missing(String name) {
            return unreadable(including, "includes " + name + ", which does not exist; create it, or correct the path");
        }
    }
}
