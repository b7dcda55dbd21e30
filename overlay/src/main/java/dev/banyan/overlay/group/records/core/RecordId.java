package dev.banyan.overlay.group.records.core;

import java.util.Comparator;
import java.util.regex.Pattern;

/**
 * Identifies a record, whatever its version. Records authored by CAs sort first, so that revocations are replicated before anything else.
 *
 * @param author a node name in lower case, or {@link #CA_PREFIX} followed by an ID of a CA's key
 * @param key 1 to 200 printable ASCII characters
 */
public record RecordId(String author, String key) implements Comparable<RecordId> {
    /** The prefix of an author that is a CA. */
    public static final String CA_PREFIX = "*";

    private static final Pattern AUTHOR = Pattern.compile("[*a-z0-9][a-z0-9_.-]{0,127}");
    private static final Pattern KEY = Pattern.compile("[!-~]{1,200}");
    private static final Comparator<RecordId> ORDER =
            Comparator.comparing(RecordId::author).thenComparing(RecordId::key);

    public RecordId {
        if (!AUTHOR.matcher(author).matches() || !KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "a record needs a lower-case author and a key of 1 to 200 printable ASCII characters");
        }
    }

    public boolean isAuthoredByCa() {
        return author.startsWith(CA_PREFIX);
    }

    @Override
    public int compareTo(RecordId other) {
        return ORDER.compare(this, other);
    }
}
