package dev.banyan.server.access.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * One route of the remote port. Immutable.
 *
 * <pre>{@code
 * RemoteRoute.of(HttpMethods.POST, "/v1/deployments/{name}/pause", Rule.deployment(Verb.ROLLBACK), this::pause)
 *         .withParameters("environment")
 *         .audited("pause")
 * }</pre>
 *
 * <p>By default a route accepts no query parameters, its body is read into memory before the rule runs, and only its
 * refusals are logged. A HEAD request uses the GET route unless a HEAD route precedes it.
 *
 * @param parameters the accepted query parameters; empty if all are
 * @param action the name in the audit log; empty if only refusals are recorded
 */
public record RemoteRoute(
        HttpMethod method,
        Template path,
        Rule rule,
        Function<RemoteRequest, Route> handler,
        Optional<List<String>> parameters,
        boolean isStreamed,
        Optional<String> action) {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)(\\.\\.\\.)?}");

    /** A path, and a pattern with one group for each of its variables. */
    public record Template(String text, Pattern pattern, List<String> variables) {}

    /**
     * Declares a route.
     *
     * @param path in which <code>{x}</code> matches one segment, and <code>{x...}</code> one or more
     * @param handler runs on Pekko's dispatcher after the rule has passed; must not block
     */
    public static RemoteRoute of(HttpMethod method, String path, Rule rule, Function<RemoteRequest, Route> handler) {
        List<String> variables = new ArrayList<>();
        Pattern pattern = Pattern.compile(VARIABLE.matcher(Pattern.quote(path)).replaceAll(variable -> {
            variables.add(variable.group(1));
            return Matcher.quoteReplacement(variable.group(2) == null ? "\\E([^/]+)\\Q" : "\\E(.+)\\Q");
        }));
        Template template = new Template(path, pattern, List.copyOf(variables));
        return new RemoteRoute(
                method,
                template,
                Objects.requireNonNull(rule),
                handler,
                Optional.of(List.of()),
                false,
                Optional.empty());
    }

    /** Accepts these query parameters, once each. */
    public RemoteRoute withParameters(String... names) {
        return new RemoteRoute(method, path, rule, handler, Optional.of(List.of(names)), isStreamed, action);
    }

    /** Accepts all query parameters, for a standard protocol whose clients may add some. */
    public RemoteRoute withAnyParameters() {
        return new RemoteRoute(method, path, rule, handler, Optional.empty(), isStreamed, action);
    }

    /** Leaves the body to the handler, without a limit on its size or duration. The handler must set both. */
    public RemoteRoute streamed() {
        return new RemoteRoute(method, path, rule, handler, parameters, true, action);
    }

    /** Records every request and its result in the audit log, under a short name such as {@code push}. */
    public RemoteRoute audited(String name) {
        return new RemoteRoute(method, path, rule, handler, parameters, isStreamed, Optional.of(name));
    }

    /** Returns the decoded variables if the route has this percent-encoded path. */
    public Optional<Map<String, String>> match(String encodedPath) {
        Matcher matcher = path.pattern().matcher(encodedPath);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < path.variables().size(); i++) {
            values.put(
                    path.variables().get(i),
                    URLDecoder.decode(matcher.group(i + 1).replace("+", "%2B"), StandardCharsets.UTF_8));
        }
        return Optional.of(values);
    }

    /** Whether the route serves this method. */
    public boolean serves(HttpMethod requested) {
        return method.equals(requested) || (method.equals(HttpMethods.GET) && requested.equals(HttpMethods.HEAD));
    }

    /** Returns the method and the path, such as <code>GET /v1/deployments/{name}</code>. */
    @Override
    public String toString() {
        return method.value() + " " + path.text();
    }
}
