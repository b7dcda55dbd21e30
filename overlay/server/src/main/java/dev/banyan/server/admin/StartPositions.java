package dev.banyan.server.admin;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.SubscribeOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses a subscription's start position, the value of the {@code from} parameter or {@code --from} option. */
public final class StartPositions {
    /** The accepted forms, for error messages. */
    public static final String FORMS =
            "latest, earliest or a positive message number, or last, an age such as 10m, or a time such as 2024-01-31T12:00:00Z";

    private static final Pattern DURATION = Pattern.compile("[0-9]{1,9}(ms|s|m|h|d)");
    private static final Instant TIME_MAX = Instant.parse("9999-12-31T23:59:59Z");

    private StartPositions() {}

    /** Returns the options that start at the given position; empty if the text has none of the {@link #FORMS}. */
    public static Optional<ListenOptions> parse(String text, Instant now) {
        if (text.matches("[1-9][0-9]{0,17}")) {
            return Optional.of(ListenOptions.of(SubscribeOptions.from(Long.parseLong(text))));
        }
        return switch (text) {
            case "latest" -> Optional.of(ListenOptions.latest());
            case "earliest" -> Optional.of(ListenOptions.of(SubscribeOptions.earliest()));
            case "last" -> Optional.of(ListenOptions.last());
            default ->
                duration(text)
                        .map(now::minus)
                        .or(() -> time(text))
                        .map(time -> ListenOptions.since(time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time));
        };
    }

    /** Parses a whole number followed by {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}. */
    public static Optional<Duration> duration(String text) {
        return DURATION.matcher(text).matches()
                ? Optional.of(ConfigFactory.parseMap(Map.of("value", text)).getDuration("value"))
                : Optional.empty();
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(OffsetDateTime.parse(text).toInstant()).filter(TIME_MAX::isAfter);
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
