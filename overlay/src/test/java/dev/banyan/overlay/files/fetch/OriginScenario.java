package dev.banyan.overlay.files.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * One seeded sequence of requests by two clients with different credentials, against an origin that changes its content, redirects, breaks
 * connections and answers HEAD differently from GET. All versions and variants have the same length. Strong validators are honest.
 */
public final class OriginScenario {
    /** The system under test. */
    public interface Downloader {
        /** Downloads for a client; different clients may use different nodes. */
        byte[] download(int client, URI uri, FetchOptions options) throws IOException;

        /** The complete cache files with this display name. */
        List<Path> cached(String name);
    }

    /** The connection breaks after {@code breaksAfter} bytes of the body, unless that is negative. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Response(int status, Map<String, String> headers, byte[] body, int breaksAfter) {}

    private enum Validators {
        STRONG,
        /** Unique only within one redirect target. */
        STRONG_PER_TARGET,
        /** Two servers in turn, each with tags of its own. */
        TWO_SERVERS,
        DATE,
        WEAK_AND_DATE,
        WEAK,
        FIXED_DATE,
        NONE
    }

    private enum Redirect {
        NONE,
        SIGNED,
        VERSION_IN_PATH,
        VERSION_IN_QUERY
    }

    private enum Audience {
        EVERYONE,
        VARY,
        PRIVATE
    }

    private enum Head {
        HONEST,
        NOT_ALLOWED,
        SERVER_ERROR,
        STALE,
        WITHOUT_CACHE_HEADERS,
        WITHOUT_VALIDATORS,
        WRONG_LENGTH,
        UNAUTHENTICATED
    }

    private static final Instant NOW = Instant.parse("2026-03-03T10:00:00Z");

    private final long seed;
    private final SplittableRandom random;
    private final Validators validators;
    private final Redirect redirect;
    private final Audience audience;
    private final Head head;
    private final boolean servesRanges;
    private final boolean servesConditions;
    private final int length;
    private final List<String> log = new ArrayList<>();

    private int version;
    private int responses;
    private boolean secondClientDenied;
    private int nextBreak = -1;
    private boolean changesAtBreak;
    private long bytesRead;

    /** @param largeEvery one in so many sequences has content of several chunks */
    public OriginScenario(long seed, int largeEvery) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.redirect = pick(Redirect.values());
        Validators chosen = random.nextBoolean() ? Validators.STRONG : pick(Validators.values());
        boolean hasTargets = redirect == Redirect.VERSION_IN_PATH || redirect == Redirect.VERSION_IN_QUERY;
        this.validators = chosen == Validators.STRONG_PER_TARGET && !hasTargets ? Validators.STRONG : chosen;
        this.audience = random.nextBoolean() ? Audience.EVERYONE : pick(Audience.values());
        this.head = random.nextBoolean() ? Head.HONEST : pick(Head.values());
        this.servesRanges = random.nextInt(5) > 0;
        this.servesConditions = random.nextBoolean();
        this.length = random.nextInt(largeEvery) == 0 ? 70_000 + random.nextInt(300_000) : 16 + random.nextInt(100);
    }

    private <T> T pick(T[] values) {
        return values[random.nextInt(values.length)];
    }

    /** The last segment of all its paths. */
    public String name() {
        return "file-" + seed;
    }

    private byte[] body(int ofVersion, int client) {
        byte[] body = new byte[length];
        new SplittableRandom(seed * 1000 + ofVersion * 10L + (audience == Audience.EVERYONE ? 0 : client + 1))
                .nextBytes(body);
        return body;
    }

    // ---- the origin

    /** Answers one request. */
    public synchronized Response answer(String method, String target, UnaryOperator<String> header) {
        Response response = respond(method.equals("HEAD"), target, header);
        log.add(method + " " + target + " " + header.apply("Range") + " -> " + response.status() + " "
                + response.headers());
        return response;
    }

    private Response respond(boolean isHead, String target, UnaryOperator<String> header) {
        int client = "Bearer 1".equals(header.apply("Authorization")) ? 1 : 0;
        responses++;
        if (isHead && (head == Head.NOT_ALLOWED || head == Head.SERVER_ERROR)) {
            return empty(head == Head.NOT_ALLOWED ? 405 : 500, Map.of());
        }
        if (client == 1 && secondClientDenied && !(isHead && head == Head.UNAUTHENTICATED)) {
            return empty(403, Map.of());
        }
        int shown = isHead && head == Head.STALE ? Math.max(0, version - 1) : version;
        if (redirect != Redirect.NONE && !target.startsWith("/to/")) {
            return empty(302, Map.of("Location", location(shown)));
        }
        if (redirect == Redirect.VERSION_IN_PATH || redirect == Redirect.VERSION_IN_QUERY) {
            shown = Integer.parseInt(target.replaceFirst(".*v=(\\d+).*", "$1"));
        }
        Map<String, String> headers = headers(shown, isHead);
        if (isHead) {
            headers.put("Content-Length", Integer.toString(head == Head.WRONG_LENGTH ? length + 3 : length));
            return new Response(200, headers, new byte[0], -1);
        }
        return content(body(shown, client), headers, header);
    }

    private static Response empty(int status, Map<String, String> headers) {
        return new Response(status, headers, new byte[0], -1);
    }

    private String location(int shown) {
        return switch (redirect) {
            case VERSION_IN_PATH -> "/to/v=" + shown + "/" + name();
            case VERSION_IN_QUERY -> "/to/" + name() + "?v=" + shown;
            default -> "/to/" + name() + "?se=" + responses + "&sig=" + responses;
        };
    }

    private Map<String, String> headers(int shown, boolean isHead) {
        Map<String, String> headers = new TreeMap<>(Map.of("Date", date(NOW)));
        if (!(isHead && head == Head.WITHOUT_VALIDATORS)) {
            switch (validators) {
                case STRONG -> headers.put("ETag", "\"" + shown + "\"");
                case STRONG_PER_TARGET -> headers.put("ETag", "\"1\"");
                case TWO_SERVERS -> headers.put("ETag", "\"" + shown + "-" + random.nextInt(2) + "\"");
                case WEAK, WEAK_AND_DATE -> headers.put("ETag", "W/\"1\"");
                case FIXED_DATE -> headers.put("Last-Modified", date(Instant.EPOCH));
                case DATE, NONE -> {}
            }
            if (validators == Validators.DATE || validators == Validators.WEAK_AND_DATE) {
                headers.put("Last-Modified", date(NOW.minusSeconds(1000 - shown)));
            }
        }
        if (audience != Audience.EVERYONE && !(isHead && head == Head.WITHOUT_CACHE_HEADERS)) {
            headers.putAll(
                    audience == Audience.VARY ? Map.of("Vary", "Authorization") : Map.of("Cache-Control", "private"));
        }
        return headers;
    }

    private static String date(Instant time) {
        return DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
    }

    private Response content(byte[] whole, Map<String, String> headers, UnaryOperator<String> header) {
        String tag = headers.getOrDefault("ETag", "none");
        String modified = headers.getOrDefault("Last-Modified", "none");
        if (servesConditions
                && (tag.equals(header.apply("If-None-Match")) || modified.equals(header.apply("If-Modified-Since")))) {
            return empty(304, headers);
        }
        String range = header.apply("Range");
        String ifRange = header.apply("If-Range");
        boolean isCurrent = !servesConditions || ifRange == null || ifRange.equals(tag) || ifRange.equals(modified);
        byte[] body = whole;
        boolean isPartial = servesRanges && range != null && isCurrent;
        if (isPartial) {
            int first = Integer.parseInt(range.replaceAll("bytes=|-.*", ""));
            int last = range.endsWith("-") ? length - 1 : 0;
            body = Arrays.copyOfRange(whole, first, last + 1);
            headers.put("Content-Range", "bytes " + first + "-" + last + "/" + length);
        }
        headers.put("Content-Length", Integer.toString(body.length));
        int breaksAfter = -1;
        if (nextBreak >= 0 && nextBreak < body.length && !"bytes=0-0".equals(range)) {
            breaksAfter = nextBreak;
            nextBreak = -1;
            version += changesAtBreak ? 1 : 0;
        }
        // The one-byte check is not a download, even where the origin starts to send more.
        bytesRead += "bytes=0-0".equals(range) ? 0 : body.length;
        return new Response(isPartial ? 206 : 200, headers, body, breaksAfter);
    }

    // ---- the clients

    /**
     * Runs the sequence and checks every result.
     *
     * @return how many downloads succeeded
     */
    public int run(URI server, Downloader downloader) throws IOException {
        int successes = 0;
        boolean usesDigests = random.nextInt(5) == 0;
        // Which variants are known to be in the cache.
        boolean[] cached = new boolean[2];
        for (int step = 0, steps = 3 + random.nextInt(6); step < steps; step++) {
            int client = disturb(downloader, cached);
            int variant = audience == Audience.EVERYONE && !hasDate() ? 0 : client;
            long readBefore = bytesRead();
            int versionBefore = version();
            boolean breaks = breaks();
            boolean succeeded = request(server, downloader, client, usesDigests);
            successes += succeeded ? 1 : 0;
            if (succeeded && isShareable() && !breaks) {
                assertThat(bytesRead() - readBefore)
                        .as("bytes from the origin in %s", this)
                        .isLessThanOrEqualTo(cached[variant] ? 0 : Long.MAX_VALUE);
            }
            cached[variant] |= succeeded;
            if (version() != versionBefore) {
                Arrays.fill(cached, false);
            }
        }
        return successes;
    }

    private boolean hasDate() {
        return validators == Validators.DATE || validators == Validators.WEAK_AND_DATE;
    }

    /** With the other kinds of HEAD, results must be right, but the origin may have to send more. */
    private boolean isShareable() {
        boolean isStrong = validators == Validators.STRONG || validators == Validators.STRONG_PER_TARGET || hasDate();
        return isStrong && audience != Audience.PRIVATE && head != Head.WRONG_LENGTH && head != Head.WITHOUT_VALIDATORS;
    }

    /** Changes something before a request, and returns the client that makes it. */
    private synchronized int disturb(Downloader downloader, boolean[] cached) throws IOException {
        int event = random.nextInt(10);
        log.add("event " + event);
        nextBreak = -1;
        switch (event) {
            case 0, 1 -> version++;
            case 2, 3 -> {
                nextBreak = random.nextInt(length);
                changesAtBreak = random.nextBoolean();
            }
            case 4 -> damage(downloader.cached(name()), random.split());
            case 5 -> secondClientDenied = !secondClientDenied;
            default -> {}
        }
        if (event <= 1 || event == 4) {
            Arrays.fill(cached, false);
        }
        return random.nextInt(2);
    }

    private static void damage(List<Path> files, SplittableRandom random) throws IOException {
        for (Path path : files) {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                long position = random.nextLong(Math.max(1, file.length()));
                if (random.nextInt(4) == 0) {
                    file.setLength(position);
                } else {
                    file.seek(position);
                    int value = file.read();
                    file.seek(position);
                    file.write(value + 1);
                }
            }
        }
    }

    private boolean request(URI server, Downloader downloader, int client, boolean usesDigest) {
        int first = version();
        boolean breaks = breaks();
        boolean isDenied = client == 1 && secondClientDenied;
        FetchOptions options = FetchOptions.defaults().withHeaders(Map.of("Authorization", "Bearer " + client));
        if (usesDigest) {
            options = options.withDigest(Digests.KEY_PREFIX
                    + HexFormat.of().formatHex(Sha256.create().digest(body(first, client))));
        }
        byte[] result;
        try {
            result = downloader.download(client, server.resolve("/" + name()), options);
        } catch (IOException e) {
            // A digest or the start of a changed file cannot be completed, and a client is told to download a file
            // itself.
            boolean mayFail = isDenied
                    || (breaks && (version() != first || validators == Validators.TWO_SERVERS))
                    || causedBy(e, NotSharedException.class);
            if (!mayFail) {
                throw new AssertionError("a download failed in " + this, e);
            }
            return false;
        }
        assertThat(isDenied).as("a denied client got content in %s", this).isFalse();
        boolean isRight = Arrays.equals(result, body(first, client))
                || (!usesDigest && Arrays.equals(result, body(version(), client)));
        assertThat(isRight)
                .as("the origin would have served the result to client %d in %s", client, this)
                .isTrue();
        return true;
    }

    private boolean causedBy(Throwable failure, Class<?> type) {
        return head == Head.WRONG_LENGTH
                && (type.isInstance(failure)
                        || Optional.ofNullable(failure.getCause())
                                .filter(cause -> causedBy(cause, type))
                                .isPresent());
    }

    private synchronized int version() {
        return version;
    }

    private synchronized long bytesRead() {
        return bytesRead;
    }

    private synchronized boolean breaks() {
        return nextBreak >= 0;
    }

    @Override
    public synchronized String toString() {
        return "seed=" + seed + " " + List.of(validators, redirect, audience, head) + " ranges=" + servesRanges
                + " conditions=" + servesConditions + " length=" + length + "\n" + String.join("\n", log);
    }
}
