package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/**
 * A validated pattern of topic names, with the wildcards of NATS. Names and patterns are split into tokens at dots.
 * {@code *} matches one token, and a final {@code >} matches one or more. Immutable.
 *
 * <p>Subscriptions are tracked and reported under a key, which is either a topic name or the {@link #key} of a pattern.
 * A key selects the topic of that name, or the topics that the pattern matches.
 *
 * @param text the pattern as the application wrote it
 */
public record TopicFilter(String text) {
    /**
     * The prefix of a pattern's {@link #key}. It is a control character, which topic names cannot contain, so a
     * pattern's key never equals a topic name. The prefix is never sent to peers.
     */
    private static final String KEY_PREFIX = "\0";

    /** The prefix of the names of the topics that nodes use among themselves. No pattern matches these topics. */
    public static final String INTERNAL_PREFIX = "$banyan.store.";

    private static final String ONE_TOKEN = "*";
    private static final String REMAINING_TOKENS = ">";

    /**
     * Validates a pattern.
     *
     * @throws IllegalArgumentException if the pattern is invalid; the message says why
     */
    public TopicFilter {
        StreamId.requireValidTopic(text);
        String[] tokens = text.split("\\.", -1);
        for (int i = 0; i < tokens.length; i++) {
            checkToken(tokens[i], i == tokens.length - 1);
        }
    }

    private static void checkToken(String token, boolean isLast) {
        if (token.isEmpty()) {
            throw new IllegalArgumentException("it has an empty token; remove the leading, trailing or repeated dot");
        }
        if (token.equals(REMAINING_TOKENS) && !isLast) {
            throw new IllegalArgumentException("'>' must be the last token; use '*' to match one token");
        }
        if (token.length() > 1 && (token.contains(ONE_TOKEN) || token.contains(REMAINING_TOKENS))) {
            throw new IllegalArgumentException("the token '" + token
                    + "' contains a wildcard; '*' and '>' must stand alone between dots, as in 'prices.*'");
        }
        // Reject MQTT wildcards. Taken literally, they would silently match none of the intended topics.
        for (String level : token.split("/", -1)) {
            if (level.equals("#") || level.equals("+")) {
                throw new IllegalArgumentException("'" + level
                        + "' is not a wildcard here; separate tokens with dots, and use '*' for one token"
                        + " or a final '>' for one or more");
            }
        }
    }

    /** Returns the pattern that a key stands for, or null if the key is a topic name. */
    public static @Nullable TopicFilter ofKey(String key) {
        return key.startsWith(KEY_PREFIX) ? new TopicFilter(key.substring(KEY_PREFIX.length())) : null;
    }

    /** Returns whether {@code key} equals {@code topic}, or stands for a pattern that matches {@code topic}. */
    public static boolean selects(String key, String topic) {
        TopicFilter pattern = ofKey(key);
        return pattern == null ? key.equals(topic) : pattern.matches(topic);
    }

    /** Returns a topic name or a pattern's key as it appears in a message to the user. */
    public static String display(String key) {
        return key.startsWith(KEY_PREFIX) ? key.substring(KEY_PREFIX.length()) : key;
    }

    /** Returns the string that takes the place of a topic name in subscriptions and in {@link SubscriberCount}. */
    public String key() {
        return KEY_PREFIX + text;
    }

    /**
     * Returns whether a topic name matches this pattern. In the topic name, {@code *} and {@code >} are ordinary
     * characters, and tokens may be empty.
     */
    public boolean matches(String topic) {
        if (isInternal(topic)) {
            return false;
        }
        int at = 0;
        int topicAt = 0;
        while (at <= text.length() && topicAt <= topic.length()) {
            if (text.startsWith(REMAINING_TOKENS, at)) {
                return true;
            }
            int length = tokenLength(text, at);
            int topicLength = tokenLength(topic, topicAt);
            if (!text.startsWith(ONE_TOKEN, at)
                    && (length != topicLength || !text.regionMatches(at, topic, topicAt, length))) {
                return false;
            }
            at += length + 1;
            topicAt += topicLength + 1;
        }
        return at > text.length() && topicAt > topic.length();
    }

    /**
     * Returns whether this pattern matches at least one topic that {@code key} selects. The argument is a topic name or
     * the {@link #key} of another pattern.
     */
    public boolean overlaps(String key) {
        return overlapsOrCovers(key, false);
    }

    /**
     * Returns whether this pattern matches every topic that {@code key} selects. The argument is a topic name or the
     * {@link #key} of another pattern.
     */
    public boolean covers(String key) {
        return overlapsOrCovers(key, true);
    }

    private boolean overlapsOrCovers(String key, boolean mustCover) {
        if (!key.startsWith(KEY_PREFIX)) {
            return matches(key);
        }
        String[] own = text.split("\\.", -1);
        String[] other = display(key).split("\\.", -1);
        for (int i = 0; i < Math.min(own.length, other.length); i++) {
            if (own[i].equals(REMAINING_TOKENS) || other[i].equals(REMAINING_TOKENS)) {
                return !mustCover || own[i].equals(REMAINING_TOKENS);
            }
            if (!own[i].equals(ONE_TOKEN) && !own[i].equals(other[i]) && (mustCover || !other[i].equals(ONE_TOKEN))) {
                return false;
            }
        }
        return own.length == other.length;
    }

    /** Returns whether a topic name starts with {@link #INTERNAL_PREFIX}. */
    public static boolean isInternal(String topic) {
        return topic.startsWith(INTERNAL_PREFIX);
    }

    private static int tokenLength(String name, int from) {
        int dot = name.indexOf('.', from);
        return (dot < 0 ? name.length() : dot) - from;
    }
}
