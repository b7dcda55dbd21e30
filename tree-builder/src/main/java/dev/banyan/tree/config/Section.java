package dev.banyan.tree.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates one section of a configuration. Every error is a one-line {@link ConfigException} that names the
 * file, the line, the full key, the allowed values and the actual value. The error for a missing key has no file and
 * line.
 *
 * <p>Common settings have their default in reference.conf. All others are <i>advanced settings</i>, whose default is
 * passed in by the code that reads them.
 */
public final class Section {
    /** The remedy for a Windows path that HOCON has misread. */
    public static final String WINDOWS_PATH_ADVICE =
            "write a Windows path in quotes and with forward slashes, such as \"C:/banyan/data\"";

    /** The origin that error messages show, in place of a file and line, for a value that was set in code. */
    public static final String SET_BY_APPLICATION = "set by the application";

    /** The key under which a single value is wrapped in a {@link Config}, whose typed getters then parse the value. */
    private static final String WRAPPER_KEY = "value";

    private static final String UNIT_HINT = " with a unit, such as 500ms or 2s";
    private static final List<String> SIZE_UNITS = List.of(" bytes", " KiB", " MiB", " GiB", " TiB");

    private final Config root;
    private final String path;
    private final BiConsumer<String, Object> onAdvancedSetting;

    private Section(Config root, String path, BiConsumer<String, Object> onAdvancedSetting) {
        this.root = root;
        this.path = path;
        this.onAdvancedSetting = onAdvancedSetting;
    }

    /** The section at {@code path} of a whole configuration. */
    public static Section at(Config root, String path) {
        return at(root, path, (_, _) -> {});
    }

    /**
     * Returns the section at {@code path}, with a callback that is notified of each advanced setting that is read.
     *
     * @param onAdvancedSetting receives the full key and the default of each advanced setting that is read from this
     *     section or below it. A size is a {@link Long} of bytes, and a count is an {@link Integer}
     */
    public static Section at(Config root, String path, BiConsumer<String, Object> onAdvancedSetting) {
        return new Section(root, path, onAdvancedSetting);
    }

    /** Returns the subsection with the given key. */
    public Section section(String key) {
        return new Section(root, fullPath(key), onAdvancedSetting);
    }

    /** Reads a positive duration. The value must have a unit. */
    public Duration positiveDuration(String key) {
        return read(key, "must be a positive duration" + UNIT_HINT, Section::parseDuration, Duration::isPositive);
    }

    /** Reads a positive duration as an advanced setting, whose default is {@code fallback}. */
    public Duration positiveDuration(String key, Duration fallback) {
        return withDefault(key, fallback).positiveDuration(key);
    }

    /** Reads a non-negative duration. A value other than 0 must have a unit. */
    public Duration duration(String key) {
        return read(
                key,
                "must be a non-negative duration" + UNIT_HINT,
                Section::parseDuration,
                duration -> !duration.isNegative());
    }

    /** Reads a non-negative duration as an advanced setting, whose default is {@code fallback}. */
    public Duration duration(String key, Duration fallback) {
        return withDefault(key, fallback).duration(key);
    }

    /** Reads a duration within inclusive bounds. A value other than 0 must have a unit. */
    public Duration durationBetween(Duration min, Duration max, String key) {
        return read(
                key,
                "must be a duration between " + Durations.format(min) + " and " + Durations.format(max) + UNIT_HINT,
                Section::parseDuration,
                duration -> duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0);
    }

    /** Reads a bounded duration as an advanced setting, whose default is {@code fallback}. */
    public Duration durationBetween(Duration min, Duration max, String key, Duration fallback) {
        return withDefault(key, fallback).durationBetween(min, max, key);
    }

    /** Reads an integer within inclusive bounds. */
    public int intBetween(int min, int max, String key) {
        return read(
                key,
                "must be a whole number between " + min + " and " + max,
                value -> numberOf(value).intValueExact(),
                number -> number >= min && number <= max);
    }

    /** Reads a bounded integer as an advanced setting, whose default is {@code fallback}. */
    public int intBetween(int min, int max, String key, int fallback) {
        return withDefault(key, fallback).intBetween(min, max, key);
    }

    /** Reads a size in bytes within inclusive bounds. The value may have a unit, as in {@code 4 MiB}. */
    public long bytesBetween(long min, long max, String key) {
        return read(
                key,
                "must be a size between " + formatSize(min) + " and " + formatSize(max),
                value -> isNumber(value) ? numberOf(value).longValueExact() : value.getBytes(WRAPPER_KEY),
                bytes -> bytes >= min && bytes <= max);
    }

    /** Reads a bounded size as an advanced setting, whose default is {@code fallback}. */
    public long bytesBetween(long min, long max, String key, long fallback) {
        return withDefault(key, fallback).bytesBetween(min, max, key);
    }

    /**
     * Reads a {@link BitRate} within inclusive bounds. The value may have a unit, as in {@code 400mbit}.
     *
     * @return bits per second
     */
    public long bitRate(long min, long max, String key) {
        return read(
                key,
                "must be a rate between " + new BitRate(min) + " and " + new BitRate(max)
                        + " per second, such as 400mbit or 1.5gbit",
                value -> isNumber(value)
                        ? numberOf(value).longValueExact()
                        : BitRate.parse(value.getString(WRAPPER_KEY)).bitsPerSecond(),
                bits -> bits >= min && bits <= max);
    }

    /** Reads a number within inclusive bounds. */
    public double doubleBetween(double min, double max, String key) {
        return read(
                key,
                "must be a number between " + min + " and " + max,
                value -> value.getDouble(WRAPPER_KEY),
                number -> number >= min && number <= max);
    }

    /** Reads a bounded number as an advanced setting, whose default is {@code fallback}. */
    public double doubleBetween(double min, double max, String key, double fallback) {
        return withDefault(key, fallback).doubleBetween(min, max, key);
    }

    /** Reads a non-blank string. */
    public String text(String key) {
        return read(key, "must be a non-blank string", value -> value.getString(WRAPPER_KEY), text -> !text.isBlank());
    }

    /** Reads a non-blank string as an advanced setting, whose default is {@code fallback}. */
    public String text(String key, String fallback) {
        return withDefault(key, fallback).text(key);
    }

    /** Reads a string that may be empty. */
    public String optionalText(String key) {
        return read(key, "must be a string", value -> value.getString(WRAPPER_KEY), _ -> true);
    }

    /** Reads a file system path; empty if the value is the empty string. */
    public Optional<Path> optionalPath(String key) {
        return read(
                key,
                "must be a path, or empty for none",
                value -> Optional.of(value.getString(WRAPPER_KEY))
                        .filter(text -> !text.isEmpty())
                        .map(Path::of),
                _ -> true);
    }

    /** As {@link #optionalPath(String)}, for an advanced setting. */
    public Optional<Path> optionalPath(String key, String fallback) {
        return withDefault(key, fallback).optionalPath(key);
    }

    /** Reads a list of strings. The list may be empty. */
    public List<String> texts(String key) {
        return List.copyOf(read(
                key,
                "must be a list of strings, such as [\"a\", \"b\"]",
                value -> value.getStringList(WRAPPER_KEY),
                _ -> true));
    }

    /** Reads a list of strings as an advanced setting, whose default is {@code fallback}. */
    public List<String> texts(String key, List<String> fallback) {
        return withDefault(key, fallback).texts(key);
    }

    /**
     * Reads a section that maps names to strings, and returns its entries sorted by name. The section and the strings
     * may be empty.
     */
    public SortedMap<String, String> textsByName(String key) {
        ConfigObject named =
                read(key, "must be a section of named strings", value -> value.getObject(WRAPPER_KEY), _ -> true);
        SortedMap<String, String> texts = new TreeMap<>();
        for (String name : named.keySet()) {
            texts.put(name, optionalText(key + "." + ConfigUtil.quoteString(name)));
        }
        return texts;
    }

    /**
     * Reads a section that maps names to lists of strings, and returns its entries sorted by name. The section and the
     * lists may be empty. A single string counts as a list of one. A name may contain dots without being quoted.
     */
    public SortedMap<String, List<String>> listsByName(String key) {
        ConfigObject named = read(
                key,
                "must be a section of named lists, such as { \"a.b\" = [c] }",
                value -> value.getObject(WRAPPER_KEY),
                _ -> true);
        SortedMap<String, List<String>> lists = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> entry : named.toConfig().entrySet()) {
            String entryKey = key + "." + entry.getKey();
            String name = String.join(".", ConfigUtil.splitPath(entry.getKey()));
            boolean isText = entry.getValue().valueType() == ConfigValueType.STRING;
            if (lists.put(name, isText ? List.of(text(entryKey)) : texts(entryKey)) != null) {
                throw invalid(key, "must name '" + name + "' once, but has it both with and without quotes");
            }
        }
        return lists;
    }

    /** Whether the key has a value. Intended for settings without a default. */
    public boolean has(String key) {
        return root.hasPath(fullPath(key));
    }

    /** Reads a boolean: {@code on}, {@code off}, {@code true}, {@code false}, {@code yes} or {@code no}. */
    public boolean flag(String key) {
        return read(key, "must be on or off", value -> value.getBoolean(WRAPPER_KEY), _ -> true);
    }

    /** Reads a boolean as an advanced setting, whose default is {@code fallback}. */
    public boolean flag(String key, boolean fallback) {
        return withDefault(key, fallback).flag(key);
    }

    /**
     * Returns an exception that names the key, the place where it was set, and the reason. Intended for checks that the
     * caller makes itself, such as those that span several keys.
     *
     * @param reason the allowed values, the actual value, and the remedy if it is not obvious
     */
    public ConfigException invalid(String key, String reason) {
        ConfigValue value = find(key);
        return value == null
                ? SettingError.of(fullPath(key), reason)
                : SettingError.of(value.origin(), fullPath(key), reason);
    }

    /** As {@link #invalid}, for a transient error that may resolve without a change to the configuration. */
    public UnavailableSettingException unavailable(String key, String reason) {
        return new UnavailableSettingException(
                String.valueOf(invalid(key, reason).getMessage()));
    }

    private <T> T read(String key, String requirement, Function<Config, T> parser, Predicate<T> isAllowed) {
        ConfigValue value = requireValue(key, requirement);

        T parsed;
        try {
            parsed = parser.apply(value.atKey(WRAPPER_KEY));
        } catch (ConfigException | ArithmeticException | IllegalArgumentException e) {
            throw SettingError.of(value.origin(), fullPath(key), reason(requirement, value), e);
        }
        if (!isAllowed.test(parsed)) {
            throw SettingError.of(value.origin(), fullPath(key), reason(requirement, value));
        }
        return parsed;
    }

    private static String reason(String requirement, ConfigValue value) {
        // HOCON reads the backslash and the t in "C:\temp" as a tab, so a control character after a drive letter
        // indicates a misread Windows path.
        boolean isMisreadWindowsPath =
                value.unwrapped() instanceof String text && text.matches("(?s)[A-Za-z]:.*\\p{Cntrl}.*");
        return requirement + ", was " + SettingError.formatValue(value)
                + (isMisreadWindowsPath ? "; " + WINDOWS_PATH_ADVICE : "");
    }

    private ConfigValue requireValue(String key, String requirement) {
        ConfigValue value = find(key);
        if (value == null) {
            throw SettingError.of(fullPath(key), requirement + ", but is not set");
        }
        return value;
    }

    /** Returns this section if the key is set, and otherwise a section that contains only the given default. */
    private Section withDefault(String key, Object value) {
        String fullKey = fullPath(key);
        onAdvancedSetting.accept(fullKey, value);
        Object configured = value instanceof Duration duration ? duration.toNanos() + "ns" : value;
        return find(key) != null
                ? this
                : at(
                        ConfigValueFactory.fromAnyRef(configured, SettingError.DEFAULT_ORIGIN)
                                .atPath(fullKey),
                        path);
    }

    /**
     * Returns the raw value, or null if the key is absent. Unlike Typesafe Config's path lookup, it returns an explicit
     * null as a value, and throws a {@link ConfigException} if it finds a value in place of an enclosing section.
     */
    private @Nullable ConfigValue find(String key) {
        List<String> names = ConfigUtil.splitPath(fullPath(key));
        int last = names.size() - 1;
        ConfigObject object = root.root();
        for (int i = 0; i < last; i++) {
            ConfigValue next = object.get(names.get(i));
            if (next == null) {
                return null;
            }
            if (!(next instanceof ConfigObject inner)) {
                String section = ConfigUtil.joinPath(names.subList(0, i + 1));
                throw SettingError.of(
                        next.origin(), section, "must be a section in braces, was " + SettingError.formatValue(next));
            }
            object = inner;
        }
        return object.get(names.get(last));
    }

    private static boolean isNumber(Config value) {
        return value.getValue(WRAPPER_KEY).valueType() == ConfigValueType.NUMBER;
    }

    /** Returns the exact number, whereas Typesafe Config's integer getters truncate fractions. */
    private static BigDecimal numberOf(Config value) {
        return new BigDecimal(value.getString(WRAPPER_KEY).strip());
    }

    /**
     * Parses a duration. Only 0 may omit the unit, because Typesafe Config reads a bare number as milliseconds while
     * users usually mean seconds.
     */
    private static Duration parseDuration(Config value) {
        String text = value.getString(WRAPPER_KEY).strip();
        if (!text.isEmpty() && Character.isDigit(text.charAt(text.length() - 1)) && !text.equals("0")) {
            throw new IllegalArgumentException("no unit: " + text);
        }
        return value.getDuration(WRAPPER_KEY);
    }

    private static String formatSize(long bytes) {
        long amount = bytes;
        int unit = 0;
        while (amount != 0 && amount % 1024 == 0 && unit < SIZE_UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return amount + SIZE_UNITS.get(unit);
    }

    /** Returns the full path of a key, as it appears in error messages and configuration files. */
    public String fullPath(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
