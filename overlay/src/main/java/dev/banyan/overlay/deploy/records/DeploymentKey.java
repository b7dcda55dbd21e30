package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.deploy.core.Environments;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Identifies a deployment in a group. The constructor throws {@link IllegalArgumentException} if the environment is
 * invalid or not {@link #normalized}.
 *
 * @param environment empty for the default environment
 */
public record DeploymentKey(String name, String environment) implements Comparable<DeploymentKey> {
    private static final Pattern ENVIRONMENT = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,62}");

    public DeploymentKey {
        if (!environment.isEmpty() && !normalized(environment).equals(environment)) {
            throw new IllegalArgumentException("the environment '" + environment + "' is not normalized");
        }
    }

    /**
     * Normalizes an environment name that an operator has typed; the default environment's name becomes empty. Throws
     * {@link IllegalArgumentException} if the name is invalid.
     */
    public static String normalized(String given) {
        String environment = given.strip().toLowerCase(Locale.ROOT);
        if (!ENVIRONMENT.matcher(environment).matches()) {
            throw new IllegalArgumentException(
                    "an environment must have 1 to 63 letters, digits, '.', '_' or '-', and start with a letter or digit, such as live, was '"
                            + given + "'");
        }
        return environment.equals(Environments.DEFAULT_DISPLAY_NAME) ? "" : environment;
    }

    /** Parses the result of {@link #encoded}. */
    public static DeploymentKey decode(String text) {
        String[] parts = text.split("/", 2);
        return new DeploymentKey(LedgerCodec.requireName(parts[0]), parts.length > 1 ? parts[1] : "");
    }

    /** The form in stored records and queries. It is unambiguous, because no name contains a slash. */
    public String encoded() {
        return environment.isEmpty() ? name : name + "/" + environment;
    }

    @Override
    public int compareTo(DeploymentKey other) {
        return name.equals(other.name) ? environment.compareTo(other.environment) : name.compareTo(other.name);
    }

    /** The form that operators see. */
    @Override
    public String toString() {
        return environment.isEmpty() ? name : name + " (" + environment + ")";
    }
}
