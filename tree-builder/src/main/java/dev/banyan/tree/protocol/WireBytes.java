package dev.banyan.tree.protocol;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Computes the encoded sizes, in bytes, of the values in a {@link TreeMessage}. Messages are CBOR (RFC 8949): integers
 * use the shortest encoding, records are indefinite-length arrays, and lists are definite-length arrays. Strings are
 * assumed to be ASCII.
 */
public final class WireBytes {
    /** The overhead of a record, excluding its components. */
    public static final int RECORD = 2;

    /** The size of a boolean. */
    public static final int FLAG = 1;

    /** The size of a float. */
    public static final int FLOAT = 5;

    /** The size of an empty optional. */
    public static final int ABSENT = 1;

    private WireBytes() {}

    /**
     * Returns the overhead of a message, excluding its components.
     *
     * @param kind the name of the message type on the wire
     */
    public static int message(String kind) {
        return RECORD + of(kind) + RECORD;
    }

    /** Returns the size of an integer. */
    public static int of(long number) {
        return head(number < 0 ? ~number : number);
    }

    /** Returns the size of a string. */
    public static int of(String text) {
        return head(text.length()) + text.length();
    }

    /** Returns the size of a list. */
    public static <T> int of(List<T> list, ToIntFunction<T> bytes) {
        int sum = head(list.size());
        for (int i = 0; i < list.size(); i++) {
            sum += bytes.applyAsInt(list.get(i));
        }
        return sum;
    }

    /** Returns the size of a list of node IDs. */
    public static int of(List<NodeId> nodes) {
        return of(nodes, NodeId::wireBytes);
    }

    /** Returns the size of a CBOR head, which holds an integer's value or the length of a string or list. */
    private static int head(long number) {
        if (number < 24) {
            return 1;
        }
        return number < 1L << 8 ? 2 : number < 1L << 16 ? 3 : number < 1L << 32 ? 5 : 9;
    }
}
