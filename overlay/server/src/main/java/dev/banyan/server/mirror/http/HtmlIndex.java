package dev.banyan.server.mirror.http;

import dev.banyan.overlay.net.url.HttpUrl;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Streams one page of a package index (PEP 503 HTML), and rewrites only its links. Not thread-safe. */
final class HtmlIndex {
    /** A longer tag or comment is copied unchanged. */
    private static final int TAG_BYTES_MAX = 64 * 1024;

    private static final int HEXADECIMAL = 16;
    private static final Pattern ANCHOR_OR_BASE_TAG = Pattern.compile("(?i)<(?:a|(base))\\s");
    private static final Pattern ATTRIBUTE =
            Pattern.compile("(?<=[\\s\"'])([\\w:-]++)\\s*=\\s*(\"[^\"]*\"|'[^']*'|[^\\s>]+)");
    private static final Pattern ENTITY =
            Pattern.compile("&(?:#(\\d{1,6})|#[xX](\\p{XDigit}{1,5})|(amp|quot|apos|lt|gt));");

    private final BiFunction<HttpUrl, String, String> translateLink;
    private HttpUrl base;
    private boolean hasBaseTag;

    /** @param translateLink given a base URL and a link, returns the link's replacement */
    HtmlIndex(HttpUrl page, BiFunction<HttpUrl, String, String> translateLink) {
        this.base = page;
        this.translateLink = translateLink;
    }

    void rewrite(InputStream page, OutputStream out) throws IOException {
        InputStream in = new BufferedInputStream(page);
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (next == '<') {
                out.write(rewriteTag(readTag(in)).getBytes(StandardCharsets.ISO_8859_1));
            } else {
                out.write(next);
            }
        }
    }

    /** Reads a tag or comment, decoded as ISO 8859-1 so that each byte is preserved. */
    private static String readTag(InputStream in) throws IOException {
        StringBuilder tag = new StringBuilder("<");
        boolean isComment = false;
        int quote = -1;
        int previous = -1;
        for (int next = in.read(); next >= 0; next = in.read()) {
            tag.append((char) next);
            isComment |= "<!--".contentEquals(tag);
            boolean ends =
                    isComment ? tag.indexOf("-->", tag.length() - "-->".length()) >= 0 : next == '>' && quote < 0;
            if (ends || tag.length() == TAG_BYTES_MAX) {
                break;
            }
            if (next == quote) {
                quote = -1;
            } else if (quote < 0 && previous == '=' && (next == '"' || next == '\'')) {
                quote = next;
            }
            previous = next > ' ' ? next : previous;
        }
        return tag.toString();
    }

    private String rewriteTag(String tag) {
        Matcher tagName = ANCHOR_OR_BASE_TAG.matcher(tag);
        Optional<MatchResult> href = tagName.lookingAt() && tag.endsWith(">")
                ? ATTRIBUTE
                        .matcher(tag)
                        .results()
                        .filter(found -> found.group(1).equalsIgnoreCase("href"))
                        .findFirst()
                : Optional.empty();
        if (href.isEmpty()) {
            return tag;
        }
        String link = decodeAttributeValue(href.get().group(2));
        if (tagName.group(1) != null) {
            base = hasBaseTag ? base : MirrorLinks.resolve(base, link).orElse(base);
            hasBaseTag = true;
            return tag;
        }
        return tag.substring(0, href.get().start(2))
                + encodeAttributeValue(translateLink.apply(base, link))
                + tag.substring(href.get().end(2));
    }

    private static String decodeAttributeValue(String value) {
        boolean isQuoted = value.length() > 1 && (value.startsWith("\"") || value.startsWith("'"));
        byte[] bytes =
                (isQuoted ? value.substring(1, value.length() - 1) : value).getBytes(StandardCharsets.ISO_8859_1);
        return ENTITY.matcher(new String(bytes, StandardCharsets.UTF_8).strip())
                .replaceAll(entity -> Matcher.quoteReplacement(Character.toString(codePoint(entity))));
    }

    private static int codePoint(MatchResult entity) {
        if (entity.group(3) == null) {
            return entity.group(1) == null
                    ? Integer.parseInt(entity.group(2), HEXADECIMAL)
                    : Integer.parseInt(entity.group(1));
        }
        return switch (entity.group(3)) {
            case "quot" -> '"';
            case "apos" -> '\'';
            case "lt" -> '<';
            case "gt" -> '>';
            default -> '&';
        };
    }

    private static String encodeAttributeValue(String link) {
        String value = '"' + link.replace("&", "&amp;").replace("\"", "&quot;") + '"';
        return new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
