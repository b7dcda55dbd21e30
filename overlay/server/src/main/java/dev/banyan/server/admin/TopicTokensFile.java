package dev.banyan.server.admin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.node.config.ConfigFile;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads the file of tokens that only permit publishing and subscribing. Error messages never quote a token. */
final class TopicTokensFile {
    private static final int TOKENS_MAX = 1024;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,31}");
    private static final Set<String> KEYS = Set.of("token", "publish", "subscribe", "may-block", "origins");

    /** A web origin as a browser sends it: in lower case, and without a path or a default port. */
    private static final Pattern ORIGIN = Pattern.compile(
            "(?!http://.*:80$|https://.*:443$)[a-z][a-z0-9+.-]*://([a-z0-9_.-]+|\\[[0-9a-f:]+])(:[0-9]{1,5})?");

    private static final String ERROR_PREFIX =
            "must name a file with entries such as shop { token = \"...\", publish = [\"orders.>\"], subscribe = [\"prices.*\"] }; ";

    private TopicTokensFile() {}

    /**
     * Reads the file that a setting names; empty if it names none.
     *
     * @throws ConfigException if the file is unreadable or invalid
     */
    static List<TopicToken> read(Section section, String key) {
        Optional<Path> file = section.has(key) ? section.optionalPath(key) : Optional.empty();
        if (file.isEmpty()) {
            return List.of();
        }
        try {
            return tokens(ConfigFile.parse(file.get()).resolve());
        } catch (ConfigException.IO e) {
            throw section.unavailable(key, ERROR_PREFIX + "cannot read " + e.getMessage());
        } catch (ConfigException e) {
            ConfigOrigin origin = (e.getCause() instanceof ConfigException syntax ? syntax : e).origin();
            throw section.invalid(
                    key,
                    ERROR_PREFIX + file.get() + " is malformed"
                            + (origin == null ? "" : " in line " + origin.lineNumber()));
        } catch (IllegalArgumentException e) {
            throw section.invalid(key, ERROR_PREFIX + "in " + file.get() + ", " + e.getMessage());
        }
    }

    private static List<TopicToken> tokens(Config config) {
        require(config.root().size() <= TOKENS_MAX, "there are more than " + TOKENS_MAX + " entries");
        List<TopicToken> tokens = new ArrayList<>();
        Set<String> secrets = new HashSet<>();
        for (String name : new TreeSet<>(config.root().keySet())) {
            require(NAME.matcher(name).matches(), "a name does not consist of 1 to 32 letters, digits, '_' or '-'");
            Config entry = config.getConfig(name);
            require(KEYS.containsAll(entry.root().keySet()), name + " has an unknown key");
            String secret = entry.hasPath("token") ? entry.getString("token") : "";
            require(
                    ReadTokenFile.isUsable(secret),
                    name + " needs a token of at least " + ReadTokenFile.LENGTH_MIN
                            + " letters, digits or -._~+/; generate one with 'openssl rand -hex 32'");
            require(secrets.add(secret), name + " has the same token as another entry");
            tokens.add(new TopicToken(
                    name,
                    AdminToken.of(secret),
                    patterns(entry, "publish"),
                    patterns(entry, "subscribe"),
                    entry.hasPath("may-block") && entry.getBoolean("may-block"),
                    origins(entry)));
        }
        return List.copyOf(tokens);
    }

    private static List<String> origins(Config entry) {
        List<String> origins = entry.hasPath("origins") ? entry.getStringList("origins") : List.of();
        origins.forEach(
                origin -> require(
                        ORIGIN.matcher(origin).matches(),
                        "the origin '" + origin
                                + "' is invalid; write it like https://shop.example.com, in lower case and without a path or a default port"));
        return origins;
    }

    private static List<TopicFilter> patterns(Config entry, String key) {
        return entry.hasPath(key)
                ? entry.getStringList(key).stream()
                        .map(TopicTokensFile::pattern)
                        .toList()
                : List.of();
    }

    private static TopicFilter pattern(String text) {
        try {
            return new TopicFilter(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the pattern '" + text + "' is invalid: " + e.getMessage(), e);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
