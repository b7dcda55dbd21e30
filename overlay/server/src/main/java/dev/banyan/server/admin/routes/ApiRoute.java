package dev.banyan.server.admin.routes;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * One entry of the {@link RouteTable}: a method, a path, and handlers for the admin ("local") port and the remote port.
 * Only the table calls the methods that configure a route.
 *
 * <p>A route is served only on the ports for which it declares a rule. By default it accepts no query parameters, and its
 * body is read into memory before the handler runs. Handlers run on Pekko's dispatcher and must not block.
 */
final class ApiRoute {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)(\\.\\.\\.)?}");

    /**
     * The credentials that a route needs on the admin port. A console session counts as the admin token or, if it is
     * read-only, as the read-only token.
     */
    enum LocalRule {
        /** A health probe, which needs no credentials. Also served to topic tokens and, if the port is open to the network, under any host name. */
        PROBE,
        /** For the console's files and login. The handler checks any login code or session that it needs. */
        NO_TOKEN,
        /** The read-only token or the admin token. */
        READ_TOKEN,
        /** As {@link #READ_TOKEN}, but a console session is not enough. */
        BEARER_TOKEN,
        /** A topic token or the admin token. The handler checks the topic. */
        TOPIC_TOKEN,
        ADMIN_TOKEN
    }

    record Local(LocalRule rule, Function<LocalRequest, Route> handler) {}

    record Remote(RemoteRule rule, Function<RemoteRequest, Route> handler) {}

    final HttpMethod method;
    final String path;
    private final Pattern pattern;
    private final List<String> variables = new ArrayList<>();

    Optional<Local> local = Optional.empty();
    Optional<Remote> remote = Optional.empty();

    /** The accepted query parameters. An empty {@code Optional} accepts all, and an empty list none. */
    Optional<List<String>> parameters = Optional.of(List.of());

    /** The action's name in the audit log of the remote port; empty if only refused requests are logged. */
    Optional<String> auditAction = Optional.empty();

    /** If present, overrides {@code banyan.admin.request-limit}. */
    Optional<Long> bodyBytesMax = Optional.empty();

    boolean isBodyStreamed;

    /** @param path a template in which <code>{x}</code> matches one segment, and <code>{x...}</code> one or more */
    ApiRoute(HttpMethod method, String path) {
        this.method = method;
        this.path = path;
        this.pattern = Pattern.compile(VARIABLE.matcher(Pattern.quote(path)).replaceAll(variable -> {
            variables.add(variable.group(1));
            return Matcher.quoteReplacement(variable.group(2) == null ? "\\E([^/]+)\\Q" : "\\E(.+)\\Q");
        }));
    }

    ApiRoute local(LocalRule rule, Function<LocalRequest, Route> handler) {
        local = Optional.of(new Local(rule, handler));
        return this;
    }

    ApiRoute remote(RemoteRule rule, Function<RemoteRequest, Route> handler) {
        remote = Optional.of(new Remote(rule, handler));
        return this;
    }

    /** Accepts these query parameters, each at most once per request. */
    ApiRoute accepts(String... names) {
        return accepts(List.of(names));
    }

    ApiRoute accepts(List<String> names) {
        parameters = Optional.of(names);
        return this;
    }

    /** Accepts all query parameters, for a standard protocol whose clients may add some. */
    ApiRoute acceptsAnyParameter() {
        parameters = Optional.empty();
        return this;
    }

    /** Records every remote request and its result in the audit log, under a short name such as {@code push}. */
    ApiRoute audited(String name) {
        auditAction = Optional.of(name);
        return this;
    }

    ApiRoute bodyLimit(long bytes) {
        bodyBytesMax = Optional.of(bytes);
        return this;
    }

    /** Leaves the body to the handler, which is responsible for the limits on its size and duration. */
    ApiRoute streamed() {
        isBodyStreamed = true;
        return this;
    }

    /** Matches a percent-encoded path against the template, and returns the decoded variables; empty if no match. */
    Optional<Map<String, String>> match(String encodedPath) {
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

    /** A GET route also serves HEAD. */
    boolean serves(HttpMethod requested) {
        return method.equals(requested) || (method.equals(HttpMethods.GET) && requested.equals(HttpMethods.HEAD));
    }

    /** Returns the path as the manual writes it, such as {@code /v1/deployments/NAME}. */
    String documentedPath() {
        return VARIABLE.matcher(path.replace("{push}", "ID"))
                .replaceAll(variable -> variable.group(1).toUpperCase(Locale.ROOT));
    }

    /** Returns text such as <code>GET /v1/deployments/{name}</code>, the audit log's default name for the action. */
    @Override
    public String toString() {
        return method.value() + " " + path;
    }
}
