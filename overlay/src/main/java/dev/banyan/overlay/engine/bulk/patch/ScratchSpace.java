package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.nio.channels.FileChannel;

/** Supplies the temporary files of the patch encoder and decoder. */
@FunctionalInterface
public interface ScratchSpace {
    /** Opens an empty file for reading and writing, which is deleted when the channel is closed. */
    FileChannel open() throws IOException;
}
