package dev.banyan.server.admin.upload;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChunkIndexTest {
    @Test
    void aChangeWithoutANewTimeIsNoticedInAChunkThatIsNotUploaded(@TempDir Path directory) throws IOException {
        Path path = Files.write(directory.resolve("file"), new byte[40_000]);
        FileTime modified = Files.getLastModifiedTime(path);
        SourceFile content = SourceFile.open(path, FileOpener.SYSTEM);
        ChunkIndex index = ChunkIndex.of(content);
        Files.setLastModifiedTime(Files.write(path, new byte[] {1}, StandardOpenOption.WRITE), modified);

        index.requireUnchanged(content, BitSet.valueOf(new long[] {0b001}));
        assertThatThrownBy(() -> index.requireUnchanged(content, BitSet.valueOf(new long[] {0b110})))
                .hasMessageContaining("changed while it was being sent");
        content.close();
    }
}
