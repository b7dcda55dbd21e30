package dev.banyan.server.cli.download;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the digests in a {@link ListLine}. Outside comments, each is returned as {@code sha256:HEX} or rejected. */
final class ListDigests {
    private static final String LABEL = "(?:sha-?\\d{0,3}(?:[-_/]\\d{3})?|md\\d|blake\\w{1,6}|b[23]|crc\\w{0,6}|adler32"
            + "|xxh\\w{0,6}|checksum|digest|hash|integrity)(?:sum)?";

    /** A digest that follows a label, as in {@code md5:...} or, in the form of Subresource Integrity, {@code sha384-...}. */
    private static final String LABELLED = LABEL + "(?:[:=]\\h?[\\w+/:=-]{8}|-[\\w+/]{22})";

    private static final String BARE_HEX = "\\p{XDigit}{32,}+(?![\\w./-])";
    private static final String ANY_DIGEST = "(?:" + LABELLED + "|" + BARE_HEX + ")";

    private static final Pattern SHA256 = Pattern.compile("(?i)(?:checksum=)?sha-?256[:=]\\h?(\\p{XDigit}{64})");
    private static final Pattern IN_FRAGMENT = Pattern.compile("(?i)\\b(?:" + LABEL + "[:=]|" + ANY_DIGEST + ")");
    private static final Pattern IN_COMMENT = Pattern.compile("(?is)#(?:\\h*+|\\H.*\\b)" + LABELLED);
    private static final Pattern IN_NAME = Pattern.compile(
            "(?i)sha256:|\\h" + LABEL + "[:=]\\H|[\\h,;|#@:][-(\\[\"']{0,2}" + ANY_DIGEST + "|\\h\\w++=" + BARE_HEX);

    /** A digest appended to the URL as a CSV column. A list of hexadecimal identifiers does not match. */
    private static final Pattern APPENDED =
            Pattern.compile("(?i)[,;|]\"?(?:" + LABELLED + "|(?<!\\p{XDigit}{32}.)" + BARE_HEX + ")");

    /** The {@code checksum} query parameter of go-getter, which Terraform and Nomad use. */
    private static final Pattern CHECKSUM_PARAMETER = Pattern.compile("(?i)[?&]checksum=(" + LABEL + ":[^&]*)");

    private ListDigests() {}

    /** Parses text that must be a SHA-256 digest. */
    static String parse(String text) {
        Matcher digest = SHA256.matcher(text);
        if (!digest.matches()) {
            throw new IllegalArgumentException("expected 'URL [sha256:HEX] [out=NAME]' with 64 hexadecimal digits;"
                    + " other digests cannot be checked; write a space in a URL as %20");
        }
        return "sha256:" + digest.group(1).toLowerCase(Locale.ROOT);
    }

    /** Returns the digests in a URL's fragment and {@code checksum} parameter. Rejects an {@link #APPENDED} digest. */
    static List<String> ofUrl(String url) {
        String[] urlAndFragment = url.split("#", 2);
        if (APPENDED.matcher(urlAndFragment[0]).find()) {
            throw new IllegalArgumentException("separate the digest from the URL with a space;"
                    + " if it is part of the URL, percent-encode the character before it");
        }
        List<String> digests = new ArrayList<>();
        if (urlAndFragment[0].contains("?")) {
            CHECKSUM_PARAMETER
                    .matcher(urlAndFragment[0])
                    .results()
                    .forEach(found -> digests.add(parse(found.group(1))));
        }
        if (urlAndFragment.length == 2) {
            for (String part : urlAndFragment[1].replaceAll("(?i)%3[AD]", "=").split("&", -1)) {
                if (IN_FRAGMENT.matcher(part).find()) {
                    digests.add(parse(part));
                }
            }
        }
        return digests;
    }

    /**
     * Returns the digest if it is the whole trailing comment; empty for prose. Rejects a comment that starts with any
     * other labelled digest, or that contains one and has no space after the {@code #}.
     */
    static Optional<String> ofComment(String comment) {
        if (comment.isEmpty() || !IN_COMMENT.matcher(comment).lookingAt()) {
            return Optional.empty();
        }
        String text = comment.substring(1).strip();
        if (!SHA256.matcher(text).matches()) {
            throw new IllegalArgumentException("the digest after '#' would not be checked;"
                    + " write sha256:HEX after the URL, or move the comment to a line of its own");
        }
        return Optional.of(parse(text));
    }

    /** Rejects an unquoted {@code out=} file name that contains a digest, which would go unchecked. */
    static void requireNoneIn(String name) {
        if (IN_NAME.matcher(name).find()) {
            throw new IllegalArgumentException(
                    "the digest must precede out=NAME, as sha256:HEX; if it is part of the name, quote the name");
        }
    }
}
