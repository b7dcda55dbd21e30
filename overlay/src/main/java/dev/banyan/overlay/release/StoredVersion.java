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
 * @param directory holds its files, table and metadata
 * @param lastUse when it arrived or stopped being current
 */
record StoredVersion(int number, Path directory, VersionMetadata about, Instant lastUse) {
    Path files() {
        return Versions.treeIn(directory);
    }

    Version asVersion() {
        return about.asVersion(number, lastUse.toEpochMilli());
    }

    FileChannel openTable(FileOpener opener) throws IOException {
        return opener.open(Versions.tableIn(directory), Set.of(StandardOpenOption.READ));
    }

    /** The stream in which it arrived; the caller closes it. */
    DirectoryContent open(FileOpener opener, DirectoryContent.Keeping keeping) throws IOException {
        return DirectoryContent.of(files(), openTable(opener), about.contentBytes(), opener, keeping);
    }

    DirectoryContent open(FileOpener opener) throws IOException {
        return open(opener, () -> {});
    }
}
