package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's cache on disk. An entry is a file named by the hash of its key, with a {@link CacheLabels label} and {@link DigestFile chunk digests}.
 * The file's access time records its last use; {@link CacheSpace} evicts by it. Blocking; thread-safe.
 */
public final class ContentCache {
    private static final Logger LOG = LoggerFactory.getLogger(ContentCache.class);

    /** Other files in the directory, such as {@code lost+found}, are not the cache's to evict. */
    private static final Pattern OWN_FILE = Pattern.compile("[0-9a-f]{64}|\\.[0-9a-f]{64}\\..+");

    private static final int PATHS_REMEMBERED = 512;

    /** The file and length of a complete entry. */
    public record CompleteEntry(Path path, long bytes) {}

    /**
     * A cache file that holds content rather than metadata.
     *
     * @param key empty if it is not known
     * @param name for display; empty if it is not known
     * @param used the time of its last use
     * @param whole whether the content is complete
     */
    public record Item(Path path, String key, String name, long bytes, Instant used, boolean whole) {}

    public enum Integrity {
        /** The content matches its digests. */
        RIGHT,
        /** The content is damaged. */
        WRONG,
        /** The content is incomplete, or was stored without chunk digests under a key that is not a digest. */
        UNKNOWN
    }

    record StoredFile(Path path, long bytes, FileTime used) {
        boolean isMetadata() {
            return path.equals(CacheLabels.labelFileOf(path)) || path.equals(DigestFile.of(path));
        }
    }

    private record KeyPath(String key, Path path) {}

    /** Caches {@link #path}: a request needs the path of its key about twenty times, and computing it takes a SHA-256. */
    private final AtomicReferenceArray<@Nullable KeyPath> paths = new AtomicReferenceArray<>(PATHS_REMEMBERED);

    private final Path directory;
    private final CacheSpace space;
    private final Pins pins;
    private final DownloadHistory history;
    private final DiskBudget budget;
    private final AtomicFile.Opener opener;
    /** Keeps readers from pairing the content of one {@link #put} with the digests of another. */
    private final Object replaceLock = new Object();

    /**
     * Opens a cache without a disk budget, for use outside a running node.
     *
     * @param bytesMax size limit of all content
     */
    public ContentCache(Path directory, long bytesMax) {
        this(directory, bytesMax, DiskBudget.withoutLimits());
    }

    /** Opens a node's cache, and registers it as an area of the node's disk budget. */
    public ContentCache(Path directory, long bytesMax, DiskBudget budget) {
        this(directory, bytesMax, budget, FileChannel::open);
    }

    /** @param opener opens the files that are synced */
    ContentCache(Path directory, long bytesMax, DiskBudget budget, AtomicFile.Opener opener) {
        this.budget = budget;
        this.directory = directory;
        this.opener = opener;
        this.pins = new Pins(directory, bytesMax, budget);
        this.space = new CacheSpace(this, bytesMax, budget);
        this.history = new DownloadHistory(this);
        budget.addArea(space);
    }

    /** Returns the directory, which holds both complete and partial content. */
    public Path directory() {
        return directory;
    }

    public DownloadHistory history() {
        return history;
    }

    public Pins pins() {
        return pins;
    }

    public CacheSpace space() {
        return space;
    }

    /** Creates the directory, for the node's user alone. */
    void createDirectory() throws IOException {
        Permissions.createPrivateDirectories(directory);
    }

    /** Where the complete content of a key is, or will be. */
    public Path path(String key) {
        int slot = Math.floorMod(key.hashCode(), PATHS_REMEMBERED);
        KeyPath known = paths.get(slot);
        if (known == null || !known.key().equals(key)) {
            known = new KeyPath(key, directory.resolve(StoredName.of(key)));
            paths.set(slot, known);
        }
        return known.path();
    }

    /** The name of the entry that a file of the cache belongs to. */
    public static String entryNameOf(Path file) {
        String name = String.valueOf(file.getFileName());
        int end = name.indexOf('.', 1);
        return name.startsWith(".") && end > 0 ? name.substring(1, end) : name;
    }

    /** Creates an empty file that counts as a partial file of the entry until it is renamed. */
    static Path createTemporaryFor(Path content) throws IOException {
        // Creation is exclusive, so the name needs no secure random number.
        Path file = content.resolveSibling(
                "." + entryNameOf(content) + "." + (ThreadLocalRandom.current().nextLong() >>> 1) + ".new");
        return Permissions.createPrivateFile(file);
    }

    public boolean has(String key) {
        Path path = path(key);
        // Test isRegularFile first: a miss is common, and would cost an exception in stat().
        return Files.isRegularFile(path) && stat(path).isPresent();
    }

    /** The entry, if it is complete; updates its time of last use. */
    public Optional<CompleteEntry> find(String key) {
        Optional<StoredFile> file = stat(path(key));
        if (file.isPresent()) {
            try {
                Files.getFileAttributeView(path(key), BasicFileAttributeView.class)
                        .setTimes(null, FileTime.from(Instant.now()), null);
            } catch (IOException e) {
                LOG.debug("cannot record the use of {}", path(key), e);
            }
        }
        return file.map(found -> new CompleteEntry(found.path(), found.bytes()));
    }

    /**
     * Opens a complete entry. An entry that an earlier release stored without digests is first read whole, to compute them.
     *
     * @param onEvicted runs after the entry was evicted as damaged, now or during a later read
     * @throws StoreException if the entry is missing or damaged
     */
    public CachedFile open(String key, Runnable onEvicted) throws StoreException {
        Path path = path(key);
        Object identity = fileIdentity(path);
        try {
            if (!Files.exists(DigestFile.of(path))) {
                addMissingDigests(key, path);
            }
            return open(path, onEvicted);
        } catch (IOException e) {
            StoreException failure = StoreException.of("open", path, e);
            if (!(e instanceof ClosedChannelException)) {
                evictDamaged(path, identity, failure, onEvicted);
            }
            throw failure;
        }
    }

    private void addMissingDigests(String key, Path path) throws IOException {
        Optional<CacheLabels.Label> label = CacheLabels.read(path);
        boolean mustHaveDigests = label.filter(CacheLabels.Label::hasDigests).isPresent();
        if (!mustHaveDigests || key.startsWith(Digests.KEY_PREFIX)) {
            CacheMigration.requireMatchingEtag(path, key);
            CacheMigration.addDigests(path, key);
            label.ifPresent(known -> writeLabel(key, known.name()));
        }
    }

    private CachedFile open(Path path, Runnable onEvicted) throws IOException {
        synchronized (replaceLock) {
            Object identity = fileIdentity(path);
            FileChannel channel = FileChannel.open(path);
            try {
                DigestFile digests = DigestFile.open(path, channel.size());
                FileRegion content = new FileRegion(path, channel, 0, () -> {
                    try (digests) {
                        channel.close();
                    }
                });
                return new CachedFile(
                        path,
                        new VerifiedFile(content, digests.contentBytes(), digests.chunkBytes(), digests),
                        failure -> evictDamaged(path, identity, failure, onEvicted));
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }
    }

    private static @Nullable Object fileIdentity(Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    /** Evicts a damaged entry, unless its file has been replaced since it was opened. Several readers can find the same damage. */
    private void evictDamaged(Path path, @Nullable Object identity, StoreException failure, Runnable onEvicted) {
        // Not all files of an entry are synced, so a power loss can leave one empty.
        boolean isLostInCrash = isEmpty(DigestFile.of(path)) || isEmpty(path);
        if (Files.exists(path) && Objects.equals(identity, fileIdentity(path)) && remove(path)) {
            if (isLostInCrash) {
                LOG.info("evicted {} from the cache: it had not reached the disk when the machine stopped", path);
            } else {
                LOG.warn("evicted {} from the cache: {}", path, failure.getMessage());
            }
            onEvicted.run();
        }
    }

    private static boolean isEmpty(Path file) {
        return stat(file).filter(found -> found.bytes() == 0).isPresent();
    }

    /** Writes an entry's label: its key and display name. Call before storing the content. */
    public void writeLabel(String key, String name) {
        try {
            CacheLabels.write(path(key), new CacheLabels.Label(key, name, true));
        } catch (IOException e) {
            LOG.warn("cannot label {}: {}", path(key), e.toString());
        }
    }

    /** Writes the chunk digests of content that is about to enter the cache. If the entry already exists, replaces its digests durably. */
    public void storeDigests(String key, VerifiedFile content) throws StoreException {
        try {
            if (has(key)) {
                DigestFile.replace(path(key), content, opener);
            } else {
                DigestFile.write(path(key), content.sizeBytes(), content.chunkBytes(), content.digests());
            }
        } catch (IOException e) {
            throw StoreException.of("write", DigestFile.of(path(key)), e);
        }
    }

    /** Stores short content, replacing any existing entry. Meanwhile, no entry can be opened. */
    public void put(String key, byte[] content) throws IOException {
        createDirectory();
        Path path = path(key);
        Path part = createTemporaryFor(path);
        try {
            Files.write(part, content);
            synchronized (replaceLock) {
                CacheMigration.addDigests(part, key);
                AtomicRenamer.system().move(part, path);
            }
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(part);
            throw e;
        }
    }

    /** Moves a complete entry to an unused key, and returns whether that succeeded. After a crash, the entry may be evicted as damaged. */
    public boolean rename(String key, String newKey, String name) {
        synchronized (replaceLock) {
            if (!has(key) || has(newKey)) {
                return false;
            }
            try {
                AtomicRenamer.system().move(DigestFile.of(path(key)), DigestFile.of(path(newKey)));
                writeLabel(newKey, name);
                AtomicRenamer.system().move(path(key), path(newKey));
                return remove(path(key));
            } catch (IOException e) {
                LOG.warn("cannot upgrade the cache entry {}: {}", path(key), e.toString());
                return false;
            }
        }
    }

    /** Writes the content of a new entry into a temporary file, which exists and is empty. */
    @FunctionalInterface
    public interface Producer {
        void writeTo(Path file) throws IOException;
    }

    /** Stores an entry of any length. Unlike {@link #put}, it does not block readers of other entries, and must not replace an entry. */
    public void add(String key, Producer content) throws IOException {
        createDirectory();
        Path part = createTemporaryFor(path(key));
        try {
            content.writeTo(part);
            CacheMigration.addDigests(part, key);
            AtomicRenamer.system().move(part, path(key));
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /**
     * Stores a blob that fits into one chunk. Its digest is also that of its only chunk, so it is hashed once.
     *
     * @throws StoreException if the key is not its digest
     */
    public void addBlob(String key, byte[] content) throws IOException {
        MessageDigest whole = Sha256.create();
        whole.update(content);
        Digests.requireMatchesKey(key, whole);
        byte[] digest = HexFormat.of().parseHex(key, Digests.KEY_PREFIX.length(), key.length());
        int chunkBytes = Math.max(TransferHeader.CHUNK_BYTES_MIN, Integer.highestOneBit(2 * content.length - 1));
        Path path = path(key);
        DigestFile.write(path, content.length, chunkBytes, _ -> digest);
        AtomicFile.writeUnsynced(path, createTemporaryFor(path), out -> out.write(content));
    }

    /** Returns unverified files outside the cache, such as layers of pushed images, that may hold a key's content. */
    public List<Path> findOutsideCache(String key, long bytes) {
        return key.startsWith(Digests.KEY_PREFIX) && !has(key)
                ? budget.index().withDigest(key.substring(Digests.KEY_PREFIX.length()), bytes)
                : List.of();
    }

    /** Verifies a file from {@link #findOutsideCache}, and stores it as a hard link or, on another file system, as a copy. Returns true on success. */
    public boolean importFile(String key, String name, Path file) {
        try {
            createDirectory();
            if (!space.makeRoom(key, Files.size(file))) {
                return false;
            }
            writeLabel(key, name);
            add(key, part -> linkOrCopy(file, part));
            return true;
        } catch (IOException e) {
            LOG.debug("cannot use {} for {}", file, key, e);
            return false;
        }
    }

    private void linkOrCopy(Path file, Path to) throws IOException {
        Files.delete(to);
        try {
            FileLinks.createHard(to, file);
        } catch (IOException e) {
            try (SpaceClaim room = budget.claim(to, "a layer")) {
                room.resize(Files.size(file));
                SparseOutputStream.copy(file, to);
            }
        }
    }

    /** All content, complete or not, least recently used first. */
    public List<Item> items() {
        return storedFiles().stream()
                .filter(file -> !file.isMetadata() && !file.path().toString().endsWith(".state"))
                .map(ContentCache::item)
                .toList();
    }

    private static Item item(StoredFile file) {
        CacheLabels.Label label = CacheLabels.read(file.path()).orElse(new CacheLabels.Label("", "", false));
        boolean isWhole = !file.path().getFileName().toString().startsWith(".");
        return new Item(
                file.path(),
                label.key(),
                label.name(),
                file.bytes(),
                file.used().toInstant(),
                isWhole);
    }

    /** Verifies the whole content against its digests, without changing or evicting anything. */
    public Integrity checkIntegrity(Item item) throws IOException {
        boolean hasDigests = Files.exists(DigestFile.of(item.path()))
                || CacheLabels.read(item.path())
                        .filter(CacheLabels.Label::hasDigests)
                        .isPresent();
        if (!item.whole() || (!hasDigests && !item.key().startsWith(Digests.KEY_PREFIX))) {
            return Integrity.UNKNOWN;
        }
        if (!Files.isReadable(item.path())) {
            throw new IOException("the file is missing, or this user may not read it");
        }
        try {
            if (item.key().startsWith(Digests.KEY_PREFIX) && !Files.exists(DigestFile.of(item.path()))) {
                // Write no digest file: this check may run as another user, and the node could not read that file.
                CacheMigration.requireDigest(item.path(), item.key());
                return Integrity.RIGHT;
            }
            try (CachedFile file = open(item.path(), () -> {})) {
                // An ordinary read may check only a chunk's checksum. This wrapper forces a check of its SHA-256.
                VerifiedFile content = file.verifiedFile();
                new VerifiedFile(content, content.sizeBytes(), content.chunkBytes(), content::digest)
                        .forEachChunk(_ -> {});
                return Integrity.RIGHT;
            }
        } catch (StoreException | NoSuchFileException | EOFException e) {
            return Integrity.WRONG;
        }
    }

    /** Removes content. A running node downloads it again on the next request. Returns whether it is gone. */
    public boolean remove(Item item) {
        return remove(item.path());
    }

    /** Removes a complete entry. Returns whether there was one. */
    public boolean removeEntry(String key) {
        return has(key) && remove(path(key));
    }

    /** Removes a file. Also removes its entry's metadata, unless the entry's complete content still exists. */
    boolean remove(Path file) {
        try {
            Files.deleteIfExists(file);
            if (!Files.exists(file.resolveSibling(entryNameOf(file)))) {
                Files.deleteIfExists(DigestFile.of(file));
                Files.deleteIfExists(CacheLabels.labelFileOf(file));
            }
            return true;
        } catch (IOException e) {
            LOG.warn("cannot remove {}: {}", file, e.toString());
            return false;
        }
    }

    /** The files of all entries, in no order. */
    List<Path> files() {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(
                directory,
                file -> OWN_FILE.matcher(file.getFileName().toString()).matches())) {
            files.forEach(found::add);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot list {}: {}", directory, e.toString());
        }
        return List.copyOf(found);
    }

    /** The files of all entries, least recently used first. */
    List<StoredFile> storedFiles() {
        return files().stream()
                .flatMap(file -> stat(file).stream())
                .sorted(Comparator.comparing(StoredFile::used))
                .toList();
    }

    /** Empty if there is no regular file. */
    private static Optional<StoredFile> stat(Path file) {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isRegularFile()
                    ? Optional.of(new StoredFile(file, attributes.size(), attributes.lastAccessTime()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
