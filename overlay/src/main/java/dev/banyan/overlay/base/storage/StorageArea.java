package dev.banyan.overlay.base.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The files that one feature stores, listed from its directories on each call. Blocking; thread-safe. Unreadable entries are omitted. */
public interface StorageArea {
    /** Lists the items. No file belongs to two of them, except through hard links. */
    List<StoredItem> items();

    /** Lists files that were stored with this SHA-256, given in hexadecimal digits. They may have changed since. */
    default List<Path> withDigest(String hex) {
        return List.of();
    }

    /**
     * Lists files with this SHA-256 that {@link #withDigest} omits, such as containerd's. The caller must only read
     * them, and only for a client that is authorized for the digest.
     */
    default List<Path> readOnlyWithDigest(String hex) {
        return List.of();
    }

    /** Lists files that were stored with one of these lengths. Each length is at least {@link ContentIndex#FILE_BYTES_MIN}. */
    default List<Path> withLength(Set<Long> lengths) {
        return List.of();
    }
}
