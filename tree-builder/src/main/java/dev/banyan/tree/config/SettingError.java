package dev.banyan.tree.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;

/**
 * Formats configuration errors uniformly, on one line: {@code <file>: <line>: <full key>: <what is allowed>, was
 * <value>}.
 */
final class SettingError {
    /** The {@linkplain ConfigOrigin#description origin description} of a default value that is declared in code. */
    static final String DEFAULT_ORIGIN = "default";

    private static final int VALUE_LENGTH_MAX = 80;

    private SettingError() {}

    static ConfigException of(ConfigOrigin origin, String fullKey, String reason) {
        return new ConfigException.Generic(oneLine(originPrefix(origin) + fullKey + ": " + reason));
    }

    static ConfigException of(ConfigOrigin origin, String fullKey, String reason, Throwable cause) {
        return new ConfigException.Generic(oneLine(originPrefix(origin) + fullKey + ": " + reason), cause);
    }

    /** Returns the file and line as a prefix for the message; empty for a default, which is in no user's file. */
    private static String originPrefix(ConfigOrigin origin) {
        String description = origin.description();
        boolean isDefault = description.equals(DEFAULT_ORIGIN) || description.contains("reference.conf");
        return isDefault ? "" : description + ": ";
    }

    /** Creates the error for a key that is not set, and so has no file and line. */
    static ConfigException of(String fullKey, String reason) {
        return new ConfigException.Generic(oneLine(fullKey + ": " + reason));
    }

    /**
     * Renders a value for an error message, truncated if it is long: numbers bare, strings in quotes, and other values
     * as HOCON.
     */
    static String formatValue(ConfigValue value) {
        String text = value.valueType() == ConfigValueType.STRING
                ? String.valueOf(value.unwrapped())
                : value.render(ConfigRenderOptions.concise());
        String truncated = text.length() <= VALUE_LENGTH_MAX ? text : text.substring(0, VALUE_LENGTH_MAX) + "...";
        return value.valueType() == ConfigValueType.STRING ? "'" + truncated + "'" : truncated;
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\s*\\R\\s*", " ");
    }
}
