package dev.banyan.overlay.release;

import dev.banyan.overlay.bulk.disk.StoreException;
import java.io.IOException;
import java.util.Arrays;

/** Finds the files that a range of a directory's contents covers. Holds two numbers for {@value ManifestWriter#BLOCK} entries, and reads the table for the rest. Any thread. */
final class ManifestIndex {
    private final ManifestReader.Bytes table;
    private final long tableBytes;
    private final long[] tablePositions;
    private final long[] contentPositions;
    private final int entries;

    /** Takes a piece of a file. */
    @FunctionalInterface
    interface Piece {
        /**
         * Receives the part of a range that lies in one file.
         *
         * @param filePosition start of the part in the file
         * @param offset start of the part in the requested range
         * @param length in bytes, above 0
         */
        void take(ManifestEntry file, long filePosition, int offset, int length) throws IOException;
    }

    private ManifestIndex(
            ManifestReader.Bytes table, long tableBytes, long[] tablePositions, long[] contentPositions, int entries) {
        this.table = table;
        this.tableBytes = tableBytes;
        this.tablePositions = tablePositions;
        this.contentPositions = contentPositions;
        this.entries = entries;
    }

    /** The same for a copy of the table. */
    ManifestIndex in(ManifestReader.Bytes copy) {
        return new ManifestIndex(copy, tableBytes, tablePositions, contentPositions, entries);
    }

    long tableBytes() {
        return tableBytes;
    }

    /**
     * Reads the whole table and checks it.
     *
     * @param contentBytes of all files together
     * @throws StoreException if it breaks the {@link ManifestRules}, or the files have another number of bytes
     */
    static ManifestIndex of(ManifestReader.Bytes table, long tableBytes, long contentBytes) throws IOException {
        long[] tablePositions = new long[16];
        long[] contentPositions = new long[16];
        int count = 0;
        ManifestRules rules = new ManifestRules();
        ManifestReader reader = new ManifestReader(table, 0, tableBytes, 0);
        while (reader.hasNext()) {
            int block = count / ManifestWriter.BLOCK;
            if (count % ManifestWriter.BLOCK == 0) {
                if (block == tablePositions.length) {
                    tablePositions = Arrays.copyOf(tablePositions, block * 2);
                    contentPositions = Arrays.copyOf(contentPositions, block * 2);
                }
                tablePositions[block] = reader.position();
                contentPositions[block] = reader.nextContentAt();
                reader.beginBlock();
            }
            rules.check(reader.next());
            count = Math.addExact(count, 1);
        }
        if (count == 0 || reader.nextContentAt() != contentBytes) {
            throw ManifestReader.damaged(
                    "its files have " + reader.nextContentAt() + " bytes, but " + contentBytes + " were announced");
        }
        int blocks = (count + ManifestWriter.BLOCK - 1) / ManifestWriter.BLOCK;
        return new ManifestIndex(
                table,
                tableBytes,
                Arrays.copyOf(tablePositions, blocks),
                Arrays.copyOf(contentPositions, blocks),
                count);
    }

    /** How many entries there are, the directory itself included. */
    int entries() {
        return entries;
    }

    /** The entries from the first on. */
    ManifestReader read() {
        return new ManifestReader(table, 0, tableBytes, 0);
    }

    /**
     * Calls with all that is in a range of the contents, in order.
     *
     * @param position in bytes behind the table
     */
    void pieces(long position, int length, Piece piece) throws IOException {
        if (length == 0) {
            return;
        }
        int found = Arrays.binarySearch(contentPositions, position);
        int block = found >= 0 ? found : -found - 2;
        ManifestReader reader = new ManifestReader(table, tablePositions[block], tableBytes, contentPositions[block]);
        int done = 0;
        while (done < length) {
            ManifestEntry entry = reader.next();
            long at = position + done - reader.contentAt();
            if (at < entry.sizeBytes()) {
                int count = (int) Math.min(length - done, entry.sizeBytes() - at);
                piece.take(entry, at, done, count);
                done += count;
            }
        }
    }
}
