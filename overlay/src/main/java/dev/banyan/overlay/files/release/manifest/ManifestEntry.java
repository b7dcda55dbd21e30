package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import java.time.Instant;

/**
 * One file, directory or link in the manifest of a transferred directory.
 *
 * @param path relative to the directory, as {@link RawNames raw names} separated by '/'; empty for the directory itself
 * @param mode POSIX permission bits, 0..07777; -1 if the sender's file system has none
 * @param sizeBytes 0 unless it is a file
 * @param target a symbolic link's target or, for a hard link, the path of the file's first entry; in raw names
 * @param owner name or number of the user; empty if it is not sent
 * @param group name or number of the group; empty if it is not sent
 */
public record ManifestEntry(
        Kind kind, String path, int mode, Instant modified, long sizeBytes, String target, String owner, String group) {
    public enum Kind {
        DIRECTORY(0),
        FILE(1),
        SYMBOLIC_LINK(2),
        HARD_LINK(3);

        /** Identifies the kind in a manifest, and is its index in {@link #values}. */
        final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    /** The disk space that the entry takes beyond its size: a directory's block, or the rest of a file's last one. */
    public int overheadBytes() {
        return kind == Kind.DIRECTORY ? SparseFile.BLOCK_BYTES : Math.floorMod(-sizeBytes, SparseFile.BLOCK_BYTES);
    }

    public String parent() {
        return parentOf(path);
    }

    public static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    public String displayPath() {
        return path.isEmpty() ? "." : RawNames.printable(path);
    }
}
