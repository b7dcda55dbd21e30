package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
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
     * @param executablePatterns patterns that mark the file as executable; each must match the file's name
     */
    public static SentFile open(Path file, List<String> executablePatterns) throws StoreException {
        SourceFile content = SourceFile.open(file, FileOpener.SYSTEM);
        try {
            StateDirectoryCheck.requireNotPrivateState(file);
            SentModes modes = new SentModes(executablePatterns);
            int mode = modes.ofFile(file, RawNames.of(file), content.metadata().mode());
            // A non-executable file keeps its mode. If this system has no POSIX modes, each recipient's umask decides.
            if (SentModes.isExecutable(mode)) {
                content.overrideMode(mode);
            }
            return new SentFile(content, modes.finish(file));
        } catch (IOException e) {
            content.close();
            throw StoreException.of("read", file, e);
        }
    }
}
