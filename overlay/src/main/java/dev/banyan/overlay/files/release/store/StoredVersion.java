package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete version of a received or deployed directory, on disk.
 *
 * @param directory holds its files, manifest and metadata
 * @param lastUse when it arrived, stopped being current or was last {@linkplain Versions#findAndReserve reserved}
 */
public record StoredVersion(int number, Path directory, VersionMetadata metadata, Instant lastUse) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredVersion.class);

    /** A marker file that contains the name of the version's only file, if it was deployed as a single file. */
    private static final String SINGLE_FILE_MARKER = "file";

    /** A marker file that describes the modification that a verification has found. */
    private static final String MODIFIED_MARKER = "modified";

    public Path files() {
        return Versions.filesIn(directory);
    }

    /** Where the original copy of an entry is stored, even if its path now links to shared storage. */
    public Path sentLocation(ManifestEntry entry) {
        return new SharedPaths(directory).sentLocation(RawNames.toPath(entry.path()));
    }

    public VersionCopy asVersion() {
        return metadata.asVersion(number, lastUse.toEpochMilli());
    }

    public FileChannel openManifest(FileOpener opener) throws IOException {
        return opener.open(Versions.manifestIn(directory), Set.of(StandardOpenOption.READ));
    }

    /** Opens the version as the stream in which it arrived. The caller closes the stream. */
    public DirectoryContent open(FileOpener opener, CommitGuard.Step onResentUnchanged) throws IOException {
        return DirectoryContent.of(files(), openManifest(opener), metadata.contentBytes(), opener, onResentUnchanged)
                .withLocator(new SharedPaths(directory)::locator, true);
    }

    public DirectoryContent open(FileOpener opener) throws IOException {
        return open(opener, () -> {});
    }

    /** Opens the stream without checking modification times, for uses in which a digest verifies the content. */
    public DirectoryContent openIgnoringTimes(FileOpener opener) throws IOException {
        return open(opener).withLocator(new SharedPaths(directory)::locator, false);
    }

    /** The directory or file to which the symbolic link must point while this version is the current one. */
    public Path linkTarget() throws IOException {
        Path marker = directory.resolve(SINGLE_FILE_MARKER);
        try {
            return Files.exists(marker) ? files().resolve(JsonFile.read(marker, String.class)) : files();
        } catch (IOException e) {
            if (!JsonFile.isDamage(e)) {
                throw e;
            }
            LOG.warn("{} is damaged, so the manifest supplies the name: {}", marker, e.getMessage());
            return singleFileFromManifest();
        }
    }

    private Path singleFileFromManifest() throws IOException {
        try (FileChannel manifest = openManifest(FileOpener.SYSTEM)) {
            ManifestReader entries = Integrity.readEntries(this, manifest);
            // The first entry is the directory itself.
            entries.next();
            return files().resolve(RawNames.toPath(entries.next().path()));
        }
    }

    /** Sets {@link #linkTarget} to the named file in the version, or to the whole version if the name is empty. */
    public void setLinkTarget(String name) throws IOException {
        // Write only if something changes, because a rollback must work on a full disk.
        if (!linkTarget().equals(files().resolve(name))) {
            writeOrDeleteMarker(SINGLE_FILE_MARKER, Optional.of(name).filter(text -> !text.isEmpty()));
        }
    }

    /** Describes the modification that the last verification has found; empty if it found none. */
    public Optional<String> modification() {
        try {
            return Files.exists(directory.resolve(MODIFIED_MARKER))
                    ? Optional.of(JsonFile.read(directory.resolve(MODIFIED_MARKER), String.class))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("its files were modified");
        }
    }

    public void recordModification(Optional<String> description) throws IOException {
        writeOrDeleteMarker(MODIFIED_MARKER, description);
    }

    private void writeOrDeleteMarker(String name, Optional<String> text) throws IOException {
        if (text.isPresent()) {
            JsonFile.write(directory.resolve(name), text.get());
        } else {
            AtomicFile.at(directory.resolve(name)).delete();
        }
    }
}
