package dev.banyan.overlay.bulk.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A directory that comes in as one stream. Until it appears it is in a directory of its own beside the file that takes what cannot be placed yet.
 */
public interface DirectoryCopy extends CopyContent {
    /** What is to be done before a directory gets its name. */
    @FunctionalInterface
    interface BeforeName {
        /** Called before the commit with the current location of the directory. */
        void about(Path top) throws IOException;
    }

    /**
     * The complete directory is made durable and appears under its name at once. Reading goes on to work.
     *
     * @param beforeName is told right before it appears. Who is killed earlier goes on with what was placed; from then on it is not there any more
     */
    void appear(BeforeName beforeName) throws IOException;

    /** Removes what was placed, before it has appeared. */
    void remove() throws IOException;

    /** Releases what is open. Repeated calls do nothing. */
    void close() throws IOException;
}
