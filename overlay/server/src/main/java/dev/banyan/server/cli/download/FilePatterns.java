package dev.banyan.server.cli.download;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Matches paths as the Hugging Face client does. Patterns are those of Python's {@code fnmatch}, where {@code *} also matches a slash.
 * A pattern that ends with a slash matches everything in that directory.
 */
final class FilePatterns {
    private static final Pattern TOKEN = Pattern.compile("(?s)\\[(!?+)(.[^]]*)]|\\*+|.");

    private FilePatterns() {}

    /**
     * Returns a filter of paths. Without patterns to include, it accepts every path that is not excluded.
     *
     * @throws IllegalArgumentException if a range of characters is reversed
     */
    static Predicate<String> pathFilter(List<String> include, List<String> exclude) {
        return anyOf(include.isEmpty() ? List.of("*") : include)
                .and(anyOf(exclude).negate());
    }

    private static Predicate<String> anyOf(List<String> patterns) {
        String regex = patterns.stream()
                .map(pattern -> pattern.replace('\\', '/').replaceFirst("/$", "/*"))
                .map(pattern -> TOKEN.matcher(pattern)
                        .replaceAll(token -> Matcher.quoteReplacement(
                                token.group(2) == null
                                        ? tokenToRegex(token.group())
                                        : "[" + token.group(1).replace('!', '^')
                                                + token.group(2).replaceAll("[\\[\\]^&]", "\\\\$0") + "]")))
                .collect(Collectors.joining("|"));
        return Pattern.compile(regex, Pattern.DOTALL).asMatchPredicate();
    }

    private static String tokenToRegex(String token) {
        return token.startsWith("*") ? ".*" : token.equals("?") ? "." : Pattern.quote(token);
    }
}
