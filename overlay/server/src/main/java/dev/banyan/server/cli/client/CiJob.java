package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The CI job that runs this command, as its environment variables describe it. */
record CiJob(Map<String, String> environment) {
    private static final String ID_TOKEN_VARIABLE = "BANYAN_ID_TOKEN";
    private static final int URL_CHARS_MAX = 200;
    private static final Pattern NOT_PRINTABLE_ASCII = Pattern.compile("[^ -~]+");

    record GitHubToken(@Nullable String value) {}

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** The URL or ID of the job, encoded and truncated for use in an HTTP header; empty outside CI. */
    Optional<String> urlOrId() {
        return variable("BANYAN_JOB")
                .or(this::gitHubRunUrl)
                .or(() -> variable("CI_JOB_URL"))
                .or(() -> variable("BUILD_URL"))
                .map(text -> NOT_PRINTABLE_ASCII.matcher(text).replaceAll(other -> UrlText.encoded(other.group())))
                .map(text -> text.substring(0, Math.min(text.length(), URL_CHARS_MAX)));
    }

    private Optional<String> gitHubRunUrl() {
        return variable("GITHUB_RUN_ID")
                .flatMap(run -> variable("GITHUB_REPOSITORY")
                        .map(repository -> variable("GITHUB_SERVER_URL").orElse("https://github.com") + "/" + repository
                                + "/actions/runs/" + run));
    }

    /**
     * Returns the job's OIDC ID token, which is a secret.
     *
     * @param grant the name of the access grant that requires the token, for error messages
     * @throws IOException if GitHub does not respond or has a server error; a retry may succeed
     * @throws CommandFailedException if the job has no ID token
     */
    String idToken(String grant, Consumer<String> notes) throws IOException {
        Optional<String> given = variable(ID_TOKEN_VARIABLE);
        if (given.isPresent()) {
            return given.get();
        }
        Optional<String> url = variable("ACTIONS_ID_TOKEN_REQUEST_URL");
        Optional<String> bearer = variable("ACTIONS_ID_TOKEN_REQUEST_TOKEN");
        if (url.isEmpty() || bearer.isEmpty()) {
            throw CommandFailedException.usage(
                    "the grant " + grant + " needs the ID token of a CI job; in GitHub Actions, add 'permissions:"
                            + " id-token: write' to the job; elsewhere, put the ID token into " + ID_TOKEN_VARIABLE);
        }
        return requestGitHubToken(
                HttpsEndpoint.url(null, url.get()),
                bearer.get(),
                environment.getOrDefault("BANYAN_ID_AUDIENCE", "banyan"),
                notes);
    }

    private String requestGitHubToken(URL url, String bearer, String audience, Consumer<String> notes)
            throws IOException {
        String target =
                url.toExternalForm() + (url.getQuery() == null ? "?" : "&") + "audience=" + UrlText.encoded(audience);
        Response response;
        try {
            response = new HttpsEndpoint(url, Optional.empty(), environment, notes)
                    .send(
                            new HttpsEndpoint.Request(
                                    "GET", target, Map.of("Authorization", "Bearer " + bearer), new byte[0]),
                            HttpsEndpoint.READ_TIMEOUT);
        } catch (IOException e) {
            throw new IOException("no ID token from " + url.getHost() + ": " + HttpsEndpoint.describe(e), e);
        }
        String refusal = url.getHost() + " issued no ID token (HTTP " + response.status() + ")";
        if (response.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
            throw new IOException(refusal);
        }
        try {
            String token = Json.read(response.body(), GitHubToken.class).value();
            if (token != null) {
                return token;
            }
        } catch (IOException e) {
            // Reported below, without the cause, which may quote a token.
        }
        throw new CommandFailedException(refusal + "; check that the job has 'permissions: id-token: write'");
    }
}
