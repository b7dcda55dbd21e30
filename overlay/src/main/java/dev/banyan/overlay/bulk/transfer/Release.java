package dev.banyan.overlay.bulk.transfer;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a member must know of a directory before its first byte. The stream of the transfer is a table of all names, and then the contents of all files.
 * Also marks a rehearsal, in which nothing is sent, and members only say what they lack: older nodes take that for a format that they do not know.
 *
 * @param format of the table; a member that does not know it does not take the directory
 * @param version the SHA-256 of the table, in 64 hexadecimal digits; does not cover the contents
 * @param tableBytes length of the table; 0 if nothing is sent and members are to go back to a version that they have
 * @param keepVersions former versions that stay; 0..{@value #KEEP_VERSIONS_MAX}
 * @param withOwners whether files are to have the owners and special bits of the originals
 * @param sentMillis the clock reading of the {@link ReleaseStamp}. Nodes that do not know the field leave it out
 * @param rollbackTarget details of a rollback; as for {@code sentMillis}
 */
public record Release(
        int format,
        String version,
        long tableBytes,
        int keepVersions,
        boolean withOwners,
        Optional<Long> sentMillis,
        Optional<RollbackTarget> rollbackTarget) {
    /** The format that this version of Banyan writes, and the newest that it reads. */
    public static final int FORMAT = 1;

    /** Most former versions that a member keeps. */
    public static final int KEEP_VERSIONS_MAX = 100;

    /** Longest table: some ten million files. */
    public static final long TABLE_BYTES_MAX = 1L << 30;

    /** The format of a rehearsal is higher by so much. */
    private static final int REHEARSAL = 1000;

    /** The format of a supply is higher by so much, so that older nodes refuse it instead of activating it. */
    private static final int SUPPLY = 500;

    private static final String NO_VERSION = "0".repeat(64);

    private static final Pattern VERSION = Pattern.compile("[0-9a-f]{64}");

    public Release {
        requireDigest(version);
        if (tableBytes < 0 || tableBytes > TABLE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the table of a directory has 0.." + TABLE_BYTES_MAX + " bytes, was " + tableBytes);
        }
        if (keepVersions < 0 || keepVersions > KEEP_VERSIONS_MAX) {
            throw new IllegalArgumentException(
                    "0.." + KEEP_VERSIONS_MAX + " former versions can stay, was " + keepVersions);
        }
    }

    /** Throws {@link IllegalArgumentException} unless the text is a SHA-256 digest in lower-case hexadecimal digits. */
    public static void requireDigest(String digest) {
        if (!VERSION.matcher(digest).matches()) {
            throw new IllegalArgumentException(
                    "the version of a directory has 64 hexadecimal digits, was " + UntrustedText.quoted(digest));
        }
    }

    /** Tells members to roll back to the version with that table. */
    public static Release rollback(String version, RollbackTarget target, long sentMillis) {
        return new Release(FORMAT, version, 0, 0, false, Optional.of(sentMillis), Optional.of(target));
    }

    /** Delivers a version to a member that needs it for a rollback; the member stores it without activating it. */
    public static Release supply(String version, long tableBytes, int keepVersions, boolean withOwners) {
        return new Release(FORMAT + SUPPLY, version, tableBytes, keepVersions, withOwners);
    }

    /** One that is not sent yet. */
    public Release(int format, String version, long tableBytes, int keepVersions, boolean withOwners) {
        this(format, version, tableBytes, keepVersions, withOwners, Optional.empty(), Optional.empty());
    }

    /** The same, sent at that time; 0 if nobody knows. */
    public Release sentAt(long millis) {
        return new Release(
                format,
                version,
                tableBytes,
                keepVersions,
                withOwners,
                millis == 0 ? Optional.empty() : Optional.of(millis),
                rollbackTarget);
    }

    /** When it was sent; 0 if nobody knows. */
    public long sentAt() {
        return sentMillis.orElse(0L);
    }

    /** The mark of a rehearsal. @param sent the directory; empty if it is a file */
    public static Release rehearsalOf(Optional<Release> sent) {
        Release what = sent.orElse(new Release(FORMAT, NO_VERSION, 0, 0, false));
        return new Release(
                what.format + REHEARSAL,
                what.version,
                what.tableBytes,
                what.keepVersions,
                what.withOwners,
                what.sentMillis,
                Optional.empty());
    }

    /** The same without the fields that older relays drop. */
    Release essentials() {
        return new Release(format, version, tableBytes, keepVersions, withOwners);
    }

    /** Whether this is a {@link #supply}. */
    public boolean isSupply() {
        return format == FORMAT + SUPPLY;
    }

    /** Whether this marks a rehearsal. */
    public boolean isRehearsal() {
        return format > REHEARSAL;
    }

    /** The directory that is rehearsed; empty if it is a file. */
    public Optional<Release> rehearsed() {
        return tableBytes == 0
                ? Optional.empty()
                : Optional.of(new Release(
                        format - REHEARSAL,
                        version,
                        tableBytes,
                        keepVersions,
                        withOwners,
                        sentMillis,
                        Optional.empty()));
    }

    /** Whether nothing is sent: members go back to a version that they have. */
    public boolean isReturn() {
        return tableBytes == 0 && !isRehearsal();
    }
}
