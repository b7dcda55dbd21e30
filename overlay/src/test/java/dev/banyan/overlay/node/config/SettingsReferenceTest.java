package dev.banyan.overlay.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import dev.banyan.overlay.GeneratedPage;
import dev.banyan.overlay.Recording;
import dev.banyan.overlay.Repository;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generates the settings reference, which lists only the settings that an operator has a reason to change. */
class SettingsReferenceTest {
    private static final String ROOT = "banyan";
    private static final List<String> MODULES = List.of("overlay", "tree-builder");
    private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB");
    private static final String TABLE_HEAD = "\n| Setting | Default | Meaning and reason to change |\n|---|---|---|\n";

    /** HOCON strings, lists and objects, quoted commands, and words that Markdown would read as emphasis. */
    private static final Pattern CODE = Pattern.compile(
            "\"[^\"]*\"|\\[[^]]*]|\\{[^}]*}|(?<!\\w)'([^']+)'(?!\\w)|(?<![\\w-])--?[A-Za-z][\\w:-]*|\\w*\\*");

    private static final Pattern REASON = Pattern.compile(
            "\\. ((Set|Change|Raise|Lower|Enable|Disable|Extend) it (only )?(if|when|to|for)|Required for) \\S+");

    /** A clause of a message or a help text that tells the user to change something. */
    private static final Pattern ADVICE =
            Pattern.compile("(?i)\\b(set|change|raise|increase|lower|reduce|enable|disable|turn|add) [^;\"]*");

    private static final Pattern DOTTED_NAME = Pattern.compile("[a-z][a-z0-9-]*+(\\.[a-z][a-z0-9-]*+)+");

    /** Constants that a guide may name to explain a behaviour, without advice to change them. */
    private static final Set<String> ONLY_EXPLAINED =
            Set.of("banyan.bulk.plan-patience", "banyan.deploy.strict", "banyan.live.tombstone-limit");

    private static final String INTRODUCTION = """
            # Settings

            This page lists the settings that you may have a reason to change. [Configuration](../guides/configuration.md) explains
            how to apply them. The error for an invalid value states the allowed range, and the `reference.conf` files of the
            [node](../../src/main/resources/reference.conf) and the [tree](../../../tree-builder/src/main/resources/reference.conf)
            describe corner cases. A node refuses to start with an unknown key.

            | Type | Format |
            |---|---|
            | Duration | A number with a unit, such as `500ms`, `2s` or `10m` |
            | Size | Bytes, or a number with a unit, such as `64 KiB` or `1 GiB` |
            | Rate | Bits per second, or a number with a decimal unit, such as `64kbit`, `400mbit` or `1.5gbit`; at most `1tbit` |
            """;

    private static final String ADVANCED = """

            ## Advanced settings

            These settings control failure detection and parent selection. They depend on each other, so change them by including
            a [preset](../guides/configuration.md#presets) on all members. Use [lan.conf](../../../conf/lan.conf) to detect failures
            sooner within one network. Use [wan.conf](../../../conf/wan.conf) if distant nodes change parents frequently. The two
            files explain each value.

            | Setting | Default |
            |---|---|
            """;

    private record Setting(String key, String defaultValue, String description) {}

    /** The introduction of each section by its path, in the order of the page. */
    private final Map<String, String> sections = new LinkedHashMap<>();

    private final List<Setting> settings = new ArrayList<>();
    private final SortedMap<String, Object> codeDefaults = advancedDefaults();
    private final SortedSet<String> presetKeys = new TreeSet<>();
    private final Set<String> internalKeys = new TreeSet<>();

    @BeforeEach
    void collectSettings() throws IOException {
        for (String module : MODULES) {
            collect(ROOT, parse(module + "/src/main/resources/reference.conf").getObject(ROOT));
        }
        sections.put(ROOT + ".state", "The values that members share.");
        new TreeMap<>(descriptions()).forEach((key, description) -> {
            Object value = Objects.requireNonNull(codeDefaults.get(key), key + " has no default in the code");
            settings.add(new Setting(key, "`" + literal(value) + "`", description));
        });
        for (String preset : List.of("conf/lan.conf", "conf/wan.conf")) {
            parse(preset).entrySet().forEach(entry -> presetKeys.add(entry.getKey()));
        }
        settings.forEach(setting -> presetKeys.remove(setting.key()));
    }

    @Test
    void thePageIsCurrent() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        sections.forEach((path, introduction) -> {
            page.append("\n## `%s`\n\n%s\n".formatted(path, markdown(introduction)))
                    .append(TABLE_HEAD);
            settings.stream()
                    .filter(setting -> sectionOf(setting.key()).equals(path))
                    .forEach(setting -> page.append(row(setting)));
        });
        page.append(ADVANCED);
        for (String key : presetKeys) {
            page.append(
                    "| `%s` | `%s` |\n".formatted(key, literal(Objects.requireNonNull(codeDefaults.get(key), key))));
        }
        GeneratedPage.verify("reference/settings.md", page.toString());
    }

    @Test
    void everyReleasedSettingIsStillListed() throws IOException {
        List<String> keys = Stream.concat(settings.stream().map(Setting::key), presetKeys.stream())
                .sorted()
                .toList();
        Recording.of("documented-settings").verify(keys);
    }

    @Test
    void everyListedSettingHasAReasonToBeChanged() {
        assertThat(settings)
                .filteredOn(setting -> !REASON.matcher(setting.description()).find())
                .as("settings without a sentence such as 'Raise it if ...'")
                .isEmpty();
    }

    @Test
    void everySettingInTheGuidesAndExamplesIsListed() throws IOException {
        for (Path file : files(".*\\.(md|conf|template|ya?ml|tpl|txt)", "README.md", "overlay/docs/guides", "conf")) {
            assertListed(file, keysIn(Files.readString(file)).filter(key -> !ONLY_EXPLAINED.contains(key)));
        }
        for (Path file : files(".*\\.conf(\\.template)?", "conf", "overlay/dist/src/service/node.conf")) {
            assertListed(file, parse(file.toString()).entrySet().stream().map(Map.Entry::getKey));
        }
    }

    @Test
    @Tag("long")
    void everySettingThatAMessageOrAGuideAdvisesToChangeIsListed() throws IOException {
        for (Path file : files(
                ".*\\.(java|md)",
                "overlay/docs/guides",
                "overlay/src/main",
                "overlay/server/src/main",
                "overlay/spring-boot-starter/src/main",
                "tree-builder/src/main")) {
            String joinedLiterals = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "");
            assertListed(
                    file,
                    joinedLiterals
                            .lines()
                            .filter(line -> line.contains(ROOT + "."))
                            .flatMap(line -> ADVICE.matcher(line).results())
                            .flatMap(advice -> keysIn(advice.group())));
        }
    }

    private void assertListed(Path file, Stream<String> keys) {
        assertThat(keys.filter(this::isUnlisted))
                .as("settings in %s that need a reason in reference.conf or advanced-settings.properties", file)
                .isEmpty();
    }

    private boolean isUnlisted(String key) {
        return (codeDefaults.containsKey(key) || internalKeys.contains(key))
                && !presetKeys.contains(key)
                && settings.stream().noneMatch(setting -> setting.key().equals(key));
    }

    /** Returns the names that may be keys, whether or not the text writes their prefix. */
    private static Stream<String> keysIn(String text) {
        return DOTTED_NAME
                .matcher(text)
                .results()
                .map(name -> name.group().startsWith(ROOT + ".") ? name.group() : ROOT + "." + name.group());
    }

    private static List<Path> files(String pattern, String... roots) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String root : roots) {
            try (Stream<Path> paths = Files.walk(Repository.ROOT.resolve(root))) {
                paths.filter(path -> path.toString().matches(pattern)).forEach(files::add);
            }
        }
        return files;
    }

    private static Config parse(String file) {
        return ConfigFactory.parseFile(Repository.ROOT.resolve(file).toFile()).withOnlyPath(ROOT);
    }

    /** An object with a comment becomes a section; one without is only the prefix of a key such as {@code disk.threads}. */
    private void collect(String key, ConfigValue value) {
        String summary = summary(value);
        if (value instanceof ConfigObject object && !object.isEmpty()) {
            if (!summary.isEmpty()) {
                sections.putIfAbsent(key, summary);
            }
            object.entrySet().stream()
                    .sorted(Comparator.comparingInt(
                            entry -> entry.getValue().origin().lineNumber()))
                    .forEach(entry -> collect(key + "." + entry.getKey(), entry.getValue()));
        } else if (summary.startsWith("Internal:")) {
            internalKeys.add(key);
        } else {
            settings.add(new Setting(key, configured(value), summary));
        }
    }

    private String sectionOf(String key) {
        String parent = key.substring(0, key.lastIndexOf('.'));
        return sections.containsKey(parent) ? parent : sectionOf(parent);
    }

    private static SortedMap<String, Object> advancedDefaults() {
        SortedMap<String, Object> defaults = new TreeMap<>(NodeConfig.advancedDefaults());
        defaults.keySet().removeIf(ConfigFactory.defaultReference()::hasPath);
        return defaults;
    }

    private static Map<String, String> descriptions() throws IOException {
        Properties descriptions = new Properties();
        try (InputStream in = SettingsReferenceTest.class.getResourceAsStream("advanced-settings.properties")) {
            descriptions.load(in);
        }
        return descriptions.stringPropertyNames().stream()
                .collect(Collectors.toMap(key -> ROOT + "." + key, descriptions::getProperty));
    }

    private static String row(Setting setting) {
        return "| `%s` | %s | %s |\n".formatted(setting.key(), setting.defaultValue(), markdown(setting.description()));
    }

    /** Returns the first paragraph of the value's comment. */
    private static String summary(ConfigValue value) {
        return value.origin().comments().stream()
                .map(String::strip)
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private static String markdown(String text) {
        return CODE.matcher(text)
                .replaceAll(code ->
                        Matcher.quoteReplacement("`" + (code.group(1) == null ? code.group() : code.group(1)) + "`"));
    }

    private static String configured(ConfigValue value) {
        if (value instanceof ConfigList list && !list.isEmpty()) {
            return "See `reference.conf`";
        }
        boolean isWord = value.unwrapped() instanceof String text && !text.isEmpty();
        return "`" + (isWord ? value.unwrapped() : value.render(ConfigRenderOptions.concise())) + "`";
    }

    /** Formats a default of {@link NodeConfig#advancedDefaults} in a syntax that a configuration file accepts. */
    private static String literal(Object value) {
        if (value instanceof Duration duration) {
            return Durations.format(duration).replace(" min", "m").replace(" ", "");
        }
        if (value instanceof Long bytes) {
            long amount = bytes;
            int unit = 0;
            while (amount != 0 && amount % 1024 == 0 && unit < SIZE_UNITS.size() - 1) {
                amount /= 1024;
                unit++;
            }
            return amount + " " + SIZE_UNITS.get(unit);
        }
        if (value instanceof Boolean flag) {
            return flag ? "on" : "off";
        }
        return value.equals("") ? "\"\"" : value.toString();
    }
}
