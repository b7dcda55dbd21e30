package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.net.url.HttpUrl;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An authentication challenge (RFC 9110, section 11.6.1).
 *
 * @param scheme in lower case
 * @param parameters keyed by lower-case name, in the order in which they appear
 */
record Challenge(String scheme, Map<String, String> parameters) {
    /** A scheme, or a parameter with a quoted or a bare value. */
    private static final Pattern ELEMENT =
            Pattern.compile("([\\w!#$%&'*+.^`|~-]++)(?:\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s,]*+)))?");

    /** Parses {@code WWW-Authenticate} header fields, each of which may hold several challenges. */
    static List<Challenge> parse(List<String> fields) {
        List<Challenge> challenges = new ArrayList<>();
        Matcher element = ELEMENT.matcher(String.join(",", fields));
        while (element.find()) {
            String name = element.group(1).toLowerCase(Locale.ROOT);
            String value = element.group(2) == null
                    ? element.group(3)
                    : element.group(2).replaceAll("\\\\(.)", "$1");
            if (value == null) {
                challenges.add(new Challenge(name, new LinkedHashMap<>()));
            } else if (!challenges.isEmpty()) {
                challenges.getLast().parameters().put(name, value);
            }
        }
        return challenges;
    }

    /** Sets the error {@code insufficient_scope} in a Bearer challenge that has a scope. Returns any other header value as it is. */
    static String withInsufficientScope(String field) {
        List<Challenge> all = parse(List.of(field));
        boolean hasScope = all.size() == 1
                && all.getFirst().scheme().equals("bearer")
                && all.getFirst().parameters().containsKey("scope");
        return hasScope ? field.replaceFirst(",\\s*error=\"?\\w+\"?", "") + ",error=\"insufficient_scope\"" : field;
    }

    /** Returns the error message for a challenge that came from the target of a redirect. */
    static String redirectError(URI target) {
        return "the registry redirects to " + HttpUrl.of(target).authority() + ", which requires authentication";
    }
}
