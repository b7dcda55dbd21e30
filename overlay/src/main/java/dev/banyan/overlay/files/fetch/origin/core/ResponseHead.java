package dev.banyan.overlay.files.fetch.origin.core;

import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The status and headers of a response.
 *
 * @param url the URL that answered, after redirects
 * @param headers all lines of each header; looked up without regard to case
 * @param sent the client's headers, credentials and cookies that were sent to {@code url}; looked up without regard to case
 */
public record ResponseHead(HttpUrl url, int status, Map<String, List<String>> headers, Map<String, String> sent) {
    public static final int OK = 200;
    public static final int PARTIAL_CONTENT = 206;
    public static final int NOT_MODIFIED = 304;
    public static final int RANGE_NOT_SATISFIABLE = 416;
    public static final int TOO_MANY_REQUESTS = 429;
    public static final int SERVER_ERROR = 500;

    private static final int NON_AUTHORITATIVE = 203;
    private static final int REQUEST_TIMEOUT = 408;
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Pattern CONTENT_RANGE =
            Pattern.compile("(?i)bytes[ =]\\s*(?<first>\\d{1,18})-(?<last>\\d{1,18})/(?:(?<total>\\d{1,18})|\\*)");

    private static final Pattern NEXT_PAGE = Pattern.compile("<([^>]*)>[^<]*?;\\s*rel=\"?next\\b");
    private static final Pattern RFC_850_DATE = Pattern.compile("^(\\d\\d)-(\\w{3})-(\\d\\d) ");
    private static final Pattern ASCTIME_DATE = Pattern.compile("^\\w{3} (\\w{3}) +(\\d\\d?) (\\S+) (\\d{4})$");

    /** Two-digit years below this are in the 21st century. */
    private static final int TWO_DIGIT_YEAR_PIVOT = 70;

    public ResponseHead {
        headers = caseInsensitiveCopy(headers);
        sent = caseInsensitiveCopy(sent);
    }

    static <T> Map<String, T> caseInsensitiveCopy(Map<String, T> values) {
        TreeMap<String, T> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.putAll(values);
        return Collections.unmodifiableMap(sorted);
    }

    public List<String> headerLines(String name) {
        return headers.getOrDefault(name, List.of());
    }

    /** The first line of a header, unless it is blank. */
    public Optional<String> header(String name) {
        return headerLines(name).stream().findFirst().map(String::strip).filter(value -> !value.isEmpty());
    }

    /** The elements of a comma-separated header over all its lines, in lower case. */
    public List<String> headerElements(String name) {
        return headerLines(name).stream()
                .flatMap(line -> Arrays.stream(line.split(",", -1)))
                .map(element -> element.strip().toLowerCase(Locale.ROOT))
                .filter(element -> !element.isEmpty())
                .toList();
    }

    /** A header that holds an HTTP date; empty if it is absent or malformed. */
    public Optional<Instant> date(String name) {
        return header(name).flatMap(ResponseHead::parseDate);
    }

    /** Parses an HTTP date; empty if it is malformed. */
    public static Optional<Instant> parseDate(String text) {
        try {
            // Drop the day of the week, which is redundant and which some servers get wrong.
            String date = toRfc1123Date(text.substring(text.indexOf(',') + 1).strip());
            return Optional.of(OffsetDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                    .toInstant());
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Converts the obsolete RFC 850 and asctime formats (RFC 9110, 5.6.7); other text is unchanged. */
    private static String toRfc1123Date(String text) {
        return RFC_850_DATE
                .matcher(ASCTIME_DATE.matcher(text).replaceFirst("$2 $1 $4 $3 GMT"))
                .replaceFirst(
                        date -> Integer.parseInt(date.group(3)) < TWO_DIGIT_YEAR_PIVOT ? "$1 $2 20$3 " : "$1 $2 19$3 ");
    }

    /** The target of the link to the next page in the lines of a {@code Link} header (RFC 8288). */
    public static Optional<String> nextPage(List<String> links) {
        return NEXT_PAGE.matcher(String.join(", ", links)).results().findFirst().map(link -> link.group(1));
    }

    /** Whether the status is 200 or 203, which means the whole representation rather than a range. */
    public boolean isWhole() {
        return status == OK || status == NON_AUTHORITATIVE;
    }

    /** Whether the status reports a transient failure: a timeout, rate limiting or a server error. */
    public static boolean isTransient(int status) {
        return status == REQUEST_TIMEOUT || status == TOO_MANY_REQUESTS || status >= SERVER_ERROR;
    }

    /** The length of the body in bytes; empty if the response does not state it. */
    public OptionalLong contentLength() {
        Optional<String> length = header("Content-Length").filter(NUMBER.asMatchPredicate());
        return length.isEmpty() || header("Transfer-Encoding").isPresent()
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(length.get()));
    }

    /** The length of the whole representation in bytes; empty if the response does not state it. */
    OptionalLong totalLength() {
        return status == PARTIAL_CONTENT ? contentRangeField("total") : contentLength();
    }

    /** The offset of the body in the representation; empty for a partial response with a malformed range. */
    public OptionalLong firstByteOffset() {
        return status == PARTIAL_CONTENT ? contentRangeField("first") : OptionalLong.of(0);
    }

    /** The offset of the last byte of a partial response; empty if its range is malformed. */
    OptionalLong lastByteOffset() {
        return contentRangeField("last");
    }

    private OptionalLong contentRangeField(String group) {
        Matcher range = CONTENT_RANGE.matcher(header("Content-Range").orElse(""));
        return range.matches() && range.group(group) != null
                ? OptionalLong.of(Long.parseLong(range.group(group)))
                : OptionalLong.empty();
    }

    /**
     * The wait that {@code Retry-After} requests. If that header holds a date, the wait counts from the response's
     * {@code Date}, or from {@code now} if there is none.
     */
    public Optional<Duration> retryAfter(Instant now) {
        return header("Retry-After")
                .filter(value -> value.matches("\\d{1,9}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .or(() -> date("Retry-After")
                        .map(until -> Duration.between(date("Date").orElse(now), until))
                        .map(wait -> wait.isNegative() ? Duration.ZERO : wait));
    }

    public ResponseHead withStatus(int newStatus) {
        return new ResponseHead(url, newStatus, headers, sent);
    }

    /** Interprets this as the response to a range request: a 200 with {@code Content-Range}, which some servers send, becomes a 206. */
    public ResponseHead asRangeResponse() {
        return isWhole() && header("Content-Range").isPresent() ? withStatus(PARTIAL_CONTENT) : this;
    }

    /** This response with the header values of a 304 that confirmed it (RFC 9111, 3.2). */
    ResponseHead updatedBy(ResponseHead notModified) {
        TreeMap<String, List<String>> updated = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        updated.putAll(headers);
        notModified.headers.forEach((name, lines) -> {
            if (!name.equalsIgnoreCase("Content-Length") && !name.equalsIgnoreCase("Transfer-Encoding")) {
                updated.put(name, lines);
            }
        });
        return new ResponseHead(notModified.url, status, updated, notModified.sent);
    }

    @Override
    public String toString() {
        return status + " from " + url;
    }
}
