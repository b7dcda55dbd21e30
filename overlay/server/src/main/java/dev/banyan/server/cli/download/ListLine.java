package dev.banyan.server.cli.download;

import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.cli.transfer.FileNames;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a download list: {@code URL [sha256:HEX] [out=NAME] [# comment]}. Ambiguous lines are rejected.
 *
 * @param name the path below the output directory; empty if no file is written
 */
record ListLine(HttpUrl url, Optional<String> digest, String name) {
    private static final int LENGTH_MAX = 65_536;
    private static final Pattern SPACE = Pattern.compile("\\h+");
    private static final Pattern COMMENT = Pattern.compile("\\h#");
    private static final Pattern OUT_FIELD = Pattern.compile("\\hout=\\h*+");
    private static final Pattern QUOTED = Pattern.compile("(?s)(\"[^\"]*+\"|'[^']*+')(?:\\h++(#.*))?");
    private static final Pattern EXTENSION = Pattern.compile("\\.\\d?[A-Za-z]\\w{0,11}$");
    private static final Pattern SCHEME = Pattern.compile("(?i)([a-z0-9,;|])?https?://");

    /** Matches only what looks like aria2's options, because words such as {@code lr=0.1} are valid in names. */
    private static final Pattern ARIA2_OPTION_OR_URL = Pattern.compile(
            "(?i)\\h(?:out|dir|header|referer|split|continue|pause|timeout|gid|[a-z]*+-[a-z-]++)=|\\hhttps?://");

    /** Removes surrounding tabs and spaces, including non-breaking ones. */
    private static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    static boolean isBlank(char c) {
        return c == '\t' || Character.isSpaceChar(c);
    }

    /** @throws IllegalArgumentException if the line is invalid; the message omits the line, which may contain secrets */
    static ListLine parse(String line, boolean writesFile, Function<String, HttpUrl> urlParser) {
        if (line.length() > LENGTH_MAX) {
            throw new IllegalArgumentException("longer than " + LENGTH_MAX + " characters; write one URL per line");
        }
        String[] urlAndFields = SPACE.split(trim(line), 2);
        HttpUrl url = url(urlAndFields[0], urlParser);
        Fields fields = urlAndFields.length == 1 ? Fields.NONE : Fields.of(" " + urlAndFields[1]);
        Set<String> digests = new TreeSet<>(ListDigests.ofUrl(urlAndFields[0]));
        if (!fields.digest().isEmpty()) {
            digests.add(ListDigests.parse(fields.digest()));
        }
        if (digests.size() > 1) {
            throw new IllegalArgumentException("the line has different digests; remove the wrong one");
        }
        if (fields.name().isEmpty() && fields.digest().isEmpty() && continuesName(url.path(), fields.comment())) {
            throw new IllegalArgumentException("write ' #' in a URL as %20%23, or start the comment with '# '");
        }
        if (!fields.quoted()) {
            fields.name().ifPresent(ListDigests::requireNoneIn);
        }
        return new ListLine(
                url,
                digests.isEmpty()
                        ? ListDigests.ofComment(fields.comment())
                        : Optional.of(digests.iterator().next()),
                writesFile ? name(url, fields) : "");
    }

    /** The fields after the URL. {@code quoted} is whether the name was in quotes. */
    private record Fields(String digest, Optional<String> name, boolean quoted, String comment) {
        static final Fields NONE = new Fields("", Optional.empty(), false, "");

        static Fields of(String text) {
            Matcher commentStart = COMMENT.matcher(text);
            int end = commentStart.find() ? commentStart.start() : text.length();
            String comment = trim(text.substring(end));
            Matcher name = OUT_FIELD.matcher(text).region(0, end);
            if (!name.find()) {
                return new Fields(trim(text.substring(0, end)), Optional.empty(), false, comment);
            }
            String digest = trim(text.substring(0, name.start()));
            Matcher quoted = QUOTED.matcher(text).region(name.end(), text.length());
            if (!quoted.matches()) {
                return new Fields(digest, Optional.of(trim(text.substring(name.end(), end))), false, comment);
            }
            String inner = text.substring(quoted.start(1) + 1, quoted.end(1) - 1);
            return new Fields(digest, Optional.of(inner), true, Objects.requireNonNullElse(quoted.group(2), ""));
        }
    }

    private static HttpUrl url(String text, Function<String, HttpUrl> urlParser) {
        HttpUrl url;
        try {
            url = urlParser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("expected a valid http:// or https:// URL at the start of the line"
                    + (text.startsWith("out=") || text.startsWith("checksum=")
                            ? "; write this option on the line of its URL"
                            : ""));
        }
        // A second URL is valid after '/' or '=', as in the URLs of web archives and proxies.
        if (text.indexOf("://") != text.lastIndexOf("://")) {
            Matcher second = SCHEME.matcher(text);
            if (second.find(1) && second.group(1) != null) {
                throw new IllegalArgumentException(
                        "two URLs are joined; write one per line, or percent-encode the second if it is part of the first");
            }
        }
        return url;
    }

    private static String name(HttpUrl url, Fields fields) {
        boolean hasOutField = fields.name().isPresent();
        String name = fields.name().orElseGet(url::lastSegment);
        if (hasOutField && !fields.quoted()) {
            if (name.startsWith("\"") || ARIA2_OPTION_OR_URL.matcher(name).find()) {
                throw new IllegalArgumentException("only a comment may follow out=NAME or out=\"NAME\"");
            }
            if (continuesName(name, fields.comment())) {
                throw new IllegalArgumentException("quote a name that contains ' #', or start the comment with '# '");
            }
        }
        // Backslashes are reported below, with a more specific message.
        Optional<String> violation = FileNames.violation(name.replace('\\', '/'));
        if (violation.isPresent()) {
            throw new IllegalArgumentException("cannot write the output file: " + violation.get() + " (out=NAME)");
        }
        if (!isSafeRelativePath(name)) {
            throw new IllegalArgumentException(
                    hasOutField
                            ? "out=NAME must be a relative path inside the output directory, separated by '/'"
                            : "the URL does not end with a file name; add out=NAME");
        }
        return name;
    }

    static boolean isSafeRelativePath(String name) {
        for (String segment : name.split("/", -1)) {
            if (!FileNames.isValid(segment)) {
                return false;
            }
        }
        return name.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c));
    }

    /** Whether a comment looks like the rest of the file name before it, as in {@code Track #1.bin}. */
    private static boolean continuesName(String name, String comment) {
        return comment.length() > 1
                && !isBlank(comment.charAt(1))
                && !EXTENSION.matcher(name).find()
                && (Character.isDigit(comment.charAt(1))
                        || EXTENSION.matcher(comment).find());
    }
}
