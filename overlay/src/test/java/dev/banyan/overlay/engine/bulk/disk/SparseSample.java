package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StoredItem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** A file of 17 MiB with 100 kB of data, which begins and ends with a hole. */
public final class SparseSample {
    public static final int DATA_BYTES = 100_000;

    private SparseSample() {}

    public static Path write(Path path) throws IOException {
        byte[] data = new byte[DATA_BYTES];
        new Random(1).nextBytes(data);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(3_000_000);
            file.write(data);
            file.setLength(17 << 20);
        }
        assumeTrue(OperatingSystem.current() == OperatingSystem.LINUX && isSparse(path), "needs sparse files");
        return path;
    }

    public static void assertSparseCopy(Path original, Path copy) throws IOException {
        assertThat(Files.mismatch(original, copy)).isEqualTo(-1);
        assertThat(isSparse(copy)).as("the copy has holes").isTrue();
    }

    private static boolean isSparse(Path path) {
        DiskBudget budget = DiskBudget.withoutLimits();
        budget.addArea(() -> List.of(StoredItem.protectedItem(StorageKind.FILE, "", List.of(path))));
        return budget.usage(List.of()).bytes() < 1 << 20;
    }
}
