package dev.banyan.overlay.engine.bulk.transfer;

import java.time.Duration;
import java.util.Optional;

/**
 * The kind of a transfer, with the data and the rules that are specific to it. The codec derives the kind from the wire
 * fields when it decodes a header.
 *
 * <p>The default methods are those of a {@link File}. Code that needs a different implementation for each kind, such as
 * a source or a sink, selects it once with an exhaustive switch.
 */
public sealed interface TransferKind {
    /** Returns the send time, which orders the transfers of one name ({@link ReleaseStamp}); 0 if unordered. */
    default long sentMillis() {
        return 0;
    }

    default Distribution distribution() {
        return Distribution.PUSH;
    }

    /** The cache key; empty if the source and the file name identify the content. */
    default Optional<String> cacheKey() {
        return Optional.empty();
    }

    /** Returns a number that rises when the download of a {@link #cacheKey} is reassigned; 0 without a key. */
    default long leaseEpoch() {
        return 0;
    }

    /** Whether the source has all of the content when it announces the transfer. */
    default boolean isCompleteAtStart() {
        return true;
    }

    /**
     * Whether the header states the exact length. If not, it states an upper bound, and {@link BulkFrame.End} follows.
     */
    default boolean announcesLength() {
        return true;
    }

    /** Whether the content itself is sent. If not, only the digests of its chunks are. */
    default boolean sendsChunks() {
        return true;
    }

    default boolean runsHooks() {
        return true;
    }

    /** Whether this is a {@link Supply}, which delivers a version of a directory without making it current. */
    default boolean isSupply() {
        return false;
    }

    /** Returns the header of a {@link Directory}. Empty for a {@link DryRun}, even if it is the dry run of a directory. */
    default Optional<DirectoryHeader> directoryHeader() {
        return Optional.empty();
    }

    default boolean isDirectory() {
        return directoryHeader().isPresent();
    }

    /** Whether recipients switch to an earlier version, and receive no new content. */
    default boolean isRollback() {
        return false;
    }

    /** Returns how long the finished transfer stays available to late members, given {@code banyan.bulk.keep}. */
    default Duration offerDuration(Duration keep) {
        return keep;
    }

    /**
     * Returns the key that identifies a partial copy across transfers and restarts. File names on disk are derived from
     * the key, so its format must not change.
     *
     * @param name the source's name and the file name, separated by a slash
     */
    default String resumeKey(String name, long fileBytes) {
        return name + "/" + fileBytes;
    }

    /** Throws {@link IllegalArgumentException} if this kind contradicts the name or the size in its header. */
    default void validate(String fileName, long fileBytes) {}

    /** A single file that is complete at its source. */
    record File(long sentMillis) implements TransferKind {
        /** A file whose {@link #sentMillis} is 0, so that it is not ordered relative to other transfers. */
        public static final File UNORDERED = new File(0);
    }

    /** Piped input of at most {@code bytesMax} bytes. */
    record Piped(long bytesMax, long sentMillis) implements TransferKind {

        @Override
        public boolean isCompleteAtStart() {
            return false;
        }

        @Override
        public boolean announcesLength() {
            return false;
        }

        @Override
        public String resumeKey(String name, long fileBytes) {
            return name + "/stream";
        }

        @Override
        public void validate(String fileName, long fileBytes) {
            if (fileBytes > bytesMax) {
                throw new IllegalArgumentException(
                        "piped input of at most " + bytesMax + " bytes cannot have " + fileBytes);
            }
        }
    }

    /** Content that the source downloads from an origin, and shares with the members that request it. */
    record Fetched(OriginFetch fetch) implements TransferKind {
        /**
         * The minimum of {@link #offerDuration}, which applies even if {@code keep} is shorter. Members can request the
         * content only after its announcement, so they need some time to do so.
         */
        private static final Duration OFFER_DURATION_MIN = Duration.ofSeconds(10);

        /** Returns the header's kind, which must be {@code Fetched}. */
        public static Fetched of(TransferHeader header) {
            return (Fetched) header.kind();
        }

        @Override
        public Distribution distribution() {
            return fetch.preloaded() ? Distribution.PRELOAD : Distribution.ON_DEMAND;
        }

        @Override
        public Optional<String> cacheKey() {
            return Optional.of(fetch.key());
        }

        @Override
        public long leaseEpoch() {
            return fetch.grant();
        }

        @Override
        public boolean isCompleteAtStart() {
            return false;
        }

        @Override
        public boolean runsHooks() {
            return false;
        }

        @Override
        public Duration offerDuration(Duration keep) {
            return keep.compareTo(OFFER_DURATION_MIN) < 0 ? OFFER_DURATION_MIN : keep;
        }

        @Override
        public String resumeKey(String name, long fileBytes) {
            return "origin/" + fetch.key() + "/" + fileBytes;
        }
    }

    /** The kinds that concern one version of a directory. */
    sealed interface Directory extends TransferKind {
        /** Returns the header's kind, which must be a {@code Directory}. */
        static Directory of(TransferHeader header) {
            return (Directory) header.kind();
        }

        DirectoryHeader directory();

        @Override
        default Optional<DirectoryHeader> directoryHeader() {
            return Optional.of(directory());
        }

        /** The key includes the version, because the same offset can belong to different files in different versions. */
        @Override
        default String resumeKey(String name, long fileBytes) {
            return name + "/" + fileBytes + "/" + directory().version();
        }

        @Override
        default void validate(String fileName, long fileBytes) {
            if (directory().manifestBytes() > fileBytes) {
                throw new IllegalArgumentException("a manifest of "
                        + directory().manifestBytes() + " bytes does not fit into a transfer of " + fileBytes);
            }
        }
    }

    /** A version of a directory that becomes current on each recipient. */
    record Release(DirectoryHeader directory, long sentMillis) implements Directory {}

    /**
     * A version of a directory that is sent to a member that needs it for a deployment or a rollback. The member stores
     * the version without making it current.
     */
    record Supply(DirectoryHeader directory) implements Directory {

        @Override
        public boolean isSupply() {
            return true;
        }

        /**
         * Returns zero, because members that join later do not accept a {@code Supply}. Also, if the source has failed,
         * the recipients can request the version from another member only after this transfer has ended.
         */
        @Override
        public Duration offerDuration(Duration keep) {
            return Duration.ZERO;
        }
    }

    /** An instruction to make a stored version current. It has no content, not even a manifest. */
    record Rollback(DirectoryHeader directory, long sentMillis, RollbackTarget target) implements Directory {
        /** Returns a rollback to the version whose manifest has the digest {@code version}. */
        public static Rollback to(String version, RollbackTarget target, long sentMillis) {
            return new Rollback(DirectoryHeader.of(version, 0, 0, false), sentMillis, target);
        }

        /** Returns the header's kind, which must be {@code Rollback}. */
        public static Rollback of(TransferHeader header) {
            return (Rollback) header.kind();
        }

        @Override
        public boolean isRollback() {
            return true;
        }
    }

    /**
     * Sends only the digests of a file or of a directory version. Each recipient reports how many bytes it would need,
     * and changes nothing.
     *
     * @param directory the version that would be sent as a {@link Release}; empty for a single file
     */
    record DryRun(Optional<DirectoryHeader> directory) implements TransferKind {
        /**
         * The prefix of the file name in a dry run's header. It keeps a dry run from superseding a real transfer of the
         * same name, and is part of the wire format.
         */
        private static final String NAME_PREFIX = "rehearsal of ";

        /**
         * The header that announces this dry run of a transfer.
         *
         * @throws IllegalArgumentException if the prefix makes the file name too long
         */
        public TransferHeader headerFor(TransferHeader real) {
            return real.withNameAndKind(NAME_PREFIX + real.fileName(), this);
        }

        /** The inverse of {@link #headerFor}: the header of the transfer that would be sent. */
        public TransferHeader realHeader(TransferHeader dryRun) {
            return dryRun.withNameAndKind(dryRun.fileName().substring(NAME_PREFIX.length()), realKind());
        }

        private TransferKind realKind() {
            return directory
                    .<TransferKind>map(version -> new Release(version, 0))
                    .orElse(File.UNORDERED);
        }

        @Override
        public boolean sendsChunks() {
            return false;
        }

        @Override
        public Duration offerDuration(Duration keep) {
            return Duration.ZERO;
        }

        @Override
        public void validate(String fileName, long fileBytes) {
            String realName = fileName.startsWith(NAME_PREFIX) ? fileName.substring(NAME_PREFIX.length()) : "";
            realKind().validate(TransferHeader.requireFileName(realName), fileBytes);
        }
    }
}
