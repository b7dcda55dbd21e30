package dev.banyan.server.mirror.common;

import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The times until which a shared cache may use a response without asking the origin server (RFC 9111; RFC 5861, section
 * 4). Times are milliseconds since the epoch.
 *
 * @param generatedMillis when the response was generated, that is, when its age was 0
 * @param staleMillis when it becomes stale
 * @param expiryMillis from when it must not be used even if the origin server is down
 */
public record Freshness(long generatedMillis, long staleMillis, long expiryMillis) {
    private static final Pattern SECONDS = Pattern.compile("\\d{1,12}");

    public static final Freshness UNUSABLE = new Freshness(0, 0, 0);

    private static final List<String> NO_CACHING_DIRECTIVES = List.of("no-store", "private", "no-cache");
    private static final List<String> NO_STALE_USE_DIRECTIVES =
            List.of("must-revalidate", "proxy-revalidate", "s-maxage");

    /** Some of the heuristically cacheable statuses (RFC 9110, 15.1), and 304, which confirms a cached response. */
    private static final List<Integer> CACHEABLE_BY_DEFAULT = List.of(200, 203, 206, 301, 304, 308, 404, 410);

    private record ParsedDate(String text, Optional<Instant> date) {}

    /** Caches the last date: all responses within one second have the same date, and parsing is the most expensive step here. */
    private static volatile ParsedDate lastDate = new ParsedDate("", Optional.empty());

    /** The strictest limits of a response and of the redirects that led to it. */
    public static Freshness of(List<ResponseHead> chain, long nowMillis) {
        return chain.stream()
                .map(response -> of(response, nowMillis))
                .reduce((one, other) -> new Freshness(
                        Math.min(one.generatedMillis, other.generatedMillis),
                        Math.min(one.staleMillis, other.staleMillis),
                        Math.min(one.expiryMillis, other.expiryMillis)))
                .orElse(UNUSABLE);
    }

    private static Freshness of(ResponseHead response, long nowMillis) {
        Map<String, Long> directives = new TreeMap<>();
        for (String directive : response.headerElements("Cache-Control")) {
            String[] parts = directive.split("=", 2);
            directives.merge(parts[0].strip(), parts.length > 1 ? parseSecondsToMillis(parts[1]) : 0, Math::min);
        }
        long date = response.header("Date")
                .flatMap(Freshness::parseDate)
                .map(Instant::toEpochMilli)
                .orElse(nowMillis);
        Optional<Long> lifetime = Optional.ofNullable(directives.get("s-maxage"))
                .or(() -> Optional.ofNullable(directives.get("max-age")))
                .or(() -> response.header("Expires")
                        .map(_ -> response.date("Expires")
                                        .map(Instant::toEpochMilli)
                                        .orElse(date)
                                - date));
        boolean isCacheable = lifetime.isPresent()
                || directives.containsKey("public")
                || CACHEABLE_BY_DEFAULT.contains(response.status());
        if (!isCacheable
                || NO_CACHING_DIRECTIVES.stream().anyMatch(directives::containsKey)
                || (directives.isEmpty() && response.headerElements("Pragma").contains("no-cache"))
                || response.headerElements("Vary").contains("*")) {
            return UNUSABLE;
        }
        long generated = Math.min(
                date, nowMillis - parseSecondsToMillis(response.header("Age").orElse("")));
        long stale = generated + lifetime.orElse(0L);
        long expiry = NO_STALE_USE_DIRECTIVES.stream().anyMatch(directives::containsKey)
                ? stale
                : Optional.ofNullable(directives.get("stale-if-error"))
                        .map(grace -> stale + grace)
                        .orElse(Long.MAX_VALUE);
        return new Freshness(generated, stale, expiry);
    }

    private static Optional<Instant> parseDate(String text) {
        ParsedDate parsed = lastDate;
        if (!parsed.text().equals(text)) {
            parsed = new ParsedDate(text, ResponseHead.parseDate(text));
            lastDate = parsed;
        }
        return parsed.date();
    }

    /** An invalid number of seconds counts as 0. */
    private static long parseSecondsToMillis(String seconds) {
        String digits = seconds.replace("\"", "").strip();
        return SECONDS.matcher(digits).matches() ? TimeUnit.SECONDS.toMillis(Long.parseLong(digits)) : 0;
    }

    /** Whether the response may be used without validation. */
    public boolean isFreshAt(long nowMillis) {
        return nowMillis < staleMillis;
    }

    /** Whether the response may be used while the origin server is down. */
    public boolean isUsableAt(long nowMillis) {
        return nowMillis < expiryMillis;
    }

    /** The value of an {@code Age} header. */
    public long ageSeconds(long nowMillis) {
        return TimeUnit.MILLISECONDS.toSeconds(Math.max(0, nowMillis - generatedMillis));
    }
}
