package dev.banyan.server.admin.routes;

import dev.banyan.overlay.PublisherId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The number of the last message that a subscriber has read from each publisher, encoded as text of bounded length for
 * the ID of a server-sent event. Closed publishers of one run of a node share an entry if their publisher numbers are
 * consecutive. When there is no room, the entry that has been unchanged for longest is dropped. Not thread-safe.
 */
final class PublisherPositions {
    private static final int ENCODED_LENGTH_MAX = 950;
    private static final int PUBLISHERS_MAX = 4096;
    private static final int RADIX = Character.MAX_RADIX;

    /** The position of a publisher that has been read to its end. */
    private static final long CLOSED = 0;

    private static final long BEYOND_ANY_MESSAGE = Long.MAX_VALUE / 2;

    /**
     * Begins the node name of a dummy entry that holds the cursor, so that release 0.2.0 preserves the cursor like any
     * other entry. No real node name has this prefix.
     */
    private static final String CURSOR_PREFIX = "\0";

    private record Incarnation(String node, long number) {}

    /** An entry: the position of the publishers numbered {@code first} to {@code last} of one run of a node. */
    private record Range(Incarnation owner, int first, int last, long position) {
        boolean contains(PublisherId publisher, int numberOffset) {
            long number = (long) publisher.number() + numberOffset;
            return first <= number
                    && number <= last
                    && owner.number() == publisher.life()
                    && owner.node().equals(publisher.node());
        }
    }

    /** The most recently changed first. */
    private final List<Range> ranges = new ArrayList<>();

    private boolean incomplete;

    /** Whether the position of any publisher has been dropped for lack of room. */
    boolean isIncomplete() {
        return incomplete;
    }

    /** See {@link dev.banyan.overlay.Subscription#cursor}. */
    Optional<String> cursor() {
        return ranges.stream()
                .filter(PublisherPositions::isCursor)
                .findFirst()
                .map(range -> range.owner().node().substring(CURSOR_PREFIX.length()));
    }

    /** Sets the cursor, and makes it the most recently changed entry. */
    void cursor(String cursor) {
        ranges.removeIf(PublisherPositions::isCursor);
        ranges.add(0, new Range(new Incarnation(CURSOR_PREFIX + cursor, 0), 0, 0, 1));
    }

    private static boolean isCursor(Range range) {
        return range.owner().node().startsWith(CURSOR_PREFIX);
    }

    boolean isOpen(PublisherId publisher) {
        return ranges.stream().anyMatch(range -> range.position() != CLOSED && range.contains(publisher, 0));
    }

    void advance(PublisherId publisher, long messageNumber) {
        ranges.removeIf(range -> range.position() != CLOSED && range.contains(publisher, 0));
        ranges.add(
                0,
                new Range(
                        new Incarnation(publisher.node(), publisher.life()),
                        publisher.number(),
                        publisher.number(),
                        messageNumber));
    }

    void close(PublisherId publisher) {
        int first = publisher.number();
        int last = first;
        for (Iterator<Range> all = ranges.iterator(); all.hasNext(); ) {
            Range range = all.next();
            if (range.contains(publisher, 0)
                    || (range.position() == CLOSED
                            && (range.contains(publisher, -1) || range.contains(publisher, 1)))) {
                first = Math.min(first, range.first());
                last = Math.max(last, range.last());
                all.remove();
            }
        }
        // Limit the merged range to about half of PUBLISHERS_MAX, to leave room for the other entries.
        int firstKept = Math.max(first, last - PUBLISHERS_MAX / 2);
        incomplete |= firstKept > first;
        ranges.add(0, new Range(new Incarnation(publisher.node(), publisher.life()), firstKept, last, CLOSED));
    }

    /** Returns the argument for {@link dev.banyan.overlay.ListenOptions#after}. */
    Map<PublisherId, Long> toResumePositions() {
        Map<PublisherId, Long> processed = new HashMap<>();
        for (Range range : ranges) {
            if (isCursor(range)) {
                continue;
            }
            IntStream.rangeClosed(range.first(), range.last())
                    .forEach(number -> processed.putIfAbsent(
                            new PublisherId(range.owner().node(), range.owner().number(), number),
                            range.position() == CLOSED ? BEYOND_ANY_MESSAGE : range.position()));
        }
        return processed;
    }

    /**
     * Drops the entries that do not fit, and encodes the rest. The text starts with the {@link #isIncomplete} flag. Each entry is
     * {@code ~FIRST.SPAN.POSITION.OWNER}, where SPAN is {@code last - first}. OWNER is {@code INCARNATION.NODE} when it
     * first occurs, and afterwards its index among the distinct owners.
     */
    String encode() {
        StringBuilder text = new StringBuilder();
        List<Incarnation> owners = new ArrayList<>();
        int publishers = 0;
        for (int i = 0; i < ranges.size(); i++) {
            Range range = ranges.get(i);
            int span = range.last() - range.first();
            String entry = "~" + toBase36(range.first()) + "." + toBase36(span) + "." + toBase36(range.position()) + "."
                    + encodeOwner(range.owner(), owners);
            publishers += span + 1;
            if (text.length() + entry.length() > ENCODED_LENGTH_MAX || publishers > PUBLISHERS_MAX) {
                ranges.subList(i, ranges.size()).clear();
                incomplete = true;
                break;
            }
            text.append(entry);
        }
        return (incomplete ? "1" : "0") + text;
    }

    private static String encodeOwner(Incarnation owner, List<Incarnation> known) {
        int index = known.indexOf(owner);
        if (index >= 0) {
            return toBase36(index);
        }
        known.add(owner);
        return toBase36(owner.number()) + "."
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(owner.node().getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the result of {@link #encode}, and throws an {@link IllegalArgumentException} for any other text. */
    static PublisherPositions decode(String text) {
        PublisherPositions positions = new PublisherPositions();
        List<Incarnation> owners = new ArrayList<>();
        String[] entries = text.split("~", -1);
        positions.incomplete = entries[0].equals("1");
        for (int i = 1; i < entries.length; i++) {
            String[] fields = entries[i].split("\\.", -1);
            require(fields.length == 4 || fields.length == 5);
            if (fields.length == 5) {
                owners.add(new Incarnation(
                        new String(Base64.getUrlDecoder().decode(fields[4]), StandardCharsets.UTF_8),
                        Long.parseLong(fields[3], RADIX)));
            }
            int owner = fields.length == 5 ? owners.size() - 1 : (int) number(fields[3], owners.size() - 1L);
            int first = (int) number(fields[0], Integer.MAX_VALUE - PUBLISHERS_MAX);
            positions.ranges.add(new Range(
                    owners.get(owner),
                    first,
                    first + (int) number(fields[1], PUBLISHERS_MAX),
                    number(fields[2], BEYOND_ANY_MESSAGE)));
        }
        require(positions.encode().equals(text));
        return positions;
    }

    static String toBase36(long number) {
        return Long.toString(number, RADIX);
    }

    /** Parses a base-36 number, which must be between 0 and {@code max}. */
    static long number(String digits, long max) {
        long number = Long.parseLong(digits, RADIX);
        require(number >= 0 && number <= max);
        return number;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("malformed positions");
        }
    }
}
