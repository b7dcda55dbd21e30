package dev.banyan.tree.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Detects unknown settings: a key without a default is treated as a typo, except inside the {@code freeForm} sections,
 * which allow any key. Also detects a section in place of a value, and a value in place of a section, which would hide
 * that section's defaults.
 */
public final class KnownKeys {
    /** The maximum edit distance of a suggestion. Most typos add or omit a letter (1 edit), or swap two (2 edits). */
    private static final int EDIT_DISTANCE_MAX = 2;

    private final String root;
    private final ConfigObject defaults;
    private final List<String> freeForm;

    /**
     * Creates a checker that knows the keys below {@code root} that have a default.
     *
     * @param reference all defaults
     * @param root the only key allowed at the top level
     * @param freeForm the full keys of sections below which any key is allowed
     */
    public KnownKeys(Config reference, String root, List<String> freeForm) {
        this.root = root;
        this.defaults = reference.withOnlyPath(root).root();
        this.freeForm = List.copyOf(freeForm);
    }

    private void collectKeys(ConfigObject object, String path, SortedSet<String> known) {
        object.forEach((name, value) -> {
            String key = childKey(path, name);
            known.add(key);
            if (value instanceof ConfigObject inner && !freeForm.contains(key)) {
                collectKeys(inner, key, known);
            }
        });
    }

    /**
     * Checks the user's own settings, which must not be merged with the defaults.
     *
     * @throws ConfigException for the first key that is unknown or of the wrong kind; names the file, the line, the key
     *     and any similar known key
     */
    public void check(Config userSettings) {
        check(userSettings.root(), defaults, "");
    }

    private void check(ConfigObject userSettings, ConfigObject allowed, String path) {
        for (Map.Entry<String, ConfigValue> entry : inFileOrder(userSettings)) {
            String key = childKey(path, entry.getKey());
            ConfigValue value = entry.getValue();
            ConfigValue defaultValue = allowed.get(entry.getKey());
            if (defaultValue == null) {
                throw unknownKeyError(key, value);
            }
            boolean isSection = value instanceof ConfigObject;
            if (isSection != defaultValue instanceof ConfigObject) {
                throw SettingError.of(
                        value.origin(),
                        key,
                        "must be a " + (isSection ? "value" : "section in braces") + ", was "
                                + SettingError.formatValue(value));
            }
            if (value instanceof ConfigObject inner
                    && defaultValue instanceof ConfigObject innerAllowed
                    && !freeForm.contains(key)) {
                check(inner, innerAllowed, key);
            }
        }
    }

    private static List<Map.Entry<String, ConfigValue>> inFileOrder(ConfigObject object) {
        Comparator<Map.Entry<String, ConfigValue>> byLine =
                Comparator.comparingInt(entry -> entry.getValue().origin().lineNumber());
        return object.entrySet().stream()
                .sorted(byLine.thenComparing(Map.Entry.comparingByKey()))
                .toList();
    }

    private ConfigException unknownKeyError(String key, ConfigValue value) {
        boolean isOutside = !key.startsWith(root + ".");
        Optional<String> suggestion = isOutside && freeForm.contains(childKey(root, key))
                ? Optional.of(childKey(root, key))
                : mostSimilarKey(key);
        String hint = suggestion
                .map(suggestedKey -> "; did you mean " + suggestedKey + "?")
                .orElse("");
        String reason = isOutside
                ? "must be inside the " + root + " section" + hint
                : "unknown setting" + (hint.isEmpty() ? "; remove it" : hint + " If not, remove it");
        return SettingError.of(value.origin(), key, reason);
    }

    /**
     * Returns the most similar of the known keys that are within edit distance {@link #EDIT_DISTANCE_MAX} of the key, or that have
     * the same last path element.
     */
    private Optional<String> mostSimilarKey(String key) {
        SortedSet<String> known = new TreeSet<>();
        collectKeys(defaults, "", known);
        return known.stream()
                .filter(candidate -> editDistance(key, candidate) <= EDIT_DISTANCE_MAX
                        || lastElement(key).equals(lastElement(candidate)))
                .min(Comparator.comparingInt(candidate -> editDistance(key, candidate)));
    }

    private static String lastElement(String key) {
        List<String> names = ConfigUtil.splitPath(key);
        return names.getLast();
    }

    /** Returns the Levenshtein distance. */
    private static int editDistance(String a, String b) {
        int[] previous = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] current = new int[b.length() + 1];
            current[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, 1 + Math.min(previous[j], current[j - 1]));
            }
            previous = current;
        }
        return previous[b.length()];
    }

    private static String childKey(String path, String name) {
        String quoted = ConfigUtil.joinPath(name);
        return path.isEmpty() ? quoted : path + "." + quoted;
    }
}
