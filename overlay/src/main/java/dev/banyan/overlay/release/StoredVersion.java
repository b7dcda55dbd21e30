package dev.banyan.overlay.release;

import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.release.core.Version;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Set;

/**
 * A complete version on disk.
 *
 * @param directory holds its files, manifest and metadata
 * @param lastUse when it arrived or stopped being current
 */
record StoredVersion(int number, Path directory, VersionMetadata metadata, Instant lastUse) {
    Path files() {
        return Versions.filesIn(directory);
    }

    Version asVersion() {
        return metadata.asVersion(number, lastUse.toEpochMilli());
    }

    FileChannel openManifest(FileOpener opener) throws IOException {
        return opener.open(Versions.manifestIn(directory), Set.of(StandardOpenOption.READ));
    }

    /** The stream in which it arrived; the caller closes it. */
    DirectoryContent open(FileOpener opener, DirectoryContent.Keeping keeping) throws IOException {
        return DirectoryContent.of(files(), openManifest(opener), metadata.contentBytes(), opener, keeping);
    }

    DirectoryContent open(FileOpener opener) throws IOException {
        return open(opener, () -> {});
    }
}
