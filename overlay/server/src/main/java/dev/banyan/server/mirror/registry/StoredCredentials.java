package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The credentials that {@code docker login} and {@code podman login} have stored for the current user, in their files or with a credential
 * helper. Only CLI commands read them, never a node. Blocking.
 */
public final class StoredCredentials {
    /** The key under which Docker stores the login for Docker Hub. */
    private static final String DOCKER_HUB_KEY = "https://index.docker.io/v1/";

    private static final Set<String> DOCKER_HUB_HOSTS = Set.of("index.docker.io", "registry-1.docker.io");
    /** Azure Container Registry accepts an identity token as the password of this user. */
    private static final String IDENTITY_TOKEN_USER = "00000000-0000-0000-0000-000000000000";
    /** Long, because a helper might wait for the user to unlock a keychain. */
    private static final Duration HELPER_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, String> environment;
    private final Consumer<String> warnings;

    /**
     * @param warnings receives messages about files and helpers that cannot be used; these problems are not fatal,
     *     because public images need no login
     */
    public StoredCredentials(Map<String, String> environment, Consumer<String> warnings) {
        this.environment = Map.copyOf(environment);
        this.warnings = warnings;
    }

    /**
     * Returns the stored login as the value of an {@code Authorization} header.
     *
     * @param host the registry's host, with its port if it has one
     * @param repository selects the most specific login, because podman can store one per namespace
     */
    Optional<String> find(String host, String repository) {
        return files().stream()
                .filter(Files::exists)
                .flatMap(file -> find(file, canonical(host), repository).stream())
                .findFirst();
    }

    private List<Path> files() {
        Optional<Path> home = envPath("HOME");
        return envPath("REGISTRY_AUTH_FILE")
                .map(List::of)
                .orElseGet(() -> Stream.of(
                                envPath("XDG_RUNTIME_DIR").map(run -> run.resolve("containers/auth.json")),
                                envPath("XDG_CONFIG_HOME")
                                        .or(() -> home.map(directory -> directory.resolve(".config")))
                                        .map(config -> config.resolve("containers/auth.json")),
                                envPath("DOCKER_CONFIG")
                                        .or(() -> home.map(directory -> directory.resolve(".docker")))
                                        .map(docker -> docker.resolve("config.json")))
                        .flatMap(Optional::stream)
                        .toList());
    }

    private Optional<Path> envPath(String variable) {
        return Optional.ofNullable(environment.get(variable))
                .filter(value -> !value.isEmpty())
                .map(Path::of);
    }

    private Optional<String> find(Path file, String host, String repository) {
        try {
            JsonNode config = JSON.readTree(file.toFile());
            String helper = entry(config.path("credHelpers"), host)
                    .orElse(config.path("credsStore"))
                    .asText();
            Optional<String> fromHelper = helper.isEmpty() ? Optional.empty() : askHelper(helper, host);
            return fromHelper.or(() -> Stream.iterate(
                            host + "/" + repository,
                            key -> !key.isEmpty(),
                            key -> key.substring(0, Math.max(0, key.lastIndexOf('/'))))
                    .flatMap(key ->
                            entry(config.path("auths"), key).flatMap(StoredCredentials::authorizationHeader).stream())
                    .findFirst());
        } catch (JsonProcessingException e) {
            // Omit Jackson's message, which quotes the input and so could reveal a secret.
            warnings.accept("ignoring the credentials of " + file + ": it or its helper's output is not valid JSON");
        } catch (IOException e) {
            warnings.accept("ignoring the credentials of " + file + ": " + e.getMessage());
        }
        return Optional.empty();
    }

    private static Optional<JsonNode> entry(JsonNode byRegistry, String key) {
        return byRegistry.properties().stream()
                .filter(entry -> canonical(entry.getKey()).equals(key))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Reduces a URL, which older clients store, to its host. A key without a scheme keeps its path: it is podman's login for a namespace. */
    private static String canonical(String key) {
        String host = key.toLowerCase(Locale.ROOT).replaceFirst("^https?://([^/]*).*", "$1");
        return DOCKER_HUB_HOSTS.contains(host) ? Registry.DOCKER_HUB : host;
    }

    private static Optional<String> authorizationHeader(JsonNode login) {
        String encoded = login.path("auth").asText().strip();
        return basic(IDENTITY_TOKEN_USER, login.path("identitytoken").asText())
                .or(() -> Optional.of("Basic " + encoded).filter(_ -> encoded.matches("[\\w+/=-]+")))
                .or(() -> basic(
                        login.path("username").asText(), login.path("password").asText()));
    }

    private static Optional<String> basic(String user, String password) {
        return password.isEmpty()
                ? Optional.empty()
                : Optional.of(OriginClient.basicAuthorization(user + ":" + password));
    }

    /** Runs {@code docker-credential-NAME get}, which exits with an error if it has no login for the registry. */
    private Optional<String> askHelper(String name, String host) throws IOException {
        Process helper = Programs.builder(List.of(helperPath(name).toString(), "get"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            try (OutputStream input = helper.getOutputStream()) {
                input.write(
                        (host.equals(Registry.DOCKER_HUB) ? DOCKER_HUB_KEY : host).getBytes(StandardCharsets.UTF_8));
            }
            // A login fits into the pipe's buffer, so the helper can exit before its output is read.
            if (!helper.waitFor(HELPER_TIMEOUT)) {
                throw new IOException(
                        "docker-credential-" + name + " did not finish within " + HELPER_TIMEOUT.toSeconds() + " s");
            }
            if (helper.exitValue() != 0) {
                return Optional.empty();
            }
            JsonNode login = JSON.readTree(helper.getInputStream());
            String user = login.path("Username").asText();
            return basic(
                    user.equals("<token>") ? IDENTITY_TOKEN_USER : user,
                    login.path("Secret").asText());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            helper.destroyForcibly();
        }
    }

    private Path helperPath(String name) throws IOException {
        String program = "docker-credential-" + name;
        List<Path> directories = Programs.searchPath(environment).stream()
                .filter(Path::isAbsolute)
                .toList();
        return Optional.of(program)
                .filter(_ -> name.matches("[\\w.-]+"))
                .flatMap(valid -> Programs.find(valid, directories))
                .orElseThrow(() -> new IOException(program + " is not on the PATH"));
    }
}
