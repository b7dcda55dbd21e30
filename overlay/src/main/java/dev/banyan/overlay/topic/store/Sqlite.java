package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.platform.NativeLibraries;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.sqlite.JDBC;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.core.DB;

/** An SQLite connection that syncs each commit; the only user of the driver. Blocks; one thread at a time. */
final class Sqlite implements AutoCloseable {
    @FunctionalInterface
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    @FunctionalInterface
    interface Work {
        void run() throws SQLException;
    }

    @FunctionalInterface
    interface BackupStep {
        void completed() throws IOException;
    }

    private static final int PAGE_BYTES = 16 << 10;
    private static final int BACKUP_STEP_PAGES = 256;
    private static final String TMPDIR_PROPERTY = "org.sqlite.tmpdir";

    private static boolean libraryLoaded;

    private final SQLiteConnection connection;
    private final Map<String, PreparedStatement> prepared = new HashMap<>();
    private @Nullable RandomAccessFile rawFile;

    private Sqlite(SQLiteConnection connection) {
        this.connection = connection;
    }

    Sqlite(Path file) throws SQLException {
        this(connect(file));
        try {
            // Exclusive locking needs no shared-memory file, which could not be created on a full disk.
            executeScript("PRAGMA locking_mode = EXCLUSIVE");
            if (queryLong("PRAGMA page_count") == 0) {
                executeScript("PRAGMA page_size = " + PAGE_BYTES + "; PRAGMA auto_vacuum = INCREMENTAL");
            }
            executeScript(
                    "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA journal_size_limit = 33554432; PRAGMA cache_size = -8192; PRAGMA temp_store = MEMORY; PRAGMA secure_delete = ON");
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    static Sqlite openDamaged(Path file) throws SQLException {
        Sqlite sql = new Sqlite(connect(file));
        try {
            // With a writable schema, SQLite accepts a file that is shorter than its header says.
            sql.executeScript(
                    "PRAGMA locking_mode = EXCLUSIVE; PRAGMA writable_schema = ON; PRAGMA cell_size_check = ON");
            return sql;
        } catch (SQLException e) {
            sql.close();
            throw e;
        }
    }

    private static SQLiteConnection connect(Path file) throws SQLException {
        loadLibrary();
        Properties options = new Properties();
        options.setProperty("jdbc.get_generated_keys", "false");
        options.setProperty("busy_timeout", "10000");
        return JDBC.createConnection("jdbc:sqlite:" + file.toUri(), options);
    }

    static Path walOf(Path file) {
        return Path.of(file + "-wal");
    }

    /** Whether a failure shows that the structure of the file is damaged. */
    static boolean isDamage(Exception e) {
        return hasCode(e, SQLiteErrorCode.SQLITE_CORRUPT) || hasCode(e, SQLiteErrorCode.SQLITE_NOTADB);
    }

    static boolean isFull(Exception e) {
        return hasCode(e, SQLiteErrorCode.SQLITE_FULL);
    }

    private static boolean hasCode(Exception e, SQLiteErrorCode primary) {
        return e instanceof SQLiteException failure && (failure.getResultCode().code & 0xff) == primary.code;
    }

    private static synchronized void loadLibrary() throws SQLException {
        if (libraryLoaded) {
            return;
        }
        try {
            NativeLibraries.load(TMPDIR_PROPERTY, () -> libraryLoaded = SQLiteJDBCLoader.initialize());
        } catch (IOException e) {
            throw new SQLException("cannot load SQLite: " + e.getMessage(), e);
        }
    }

    void executeScript(String statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(statements);
        }
    }

    void transaction(Work work) throws SQLException {
        try {
            executeScript("BEGIN");
            work.run();
            executeScript("COMMIT");
        } catch (SQLException | RuntimeException e) {
            try {
                executeScript("ROLLBACK");
            } catch (SQLException alreadyRolledBack) {
                e.addSuppressed(alreadyRolledBack);
            }
            throw e;
        }
    }

    void update(String sql, Object... arguments) throws SQLException {
        PreparedStatement statement = takeStatement(sql, arguments);
        statement.executeUpdate();
        statement.clearParameters();
        prepared.put(sql, statement);
    }

    <T> List<T> query(String sql, RowReader<T> reader, Object... arguments) throws SQLException {
        PreparedStatement statement = takeStatement(sql, arguments);
        List<T> result = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                result.add(reader.read(rows));
            }
        }
        prepared.put(sql, statement);
        return result;
    }

    <T> Optional<T> queryFirst(String sql, RowReader<T> reader, Object... arguments) throws SQLException {
        return query(sql, reader, arguments).stream().findFirst();
    }

    /** Returns the first column of the first row; 0 if there is no row or the value is NULL. */
    long queryLong(String sql, Object... arguments) throws SQLException {
        List<Long> values = query(sql, row -> row.getLong(1), arguments);
        return values.isEmpty() ? 0 : values.getFirst();
    }

    /** The size that the file has after a checkpoint. */
    long sizeBytes() throws SQLException {
        return PAGE_BYTES * queryLong("PRAGMA page_count");
    }

    /** The size of the free pages in the file. */
    long reusableBytes() throws SQLException {
        return PAGE_BYTES * queryLong("PRAGMA freelist_count");
    }

    /** Releases about {@code bytes} of free pages. The next checkpoint returns them to the file system. */
    void shrink(long bytes) throws SQLException {
        executeScript("PRAGMA incremental_vacuum(" + Math.max(1, bytes / PAGE_BYTES) + ")");
    }

    /** Moves the write-ahead log into the file. The log keeps its space, and the next transaction reuses it. */
    void checkpoint() throws SQLException {
        executeScript("PRAGMA wal_checkpoint");
    }

    /** As {@link #checkpoint}, but returns the space of the log to the file system. */
    void truncateWal() throws SQLException {
        executeScript("PRAGMA wal_checkpoint(TRUNCATE)");
    }

    /** The number of frames in the write-ahead log, up to the last commit. */
    long committedFrames() throws SQLException {
        return query("PRAGMA wal_checkpoint(NOOP)", row -> row.getLong(2)).getFirst();
    }

    /**
     * Copies the database into an empty file, and calls {@code step} after each batch of pages. That callback may use
     * this connection, but must not close it. The copy includes the callback's commits.
     */
    void backup(Path target, BackupStep step) throws SQLException, IOException {
        // An exception must not propagate through native code, so it is saved and thrown afterwards.
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        DB.ProgressObserver observer = (_, _) -> {
            try {
                step.completed();
            } catch (IOException | RuntimeException e) {
                failure.compareAndSet(null, e);
            }
        };
        int result = connection.getDatabase().backup("main", target.toString(), observer, 0, 0, BACKUP_STEP_PAGES);
        if (result != SQLiteErrorCode.SQLITE_OK.code) {
            throw new IOException(SQLiteErrorCode.getErrorCode(result).message);
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    /** Takes a statement out of the cache and binds it. The caller puts it back only on success: the driver finalizes a failed one. */
    private PreparedStatement takeStatement(String sql, Object... arguments) throws SQLException {
        PreparedStatement cached = prepared.remove(sql);
        PreparedStatement statement = cached == null ? connection.prepareStatement(sql) : cached;
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        return statement;
    }

    /**
     * Returns the database file, which the caller must not close. It stays open until {@link #close}, because closing
     * any descriptor of a file releases the process's locks on it.
     */
    RandomAccessFile rawFile() throws SQLException, IOException {
        if (rawFile == null) {
            File path = new File(
                    query("PRAGMA database_list", row -> row.getString("file")).getFirst());
            if (!path.isFile()) {
                throw new FileNotFoundException(path + " has been deleted");
            }
            rawFile = new RandomAccessFile(path, "rw");
        }
        return rawFile;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
        try {
            if (rawFile != null) {
                rawFile.close();
            }
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), e);
        }
    }
}
