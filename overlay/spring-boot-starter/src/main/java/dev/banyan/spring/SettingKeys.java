package dev.banyan.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.tree.config.ApplicationLoader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Maps Spring's relaxed property names to the node's setting keys. The known keys are read from the library's defaults. */
final class SettingKeys {
    /** The type of a setting. */
    enum Kind {
        VALUE,
        LIST,
        SECTION,
        /** A section whose keys the user chooses, such as the labels. */
        MAP,
        /** An entry of a {@link #MAP} whose value is a string. */
        ENTRY,
        /** A property of the starter, which the node must not see. */
        STARTER,
        UNKNOWN
    }

    /** A setting; its path starts with {@code banyan}. */
    record SettingKey(List<String> path, Kind kind) {
        String name() {
            return ConfigUtil.joinPath(path);
        }

        boolean isPekko() {
            return path.size() > 1 && path.get(1).equals(PEKKO);
        }
    }

    static final String ROOT = "banyan";

    private static final String PEKKO = "pekko";
    private static final Pattern SEPARATORS = Pattern.compile("[-_.]");
    private static final Pattern WORD_START = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|_");

    private final Map<List<String>, SettingKey> byPath = new LinkedHashMap<>();

    /** Keyed without dots and dashes, because the name of an environment variable cannot tell them apart. */
    private final Map<String, SettingKey> byFlattenedName = new LinkedHashMap<>();

    SettingKeys() {
        Stream.of(Switches.ENABLED, Switches.AUTO_JOIN, AutoJoin.TIMEOUT_KEY)
                .forEach(name -> addIfAbsent(new SettingKey(ConfigUtil.splitPath(name), Kind.STARTER)));
        // The first definition of a key wins. NodeConfig.allKeys() adds the advanced settings. It is read last,
        // first without and then with its system properties, because these can misspell a key or change its type.
        Config defaults = ConfigFactory.defaultReferenceUnresolved(ApplicationLoader.ofLibrary())
                .resolve();
        collect(List.of(ROOT, PEKKO), defaults.getObject(PEKKO), false);
        collect(List.of(ROOT), defaults.getObject(ROOT), false);
        ConfigObject all = NodeConfig.allKeys().getObject(ROOT).withoutKey(PEKKO);
        collect(List.of(ROOT), all, false);
        collect(List.of(ROOT), all, true);
    }

    private void collect(List<String> path, ConfigValue value, boolean withSystemProperties) {
        if (!withSystemProperties && value.origin().description().equals("system properties")) {
            return;
        }
        Kind kind = addIfAbsent(new SettingKey(path, kindOf(path, value))).kind();
        if (kind == Kind.SECTION && value instanceof ConfigObject section) {
            section.forEach((name, inner) -> collect(append(path, List.of(name)), inner, withSystemProperties));
        }
    }

    private static Kind kindOf(List<String> path, ConfigValue value) {
        if (value instanceof ConfigObject section) {
            return section.isEmpty() && !path.contains(PEKKO) ? Kind.MAP : Kind.SECTION;
        }
        return switch (value.valueType()) {
            // A null default counts as a list, because banyan.deploy.from is declared that way.
            case LIST, NULL -> Kind.LIST;
            default -> Kind.VALUE;
        };
    }

    private SettingKey addIfAbsent(SettingKey key) {
        List<String> normalized = normalized(key.path());
        byFlattenedName.putIfAbsent(String.join("", normalized), key);
        return byPath.computeIfAbsent(normalized, _ -> key);
    }

    /** Returns the names of Banyan's own settings, for property sources that cannot list their properties. */
    Stream<String> knownNames() {
        return byPath.values().stream()
                .filter(key -> !key.isPekko() && (key.kind() == Kind.VALUE || key.kind() == Kind.LIST))
                .map(SettingKey::name);
    }

    /** Returns the key for the elements of a property name. The path of an unknown key is cut off after its first unknown element. */
    SettingKey ofProperty(List<String> elements) {
        SettingKey key = new SettingKey(List.of(ROOT), Kind.SECTION);
        for (int i = 1; i < elements.size(); i++) {
            List<String> rest = elements.subList(i, elements.size());
            if (key.kind() == Kind.MAP) {
                return mapEntryKey(key, rest);
            }
            SettingKey child = byPath.get(normalized(elements.subList(0, i + 1)));
            if (child == null && key.isPekko()) {
                return new SettingKey(append(key.path(), rest), Kind.VALUE);
            }
            if (child == null) {
                String dashed =
                        WORD_START.matcher(rest.getFirst()).replaceAll("-").toLowerCase(Locale.ROOT);
                return new SettingKey(append(key.path(), List.of(dashed)), Kind.UNKNOWN);
            }
            key = child;
        }
        return key;
    }

    /** Returns the key for the lower-case words of an environment variable's name; empty if the variable is not a setting. */
    Optional<SettingKey> ofVariable(List<String> words) {
        for (int end = words.size(); end > 1; end--) {
            SettingKey key = byFlattenedName.get(withoutSeparatorsOrCase(String.join("", words.subList(0, end))));
            if (key != null && end == words.size()) {
                return Optional.of(key).filter(found -> found.kind() == Kind.VALUE || found.kind() == Kind.LIST);
            }
            if (key != null && key.kind() == Kind.MAP) {
                return Optional.of(mapEntryKey(key, words.subList(end, words.size())));
            }
        }
        return Optional.empty();
    }

    private static SettingKey mapEntryKey(SettingKey map, List<String> name) {
        // In the maps under banyan.topic, each key is a topic pattern and each value is a list of nodes.
        Kind kind = map.path().get(1).equals("topic") ? Kind.LIST : Kind.ENTRY;
        return new SettingKey(append(map.path(), List.of(String.join(".", name))), kind);
    }

    private static List<String> normalized(List<String> path) {
        return path.stream().map(SettingKeys::withoutSeparatorsOrCase).toList();
    }

    private static String withoutSeparatorsOrCase(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    private static List<String> append(List<String> path, List<String> rest) {
        List<String> longer = new ArrayList<>(path);
        longer.addAll(rest);
        return List.copyOf(longer);
    }
}
