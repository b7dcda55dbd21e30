package dev.banyan.tree.protocol;

import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * How long values are in a {@link TreeMessage} on the wire, in bytes. Messages are CBOR (RFC 8949): a number is as short as it can be, a record
 * is an array without a length, a list is one with its length. Texts count as ASCII.
 */
public final class WireBytes {
    /** What a record has around its components. */
    public static final int RECORD = 2;

    /** A boolean. */
    public static final int FLAG = 1;

    /** A float. */
    public static final int FLOAT = 5;

    private static final int ABSENT = 1;

    private WireBytes() {}

    /**
     * What a message has around its components.
     *
     * @param kind its name on the wire
     */
    public static int message(String kind) {
        return RECORD + of(kind) + RECORD;
    }

    /** A number. */
    public static int of(long number) {
        return head(number < 0 ? ~number : number);
    }

    /** A text. */
    public static int of(String text) {
        return head(text.length()) + text.length();
    }

    /** A constant, which travels by its name. */
    public static int of(Enum<?> constant) {
        return of(constant.name());
    }

    /** A value that may be absent. */
    public static <T> int of(Optional<T> value, ToIntFunction<T> bytes) {
        return value.isPresent() ? bytes.applyAsInt(value.get()) : ABSENT;
    }

    /** A list. */
    public static <T> int of(List<T> list, ToIntFunction<T> bytes) {
        int sum = head(list.size());
        for (int i = 0; i < list.size(); i++) {
            sum += bytes.applyAsInt(list.get(i));
        }
        return sum;
    }

    /** A list of nodes. */
    public static int of(List<NodeId> nodes) {
        return of(nodes, NodeId::wireBytes);
    }

    /** The first bytes of a value, which hold a number: its own, or its length. */
    private static int head(long number) {
        if (number < 24) {
            return 1;
        }
        return number < 1L << 8 ? 2 : number < 1L << 16 ? 3 : number < 1L << 32 ? 5 : 9;
    }
}
