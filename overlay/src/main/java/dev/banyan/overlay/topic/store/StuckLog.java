package dev.banyan.overlay.topic.store;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checkpoints a write-ahead log on a full disk. SQLite cannot do that: it frees the log only after the database has grown by all its new pages, and deleting rows
 * needs more log space. This class shrinks the log while the database grows. Every step is synced before the next
 * relies on it, so {@link #applyDetached} can resume after a crash. The layout is that of SQLite's "Database File
 * Format", section 4.1. The database must be closed. Blocks.
 */
final class StuckLog {
    private static final int HEADER_BYTES = 32;
    private static final int PAGE_SIZE_OFFSET = 8;
    private static final int FRAME_HEADER_BYTES = 24;

    /** The offset of the page count in the header of the database file. */
    private static final int PAGE_COUNT_OFFSET = 28;

    /** Replaces the page number of a frame that is no longer needed. */
    private static final int UNUSED = 0;

    private final FileChannel log;
    private final FileChannel database;
    private final int pageBytes;

    private StuckLog(FileChannel log, FileChannel database) throws IOException {
        this.log = log;
        this.database = database;
        this.pageBytes = read(log, PAGE_SIZE_OFFSET, Integer.BYTES).getInt();
    }

    /** SQLite would mistake the modified log for a torn one and discard it, so the log gets another name. */
    private static Path detachedPath(Path databaseFile) {
        return Path.of(databaseFile + "-checkpoint");
    }

    /** Truncates the log to its committed frames, and renames it. {@link #applyDetached} must succeed before the database is opened again. */
    static void detach(Path databaseFile, long committedFrames) throws IOException {
        Path wal = Sqlite.walOf(databaseFile);
        try (FileChannel log = FileChannel.open(wal, READ, WRITE)) {
            int pageBytes = read(log, PAGE_SIZE_OFFSET, Integer.BYTES).getInt();
            log.truncate(HEADER_BYTES + committedFrames * (FRAME_HEADER_BYTES + pageBytes));
            log.force(true);
        }
        AtomicFile.at(detachedPath(databaseFile)).moveFrom(wal);
    }

    /** Applies a detached log, if there is one. */
    static void applyDetached(Path databaseFile, AtomicFile.Opener opener) throws IOException {
        if (!Files.exists(detachedPath(databaseFile))) {
            return;
        }
        if (Files.exists(databaseFile)) {
            try (FileChannel log = opener.open(detachedPath(databaseFile), Set.of(READ, WRITE));
                    FileChannel database = opener.open(databaseFile, Set.of(READ, WRITE))) {
                new StuckLog(log, database).apply();
            }
        }
        AtomicFile.at(detachedPath(databaseFile)).delete();
    }

    private void apply() throws IOException {
        for (List<Integer> pages = compact(); !pages.isEmpty(); pages = compact()) {
            List<Integer> written = new ArrayList<>();
            IOException failure = null;
            for (int frame = 0; frame < pages.size(); frame++) {
                try {
                    write(database, Integer.toUnsignedLong(pages.get(frame) - 1) * pageBytes, readPage(frame));
                    written.add(frame);
                } catch (IOException full) {
                    failure = full;
                }
            }
            if (failure != null && written.isEmpty()) {
                throw failure;
            }
            database.force(true);
            for (int frame : written) {
                setPageNumber(frame, UNUSED);
            }
            log.force(true);
        }
        // Give the file the size that its header states. It is too short if free pages at the end were never written,
        // and too long if the last commit has shrunk the database.
        long size = Integer.toUnsignedLong(
                        read(database, PAGE_COUNT_OFFSET, Integer.BYTES).getInt())
                * pageBytes;
        if (database.size() < size) {
            write(database, size - 1, ByteBuffer.allocate(1));
        }
        database.truncate(size);
        database.force(true);
    }

    /** Reduces the log to the last frame of each page, and returns the page number of each remaining frame. */
    private List<Integer> compact() throws IOException {
        int[] pages = new int[(int) ((log.size() - HEADER_BYTES) / (FRAME_HEADER_BYTES + pageBytes))];
        Set<Integer> seen = new HashSet<>();
        for (int frame = pages.length - 1; frame >= 0; frame--) {
            int page = read(log, frameOffset(frame), Integer.BYTES).getInt();
            if (page != UNUSED && seen.add(page)) {
                pages[frame] = page;
            } else if (page != UNUSED) {
                setPageNumber(frame, UNUSED);
            }
        }
        log.force(true);
        List<Integer> kept = new ArrayList<>();
        int last = pages.length;
        for (int frame = 0; frame < seen.size(); frame++) {
            if (pages[frame] == UNUSED) {
                do {
                    last--;
                } while (pages[last] == UNUSED);
                write(log, frameOffset(frame) + FRAME_HEADER_BYTES, readPage(last));
                pages[frame] = pages[last];
            }
            kept.add(pages[frame]);
        }
        log.force(true);
        for (int frame = 0; frame < kept.size(); frame++) {
            setPageNumber(frame, kept.get(frame));
        }
        log.force(true);
        log.truncate(frameOffset(kept.size()));
        log.force(true);
        return kept;
    }

    private long frameOffset(int frame) {
        return HEADER_BYTES + (long) frame * (FRAME_HEADER_BYTES + pageBytes);
    }

    private ByteBuffer readPage(int frame) throws IOException {
        return read(log, frameOffset(frame) + FRAME_HEADER_BYTES, pageBytes);
    }

    private void setPageNumber(int frame, int page) throws IOException {
        write(log, frameOffset(frame), ByteBuffer.allocate(Integer.BYTES).putInt(0, page));
    }

    private static ByteBuffer read(FileChannel from, long position, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        while (buffer.hasRemaining()) {
            if (from.read(buffer, position + buffer.position()) < 0) {
                throw new EOFException("the database or its log is truncated");
            }
        }
        return buffer.flip();
    }

    private static void write(FileChannel to, long position, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            to.write(bytes, position + bytes.position());
        }
    }
}
