package dev.banyan.overlay.release.scan;

import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.SourceFile;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.platform.RawNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A single file that is to be sent.
 *
 * @param notes warnings for the person who sends it
 */
public record SentFile(SourceFile content, List<String> notes) {
    /**
     * Opens a file. A symbolic link is followed.
     *
     * @param executable patterns, each of which must match its name
     */
    public static SentFile open(Path file, List<String> executable) throws StoreException {
        SourceFile content = SourceFile.open(file, FileOpener.SYSTEM);
        try {
            NodeState.requireOutside(file);
            SentModes modes = new SentModes(executable);
            int mode = modes.ofFile(file, RawNames.of(file), content.metadata().mode());
            // Any other file without a mode follows the umask of each recipient.
            if (SentModes.isExecutable(mode)) {
                content.announceMode(mode);
            }
            return new SentFile(content, modes.finish(file));
        } catch (IOException e) {
            content.close();
            throw StoreException.of("read", file, e);
        }
    }
}
