package dev.banyan.overlay.files.release.scan;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads the paths in a Git index (gitformat-index(5)). Running {@code git} instead could execute arbitrary programs
 * named in the checkout's Git configuration.
 */
final class GitIndex {
    /** "DIRC". */
    private static final int SIGNATURE = 0x44495243;

    /** The size of an entry's stat data and SHA-1, which precede its flags. */
    private static final int FLAGS_OFFSET = 60;

    private static final int EXTENDED_FLAG = 0x4000;
    private static final int PATH_LENGTH_MASK = 0xfff;
    private static final int ALIGNMENT = 8;

    private GitIndex() {}

    /**
     * Returns the paths of the tracked files, undecoded, with one character per byte. The result is empty if the index
     * is missing or damaged, or has an unsupported format: version 4 or SHA-256.
     */
    static Set<String> paths(Path index) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(Files.isRegularFile(index) ? Files.readAllBytes(index) : new byte[0]);
        Set<String> paths = new HashSet<>();
        try {
            if (in.getInt() != SIGNATURE || !Set.of(2, 3).contains(in.getInt())) {
                return Set.of();
            }
            for (int count = in.getInt(); count > 0; count--) {
                int start = in.position();
                int flags = in.position(start + FLAGS_OFFSET).getShort();
                in.position(in.position() + ((flags & EXTENDED_FLAG) == 0 ? 0 : Short.BYTES));
                StringBuilder path = new StringBuilder();
                for (byte next = in.get(); next != 0; next = in.get()) {
                    path.append((char) (next & 0xff));
                }
                if (Math.min(path.length(), PATH_LENGTH_MASK) != (flags & PATH_LENGTH_MASK)) {
                    return Set.of();
                }
                paths.add(path.toString());
                in.position(in.position() + Math.floorMod(start - in.position(), ALIGNMENT));
            }
            return Collections.unmodifiableSet(paths);
        } catch (BufferUnderflowException | IllegalArgumentException truncated) {
            return Set.of();
        }
    }
}
