package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TransferHeader} on the wire: an array of these components, in this order. The format has no field for the
 * {@link TransferKind}, so this class derives the kind from the optional fields.
 *
 * @param recipients empty if all members are recipients
 * @param origin set if the source downloads the content from a server outside the group
 * @param directory set for a {@link TransferKind.Release}, {@link TransferKind.Supply}, {@link TransferKind.Rollback}
 *     or {@link TransferKind.DryRun}
 * @param pipedBytesMax the maximum length of piped input; empty for other content
 * @param sentMillis the source's timestamp, which orders the transfers of one name. Only a single file or piped content
 *     uses this field
 * @param holeBytes empty if the content has no known holes, or if an older node has forwarded the header
 */
record WireHeader(
        TransferId id,
        NodeId source,
        String fileName,
        long fileBytes,
        FileMetadata metadata,
        int chunkBytes,
        int stripes,
        Optional<RecipientSet> recipients,
        Optional<OriginFetch> origin,
        Optional<DirectoryFields> directory,
        Optional<Long> pipedBytesMax,
        Optional<Long> sentMillis,
        Optional<Long> holeBytes) {
    /** Added to the manifest's format number to mark a {@link TransferKind.Supply}. */
    private static final int SUPPLY_FORMAT_OFFSET = 500;

    /** Added to the manifest's format number to mark a {@link TransferKind.DryRun}. */
    private static final int DRY_RUN_FORMAT_OFFSET = 1000;

    /**
     * A placeholder for the directory fields in the dry run of a single file. Every dry run needs these fields, because
     * their format number marks it as a dry run.
     */
    private static final DirectoryHeader NO_DIRECTORY = DirectoryHeader.of("0".repeat(64), 0, 0, false);

    /**
     * A {@link DirectoryHeader} on the wire.
     *
     * @param format the manifest's format number, plus {@link #SUPPLY_FORMAT_OFFSET} or {@link #DRY_RUN_FORMAT_OFFSET} for those
     *     kinds
     * @param manifestBytes 0 for a rollback, and for the dry run of a single file
     */
    record DirectoryFields(
            int format,
            String version,
            long manifestBytes,
            int keepVersions,
            boolean withOwners,
            Optional<Long> sentMillis,
            Optional<RollbackTarget> rollbackTarget) {
        private TransferKind toKind() {
            if (format > DRY_RUN_FORMAT_OFFSET) {
                return new TransferKind.DryRun(
                        manifestBytes == 0 ? Optional.empty() : Optional.of(toDirectory(DRY_RUN_FORMAT_OFFSET)));
            }
            if (manifestBytes == 0) {
                return new TransferKind.Rollback(
                        toDirectory(0),
                        sentMillis.orElse(0L),
                        rollbackTarget.orElseThrow(() -> new IllegalArgumentException("a rollback has no target")));
            }
            return format == DirectoryHeader.FORMAT + SUPPLY_FORMAT_OFFSET
                    ? new TransferKind.Supply(toDirectory(SUPPLY_FORMAT_OFFSET))
                    : new TransferKind.Release(toDirectory(0), sentMillis.orElse(0L));
        }

        private DirectoryHeader toDirectory(int formatOffset) {
            return new DirectoryHeader(format - formatOffset, version, manifestBytes, keepVersions, withOwners);
        }
    }

    static WireHeader of(TransferHeader header) {
        return new Encoder(header).encode();
    }

    /** Returns the header, or throws {@link IllegalArgumentException} if a field is invalid. */
    TransferHeader toHeader() {
        return new TransferHeader(
                id,
                source,
                fileName,
                fileBytes,
                metadata,
                chunkBytes,
                stripes,
                recipients.orElse(RecipientSet.ALL),
                toKind(),
                holeBytes.orElse(0L));
    }

    private TransferKind toKind() {
        if (Stream.of(origin, directory, pipedBytesMax)
                        .filter(Optional::isPresent)
                        .count()
                > 1) {
            throw new IllegalArgumentException("the header of " + id + " has the fields of several kinds of transfer");
        }
        if (origin.isPresent()) {
            return new TransferKind.Fetched(origin.get());
        }
        if (directory.isPresent()) {
            return directory.get().toKind();
        }
        long millis = Math.max(0, sentMillis.orElse(0L));
        return pipedBytesMax.isPresent()
                ? new TransferKind.Piped(pipedBytesMax.get(), millis)
                : new TransferKind.File(millis);
    }

    private record Encoder(TransferHeader header) {
        WireHeader encode() {
            return switch (header.kind()) {
                case TransferKind.File file -> toWireHeader(null, null, null, file.sentMillis());
                case TransferKind.Piped piped -> toWireHeader(null, null, piped.bytesMax(), piped.sentMillis());
                case TransferKind.Fetched fetched -> toWireHeader(fetched.fetch(), null, null, 0);
                case TransferKind.Release release -> directory(release.directory(), 0, Optional.empty());
                case TransferKind.Supply supply ->
                    directory(supply.directory(), SUPPLY_FORMAT_OFFSET, Optional.empty());
                case TransferKind.Rollback rollback ->
                    directory(rollback.directory(), 0, Optional.of(rollback.target()));
                case TransferKind.DryRun dryRun ->
                    directory(dryRun.directory().orElse(NO_DIRECTORY), DRY_RUN_FORMAT_OFFSET, Optional.empty());
            };
        }

        private WireHeader directory(DirectoryHeader directory, int formatOffset, Optional<RollbackTarget> target) {
            DirectoryFields fields = new DirectoryFields(
                    directory.format() + formatOffset,
                    directory.version(),
                    directory.manifestBytes(),
                    directory.keepVersions(),
                    directory.withOwners(),
                    emptyIfZero(header.kind().sentMillis()),
                    target);
            return toWireHeader(null, fields, null, 0);
        }

        private WireHeader toWireHeader(
                @Nullable OriginFetch origin,
                @Nullable DirectoryFields directory,
                @Nullable Long pipedBytesMax,
                long sentMillis) {
            return new WireHeader(
                    header.id(),
                    header.source(),
                    header.fileName(),
                    header.fileBytes(),
                    header.metadata(),
                    header.chunkBytes(),
                    header.stripes(),
                    Optional.of(header.recipients()).filter(recipients -> !recipients.includesEveryone()),
                    Optional.ofNullable(origin),
                    Optional.ofNullable(directory),
                    Optional.ofNullable(pipedBytesMax),
                    emptyIfZero(sentMillis),
                    emptyIfZero(header.holeBytes()));
        }

        private static Optional<Long> emptyIfZero(long value) {
            return value == 0 ? Optional.empty() : Optional.of(value);
        }
    }
}
