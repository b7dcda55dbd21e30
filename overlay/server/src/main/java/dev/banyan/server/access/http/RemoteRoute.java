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
 */
public final class RemoteRoute {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)(\\.\\.\\.)?}");

    private final HttpMethod method;
    private final String path;
    private final Rule rule;
    private final Function<RemoteRequest, Route> handler;
    private final Options options;
    private final Pattern pattern;
    private final List<String> variables = new ArrayList<>();

    /** @param parameters empty if the route accepts any */
    private record Options(Optional<List<String>> parameters, boolean streamed, Optional<String> action) {}

    private RemoteRoute(
            HttpMethod method, String path, Rule rule, Function<RemoteRequest, Route> handler, Options options) {
        this.method = method;
        this.path = path;
        this.rule = Objects.requireNonNull(rule);
        this.handler = handler;
        this.options = options;
        this.pattern = Pattern.compile(VARIABLE.matcher(Pattern.quote(path)).replaceAll(variable -> {
            variables.add(variable.group(1));
            return Matcher.quoteReplacement(variable.group(2) == null ? "\\E([^/]+)\\Q" : "\\E(.+)\\Q");
        }));
    }

    /**
     * Declares a route.
     *
     * @param path in which <code>{x}</code> matches one segment, and <code>{x...}</code> one or more
     * @param handler runs on Pekko's dispatcher after the rule has passed; must not block
     */
    public static RemoteRoute of(HttpMethod method, String path, Rule rule, Function<RemoteRequest, Route> handler) {
        return new RemoteRoute(
                method, path, rule, handler, new Options(Optional.of(List.of()), false, Optional.empty()));
    }

    /** Accepts these query parameters, once each. */
    public RemoteRoute withParameters(String... names) {
        return with(new Options(Optional.of(List.of(names)), options.streamed, options.action));
    }

    /** Accepts all query parameters, for a standard protocol whose clients may add some. */
    public RemoteRoute withAnyParameters() {
        return with(new Options(Optional.empty(), options.streamed, options.action));
    }

    /** Leaves the body to the handler, without a limit on its size or duration. The handler must set both. */
    public RemoteRoute streamed() {
        return with(new Options(options.parameters, true, options.action));
    }

    /** Records every request and its result in the audit log, under a short name such as {@code push}. */
    public RemoteRoute audited(String action) {
        return with(new Options(options.parameters, options.streamed, Optional.of(action)));
    }

    private RemoteRoute with(Options changed) {
        return new RemoteRoute(method, path, rule, handler, changed);
    }

    /** Returns the decoded variables if the route has this percent-encoded path. */
    public Optional<Map<String, String>> match(String encodedPath) {
        Matcher matcher = pattern.matcher(encodedPath);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < variables.size(); i++) {
            values.put(
                    variables.get(i),
                    URLDecoder.decode(matcher.group(i + 1).replace("+", "%2B"), StandardCharsets.UTF_8));
        }
        return Optional.of(values);
    }

    /** Whether the route serves this method. */
    public boolean serves(HttpMethod requested) {
        return method.equals(requested) || (method.equals(HttpMethods.GET) && requested.equals(HttpMethods.HEAD));
    }

    public Rule rule() {
        return rule;
    }

    public Function<RemoteRequest, Route> handler() {
        return handler;
    }

    /** Returns the accepted query parameters; empty if all are. */
    public Optional<List<String>> parameters() {
        return options.parameters;
    }

    public boolean isStreamed() {
        return options.streamed;
    }

    /** Returns the name in the audit log; empty if only refusals are recorded. */
    public Optional<String> action() {
        return options.action;
    }

    /** Returns the method and the path, such as <code>GET /v1/deployments/{name}</code>. */
    @Override
    public String toString() {
        return method.value() + " " + path;
    }
}
