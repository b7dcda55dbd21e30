package dev.banyan.overlay.files.fetch.origin.core;

import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.overlay.net.url.PercentEncoding;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the credentials of a request, and reads their expiry. Nothing is verified; only the origin decides about access. */
public final class Credentials {
    /** The headers that never carry credentials. Any other header may carry a token. */
    private static final List<String> PUBLIC_HEADERS =
            List.of("accept", "accept-encoding", "accept-language", "cache-control", "pragma", "user-agent");

    private static final Pattern JWT_CLAIMS = Pattern.compile("\\beyJ[\\w-]++\\.([\\w-]++)\\.");
    private static final Pattern JWT_EXPIRY = Pattern.compile("\"exp\"\\s*:\\s*(\\d{10})\\b");
    private static final Pattern EPOCH_EXPIRY = Pattern.compile("(?i)\\bexp(?:ires)?=(\\d{10})\\b");
    private static final Pattern AZURE_EXPIRY = Pattern.compile("\\bse=([^&]+)");
    private static final Pattern SIGV4_DATE = Pattern.compile("(?i)\\bx-[a-z]+-date=(\\w+)");
    private static final Pattern SIGV4_LIFETIME_SECONDS = Pattern.compile("(?i)\\bx-[a-z]+-expires=(\\d{1,9})\\b");
    private static final DateTimeFormatter SIGV4_DATE_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX", Locale.ROOT);

    private Credentials() {}

    /** Returns whether a request is anonymous: it has no query, no login, and only {@link #PUBLIC_HEADERS}. */
    public static boolean areAbsent(HttpUrl url, Map<String, String> headers) {
        return url.query().isEmpty()
                && url.credentials().isEmpty()
                && headers.keySet().stream().allMatch(name -> PUBLIC_HEADERS.contains(name.toLowerCase(Locale.ROOT)));
    }

    /** Returns the earliest expiry that a signed URL or a JSON Web Token in the request states. */
    public static Optional<Instant> expiry(OriginRequest request) {
        String query = PercentEncoding.decode(request.url().query().orElse(""), false);
        String queryAndHeaders =
                query + " " + String.join(" ", request.headers().values());
        Optional<Instant> azure =
                find(AZURE_EXPIRY, query, OffsetDateTime::parse).map(OffsetDateTime::toInstant);
        Optional<Instant> sigV4 = find(SIGV4_DATE, query, text -> SIGV4_DATE_FORMAT.parse(text, Instant::from))
                .flatMap(start ->
                        find(SIGV4_LIFETIME_SECONDS, query, Long::valueOf).map(start::plusSeconds));
        Optional<Instant> jwt = find(JWT_CLAIMS, queryAndHeaders, Base64.getUrlDecoder()::decode)
                .flatMap(claims ->
                        find(JWT_EXPIRY, new String(claims, StandardCharsets.UTF_8), Credentials::parseEpochSeconds));
        return Stream.of(find(EPOCH_EXPIRY, query, Credentials::parseEpochSeconds), azure, sigV4, jwt)
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    private static Instant parseEpochSeconds(String seconds) {
        return Instant.ofEpochSecond(Long.parseLong(seconds));
    }

    /** Returns empty if the value is absent or malformed. */
    private static <T> Optional<T> find(Pattern pattern, String text, Function<String, T> parser) {
        try {
            return pattern.matcher(text).results().findFirst().map(match -> parser.apply(match.group(1)));
        } catch (DateTimeException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
