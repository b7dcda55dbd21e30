package dev.banyan.overlay.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigParseable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a configuration file, and the files that it includes, with any line ends. HOCON treats a bare CR as a space, so one comment would
 * hide all settings after it.
 */
final class ConfigText {
    private static final Pattern BARE_CR = Pattern.compile("\r(?!\r*\n)");

    private ConfigText() {}

    /** @throws ConfigException if the file cannot be read or parsed */
    static Config parse(Path file, ConfigParseOptions options) {
        return withLineFeeds(file)
                .map(text -> parse(text, file, options))
                .orElseGet(() -> ConfigFactory.parseFile(file.toFile(), options.setIncluder(new Includes(null, null))));
    }

    private static Config parse(String text, Path file, ConfigParseOptions options) {
        return ConfigFactory.parseString(text, options.setIncluder(new Includes(file, null)));
    }

    /** Empty if the library can read the file as it is, or will report why it cannot. A pipe can be read only once. */
    private static Optional<String> withLineFeeds(Path file) {
        try {
            return Optional.of(Files.isRegularFile(file) ? Files.readString(file) : "")
                    .map(BARE_CR::matcher)
                    .filter(matcher -> matcher.find())
                    .map(matcher -> matcher.replaceAll("\n"));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Resolves {@code include "name"}.
     *
     * @param converted the including file if it was parsed from a string, whose location the library does not know
     * @param standard the library's own includer
     */
    private record Includes(
            @Nullable Path converted, @Nullable ConfigIncluder standard) implements ConfigIncluder {
        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return standard == null ? new Includes(converted, fallback) : this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            ConfigParseable known = context.relativeTo(name);
            String knownFile = known == null ? null : known.origin().filename();
            Path file =
                    knownFile != null ? Path.of(knownFile) : converted != null ? converted.resolveSibling(name) : null;
            Optional<String> text = Optional.ofNullable(file).flatMap(ConfigText::withLineFeeds);
            ConfigParseOptions options = context.parseOptions();
            if (file != null && text.isPresent()) {
                return parse(text.get(), file, options.setOriginDescription(file.toString()))
                        .root();
            }
            return file != null && knownFile == null
                    ? ConfigFactory.parseFileAnySyntax(file.toFile(), options).root()
                    : Objects.requireNonNull(standard).include(context, name);
        }
    }
}
