package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import dev.banyan.server.cli.transfer.FileNames;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A validated list of downloads. Each line has the form {@code URL [sha256:HEX] [out=NAME] [# comment]}. */
record DownloadList(List<Entry> entries) {
    private static final Pattern COMMENT = Pattern.compile("(?s)(^|\\h)#.*");
    private static final Pattern NAME = Pattern.compile("\\hout=");
    private static final Pattern SPACE = Pattern.compile("\\h+");
    /** Concatenated files have byte order marks between their lines. */
    private static final Pattern MARGIN = Pattern.compile("^[\\h\\uFEFF]+|(?<!\\h)\\h+$");

    /**
     * One download.
     *
     * @param line starts at 1
     * @param name the path below the output directory; empty if no file is written
     */
    record Entry(int line, HttpUrl url, FetchOptions options, String name) {}

    DownloadList {
        entries = List.copyOf(entries);
    }

    /**
     * Parses a list and drops repeated entries.
     *
     * @param writesFiles whether each entry needs an output name of its own
     * @throws IllegalArgumentException naming the first invalid line, but not its text, which may contain secrets
     */
    static DownloadList parse(String text, FetchOptions options, boolean writesFiles) {
        Map<String, Entry> entries = new LinkedHashMap<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            String content = trim(COMMENT.matcher(trim(line)).replaceFirst(""));
            if (!content.isEmpty()) {
                Entry entry = entry(number, content, options, writesFiles);
                String key =
                        writesFiles ? fold(entry.name()) : entry.url().toUri().toString();
                entries.merge(key, entry, DownloadList::merge);
            }
        }
        if (writesFiles) {
            requireNoFileIsADirectory(entries);
        }
        DownloadList list = new DownloadList(List.copyOf(entries.values()));
        if (!options.headers().isEmpty()) {
            list.requireOneServer();
        }
        return list;
    }

    private static String trim(String text) {
        return MARGIN.matcher(text).replaceAll("");
    }

    /** Some file systems ignore case and Unicode normalization. */
    private static String fold(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    private static Entry entry(int line, String text, FetchOptions common, boolean writesFiles) {
        String[] halves = NAME.split(text, 2);
        String[] fields = SPACE.split(trim(halves[0]), 2);
        HttpUrl url;
        try {
            url = HttpUrl.of(Origin.requireUri(fields[0]));
        } catch (IllegalArgumentException e) {
            throw invalid(line, "expected a valid http:// or https:// URL at the start of the line");
        }
        FetchOptions options;
        try {
            options = fields.length == 1 ? common : common.withDigest(fields[1]);
        } catch (IllegalArgumentException e) {
            throw invalid(
                    line,
                    "expected 'URL [sha256:HEX] [out=NAME]' with 64 hexadecimal digits;"
                            + " write a space in a URL as %20");
        }
        if (!writesFiles) {
            return new Entry(line, url, options, "");
        }
        String name = halves.length == 2 ? halves[1] : url.lastSegment();
        if (name.contains("sha256:") && halves.length == 2) {
            throw invalid(line, "the digest must precede out=NAME");
        }
        if (!Arrays.stream(name.split("/", -1)).allMatch(FileNames::isValid)
                || name.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
            throw invalid(
                    line,
                    halves.length == 2
                            ? "out=NAME must be a relative path inside the output directory, separated by '/'"
                            : "the URL does not end with a file name; add out=NAME");
        }
        return new Entry(line, url, options, name);
    }

    private static Entry merge(Entry first, Entry second) {
        if (!first.url().equals(second.url()) || !first.name().equals(second.name())) {
            throw invalid(second.line(), "line " + first.line() + " has the same output name; change it with out=NAME");
        }
        Optional<String> digest = second.options().digest();
        if (digest.isEmpty()) {
            return first;
        }
        if (first.options().digest().isPresent() && !first.options().digest().equals(digest)) {
            throw invalid(second.line(), "line " + first.line() + " has the same URL with a different digest");
        }
        return second;
    }

    private static void requireNoFileIsADirectory(Map<String, Entry> byName) {
        byName.forEach((name, entry) -> {
            for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
                Entry file = byName.get(name.substring(0, slash));
                if (file != null) {
                    throw invalid(entry.line(), "its directory is the output file of line " + file.line());
                }
            }
        });
    }

    /** Any header may be a credential, whatever its name. */
    private void requireOneServer() {
        for (Entry entry : entries) {
            Entry first = entries.get(0);
            if (!entry.url().server().equals(first.url().server())) {
                throw invalid(
                        entry.line(),
                        "the server differs from that of line " + first.line()
                                + ", and both would receive the headers (-H); use one list per server, or ~/.netrc");
            }
        }
    }

    private static IllegalArgumentException invalid(int line, String problem) {
        return new IllegalArgumentException("line " + line + ": " + problem);
    }
}
