package dev.banyan.overlay.topic.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Overwrites the unused bytes of a database file, which SQLite's {@code secure_delete} does not fully cover: a row that moves to another page can leave a copy
 * behind, and Banyan 0.2.0 did not overwrite deleted rows at all. {@code VACUUM} would block the store and need twice
 * the file's size on disk. The layout is that of the <a href="https://www.sqlite.org/fileformat2.html">SQLite file
 * format</a>. This class changes only bytes that SQLite never reads, so a crash is harmless. Blocks; one thread at a
 * time.
 */
final class UnusedSpace {
    /** The page number of SQLite's first pointer map. Each pointer map is followed by the pages whose types it lists. */
    static final long FIRST_MAP_PAGE = 2;

    private static final int MAP_ENTRY_BYTES = 5;
    private static final byte ROOT_PAGE = 1;
    private static final byte FREE_PAGE = 2;
    private static final byte NON_ROOT_TREE_PAGE = 5;
    private static final Set<Integer> LEAF_TYPES = Set.of(10, 13);
    private static final Set<Integer> INTERIOR_TYPES = Set.of(2, 5);
    private static final int LEAF_HEADER_BYTES = 8;
    private static final int INTERIOR_HEADER_BYTES = 12;
    private static final int TRUNK_HEADER_BYTES = 8;
    private static final int FREEBLOCK_HEADER_BYTES = 4;
    private static final int FIRST_TRUNK_OFFSET = 32;
    private static final long LOCK_BYTE_OFFSET = 1 << 30;

    private final RandomAccessFile file;
    private final int pageBytes;
    private final long pageCount;

    private UnusedSpace(RandomAccessFile file, int pageBytes, long pageCount) {
        this.file = file;
        this.pageBytes = pageBytes;
        this.pageCount = pageCount;
    }

    /**
     * Zeroes the unused bytes of the pages that one pointer map lists. Call outside a transaction.
     *
     * @param mapPage {@link #FIRST_MAP_PAGE}, or an earlier result
     * @return the page number of the next map, or {@code mapPage} if the checkpoint was blocked; 0 at the end of the file
     */
    static long clear(Sqlite sql, long mapPage) throws SQLException {
        if (sql.queryLong("PRAGMA auto_vacuum") == 0) {
            throw new SQLException("cannot erase deleted messages, because auto_vacuum has been turned off");
        }
        // The database file is up to date only while the write-ahead log is empty.
        if (sql.queryLong("PRAGMA wal_checkpoint(TRUNCATE)") != 0) {
            return mapPage;
        }
        try {
            return new UnusedSpace(
                            sql.rawFile(), (int) sql.queryLong("PRAGMA page_size"), sql.queryLong("PRAGMA page_count"))
                    .clearPagesOfMap(mapPage);
        } catch (IOException e) {
            throw new SQLException("cannot erase deleted messages: " + e.getMessage(), e);
        } finally {
            // Drop SQLite's page cache, or it could write the erased bytes back.
            sql.executeScript("PRAGMA shrink_memory");
        }
    }

    private long clearPagesOfMap(long nominalMapPage) throws IOException {
        long lockPage = LOCK_BYTE_OFFSET / pageBytes + 1;
        long mapPage = nominalMapPage == lockPage ? nominalMapPage + 1 : nominalMapPage;
        long nextMapPage = nominalMapPage + pageBytes / MAP_ENTRY_BYTES + 1;
        if (mapPage > pageCount) {
            return 0;
        }
        ByteBuffer types = read(mapPage, pageBytes);
        Set<Long> trunks = freelistTrunks();
        for (long page = mapPage + 1; page < nextMapPage && page <= pageCount; page++) {
            byte type = page == lockPage ? 0 : types.get((int) (page - mapPage - 1) * MAP_ENTRY_BYTES);
            if (type == ROOT_PAGE || type == NON_ROOT_TREE_PAGE) {
                clearTreePage(page, read(page, pageBytes));
            } else if (type == FREE_PAGE) {
                ByteBuffer content = read(page, pageBytes);
                long usedBytes = trunks.contains(page)
                        ? TRUNK_HEADER_BYTES + Integer.BYTES * unsignedInt(content, Integer.BYTES)
                        : 0;
                zero(page, content, (int) Math.min(usedBytes, pageBytes), pageBytes);
            }
        }
        return nextMapPage > pageCount ? 0 : nextMapPage;
    }

    /** The free pages that list the other free pages. */
    private Set<Long> freelistTrunks() throws IOException {
        Set<Long> trunks = new HashSet<>();
        long trunk = unsignedInt(read(1, FIRST_TRUNK_OFFSET + Integer.BYTES), FIRST_TRUNK_OFFSET);
        while (trunk > 0 && trunk <= pageCount && trunks.add(trunk)) {
            trunk = unsignedInt(read(trunk, Integer.BYTES), 0);
        }
        return trunks;
    }

    /** Clears a page's unallocated region and freeblocks. Leaves a damaged page for {@link StoreSalvage}. */
    private void clearTreePage(long page, ByteBuffer content) throws IOException {
        // Clear interior pages too, because a root page keeps the rows that it had as a leaf.
        boolean isInterior = INTERIOR_TYPES.contains((int) content.get(0));
        int headerBytes = isInterior ? INTERIOR_HEADER_BYTES : LEAF_HEADER_BYTES;
        int pointersEnd = headerBytes + Character.BYTES * content.getChar(3);
        int cellsStart = content.getChar(5);
        if (!(isInterior || LEAF_TYPES.contains((int) content.get(0)))
                || pointersEnd > cellsStart
                || cellsStart > pageBytes) {
            return;
        }
        BitSet cellOffsets = new BitSet(pageBytes);
        for (int pointer = headerBytes; pointer < pointersEnd; pointer += Character.BYTES) {
            cellOffsets.set(content.getChar(pointer));
        }
        if (cellOffsets.previousSetBit(cellsStart - 1) >= 0) {
            return;
        }
        zero(page, content, pointersEnd, cellsStart);
        int blockEnd = cellsStart;
        for (int block = content.getChar(1);
                block >= blockEnd && block <= pageBytes - FREEBLOCK_HEADER_BYTES;
                block = content.getChar(block)) {
            blockEnd = block + Math.max(FREEBLOCK_HEADER_BYTES, content.getChar(block + Character.BYTES));
            if (blockEnd > pageBytes || cellOffsets.previousSetBit(blockEnd - 1) >= block) {
                return;
            }
            zero(page, content, block + FREEBLOCK_HEADER_BYTES, blockEnd);
        }
    }

    private void zero(long page, ByteBuffer content, int from, int to) throws IOException {
        for (int at = from; at < to; at++) {
            if (content.get(at) != 0) {
                file.seek((page - 1) * pageBytes + at);
                file.write(new byte[to - at]);
                return;
            }
        }
    }

    private ByteBuffer read(long page, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        file.seek((page - 1) * pageBytes);
        file.readFully(content);
        return ByteBuffer.wrap(content);
    }

    private static long unsignedInt(ByteBuffer bytes, int offset) {
        return Integer.toUnsignedLong(bytes.getInt(offset));
    }
}
