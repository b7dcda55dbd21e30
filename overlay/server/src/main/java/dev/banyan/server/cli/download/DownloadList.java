package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.net.url.HttpUrl;
import java.text.Normalizer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * A validated list of downloads, one for each {@link ListLine}. It keeps the text and parses an entry on request, because parsed entries take
 * ten times the memory. Any thread may read it.
 */
final class DownloadList extends AbstractList<DownloadList.Entry> {
    /** Bounds the time that validating a list takes. */
    static final int ENTRIES_MAX = 500_000;

    /**
     * One download.
     *
     * @param line the line number, starting at 1; 0 for a file of a Hugging Face repository ({@link HubSnapshot})
     * @param name the path below the output directory; empty if no file is written
     */
    record Entry(int line, HttpUrl url, FetchOptions options, String name) {
        /** Identifies the entry in messages. */
        String label() {
            return line == 0 ? name : "line " + line;
        }
    }

    /** The position of a line in the text. */
    private record Span(int line, int start, int end) {}

    private final String text;
    private final FetchOptions options;
    private final boolean writesFiles;
    private final List<Span> spans = new ArrayList<>();

    private DownloadList(String text, FetchOptions options, boolean writesFiles) {
        this.text = text;
        this.options = options;
        this.writesFiles = writesFiles;
    }

    /**
     * Parses a list and drops repeated entries.
     *
     * @param writesFiles whether each entry needs an output name of its own
     * @throws IllegalArgumentException with the number of the first invalid line, but not its text, which may contain
     *     secrets
     */
    static DownloadList parse(String text, FetchOptions options, boolean writesFiles) {
        DownloadList list = new DownloadList(text, options, writesFiles);
        list.addLines(lines(text));
        return list;
    }

    @Override
    public int size() {
        return spans.size();
    }

    @Override
    public Entry get(int index) {
        return entry(spans.get(index), HttpUrl::parse);
    }

    /** Returns the lines that are neither blank nor comments. */
    private static List<Span> lines(String text) {
        List<Span> lines = new ArrayList<>();
        int start = 0;
        for (int number = 1; start < text.length(); number++) {
            int end = start;
            while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != '\r') {
                end++;
            }
            while (start < end && ListLine.isBlank(text.charAt(start))) {
                start++;
            }
            if (start < end && text.charAt(start) != '#') {
                if (lines.size() == ENTRIES_MAX) {
                    throw invalid(number, "a list can have at most " + ENTRIES_MAX + " entries; split it");
                }
                lines.add(new Span(number, start, end));
            }
            start = end + (text.startsWith("\r\n", end) ? 2 : 1);
        }
        return lines;
    }

    private void addLines(List<Span> lines) {
        if (lines.isEmpty()) {
            return;
        }
        Entry first = entry(lines.getFirst(), HttpUrl::parse);
        NameIndex names = new NameIndex(lines.size(), index -> key(get(index)));
        BitSet inSubdirectory = new BitSet();
        HttpUrl previous = first.url();
        for (Span span : lines) {
            Entry entry = entry(span, previous::parseLikelySameServer);
            previous = entry.url();
            requireSameServer(first, entry);
            int earlierIndex = names.putIfAbsent(key(entry), size());
            if (earlierIndex == NameIndex.NONE) {
                inSubdirectory.set(size(), entry.name().contains("/"));
                spans.add(span);
            } else if (checkRepeatHasDigest(get(earlierIndex), entry)) {
                spans.set(earlierIndex, span);
            }
        }
        inSubdirectory.stream().mapToObj(this::get).forEach(entry -> {
            int conflictingIndex = names.ancestorOf(key(entry));
            if (conflictingIndex != NameIndex.NONE) {
                throw invalid(
                        entry.line(),
                        "its directory is the output file of line "
                                + get(conflictingIndex).line());
            }
        });
    }

    private Entry entry(Span span, Function<String, HttpUrl> urlParser) {
        try {
            ListLine line = ListLine.parse(text.substring(span.start(), span.end()), writesFiles, urlParser);
            return new Entry(
                    span.line(),
                    line.url(),
                    line.digest().map(options::withDigest).orElse(options),
                    line.name());
        } catch (IllegalArgumentException e) {
            throw invalid(span.line(), String.valueOf(e.getMessage()));
        }
    }

    /** Returns the key that detects duplicates. It ignores a name's case and Unicode form, as some file systems do. */
    private String key(Entry entry) {
        HttpUrl url = entry.url();
        return writesFiles
                ? Normalizer.normalize(entry.name(), Normalizer.Form.NFC).toLowerCase(Locale.ROOT)
                : url.userInfo() + "@" + url.server() + url.target();
    }

    /** Throws if two entries with the same key conflict. Returns whether the second has a digest, and so is kept. */
    private static boolean checkRepeatHasDigest(Entry first, Entry second) {
        if (!first.url().equals(second.url()) || !first.name().equals(second.name())) {
            throw invalid(second.line(), "line " + first.line() + " has the same output name; change it with out=NAME");
        }
        Optional<String> known = first.options().digest();
        Optional<String> digest = second.options().digest();
        if (known.isPresent() && digest.isPresent() && !known.equals(digest)) {
            throw invalid(second.line(), "line " + first.line() + " has the same URL with a different digest");
        }
        return digest.isPresent();
    }

    /** A list with request headers must name a single server, because any header may be a credential. */
    private void requireSameServer(Entry first, Entry entry) {
        if (!options.headers().isEmpty()
                && !entry.url().server().equals(first.url().server())) {
            throw invalid(
                    entry.line(),
                    "the server differs from that of line " + first.line()
                            + ", and both would receive the headers (-H); use one list per server, or ~/.netrc");
        }
    }

    private static IllegalArgumentException invalid(int line, String problem) {
        return new IllegalArgumentException("line " + line + ": " + problem);
    }
}
