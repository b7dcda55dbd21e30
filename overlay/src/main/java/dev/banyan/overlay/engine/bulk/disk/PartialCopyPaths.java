package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The paths of a partial copy, the temporary files of an unfinished transfer. The paths are derived from a <em>key</em>, a string that
 * identifies the file across transfers (see {@link #keys}), so that the next transfer of the file finds the copy. The
 * paths also depend on a number, because several copies of one file may be in progress at once.
 *
 * @param part the temporary file that holds the received chunks
 * @param state the {@link ResumeFile}
 * @param tree the directory into which a received directory is unpacked
 * @param partExisted whether {@code part} existed when this record was created
 */
record PartialCopyPaths(Path part, Path state, Path tree, boolean partExisted) {
    /** The maximum number of copies of one file that can be received into one directory at a time. */
    static final int COPIES_MAX = 8;

    /**
     * Returns the keys of the partial copies that a transfer can resume; a new copy gets the first key.
     *
     * <p>Most transfers have one key. A supply has two. Any member that stores the supplied version can continue the transfer,
     * so the first key omits the name of the source. The second key includes that name, and finds copies written by
     * Banyan releases up to 0.2.0.
     */
    static List<String> keys(TransferHeader header) {
        return header.kind().isSupply()
                ? List.of(header.kind().resumeKey("/" + header.fileName(), header.fileBytes()), header.partialCopyKey())
                : List.of(header.partialCopyKey());
    }

    /** Returns all paths that a copy of the file may have in the directory, those of existing copies first. */
    static List<PartialCopyPaths> all(Path directory, TransferHeader header) throws StoreException {
        List<PartialCopyPaths> candidates = new ArrayList<>();
        for (String key : keys(header)) {
            for (int number = 0; number < COPIES_MAX; number++) {
                candidates.add(of(directory, header, key, number));
            }
        }
        candidates.sort(Comparator.comparing(PartialCopyPaths::partExisted).reversed());
        return candidates;
    }

    /** Returns the paths of one copy; {@code number}, less than {@link #COPIES_MAX}, distinguishes copies with the same key. */
    static PartialCopyPaths of(Path directory, TransferHeader header, String key, int number) throws StoreException {
        String token = Digests.fileNameToken(key + "/" + number);
        Path part = SafeName.temporaryPath(directory, StoredName.of(header), token, SafeName.PART_SUFFIX);
        Path state = SafeName.temporaryPath(directory, StoredName.of(header), token, SafeName.STATE_SUFFIX);
        Path tree = SafeName.temporaryPath(directory, StoredName.of(header), token, SafeName.TREE_SUFFIX);
        return new PartialCopyPaths(part, state, tree, Files.exists(part, LinkOption.NOFOLLOW_LINKS));
    }
}
