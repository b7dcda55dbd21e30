package dev.banyan.overlay.files.fetch.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredBlobsTest {
    private static final byte[] SMALL = {1, 2, 3};
    private static final String KEY = Sha256.prefixedHex(SMALL);

    @TempDir
    Path directory;

    private final DiskBudget budget = DiskBudget.withoutLimits();
    private final StoredBlobs blobs = new StoredBlobs(budget.index());
    private final AtomicInteger losses = new AtomicInteger();

    @BeforeEach
    void addArea() {
        budget.addArea(new StorageArea() {
            @Override
            public List<StoredItem> items() {
                return List.of();
            }

            @Override
            public List<Path> readOnlyWithDigest(String hex) {
                return List.of(directory.resolve(hex));
            }
        });
    }

    private Path file() {
        return directory.resolve(Sha256.hex(SMALL));
    }

    private CachedFile open() throws StoreException {
        return blobs.find(KEY, true).orElseThrow().open(losses::incrementAndGet);
    }

    @Test
    void aBlobIsHiddenUntilAnAuthorizedClientHasRequestedIt() throws IOException {
        Files.write(file(), SMALL);

        assertThat(blobs.find(KEY, false)).isEmpty();
        assertThat(blobs.find(KEY, true)).isPresent();
        assertThat(blobs.find(KEY, false)).isPresent();
    }

    @Test
    void neitherAPushedImageNorADeploymentObtainsAReadOnlyFile() throws IOException {
        Files.write(file(), SMALL);

        assertThat(blobs.find(CacheKeys.PUSHED_PREFIX + KEY + " " + KEY, true)).isEmpty();
        assertThat(budget.index().withDigest(Sha256.hex(SMALL), SMALL.length)).isEmpty();
    }

    @Test
    void aPushedBlobIsFoundOnlyForAnImageThatWasStoredWithIt() throws IOException {
        Path layout = Files.createDirectory(directory.resolve("layout"));
        Files.write(layout.resolve(Sha256.hex(SMALL)), SMALL);
        Files.writeString(layout.resolve(Sha256.hex("own")), "own");
        budget.addArea(new StorageArea() {
            @Override
            public List<StoredItem> items() {
                return List.of();
            }

            @Override
            public List<Path> withDigest(String hex) {
                return List.of(layout.resolve(hex));
            }
        });

        assertThat(blobs.find("pushed sha256:" + Sha256.hex("own") + " " + KEY, false))
                .isPresent();
        assertThat(blobs.find("pushed sha256:" + Sha256.hex("other") + " " + KEY, false))
                .isEmpty();
    }

    @Test
    void onlyARegularFileWithADigestAsItsNameIsFound() throws IOException {
        Files.createSymbolicLink(file(), Files.write(directory.resolve("other"), SMALL));

        assertThat(blobs.find(KEY, true)).isEmpty();
        assertThat(blobs.find("sha256:other", true)).isEmpty();
    }

    @Test
    void aDamagedFileIsSkippedUntilItIsReplaced() throws IOException {
        Files.setLastModifiedTime(Files.write(file(), new byte[3]), FileTime.fromMillis(1000));

        assertThatThrownBy(this::open).isInstanceOf(StoreException.class);
        assertThat(losses).hasValue(1);
        assertThat(blobs.find(KEY, true)).isEmpty();
        assertThat(file()).exists();

        Files.write(file(), SMALL);
        CachedFile opened = open();
        assertThat(opened.readAll()).isEqualTo(SMALL);
        opened.close();
    }

    @Test
    void aChangeAfterTheVerificationFailsTheRead() throws IOException {
        Files.write(file(), SMALL);
        CachedFile opened = open();
        Files.write(file(), new byte[3]);

        assertThatThrownBy(opened::readAll).isInstanceOf(StoreException.class);
        opened.close();
    }

    @Test
    void aLargeFileStartsBeforeItIsHashedButNeverEndsWithAWrongDigest() throws IOException {
        int bytes = 33 << 20;
        try (RandomAccessFile sparse = new RandomAccessFile(file().toFile(), "rw")) {
            sparse.setLength(bytes);
        }
        CachedFile opened = open();
        StoredBlob blob = blobs.find(KEY, true).orElseThrow();

        opened.read(0, 1, Unpooled.buffer(1));
        assertThatThrownBy(() -> opened.read(bytes - 1, 1, Unpooled.buffer(1))).isInstanceOf(StoreException.class);
        assertThat(blob.hashedBytes()).isLessThan(bytes);
        assertThat(blobs.find(KEY, true)).isEmpty();
        opened.close();
    }
}
