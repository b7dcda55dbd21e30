package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.ContentId;
import dev.banyan.overlay.files.signing.ReleaseSignature;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory that is to be sent.
 *
 * @param content the manifest followed by the file contents, which are read while they are sent
 * @param header describes the version to the recipients
 * @param notes warnings for the person who sends it
 * @param signature the original signature, if this is a stored version that arrived signed
 */
public record SentDirectory(
        SourceContent content, DirectoryHeader header, List<String> notes, Optional<ReleaseSignature> signature) {

    /**
     * Scans a directory and writes its manifest. Refuses a node's state directory, and {@linkplain SecretCheck secrets}
     * that are not included explicitly.
     *
     * @param exclude patterns in {@code .gitignore} syntax
     * @param include exceptions to {@code exclude}
     * @param executable patterns of files that are sent as executable; each must match at least one file
     * @param manifest an empty file to write to; closed when the content is closed, or if this method fails
     * @param withOwners whether received files get the owners and the setuid and setgid bits of the originals
     * @param keepVersions the number of previous versions that recipients keep
     */
    public static SentDirectory open(
            Path directory,
            List<String> exclude,
            List<String> include,
            List<String> executable,
            boolean withOwners,
            int keepVersions,
            FileChannel manifest)
            throws StoreException {
        try {
            Path root = directory.toRealPath();
            if (directory.toString().isEmpty() || root.toString().equals("/")) {
                throw new StoreException(
                        StoreException.Kind.IO,
                        "cannot send '" + directory + "': name a directory; is a variable unset?");
            }
            StateDirectoryCheck.requireNotPrivateState(root);
            IgnoreRules rules = IgnoreRules.of(root, exclude, include);
            SentModes modes = new SentModes(executable);
            DirectoryScan.Result scan = DirectoryScan.of(root, rules, withOwners, modes, manifest);
            List<String> notes = concatenate(
                    concatenate(rules.finish(directory, scan.excluded()), modes.finish(directory)),
                    SendWarnings.of(root, directory, manifest, scan));
            return fromScan(root, manifest, scan, withOwners, keepVersions, notes);
        } catch (IOException | IllegalArgumentException e) {
            StoreException failure = e instanceof IOException io
                    ? StoreException.of("read", directory, io)
                    : new StoreException(StoreException.Kind.IO, "cannot send " + directory + ": " + e.getMessage(), e);
            try {
                manifest.close();
            } catch (IOException closeFailure) {
                failure.addSuppressed(closeFailure);
            }
            throw failure;
        }
    }

    /**
     * Scans a regular file as a directory that contains only this file. A symbolic link is followed.
     *
     * @param manifest an empty file to write to; closed when the content is closed, or if this method fails
     */
    public static SentDirectory ofFile(
            Path file, List<String> executable, boolean withOwners, int keepVersions, FileChannel manifest)
            throws IOException {
        try {
            // Opened only for the error message about a missing, unreadable or irregular file.
            SourceFile.open(file, FileOpener.SYSTEM).close();
            StateDirectoryCheck.requireNotPrivateState(file);
            Path real = file.toRealPath();
            SentModes modes = new SentModes(executable);
            DirectoryScan.Result scan = DirectoryScan.ofFile(real, withOwners, modes, manifest);
            List<String> notes = concatenate(modes.finish(file), AttributeCheck.warningsForFile(real));
            return fromScan(Objects.requireNonNull(real.getParent()), manifest, scan, withOwners, keepVersions, notes);
        } catch (IOException | IllegalArgumentException e) {
            manifest.close();
            throw e;
        }
    }

    /**
     * Validates the stream of a directory that another machine has scanned. Its paths are not accessed locally.
     *
     * @param stream the manifest, followed by the contents of all files; stays open if this fails
     * @param manifestBytes the length of the manifest, from 1 to the size of the stream
     * @throws StoreException if the manifest is malformed, or does not describe the stream
     */
    public static SentDirectory ofStream(
            SourceContent stream, long manifestBytes, boolean withOwners, int keepVersions, List<String> notes)
            throws IOException {
        ManifestIndex.of(stream::read, manifestBytes, stream.sizeBytes() - manifestBytes);
        ContentId version = new ContentId();
        version.add(stream::read, 0, manifestBytes);
        DirectoryHeader header = DirectoryHeader.of(version.finish(), manifestBytes, keepVersions, withOwners);
        return new SentDirectory(stream, header, notes, Optional.empty());
    }

    private static SentDirectory fromScan(
            Path root,
            FileChannel manifest,
            DirectoryScan.Result scan,
            boolean withOwners,
            int keepVersions,
            List<String> notes)
            throws StoreException {
        DirectoryContent content =
                DirectoryContent.of(root, manifest, scan.contentBytes(), FileOpener.SYSTEM, () -> {});
        DirectoryHeader header = DirectoryHeader.of(scan.version(), content.manifestBytes(), keepVersions, withOwners);
        return new SentDirectory(content, header, notes, Optional.empty());
    }

    private static List<String> concatenate(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Reads the manifest from its first entry, which is the directory itself. */
    public ManifestReader entries() {
        return new ManifestReader(content::read, 0, header.manifestBytes(), 0);
    }
}
