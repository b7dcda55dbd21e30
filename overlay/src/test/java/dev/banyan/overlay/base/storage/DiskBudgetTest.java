package dev.banyan.overlay.base.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit stands in for a small disk. */
class DiskBudgetTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    private final List<StoredItem> items = new ArrayList<>();

    private DiskBudget budget(long reserveBytes, long limitBytes) {
        DiskBudget budget = new DiskBudget(new StorageSettings(OptionalLong.of(reserveBytes), limitBytes, List.of()));
        budget.addArea(
                () -> items.stream().filter(item -> Files.exists(item.path())).toList());
        return budget;
    }

    private Path add(StorageKind kind, Path file, boolean isProtected) {
        StoredItem.Removal removal = () -> Files.deleteIfExists(file);
        items.add(new StoredItem(
                kind,
                file.getFileName().toString(),
                List.of(file),
                Instant.ofEpochSecond(items.size()),
                isProtected ? Optional.empty() : Optional.of(removal)));
        return file;
    }

    private Path add(StorageKind kind, String name, boolean isProtected) throws IOException {
        return add(kind, Files.write(directory.resolve(name), new byte[MIB]), isProtected);
    }

    @Test
    void evictsByKindAndThenByLastUse() throws IOException {
        Path older = add(StorageKind.CACHE, "older", false);
        Path newer = add(StorageKind.CACHE, "newer", false);
        Path partial = add(StorageKind.PARTIAL, "partial", false);
        Path surplus = add(StorageKind.VERSION, "surplus", false);
        Path current = add(StorageKind.VERSION, "current", true);

        budget(0, 5 * MIB).claim(directory.resolve("new"), "new").resize(3 * MIB / 2);

        assertThat(List.of(older, newer, partial, surplus, current))
                .filteredOn(Files::exists)
                .containsExactly(newer, partial, current);
    }

    @Test
    void refusesWithoutEvictingAndNamesWhatUsesTheSpace() throws IOException {
        Path cached = add(StorageKind.CACHE, "cached", false);
        add(StorageKind.VERSION, "shop", true);

        assertThatThrownBy(() -> budget(0, 2 * MIB)
                        .claim(directory.resolve("new"), "big")
                        .resize(MIB + 1))
                .hasMessageContainingAll("big needs 1.0 MB", "banyan.storage.limit", "version shop 1.0 MB");
        assertThatThrownBy(() -> budget(1L << 60, 0)
                        .claim(directory.resolve("new"), "small")
                        .resize(1))
                .hasMessageContainingAll(
                        "disk full: small needs at least 1 bytes", "reserve 1.2 EB", "Banyan uses 2.1 MB");
        assertThat(cached).exists();
    }

    @Test
    void aRefusalSaysHowToRemoveImagesIfTheyTakeTheMostSpace() throws IOException {
        Path image = add(StorageKind.IMAGE, "shop", true);

        assertThatThrownBy(() ->
                        budget(0, MIB).claim(directory.resolve("new"), "big").resize(MIB))
                .hasMessageContainingAll("disk full", "image shop", "banyan image remove");
        assertThat(image).exists();
    }

    @Test
    void aRefusalCanBePassedOnWithoutTheNamesOfOtherContent() throws IOException {
        add(StorageKind.VERSION, "shop", true);
        String message = catchThrowable(() ->
                        budget(0, MIB).claim(directory.resolve("new"), "big").resize(MIB))
                .getMessage();
        String start = "disk full: big needs 1.0 MB, but banyan.storage.limit is 1.0 MB";
        String cutOff = message.substring(0, message.indexOf("shop") + 3);

        assertThat(NoSpaceException.withoutUsage(message)).isEqualTo(start + "; see 'banyan store usage'");
        assertThat(NoSpaceException.withoutUsage("[\"" + cutOff + "\\\"x\",\"next\"]"))
                .isEqualTo("[\"" + start + "\",\"next\"]");
    }

    @Test
    void twoWritersCannotClaimTheSameSpace() throws IOException {
        DiskBudget budget = budget(0, 3 * MIB);
        SpaceClaim first = budget.claim(directory.resolve("first"), "first");
        SpaceClaim second = budget.claim(directory.resolve("second"), "second");
        first.resize(2 * MIB);

        assertThatThrownBy(() -> second.resize(2 * MIB)).isInstanceOf(NoSpaceException.class);
        first.close();
        second.resize(2 * MIB);
        assertThat(budget.claimIfFree(directory.resolve("third"), 2 * MIB)).isEmpty();
    }

    @Test
    void aFileThatAProtectedItemSharesCountsOnceAndIsNotEvictable() throws IOException {
        Path expired = add(StorageKind.IMAGE, "expired", false);
        add(StorageKind.IMAGE, Files.createLink(directory.resolve("served"), expired), true);
        DiskBudget budget = budget(0, 0);

        assertThat(budget.usage(List.of(directory)).entries())
                .containsExactly(
                        new StorageUsage.Entry("image", "served", 1, MIB, 0),
                        new StorageUsage.Entry("image", "expired", 1, 0, 0));
        assertThat(budget.prune(Set.of(StorageKind.IMAGE), true).freedBytes()).isZero();
        assertThat(expired).exists();
    }

    @Test
    void aDryRunIsRefusedLikeTheTransferButEvictsNothing() throws IOException {
        Path cached = add(StorageKind.CACHE, "cached", false);
        add(StorageKind.VERSION, "shop", true);
        DiskBudget budget = budget(0, 2 * MIB);

        budget.checkFits(directory, "fits", MIB);

        assertThatThrownBy(() -> budget.checkFits(directory, "big", MIB + 1))
                .hasMessageContaining("banyan.storage.limit");
        assertThat(cached).exists();
    }

    @Test
    void aPruningReportsWhatItCannotRemove() throws IOException {
        Path file = Files.createFile(directory.resolve("foreign"));
        items.add(new StoredItem(StorageKind.UNSHARED, "shop", List.of(file), Instant.EPOCH, Optional.of(() -> {
            throw new AccessDeniedException(file.toString());
        })));

        assertThat(budget(0, 0).prune(Set.of(StorageKind.UNSHARED), false).failures())
                .singleElement()
                .asString()
                .contains("foreign");
    }

    @Test
    void onlyAnOperatorDeletesWhatAnApplicationWrote() throws IOException {
        Path unshared = add(StorageKind.UNSHARED, "uploads", false);
        DiskBudget budget = budget(1L << 60, 0);

        assertThat(budget.restoreReserve(directory)).isFalse();
        assertThat(unshared).exists();
        assertThat(budget.prune(Set.of(StorageKind.UNSHARED), false).freedBytes())
                .isEqualTo(MIB);
        assertThat(unshared).doesNotExist();
    }

    @Test
    void holesDoNotCount() throws IOException {
        Path sparse = directory.resolve("sparse");
        try (FileChannel file = FileChannel.open(sparse, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), 100L * MIB);
        }
        add(StorageKind.FILE, sparse, true);

        assertThat(budget(0, 0).usage(List.of(directory)).bytes()).isLessThan(MIB);
    }
}
