package dev.banyan.overlay.group.enrol;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Reads {@code banyan.join}. The token is read only when it is needed, so a node that has joined does not depend on it. */
public final class JoinSettings {
    private final Section join;
    private final String environmentToken;
    private final Duration timeout;

    /** @param environment the environment variables, which may contain {@link JoinToken#ENVIRONMENT_VARIABLE} */
    public JoinSettings(Section join, Map<String, String> environment) {
        this.join = join;
        this.environmentToken = environment.getOrDefault(JoinToken.ENVIRONMENT_VARIABLE, "");
        this.timeout = join.duration("timeout", Duration.ofSeconds(60));
    }

    /** How long a starting node tries to reach the issuer. */
    public Duration timeout() {
        return timeout;
    }

    /** Whether a token or its file is configured. */
    public boolean hasToken() {
        return !join.optionalText("token").isBlank()
                || join.optionalPath("token-file").isPresent()
                || !environmentToken.isBlank();
    }

    /**
     * Reads the token; requires {@link #hasToken}.
     *
     * @throws ConfigException if it is missing or malformed; the message does not contain the token
     */
    public JoinToken token() {
        String text = join.optionalText("token");
        Optional<Path> file = join.optionalPath("token-file");
        try {
            if (!text.isBlank()) {
                return JoinToken.parse(text);
            }
            return file.isPresent() ? JoinToken.read(file.get()) : JoinToken.parse(environmentToken);
        } catch (IOException e) {
            throw JoinToken.looksLikeToken(file.toString())
                    ? join.invalid(
                            "token-file", "must be the path of a file, but is a token; set banyan.join.token instead")
                    : join.unavailable(
                            "token-file",
                            "must be a file with a join token, was '" + file.orElseThrow() + "': "
                                    + SecretFiles.reason(e));
        } catch (IllegalArgumentException e) {
            throw text.isBlank() && file.isEmpty()
                    ? new ConfigException.Generic(JoinToken.ENVIRONMENT_VARIABLE + ": " + e.getMessage())
                    : join.invalid(text.isBlank() ? "token-file" : "token", String.valueOf(e.getMessage()));
        }
    }
}
