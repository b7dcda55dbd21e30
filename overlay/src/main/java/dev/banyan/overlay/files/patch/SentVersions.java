package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.engine.bulk.disk.VersionedName;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of the versions that this node has sent, as bases for later patches. Each holds the bytes of one transfer, in a file named
 * {@code 1.FAMILY.FINGERPRINT}, where 1 is the format, and a family is a set of names that differ only in a version number. The files are
 * not synced, because recipients verify what a patch restores. Blocking; any thread.
 */
final class SentVersions implements StorageArea {
    private static final Logger LOG = LoggerFactory.getLogger(SentVersions.class);
    private static final int FILES_MAX = 256;
    private static final Duration AGE_MAX = Duration.ofDays(30);

    private static final int BLOCK_BYTES = 256 * 1024;

    /** How long a send waits for the previous version to finish being copied. */
    private static final int COPY_WAIT_SECONDS = 5;

    private record Copy(Path path, String name, long bytes, long modifiedMillis) {}

    private final Path directory;
    private final long bytesMax;
    private final Executor writer;
    private final DiskBudget budget;
    /** The last copy of each family that the writer has yet to finish. */
    private final Map<String, CompletableFuture<Void>> unfinishedCopies = new ConcurrentHashMap<>();

    /** @param writer runs one task at a time, and can reject a task */
    SentVersions(Path directory, long bytesMax, Executor writer, DiskBudget budget) {
        this.budget = budget;
        this.directory = directory;
        this.bytesMax = bytesMax;
        this.writer = writer;
    }

    private static String familyPrefix(String name) {
        return "1." + Sha256.hex(VersionedName.family(name)) + ".";
    }

    /** The copies in the name's family, newest first. Waits briefly for a copy that is being written. */
    List<Base> findBases(String name) {
        String prefix = familyPrefix(name);
        Optional.ofNullable(unfinishedCopies.get(prefix))
                .ifPresent(copied -> copied.handle((_, _) -> true)
                        .completeOnTimeout(false, COPY_WAIT_SECONDS, TimeUnit.SECONDS)
                        .join());
        return copies().stream()
                .filter(copy -> copy.name().startsWith(prefix))
                .map(copy -> new Base(copy.name().substring(prefix.length()), false, Base.fileOpener(copy.path())))
                .toList();
    }

    /** Copies content in the background, unless it exceeds half the size limit: two versions must fit. */
    void retain(String name, String fingerprint, SourceContent content) {
        if (content.sizeBytes() > bytesMax / 2) {
            return;
        }
        String prefix = familyPrefix(name);
        try {
            CompletableFuture<Void> copied =
                    CompletableFuture.runAsync(() -> write(prefix, fingerprint, content), writer);
            unfinishedCopies.put(prefix, copied);
            var _ = copied.whenComplete((_, _) -> unfinishedCopies.remove(prefix, copied));
        } catch (RejectedExecutionException e) {
            LOG.debug("too many copies are waiting to retain {}", name);
        }
    }

    private void write(String prefix, String fingerprint, SourceContent content) {
        long bytes = content.sizeBytes();
        try {
            AtomicFile.at(directory).withPermissions("rwx------").createDirectories();
            prune(bytesMax - bytes, prefix);
            try (SpaceClaim claim = budget.claimIfFree(temporaryFile(), 2 * bytes)
                            .orElseThrow(() -> new IOException("the disk is nearly full"));
                    FileChannel file = PrivateFile.open(temporaryFile(), FileOpener.SYSTEM)) {
                claim.resize(bytes);
                SparseFile copy = new SparseFile(file.truncate(0), bytes);
                ByteBuf block = Unpooled.buffer(BLOCK_BYTES);
                for (long position = 0; position < bytes; position += BLOCK_BYTES) {
                    int length = (int) Math.min(BLOCK_BYTES, bytes - position);
                    content.read(position, length, block.clear());
                    claim.beforeWrite(length);
                    copy.write(position, block);
                }
                copy.extendToFullLength();
            }
            AtomicRenamer.system().move(temporaryFile(), directory.resolve(prefix + fingerprint));
        } catch (IOException e) {
            RecursiveDelete.deleteOrWarn(temporaryFile());
            LOG.info("cannot retain {} in {} as a base for patches: {}", content.path(), directory, e.getMessage());
        }
    }

    private Path temporaryFile() {
        return directory.resolve(AtomicFile.TEMPORARY_SUFFIX);
    }

    /** Removes any temporary file left by a crash, and applies the limits. Call on the writer's thread. */
    void sweep() {
        try {
            Files.deleteIfExists(temporaryFile());
            prune(bytesMax, "/"); // No family is being sent, and "/" matches none.
        } catch (IOException e) {
            LOG.warn("cannot prune {}: {}", directory, e.toString());
        }
    }

    /**
     * Deletes copies beyond the limits. Every family's newest copy has priority over any second newest; the family
     * being sent wins ties, and is exempt from {@link #AGE_MAX}.
     */
    private void prune(long roomBytes, String sentPrefix) throws IOException {
        Map<String, Integer> counts = new HashMap<>();
        List<List<Copy>> byRank = new ArrayList<>();
        for (Copy copy : copies()) {
            String prefix = copy.name().substring(0, copy.name().lastIndexOf('.') + 1);
            int rank = counts.merge(prefix, 1, Integer::sum) - 1;
            if (rank == byRank.size()) {
                byRank.add(new ArrayList<>());
            }
            byRank.get(rank)
                    .add(prefix.equals(sentPrefix) ? 0 : byRank.get(rank).size(), copy);
        }
        long oldestMillis = System.currentTimeMillis() - AGE_MAX.toMillis();
        long freeBytes = roomBytes;
        int kept = 0;
        for (int rank = 0; rank < byRank.size(); rank++) {
            for (Copy copy : byRank.get(rank)) {
                boolean isExpired =
                        copy.modifiedMillis() < oldestMillis && !copy.name().startsWith(sentPrefix);
                if (rank < Offer.BASES_MAX && kept < FILES_MAX && copy.bytes() <= freeBytes && !isExpired) {
                    freeBytes -= copy.bytes();
                    kept++;
                } else {
                    Files.deleteIfExists(copy.path());
                }
            }
        }
    }

    @Override
    public List<StoredItem> items() {
        return copies().stream()
                .map(copy -> new StoredItem(
                        StorageKind.SENT,
                        "",
                        List.of(copy.path()),
                        Instant.ofEpochMilli(copy.modifiedMillis()),
                        Optional.of(() -> Files.deleteIfExists(copy.path()))))
                .toList();
    }

    @Override
    public List<Path> withLength(Set<Long> lengths) {
        return copies().stream()
                .filter(copy -> lengths.contains(copy.bytes()))
                .map(Copy::path)
                .toList();
    }

    private List<Copy> copies() {
        File[] files = directory.toFile().listFiles((_, name) -> name.matches("1\\.[0-9a-f]+\\.[-0-9a-f]+"));
        return Stream.ofNullable(files)
                .flatMap(Arrays::stream)
                .map(file -> new Copy(file.toPath(), file.getName(), file.length(), file.lastModified()))
                .sorted(Comparator.comparingLong(Copy::modifiedMillis).reversed())
                .toList();
    }
}
