package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import java.text.Normalizer;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One pattern in {@code .gitignore} syntax (https://git-scm.com/docs/gitignore). Names are {@linkplain RawNames raw}:
 * each character stands for one byte.
 *
 * @param regex matches the path below the ignore file's directory if {@code isPath}, and otherwise its last component
 * @param isNegated whether the pattern starts with "!", so that it includes its matches instead of excluding them
 * @param isAnyName whether the last component of the pattern is only a wildcard
 * @param suffix the literal end of every match, which rules out most paths faster than the regex
 */
record IgnorePattern(
        Pattern regex, boolean isPath, boolean onlyDirectories, boolean isNegated, boolean isAnyName, String suffix) {
    /** Parses a pattern; empty if it is blank or malformed. The caller must skip comment lines. */
    static Optional<IgnorePattern> of(String line) {
        String rest = stripTrailingSpaces(toNfc(line));
        if (rest.isEmpty()) {
            return Optional.empty();
        }
        boolean isNegated = rest.startsWith("!");
        rest = isNegated ? rest.substring(1) : rest;
        boolean onlyDirectories = rest.endsWith("/");
        rest = onlyDirectories ? rest.substring(0, rest.length() - 1) : rest;
        boolean isPath = rest.indexOf('/') >= 0;
        rest = rest.startsWith("/") ? rest.substring(1) : rest;
        if (rest.isEmpty()) {
            return Optional.empty();
        }
        boolean isAnyName = rest.matches("(.*/)?\\*+");
        String suffix = rest.replaceFirst("(?s).*[*?\\]\\\\/]", "");
        return new GlobTranslator(rest)
                .regex()
                .map(regex -> new IgnorePattern(
                        Pattern.compile(regex, Pattern.DOTALL), isPath, onlyDirectories, isNegated, isAnyName, suffix));
    }

    /** Returns a raw name in Unicode NFC. macOS may store names decomposed, so that equal-looking names differ. */
    static String toNfc(String raw) {
        String text = RawNames.decoded(raw);
        return Normalizer.isNormalized(text, Normalizer.Form.NFC)
                ? raw
                : RawNames.ofText(Normalizer.normalize(text, Normalizer.Form.NFC));
    }

    private static String stripTrailingSpaces(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == ' ' && !isEscaped(line, end - 1)) {
            end--;
        }
        return line.substring(0, end);
    }

    private static boolean isEscaped(String line, int at) {
        int backslashes = 0;
        while (backslashes < at && line.charAt(at - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    /** @param path relative to the ignore file's directory */
    boolean matches(String path, boolean isDirectory) {
        return (isDirectory || !onlyDirectories)
                && path.endsWith(suffix)
                && regex.matcher(isPath ? path : path.substring(path.lastIndexOf('/') + 1))
                        .matches();
    }

    /** Translates a glob into a regular expression. */
    private static final class GlobTranslator {
        private final String glob;
        private final StringBuilder regex = new StringBuilder();
        private int at;

        GlobTranslator(String glob) {
            this.glob = glob;
        }

        Optional<String> regex() {
            while (at < glob.length()) {
                char c = glob.charAt(at);
                switch (c) {
                    case '*' -> translateStars();
                    case '?' -> {
                        regex.append("[^/]");
                        at++;
                    }
                    case '[' -> {
                        if (!translateBracketExpression()) {
                            return Optional.empty();
                        }
                    }
                    default -> {
                        at += c == '\\' ? 1 : 0;
                        if (at == glob.length()) {
                            return Optional.empty();
                        }
                        appendLiteral(glob.charAt(at++));
                    }
                }
            }
            return Optional.of(regex.toString());
        }

        private void translateStars() {
            int from = at;
            while (at < glob.length() && glob.charAt(at) == '*') {
                at++;
            }
            boolean isGlobstar = at - from > 1
                    && (from == 0 || glob.charAt(from - 1) == '/')
                    && (at == glob.length() || glob.charAt(at) == '/');
            if (!isGlobstar) {
                regex.append("[^/]*");
            } else if (at == glob.length()) {
                regex.append(".*");
            } else {
                regex.append("(?:.*/)?");
                at++;
            }
        }

        /** Translates a bracket expression. Returns false if it is malformed. */
        private boolean translateBracketExpression() {
            StringBuilder set = new StringBuilder("[");
            at++;
            if (at < glob.length() && (glob.charAt(at) == '!' || glob.charAt(at) == '^')) {
                set.append('^');
                at++;
            }
            boolean isFirst = true;
            while (at < glob.length() && (isFirst || glob.charAt(at) != ']')) {
                isFirst = false;
                int end = glob.startsWith("[:", at) ? glob.indexOf(":]", at) : -1;
                if (end >= 0) {
                    Optional<String> named = characterClass(glob.substring(at + 2, end));
                    if (named.isEmpty()) {
                        return false;
                    }
                    set.append(named.get());
                    at = end + 2;
                } else if (!translateBracketItem(set)) {
                    return false;
                }
            }
            if (at == glob.length()) {
                return false;
            }
            at++;
            regex.append("(?!/)").append(set).append(']');
            return true;
        }

        /** Translates one character or range of a bracket expression. */
        private boolean translateBracketItem(StringBuilder set) {
            int first = next();
            if (first < 0) {
                return false;
            }
            boolean isRange = at + 1 < glob.length() && glob.charAt(at) == '-' && glob.charAt(at + 1) != ']';
            int last = first;
            if (isRange) {
                at++;
                last = next();
            }
            // As in git, a range that runs backwards still matches its first character.
            set.append(String.format("\\x%02x-\\x%02x", first, Math.max(first, last)));
            return last >= 0;
        }

        /** Returns the next character without its escape; -1 at the end. */
        private int next() {
            at += at < glob.length() && glob.charAt(at) == '\\' ? 1 : 0;
            return at < glob.length() ? glob.charAt(at++) : -1;
        }

        private static Optional<String> characterClass(String name) {
            return switch (name) {
                case "alnum",
                        "alpha",
                        "blank",
                        "cntrl",
                        "digit",
                        "graph",
                        "lower",
                        "print",
                        "punct",
                        "space",
                        "upper" ->
                    Optional.of("\\p{" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "}");
                case "xdigit" -> Optional.of("\\p{XDigit}");
                default -> Optional.empty();
            };
        }

        private void appendLiteral(char c) {
            regex.append(String.format("\\x%02x", (int) c));
        }
    }
}
