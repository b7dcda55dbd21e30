package dev.banyan.overlay.topicstore;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.JDBC;
import org.sqlite.SQLiteJDBCLoader;

/** A connection to an SQLite file whose commits are synced. The only class that refers to the library. Blocks; one thread at a time. */
final class Sqlite implements AutoCloseable {
    @FunctionalInterface
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    @FunctionalInterface
    interface Work {
        void run() throws SQLException;
    }

    private static final String LIBRARY_DIRECTORY = "org.sqlite.tmpdir";

    private static boolean loaded;

    private final Connection connection;
    private final Map<String, PreparedStatement> prepared = new HashMap<>();
    private @Nullable RandomAccessFile rawFile;

    Sqlite(Path file) throws SQLException {
        loadLibrary();
        Properties options = new Properties();
        options.setProperty("jdbc.get_generated_keys", "false");
        options.setProperty("busy_timeout", "10000");
        connection = JDBC.createConnection("jdbc:sqlite:" + file.toUri(), options);
        try {
            // Exclusive locking needs no shared-memory file, which a full disk would refuse.
            script("PRAGMA locking_mode = EXCLUSIVE");
            if (number("PRAGMA page_count") == 0) {
                script("PRAGMA page_size = 16384; PRAGMA auto_vacuum = INCREMENTAL");
            }
            script(
                    "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA journal_size_limit = 33554432; PRAGMA cache_size = -8192; PRAGMA temp_store = MEMORY; PRAGMA secure_delete = ON");
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** The driver deletes its unpacked library only at a regular exit, so every kill would leave a copy. */
    private static synchronized void loadLibrary() throws SQLException {
        if (loaded) {
            return;
        }
        String configured = System.getProperty(LIBRARY_DIRECTORY);
        Path parent = Path.of(System.getProperty(LIBRARY_DIRECTORY, System.getProperty("java.io.tmpdir", ".")));
        try {
            Path own = Files.createTempDirectory(parent, "banyan-sqlite");
            System.setProperty(LIBRARY_DIRECTORY, own.toString());
            try {
                loaded = SQLiteJDBCLoader.initialize();
            } finally {
                System.getProperties().compute(LIBRARY_DIRECTORY, (key, temporary) -> configured);
                try (Stream<Path> files = Files.walk(own)) {
                    // Windows refuses to delete a loaded library.
                    files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
                }
            }
        } catch (Exception e) {
            throw new SQLException(
                    "cannot load SQLite from " + parent + ": " + e + "; set the system property " + LIBRARY_DIRECTORY
                            + " to a writable directory that is not mounted noexec",
                    e);
        }
    }

    void script(String statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(statements);
        }
    }

    void transaction(Work work) throws SQLException {
        try {
            script("BEGIN");
            work.run();
            script("COMMIT");
        } catch (SQLException | RuntimeException e) {
            try {
                script("ROLLBACK");
            } catch (SQLException alreadyRolledBack) {
                e.addSuppressed(alreadyRolledBack);
            }
            throw e;
        }
    }

    void update(String sql, Object... arguments) throws SQLException {
        PreparedStatement statement = take(sql, arguments);
        statement.executeUpdate();
        statement.clearParameters();
        prepared.put(sql, statement);
    }

    <T> List<T> query(String sql, RowReader<T> reader, Object... arguments) throws SQLException {
        PreparedStatement statement = take(sql, arguments);
        List<T> result = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                result.add(reader.read(rows));
            }
        }
        prepared.put(sql, statement);
        return result;
    }

    /** Returns the first value of the result; 0 if there is none. */
    long number(String sql, Object... arguments) throws SQLException {
        List<Long> values = query(sql, row -> row.getLong(1), arguments);
        return values.isEmpty() ? 0 : values.get(0);
    }

    /** The driver finalizes a statement that fails, so only one that succeeds returns to the cache. */
    private PreparedStatement take(String sql, Object... arguments) throws SQLException {
        PreparedStatement cached = prepared.remove(sql);
        PreparedStatement statement = cached == null ? connection.prepareStatement(sql) : cached;
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        return statement;
    }

    /** Returns the file itself. It stays open with the connection, because closing any descriptor of a file releases the locks that the process has on it. */
    RandomAccessFile rawFile() throws SQLException, IOException {
        if (rawFile == null) {
            File path = new File(
                    query("PRAGMA database_list", row -> row.getString("file")).get(0));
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
