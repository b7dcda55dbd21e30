package dev.banyan.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.spring.SettingKeys.Kind;
import dev.banyan.spring.SettingKeys.SettingKey;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Applies the {@code banyan.*} properties of a Spring environment to the library's settings. For each setting, the
 * property source with the highest precedence supplies the whole value, so lists are never merged. The node validates
 * the values. This class's error messages never quote a value, because it may be a secret.
 */
final class SettingsBinder {
    /** An element of a property name: text in brackets, or text between dots. */
    private static final Pattern ELEMENT = Pattern.compile("\\[([^]]*)]|([^.\\[]+)");

    private static final Pattern ENV_VARIABLE_WORD = Pattern.compile("[^_.\\[\\]]+");
    private static final Pattern INDEX = Pattern.compile("\\d{1,9}");

    /** Kubernetes sets BANYAN_LINK_PORT to such a value if a service is named banyan-link. */
    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    private static final int NO_INDEX = -1;

    /** The values that one property source has for a key, by list index or at {@link #NO_INDEX}. */
    private record Setting(PropertySource<?> source, String origin, SortedMap<Integer, Object> values) {}

    private final ConfigurableEnvironment environment;
    private final SettingKeys keys = new SettingKeys();
    private final Map<SettingKey, Setting> settings = new LinkedHashMap<>();

    private SettingsBinder(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** Returns the environment's settings, with those of {@link OverlaySettings#load} as the fallback. */
    static OverlaySettings bind(ConfigurableEnvironment environment) {
        SettingsBinder binder = new SettingsBinder(environment);
        environment.getPropertySources().forEach(binder::read);
        Config config = OverlaySettings.load().config();
        for (Map.Entry<SettingKey, Setting> entry : binder.settings.entrySet()) {
            config = binder.apply(config, entry.getKey(), entry.getValue());
        }
        return new OverlaySettings(config);
    }

    private void read(PropertySource<?> source) {
        if (source instanceof CompositePropertySource composite) {
            composite.getPropertySources().forEach(this::read);
        } else if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
            Stream<String> names = source instanceof EnumerablePropertySource<?> enumerable
                    ? Arrays.stream(enumerable.getPropertyNames())
                    : keys.knownNames();
            names.filter(name -> name.regionMatches(true, 0, SettingKeys.ROOT, 0, SettingKeys.ROOT.length()))
                    .forEach(name -> read(source, name));
        }
    }

    private void read(PropertySource<?> source, String name) {
        Object value = source.getProperty(name);
        boolean isEnvVariable = source instanceof SystemEnvironmentPropertySource;
        List<String> elements = isEnvVariable ? words(name) : elements(name);
        if (value == null
                || elements.size() < 2
                || !elements.getFirst().equalsIgnoreCase(SettingKeys.ROOT)
                || (isEnvVariable && isUnrelatedEnvVariable(source, name, value))) {
            return;
        }
        Optional<SettingKey> whole = key(elements, isEnvVariable);
        String last = elements.getLast();
        // A number at the end of the name is a list index, unless it is a map's key, as in banyan.mirror.ports.
        if (INDEX.matcher(last).matches()
                && whole.filter(key -> key.kind() == Kind.ENTRY).isEmpty()) {
            key(elements.subList(0, elements.size() - 1), isEnvVariable)
                    .ifPresent(key -> put(key, source, name, Integer.parseInt(last), value));
        } else {
            whole.ifPresent(key -> put(key, source, name, NO_INDEX, value));
        }
    }

    private Optional<SettingKey> key(List<String> elements, boolean isEnvVariable) {
        return isEnvVariable ? keys.ofVariable(elements) : Optional.of(keys.ofProperty(elements));
    }

    /** Whether the variable only looks like a setting: a Kubernetes service link, or the file name that a hook gets in BANYAN_NAME. */
    private static boolean isUnrelatedEnvVariable(PropertySource<?> source, String name, Object value) {
        return (name.endsWith("_PORT") && SERVICE_LINK.matcher(value.toString()).matches())
                || (name.equals("BANYAN_NAME") && source.containsProperty("BANYAN_DIGEST"));
    }

    private void put(SettingKey key, PropertySource<?> source, String name, int index, Object value) {
        // Skip unknown system properties, as the node does: the launcher sets some that are not settings.
        boolean isSystem = source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        if (key.kind() == Kind.STARTER || (key.kind() == Kind.UNKNOWN && isSystem)) {
            return;
        }
        Setting setting =
                settings.computeIfAbsent(key, _ -> new Setting(source, origin(source, name), new TreeMap<>()));
        if (setting.source().equals(source)) {
            setting.values().putIfAbsent(index, value);
        }
    }

    private Config apply(Config config, SettingKey key, Setting setting) {
        Object single = setting.values().get(NO_INDEX);
        if (key.kind() == Kind.SECTION || key.kind() == Kind.MAP) {
            if (single == null || !isEmpty(single)) {
                throw invalid(key, setting, "must be a section with keys, not a value");
            }
            return config;
        }
        Object value;
        if (key.kind() == Kind.UNKNOWN) {
            value = dummyValueForUnknown(key, setting);
        } else if (single == null || single instanceof Collection<?> || key.kind() == Kind.LIST) {
            value = list(key, setting);
        } else if (single instanceof Boolean flag && key.kind() != Kind.ENTRY) {
            // YAML reads on and off as booleans. Restore the words: flags accept them too, and settings such as
            // log-level need them.
            value = flag ? "on" : "off";
        } else {
            value = resolvePlaceholders(key, setting, single);
        }
        Config base = key.kind() == Kind.ENTRY ? withoutNestedEntries(config, key) : config;
        return base.withValue(key.name(), ConfigValueFactory.fromAnyRef(value, setting.origin()));
    }

    /** The library reads -Dbanyan.labels.a.b=c as a section "a", and rejects it. Removes that section, so that "a.b" can be a label. */
    private static Config withoutNestedEntries(Config config, SettingKey entry) {
        String map = ConfigUtil.joinPath(entry.path().subList(0, entry.path().size() - 1));
        String name = entry.path().getLast();
        String first = map + "." + ConfigUtil.quoteString(name.replaceFirst("\\..*", ""));
        return config.hasPath(first) && config.getValue(first) instanceof ConfigObject
                ? config.withoutPath(first)
                : config;
    }

    /** Returns a dummy value for an unknown key, so that the node rejects the key and suggests the closest match. */
    private String dummyValueForUnknown(SettingKey key, Setting setting) {
        SettingKey parent = keys.ofProperty(key.path().subList(0, key.path().size() - 1));
        if (parent.kind() != Kind.SECTION) {
            throw invalid(key, setting, "unknown setting; " + parent.name() + " has no keys below it");
        }
        return "";
    }

    private List<String> list(SettingKey key, Setting setting) {
        if (key.kind() != Kind.LIST && !key.isPekko()) {
            throw invalid(key, setting, "must be a single value, not a list");
        }
        Object single = setting.values().get(NO_INDEX);
        if (single != null && !(single instanceof Collection<?>)) {
            return Arrays.stream(resolvePlaceholders(key, setting, single).split(","))
                    .map(String::strip)
                    .filter(element -> !element.isEmpty())
                    .toList();
        }
        if (single == null && setting.values().lastKey() != setting.values().size() - 1) {
            throw invalid(key, setting, "list indexes must start at 0 and have no gaps");
        }
        Collection<?> elements =
                single instanceof Collection<?> given ? given : setting.values().values();
        return elements.stream()
                .map(element -> resolvePlaceholders(key, setting, element))
                .toList();
    }

    private String resolvePlaceholders(SettingKey key, Setting setting, Object value) {
        try {
            return environment.resolveRequiredPlaceholders(value.toString());
        } catch (IllegalArgumentException e) {
            // Drop Spring's exception: its message quotes the whole value, which may be a secret.
            throw invalid(key, setting, "has a ${...} placeholder that cannot be resolved");
        }
    }

    private static boolean isEmpty(Object value) {
        return value instanceof Map<?, ?> map ? map.isEmpty() : value.toString().isEmpty();
    }

    private static List<String> elements(String name) {
        return ELEMENT.matcher(name)
                .results()
                .map(match -> match.group(1) != null ? match.group(1) : match.group(2))
                .toList();
    }

    private static List<String> words(String variable) {
        return ENV_VARIABLE_WORD
                .matcher(variable.toLowerCase(Locale.ROOT))
                .results()
                .map(match -> match.group())
                .toList();
    }

    private static String origin(PropertySource<?> source, String name) {
        Origin origin = OriginLookup.getOrigin(source, name);
        return origin != null ? origin.toString() : name + " in " + source.getName();
    }

    private static NodeStartException invalid(SettingKey key, Setting setting, String reason) {
        return NodeStartException.invalidSetting(setting.origin() + ": " + key.name() + ": " + reason, null);
    }
}
