package dev.banyan.overlay.bulk.patch;

import java.io.IOException;
import java.nio.channels.FileChannel;

/** Supplies the codec's temporary files. */
@FunctionalInterface
public interface Scratch {
    /** Opens an empty file for reading and writing that disappears when the codec closes it. */
    FileChannel open() throws IOException;
}
