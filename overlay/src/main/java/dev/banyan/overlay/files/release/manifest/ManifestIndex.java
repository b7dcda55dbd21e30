package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.io.IOException;
import java.util.Arrays;

/**
 * A sparse index from content positions to files. It holds the manifest position and the content position of each block
 * of {@value ManifestWriter#BLOCK_ENTRIES} entries, and scans the manifest from there. Any thread.
 */
public final class ManifestIndex {
    private final ManifestReader.Bytes manifest;
    private final long manifestBytes;
    private final long[] manifestPositions;
    private final long[] contentPositions;
    private final int entryCount;

    @FunctionalInterface
    public interface PieceVisitor {
        /**
         * Receives the part of a range that lies in one file.
         *
         * @param filePosition start of the part in the file
         * @param offset start of the part in the requested range
         * @param length in bytes, above 0
         */
        void accept(ManifestEntry file, long filePosition, int offset, int length) throws IOException;
    }

    private ManifestIndex(
            ManifestReader.Bytes manifest,
            long manifestBytes,
            long[] manifestPositions,
            long[] contentPositions,
            int entryCount) {
        this.manifest = manifest;
        this.manifestBytes = manifestBytes;
        this.manifestPositions = manifestPositions;
        this.contentPositions = contentPositions;
        this.entryCount = entryCount;
    }

    /** Returns the same index, but reading from an identical copy of the manifest. */
    ManifestIndex forCopy(ManifestReader.Bytes copy) {
        return new ManifestIndex(copy, manifestBytes, manifestPositions, contentPositions, entryCount);
    }

    long manifestBytes() {
        return manifestBytes;
    }

    /**
     * Reads the whole manifest and checks it.
     *
     * @param contentBytes the total size of all files
     * @throws StoreException if the manifest breaks the {@link ManifestRules}, or its file sizes do not add up to {@code contentBytes}
     */
    public static ManifestIndex of(ManifestReader.Bytes manifest, long manifestBytes, long contentBytes)
            throws IOException {
        long[] manifestPositions = new long[16];
        long[] contentPositions = new long[16];
        int count = 0;
        ManifestRules rules = new ManifestRules();
        ManifestReader reader = new ManifestReader(manifest, 0, manifestBytes, 0);
        while (reader.hasNext()) {
            int block = count / ManifestWriter.BLOCK_ENTRIES;
            if (count % ManifestWriter.BLOCK_ENTRIES == 0) {
                if (block == manifestPositions.length) {
                    manifestPositions = Arrays.copyOf(manifestPositions, block * 2);
                    contentPositions = Arrays.copyOf(contentPositions, block * 2);
                }
                manifestPositions[block] = reader.position();
                contentPositions[block] = reader.nextContentOffset();
                reader.beginBlock();
            }
            rules.check(reader.next());
            count = Math.addExact(count, 1);
        }
        if (count == 0 || reader.nextContentOffset() != contentBytes) {
            throw ManifestReader.corruptManifest(
                    "its files have " + reader.nextContentOffset() + " bytes, but " + contentBytes + " were announced");
        }
        int blocks = Math.ceilDiv(count, ManifestWriter.BLOCK_ENTRIES);
        return new ManifestIndex(
                manifest,
                manifestBytes,
                Arrays.copyOf(manifestPositions, blocks),
                Arrays.copyOf(contentPositions, blocks),
                count);
    }

    /** The number of entries, including the directory itself. */
    public int entryCount() {
        return entryCount;
    }

    public ManifestReader newReader() {
        return new ManifestReader(manifest, 0, manifestBytes, 0);
    }

    /**
     * Visits the parts of the files in a range of the contents, in order.
     *
     * @param position the start of the range in the concatenated contents of all files
     */
    public void forEachPiece(long position, int length, PieceVisitor visitor) throws IOException {
        if (length == 0) {
            return;
        }
        int found = Arrays.binarySearch(contentPositions, position);
        int block = found >= 0 ? found : -found - 2;
        ManifestReader reader =
                new ManifestReader(manifest, manifestPositions[block], manifestBytes, contentPositions[block]);
        int done = 0;
        while (done < length) {
            ManifestEntry entry = reader.next();
            long filePosition = position + done - reader.contentOffset();
            if (filePosition < entry.sizeBytes()) {
                int count = (int) Math.min(length - done, entry.sizeBytes() - filePosition);
                visitor.accept(entry, filePosition, done, count);
                done += count;
            }
        }
    }
}
