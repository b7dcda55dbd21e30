package dev.banyan.overlay.files.fetch.origin.core;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The query parameters that sign a URL. They differ between requests for the same object, so cache keys omit them.
 *
 * @param schemes each lists the parameter names of one signing scheme in lower case; a trailing {@code *} matches any suffix. The first name
 *     is the signature itself. The others are omitted only from a query that has the signature, because names such as
 *     {@code policy} or {@code sp} can also select content.
 */
public record SignatureParameters(List<List<String>> schemes) {
    public SignatureParameters {
        schemes = schemes.stream().map(List::copyOf).toList();
    }

    /** Parses one scheme per string: parameter names, separated by spaces or commas. Skips blank strings. */
    public static SignatureParameters parse(List<String> schemes) {
        return new SignatureParameters(schemes.stream()
                .filter(scheme -> !scheme.isBlank())
                .map(scheme -> List.of(scheme.strip().toLowerCase(Locale.ROOT).split("[\\s,]+", -1)))
                .toList());
    }

    String removeFrom(String query) {
        List<String> parameters = Arrays.asList(query.split("&", -1));
        List<String> signing = schemes.stream()
                .filter(scheme -> parameters.stream().anyMatch(parameter -> matches(scheme.getFirst(), parameter)))
                .flatMap(List::stream)
                .toList();
        return parameters.stream()
                .filter(parameter -> signing.stream().noneMatch(name -> matches(name, parameter)))
                .collect(Collectors.joining("&"));
    }

    private static boolean matches(String pattern, String parameter) {
        String name = parameter.split("=", 2)[0].toLowerCase(Locale.ROOT);
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }
}
