package dev.banyan.overlay.origin;

import dev.banyan.overlay.bulk.store.Digests;
import dev.banyan.overlay.bulk.store.StoredName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetched content on the disk of this node, each in a file whose name follows from its key. When there is no room, what nobody has used for
 * longest goes first.
 *
 * <p>The time of the last access of a file says when it was last used. Blocking; any thread.
 */
public final class ContentStore {
    private static final Logger LOG = LoggerFactory.getLogger(ContentStore.class);

    /** Whole content. */
    public record Kept(Path path, long bytes) {}

    /**
     * What the store has of some content.
     *
     * @param key as in {@link OriginContent#key}; empty if it is not known
     * @param name for people; empty if it is not known
     * @param whole whether all of it is there
     */
    public record Item(Path path, String key, String name, long bytes, Instant used, boolean whole) {}

    /** Whether content is what its key says. */
    public enum Check {
        /** It has the digest that it must have. */
        RIGHT,
        /** It has another one. */
        WRONG,
        /** Nobody has said which digest it must have, or it is not whole. */
        UNKNOWN
    }

    private record Entry(Path path, long bytes, FileTime used) {}

    private final Path directory;
    private final long bytesMax;
    /** Lengths of content that comes in, by the name that it will have. */
    private final Map<String, Long> coming = new ConcurrentHashMap<>();

    /** @param bytesMax most that all files take */
    public ContentStore(Path directory, long bytesMax) {
        this.directory = directory;
        this.bytesMax = bytesMax;
    }

    /** Where unfinished content is written, and gets its name. */
    public Path directory() {
        return directory;
    }

    /** Whether so much can be kept at all. */
    public boolean takes(long bytes) {
        return bytes <= bytesMax;
    }

    /** Creates the directory, for the user of this node alone. */
    void prepare() throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        boolean hasModes =
                directory.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (hasModes) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectories(directory);
        }
    }

    /** Where whole content of that key is, or will be. */
    public Path path(String key) {
        return directory.resolve(StoredName.of(key));
    }

    /** Which content a file of the store belongs to, whole or not: the name that the whole one has. */
    public static String nameOf(Path file) {
        String name = String.valueOf(file.getFileName());
        int end = name.indexOf('.', 1);
        return name.startsWith(".") && end > 0 ? name.substring(1, end) : name;
    }

    /** The content, if all of it is there; it counts as used now. */
    public Optional<Kept> find(String key) {
        Path path = path(key);
        try {
            BasicFileAttributeView view =
                    Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            BasicFileAttributes attributes = view.readAttributes();
            if (!attributes.isRegularFile()) {
                return Optional.empty();
            }
            use(view);
            return Optional.of(new Kept(path, attributes.size()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Removes what was not used for longest, until that content fits. It has its room until {@link #release}, whatever comes meanwhile.
     *
     * @param isBusy whether a file is being written or read
     * @param removed told of each file that goes
     * @return why it does not fit; empty if it does
     */
    public synchronized Optional<String> makeRoom(
            String key, long bytes, Predicate<Path> isBusy, Consumer<Path> removed) {
        if (!takes(bytes)) {
            return Optional.of("content of " + bytes + " bytes is longer than all that is kept, " + bytesMax
                    + " bytes (banyan.origin.limit)");
        }
        try {
            prepare();
        } catch (IOException e) {
            return Optional.of("the directory " + directory + " cannot be created: " + e);
        }
        String name = nameOf(path(key));
        // Content that is released while the directory is read counts with its whole length.
        Map<String, Long> reserved = Map.copyOf(coming);
        List<Entry> entries = entries().stream()
                .filter(entry -> !nameOf(entry.path()).equals(name))
                .toList();
        long taken = taken(entries, reserved, name);
        for (Entry entry : entries) {
            if (taken + bytes <= bytesMax) {
                break;
            }
            boolean isComing = reserved.containsKey(nameOf(entry.path()));
            if (!isComing && !isBusy.test(entry.path()) && remove(entry.path())) {
                taken -= entry.bytes();
                removed.accept(entry.path());
            }
        }
        if (taken + bytes > bytesMax) {
            return Optional.of("there is no room for " + bytes + " bytes beside what is in use now; raise"
                    + " banyan.origin.limit");
        }
        coming.put(name, bytes);
        return Optional.empty();
    }

    /** Notes what content is that comes in, for {@link #items}. */
    public void label(String key, String name) {
        try {
            Labels.write(path(key), new Labels.Label(key, name));
        } catch (IOException e) {
            LOG.warn("cannot note what {} is: {}", path(key), e.toString());
        }
    }

    /** All content, whole or not; what was used last comes last. */
    public List<Item> items() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return entries().stream()
                .filter(entry -> !entry.path().getFileName().toString().endsWith(".state"))
                .map(ContentStore::item)
                .toList();
    }

    private static Item item(Entry entry) {
        Labels.Label label = Labels.read(entry.path()).orElse(new Labels.Label("", ""));
        boolean isWhole = !entry.path().getFileName().toString().startsWith(".");
        return new Item(
                entry.path(),
                label.key(),
                label.name(),
                entry.bytes(),
                entry.used().toInstant(),
                isWhole);
    }

    /** Reads all of the content. */
    public Check check(Item item) throws IOException {
        if (!item.whole() || !item.key().startsWith(Digests.KEY)) {
            return Check.UNKNOWN;
        }
        MessageDigest digest = Digests.sha256();
        try (InputStream in = new DigestInputStream(Files.newInputStream(item.path()), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        String found = HexFormat.of().formatHex(digest.digest());
        return item.key().equals(Digests.KEY + found) ? Check.RIGHT : Check.WRONG;
    }

    /** Removes it. A node that runs fetches it again when somebody asks. @return whether it is gone */
    public boolean remove(Item item) {
        return remove(item.path());
    }

    /** What other content takes, or will when it is whole. */
    private static long taken(List<Entry> entries, Map<String, Long> reserved, String except) {
        long whole = entries.stream()
                .filter(entry -> !reserved.containsKey(nameOf(entry.path())))
                .mapToLong(Entry::bytes)
                .sum();
        return whole
                + reserved.entrySet().stream()
                        .filter(content -> !content.getKey().equals(except))
                        .mapToLong(Map.Entry::getValue)
                        .sum();
    }

    /** No more of that content comes: it takes what is there. Never waits, so an event loop may call it. */
    public void release(String key) {
        coming.remove(nameOf(path(key)));
    }

    /** Those used last come last. */
    private List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (!Labels.isLabel(file)) {
                    look(file).ifPresent(entries::add);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot look what is in {}: {}", directory, e.toString());
        }
        entries.sort(Comparator.comparing(Entry::used));
        return entries;
    }

    /** Empty for what has gone meanwhile, and what is no file. */
    private static Optional<Entry> look(Path file) throws IOException {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isRegularFile()
                    ? Optional.of(new Entry(file, attributes.size(), attributes.lastAccessTime()))
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static boolean remove(Path path) {
        try {
            Labels.remove(path);
            return Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("cannot remove {}: {}", path, e.toString());
            return false;
        }
    }

    /** A file of another user cannot be marked, and is as good. */
    private static void use(BasicFileAttributeView view) {
        try {
            view.setTimes(null, FileTime.from(Instant.now()), null);
        } catch (IOException e) {
            LOG.debug("cannot note that a file is used", e);
        }
    }

    /** Keeps short content, in place of what was there. */
    public void put(String key, byte[] content) throws IOException {
        prepare();
        Path path = path(key);
        Path part = Files.createTempFile(directory, "." + path.getFileName() + ".", ".new");
        Files.write(part, content);
        Files.move(part, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Forgets content, whole or not. */
    public void remove(String key) {
        remove(path(key));
    }
}
