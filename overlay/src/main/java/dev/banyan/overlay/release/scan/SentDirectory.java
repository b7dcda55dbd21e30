package dev.banyan.overlay.release.scan;

import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.release.manifest.DirectoryContent;
import dev.banyan.overlay.signing.ReleaseSignature;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A directory that is to be sent.
 *
 * @param content its stream, read from the files as it leaves
 * @param header describes the version to the recipients
 * @param notes warnings for the person who sends it
 * @param signature of a stored version that arrived signed
 */
public record SentDirectory(
        SourceContent content, DirectoryHeader header, List<String> notes, Optional<ReleaseSignature> signature) {
    /**
     * Reads all names of a directory.
     *
     * @param exclude patterns of what is left out, as in {@code .gitignore}
     * @param include patterns of what is taken nevertheless
     * @param manifest empty file that this closes, in the end or if it fails
     * @param withOwners as in {@link DirectoryHeader}
     * @param keepVersions as in {@link DirectoryHeader}
     */
    public static SentDirectory open(
            Path directory,
            List<String> exclude,
            List<String> include,
            boolean withOwners,
            int keepVersions,
            FileChannel manifest)
            throws StoreException {
        try {
            Path root = directory.toRealPath();
            IgnoreRules rules = IgnoreRules.of(exclude, include);
            DirectoryScan.Found found = DirectoryScan.of(root, rules, withOwners, manifest);
            List<String> notes = SendWarnings.of(root, directory, manifest, found, rules);
            DirectoryContent content =
                    DirectoryContent.of(root, manifest, found.contentBytes(), FileOpener.SYSTEM, () -> {});
            DirectoryHeader header =
                    DirectoryHeader.of(found.version(), content.manifestBytes(), keepVersions, withOwners);
            return new SentDirectory(content, header, notes, Optional.empty());
        } catch (IOException | IllegalArgumentException e) {
            StoreException failure = e instanceof IOException io
                    ? StoreException.of("read", directory, io)
                    : new StoreException(StoreException.Kind.IO, "cannot send " + directory + ": " + e.getMessage(), e);
            try {
                manifest.close();
            } catch (IOException again) {
                failure.addSuppressed(again);
            }
            throw failure;
        }
    }
}
