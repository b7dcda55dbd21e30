package dev.banyan.overlay.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import dev.banyan.overlay.GeneratedPage;
import dev.banyan.overlay.Repository;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the settings reference from the comments of reference.conf and from the defaults that the code declares. */
class SettingsReferenceTest {
    private static final String ROOT = "banyan";
    private static final List<String> MODULES = List.of("overlay", "tree-builder");
    private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB");
    private static final String TABLE_HEAD = "\n| Setting | Default | Description |\n|---|---|---|\n";

    /** HOCON strings, lists and objects, quoted commands, and words that Markdown would read as emphasis. */
    private static final Pattern CODE = Pattern.compile(
            "\"[^\"]*\"|\\[[^]]*]|\\{[^}]*}|(?<!\\w)'([^']+)'(?!\\w)|(?<![\\w-])--?[A-Za-z][\\w:-]*|\\w*\\*");

    private static final String INTRODUCTION = """
            # Settings

            This page lists every setting. [Configuration](../guides/configuration.md) explains where a node reads settings from,
            and which ones it can reload. A node refuses to start with an unknown key or an invalid value.

            | Type | Format |
            |---|---|
            | Duration | A number with a unit, such as `500ms`, `2s` or `10m` |
            | Size | Bytes, or a number with a unit, such as `64 KiB` or `1 GiB` |
            | Rate | Bits per second, or a number with a decimal unit, such as `64kbit`, `400mbit` or `1.5gbit`; at most `1tbit` |
            """;

    private static final String ADVANCED = """

            ## Advanced settings

            These settings tune the protocols and rarely need to change. Change one if a preset, a guide or a log message
            recommends it, and use the same value on all members. They are not listed in `reference.conf`. The error for an
            invalid value states the allowed range. The pages on [internals](../internals/architecture.md) explain the terms.

            The keys below `banyan.tree.sim` and `banyan.tree.forest` are read only by `banyan simulate` and `banyan plan`.
            Nodes ignore them.
            """;

    @Test
    void thePageIsCurrent() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (String module : MODULES) {
            ConfigObject banyan = ConfigFactory.parseFile(Repository.ROOT
                            .resolve(module + "/src/main/resources/reference.conf")
                            .toFile())
                    .withOnlyPath(ROOT)
                    .getObject(ROOT);
            appendSection(page, ROOT, banyan);
        }
        appendAdvanced(page);
        GeneratedPage.verify("reference/settings.md", page.toString());
    }

    @Test
    void everyAdvancedSettingHasADescription() throws IOException {
        assertThat(descriptions().keySet())
                .as("the keys of advanced-settings.properties")
                .containsExactlyInAnyOrderElementsOf(advancedDefaults().keySet());
    }

    private static void appendSection(StringBuilder page, String path, ConfigObject section) {
        StringBuilder rows = new StringBuilder();
        StringBuilder subsections = new StringBuilder();
        appendEntries(rows, subsections, path, section);
        if (!rows.isEmpty()) {
            page.append("\n## `%s`\n\n%s\n".formatted(path, markdown(comment(section))))
                    .append(TABLE_HEAD)
                    .append(rows);
        }
        page.append(subsections);
    }

    /** An object with a comment becomes a section; one without is only the prefix of a key such as {@code disk.threads}. */
    private static void appendEntries(StringBuilder rows, StringBuilder subsections, String path, ConfigObject object) {
        List<Map.Entry<String, ConfigValue>> inFileOrder = object.entrySet().stream()
                .sorted(Comparator.comparingInt(
                        entry -> entry.getValue().origin().lineNumber()))
                .toList();
        for (Map.Entry<String, ConfigValue> entry : inFileOrder) {
            String key = path + "." + entry.getKey();
            ConfigValue value = entry.getValue();
            if (!(value instanceof ConfigObject inner) || inner.isEmpty()) {
                rows.append(row(key, configured(value), comment(value)));
            } else if (comment(inner).isEmpty()) {
                appendEntries(rows, subsections, key, inner);
            } else {
                appendSection(subsections, key, inner);
            }
        }
    }

    private static void appendAdvanced(StringBuilder page) throws IOException {
        Map<String, String> descriptions = descriptions();
        SortedMap<String, StringBuilder> sections = new TreeMap<>();
        advancedDefaults()
                .forEach((key, value) -> sections.computeIfAbsent(sectionOf(key), name -> new StringBuilder())
                        .append(row(key, "`" + literal(value) + "`", descriptions.getOrDefault(key, ""))));
        page.append(ADVANCED);
        sections.forEach((name, rows) -> page.append("\n### Advanced: `%s`\n".formatted(name))
                .append(TABLE_HEAD)
                .append(rows));
    }

    private static String sectionOf(String key) {
        return key.substring(0, key.lastIndexOf('.'));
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

    private static String row(String key, String defaultValue, String description) {
        return "| `%s` | %s | %s |\n".formatted(key, defaultValue, markdown(description));
    }

    private static String comment(ConfigValue value) {
        return value.origin().comments().stream().map(String::strip).collect(Collectors.joining(" "));
    }

    private static String markdown(String text) {
        return CODE.matcher(text)
                .replaceAll(code ->
                        Matcher.quoteReplacement("`" + (code.group(1) == null ? code.group() : code.group(1)) + "`"));
    }

    private static String configured(ConfigValue value) {
        if (value instanceof ConfigList list && !list.isEmpty()) {
            return list.stream()
                    .map(element -> "`" + element.render(ConfigRenderOptions.concise()) + "`")
                    .collect(Collectors.joining(", "));
        }
        boolean isWord = value.unwrapped() instanceof String text && !text.isEmpty();
        return "`" + (isWord ? value.unwrapped() : value.render(ConfigRenderOptions.concise())) + "`";
    }

    /** Formats a default of {@link NodeConfig#advancedDefaults} in a syntax that a configuration file accepts. */
    private static String literal(Object value) {
        if (value instanceof Duration duration) {
            return Durations.text(duration).replace(" min", "m").replace(" ", "");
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
