package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StuckLogTest {
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @TempDir
    Path source;

    @TempDir
    Path disk;

    private long usedBytes() {
        return Stream.of(disk.toFile().listFiles()).mapToLong(File::length).sum();
    }

    /** A disk without a free byte, on which the process is killed before some write. */
    private AtomicFile.Opener full(long capacityBytes, int killedAt) {
        int[] writes = {0};
        return (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options)) {
            @Override
            public int write(ByteBuffer bytes, long position) throws IOException {
                if (++writes[0] == killedAt) {
                    throw new Killed();
                }
                if (usedBytes() + Math.max(0, position + bytes.remaining() - size()) > capacityBytes) {
                    throw new IOException("No space left on device");
                }
                return super.write(bytes, position);
            }

            @Override
            public void force(boolean metaData) {}
        };
    }

    @Test
    void aLogIsAppliedWithoutFreeSpaceWhereverTheProcessIsKilled() throws Exception {
        Path original = source.resolve("messages.db");
        Path file = disk.resolve("messages.db");
        try (Sqlite sql = new Sqlite(original)) {
            sql.executeScript("CREATE TABLE t (content)");
            sql.truncateWal();
            for (int row = 0; row < 3; row++) {
                sql.update("INSERT INTO t VALUES (randomblob(40000))");
            }
            String content = "SELECT hex(content) FROM t";
            boolean killed = true;
            for (int killedAt = 1; killed; killedAt++) {
                Files.copy(original, file, StandardCopyOption.REPLACE_EXISTING);
                Files.copy(Sqlite.walOf(original), Sqlite.walOf(file));
                long capacityBytes = usedBytes();
                StuckLog.detach(file, sql.committedFrames());
                try {
                    StuckLog.applyDetached(file, full(capacityBytes, killedAt));
                    killed = false;
                    assertThat(killedAt).isGreaterThan(20);
                } catch (Killed e) {
                    StuckLog.applyDetached(file, full(capacityBytes, 0));
                }

                assertThat(disk.toFile().list()).containsExactly("messages.db");
                try (Sqlite applied = new Sqlite(file)) {
                    assertThat(applied.query("PRAGMA integrity_check", row -> row.getString(1)))
                            .containsExactly("ok");
                    assertThat(applied.query(content, row -> row.getString(1)))
                            .isEqualTo(sql.query(content, row -> row.getString(1)));
                }
            }
        }
    }
}
