package dev.banyan.overlay.topic.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A set of message numbers, as ascending ranges that neither overlap nor adjoin. Immutable. */
record NumberRanges(List<Range> ranges) {
    static final NumberRanges NONE = new NumberRanges(List.of());

    /** With more ranges than this, the lowest range is forgotten. */
    static final int RANGES_MAX = 256;

    /** Both ends are inclusive. */
    record Range(long from, long to) {}

    /** Whether this set, as decoded from a peer, has no null or inverted range. */
    boolean isValid() {
        return StoreMessage.allValid(ranges, range -> range.from() <= range.to());
    }

    boolean contains(long from, long to) {
        for (Range range : ranges) {
            if (range.from() <= from && to <= range.to()) {
                return true;
            }
        }
        return false;
    }

    long highest() {
        return ranges.isEmpty() ? 0 : ranges.getLast().to();
    }

    NumberRanges plus(long from, long to) {
        List<Range> result = new ArrayList<>();
        Range merged = new Range(from, to);
        for (Range range : ranges) {
            if (range.to() + 1 < from || range.from() - 1 > to) {
                result.add(range);
            } else {
                merged = new Range(Math.min(merged.from(), range.from()), Math.max(merged.to(), range.to()));
            }
        }
        result.add(merged);
        result.sort(Comparator.comparingLong(Range::from));
        return new NumberRanges(List.copyOf(result.subList(Math.max(0, result.size() - RANGES_MAX), result.size())));
    }

    NumberRanges minus(long from, long to) {
        List<Range> result = new ArrayList<>();
        for (Range range : ranges) {
            if (range.from() < from) {
                result.add(new Range(range.from(), Math.min(range.to(), from - 1)));
            }
            if (range.to() > to) {
                result.add(new Range(Math.max(range.from(), to + 1), range.to()));
            }
        }
        return new NumberRanges(List.copyOf(result.subList(Math.max(0, result.size() - RANGES_MAX), result.size())));
    }

    /**
     * Returns the parts of a range that the set lacks. If the set has {@link #RANGES_MAX} ranges, numbers below the
     * first do not count as missing: the set would forget them once added, so stores would copy them forever.
     */
    List<Range> missing(long from, long to) {
        List<Range> missing = new ArrayList<>();
        long next =
                ranges.size() == RANGES_MAX ? Math.max(from, ranges.getFirst().from()) : from;
        for (Range range : ranges) {
            if (next < range.from() && next <= to) {
                missing.add(new Range(next, Math.min(to, range.from() - 1)));
            }
            next = Math.max(next, range.to() + 1);
        }
        if (next <= to) {
            missing.add(new Range(next, to));
        }
        return missing;
    }

    byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(ranges.size() * 2 * Long.BYTES);
        ranges.forEach(range -> bytes.putLong(range.from()).putLong(range.to()));
        return bytes.array();
    }

    static NumberRanges decode(byte[] encoded) {
        List<Range> ranges = new ArrayList<>();
        for (ByteBuffer bytes = ByteBuffer.wrap(encoded); bytes.hasRemaining(); ) {
            ranges.add(new Range(bytes.getLong(), bytes.getLong()));
        }
        return new NumberRanges(ranges);
    }
}
