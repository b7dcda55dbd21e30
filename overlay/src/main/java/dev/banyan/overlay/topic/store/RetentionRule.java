package dev.banyan.overlay.topic.store;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of {@code banyan.topic.durable-retention}, such as {@code config.> max-messages=1 max-age=unlimited}.
 *
 * @param maxBytes for all matching topics together; {@link #UNLIMITED} if only the store's limit applies
 * @param maxMessages for each matching topic; {@link #UNLIMITED} for no limit
 */
public record RetentionRule(TopicFilter pattern, Duration maxAge, long maxBytes, long maxMessages) {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** The configuration value for no limit. */
    static final String UNLIMITED_TEXT = "unlimited";

    static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE / 2);

    private static final String AGE = "max-age";
    private static final String BYTES = "max-bytes";
    private static final String MESSAGES = "max-messages";
    private static final Pattern SYNTAX = Pattern.compile("(.+?)((?:\\s+[^\\s=]+=[^\\s=]+)+)");

    /**
     * @param defaultAge applies if the rule has no age
     * @param bytesMin the lowest valid {@code max-bytes}
     * @throws IllegalArgumentException if the text is invalid; the message says why
     */
    static RetentionRule parse(String text, Duration defaultAge, long bytesMin) {
        Matcher form = SYNTAX.matcher(text.strip());
        if (!form.matches() || form.group(1).contains("=")) {
            throw new IllegalArgumentException(
                    "write a pattern and its limits, such as \"config.> max-messages=1 max-age=unlimited\"");
        }
        Map<String, String> values = new HashMap<>();
        for (String limit : form.group(2).strip().split("\\s+", -1)) {
            String[] parts = limit.split("=", -1);
            if (!List.of(AGE, BYTES, MESSAGES).contains(parts[0]) || values.put(parts[0], parts[1]) != null) {
                throw new IllegalArgumentException("'" + parts[0] + "' is unknown or repeated; the limits are " + AGE
                        + ", " + BYTES + " and " + MESSAGES);
            }
        }
        Section limits = Section.at(ConfigFactory.parseMap(values), "");
        try {
            return new RetentionRule(
                    new TopicFilter(form.group(1)),
                    UNLIMITED_TEXT.equals(values.get(AGE))
                            ? FOREVER
                            : limits.has(AGE) ? limits.positiveDuration(AGE) : defaultAge,
                    limits.has(BYTES) ? limits.bytesBetween(bytesMin, DurableSettings.BYTES_MAX, BYTES) : UNLIMITED,
                    limits.has(MESSAGES) ? limits.intBetween(1, Integer.MAX_VALUE, MESSAGES) : UNLIMITED);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()).replaceFirst("^.*?(max-\\w+):", "$1"), e);
        }
    }

    boolean limitsMessages() {
        return maxMessages != UNLIMITED;
    }
}
