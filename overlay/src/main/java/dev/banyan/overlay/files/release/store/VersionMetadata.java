package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.core.VersionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * The metadata file of a stored version of a directory. The file's modification time records when the version was last
 * used. Files written by older nodes lack the fields after {@code before}.
 *
 * @param version SHA-256 of the manifest
 * @param transfer the ID of the transfer that delivered this copy, or that last released it again
 * @param source node that sent it
 * @param contentBytes the total size of all files
 * @param entries the number of manifest entries
 * @param keepVersions the number of previous versions to keep while this one is current
 * @param withOwners whether files have the owners of the originals
 * @param before manifest digest of the version that this one replaced; empty if there was none
 * @param content content ID: SHA-256 of the manifest and all files; empty if unknown
 * @param beforeContent content ID of the version that this one replaced; empty if unknown
 * @param sentMillis the send time by the sender's clock, which orders releases; 0 if unknown
 * @param forAll whether the release was addressed to all members
 */
public record VersionMetadata(
        int format,
        String version,
        String transfer,
        String source,
        long contentBytes,
        int entries,
        int keepVersions,
        boolean withOwners,
        String before,
        String content,
        String beforeContent,
        long sentMillis,
        boolean forAll) {
    static final int FORMAT = 1;

    public VersionMetadata {
        DirectoryHeader.requireDigest(version);
        Objects.requireNonNull(transfer, "transfer");
        Objects.requireNonNull(source, "source");
        Objects.requireNonNull(before, "before");
        content = Objects.requireNonNullElse(content, "");
        beforeContent = Objects.requireNonNullElse(beforeContent, "");
    }

    /** The metadata of a version that has just arrived and has replaced nothing yet. */
    public static VersionMetadata of(TransferHeader header, String content, int entries, boolean withOwners) {
        DirectoryHeader release = TransferKind.Directory.of(header).directory();
        return new VersionMetadata(
                FORMAT,
                release.version(),
                header.id().toString(),
                header.id().source(),
                header.fileBytes() - release.manifestBytes(),
                entries,
                release.keepVersions(),
                withOwners,
                "",
                content,
                "",
                header.kind().sentMillis(),
                header.isForAll() && !header.kind().isSupply());
    }

    static VersionMetadata read(Path file) throws IOException {
        return JsonFile.read(file, VersionMetadata.class, FORMAT);
    }

    public VersionId id() {
        return new VersionId(version, content);
    }

    Optional<VersionId> replaced() {
        return before.isEmpty() ? Optional.empty() : Optional.of(new VersionId(before, beforeContent));
    }

    public VersionCopy asVersion(int number, long lastUseMillis) {
        ReleaseStamp released = new ReleaseStamp(sentMillis, transfer);
        return new VersionCopy(number, id(), replaced(), released, forAll, keepVersions, lastUseMillis);
    }

    public VersionMetadata withIds(String contentId, Optional<VersionId> replaced) {
        return new VersionMetadata(
                format,
                version,
                transfer,
                source,
                contentBytes,
                entries,
                keepVersions,
                withOwners,
                replaced.map(VersionId::manifest).orElse(""),
                contentId,
                replaced.map(VersionId::content).orElse(""),
                sentMillis,
                forAll);
    }

    /** The metadata after a deployment has activated the version. */
    public VersionMetadata asDeployed(int newKeepVersions, long newSentMillis) {
        return new VersionMetadata(
                format,
                version,
                transfer,
                source,
                contentBytes,
                entries,
                newKeepVersions,
                withOwners,
                before,
                content,
                beforeContent,
                newSentMillis,
                false);
    }
}
