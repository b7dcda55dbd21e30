package dev.banyan.overlay.node.control;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileLocks;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.base.storage.FreeSpace;
import dev.banyan.overlay.group.membership.core.CoreGreeting;
import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.tree.config.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory with the state that survives a restart: the node's incarnation, and the addresses of members, through
 * which it finds its cluster when the seeds are gone. A lock keeps a second node from using the directory. Blocking.
 */
public final class StateDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateDirectory.class);
    private static final int SMALL_FILE_BYTES_MAX = 64;

    /**
     * Added to the stored incarnation if the clock was set back. Not a power of ten, because adding that could cancel
     * out a damaged digit of the stored number, and so repeat an incarnation.
     */
    private static final long INCARNATION_STEP_MILLIS = 5_000;

    private static final long DISK_FULL_BELOW_BYTES = 1 << 20;
    private static final long NAME_FILE_BYTES_MAX = 256;
    private static final long MEMBERS_BYTES_MAX = 32 << 20;

    private static final long LINK_ADDRESS_FILE_BYTES_MAX = 64 << 10;

    private static final String EDGES_FORMAT = "banyan-edges 1";
    private static final String CORES_FORMAT = "banyan-cores 1";
    private static final String NAME_FORMAT = "banyan-name 1";

    private final Path directory;
    private final FileChannel guard;
    private final FileChannel lockFile;

    private StateDirectory(Path directory, FileChannel guard, FileChannel lockFile) {
        this.guard = guard;
        this.directory = directory;
        this.lockFile = lockFile;
    }

    /**
     * Locks a directory for a node, until the returned object is closed.
     *
     * @param directory must exist
     * @throws OverlayException if a node of this or another process has locked it, or it cannot be written
     */
    public static StateDirectory acquire(Path directory, String node) {
        Path realPath = realPath(directory);
        FileChannel guard = acquireGuard(directory, node);
        try {
            return new StateDirectory(realPath, guard, lockExclusively(directory, node));
        } catch (RuntimeException e) {
            release(guard, directory);
            throw e;
        }
    }

    /** As {@link #acquire}, for a CLI command that may run as root. New lock files get the directory's owner. */
    public static StateDirectory lockForCommand(Path directory) throws IOException {
        for (Path file : List.of(directory.resolve("lock"), directory.resolve("lock.jvm"))) {
            RootAccess.refuseForeignLinks(file);
            if (Files.notExists(file)) {
                RootAccess.inheritOwner(Files.createFile(file));
            }
        }
        return acquire(directory, "");
    }

    /**
     * Locks a second file, to stop other nodes of this JVM, whatever their class loader, before they open the main lock file. Closing
     * any descriptor of the main file would release the process's OS-level lock on it. The guard relies only on the JVM's own table of
     * locks, which such a close does not affect. The guard is a shared lock, so it does not block other processes.
     */
    private static FileChannel acquireGuard(Path directory, String node) {
        Path file = directory.resolve("lock.jvm");
        try {
            FileChannel channel = open(file);
            if (FileLocks.tryShared(channel) == FileLocks.Outcome.HELD_BY_THIS_PROCESS) {
                channel.close();
                throw alreadyLocked(
                        directory, node, Long.toString(ProcessHandle.current().pid()));
            }
            return channel;
        } catch (IOException e) {
            throw failure("lock", file, e);
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
    }

    /** Resolves symbolic links, because several paths may lead to one directory. */
    private static Path realPath(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException e) {
            throw failure("find", directory, e);
        }
    }

    private static FileChannel lockExclusively(Path directory, String node) {
        Path file = directory.resolve("lock");
        try {
            FileChannel channel = open(file);
            if (FileLocks.tryExclusive(channel) != FileLocks.Outcome.ACQUIRED) {
                String holderPid = readHolderPid(channel);
                channel.close();
                throw alreadyLocked(directory, node, holderPid);
            }
            writePid(channel, file);
            return channel;
        } catch (IOException e) {
            throw failure("lock", file, e);
        }
    }

    /** The process ID only improves an error message, so a full disk does not stop the node. */
    private static void writePid(FileChannel channel, Path file) {
        byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
        try {
            channel.write(ByteBuffer.wrap(pid), 0);
            channel.truncate(pid.length);
        } catch (IOException e) {
            LOG.debug("cannot write the process ID to {}", file, e);
        }
    }

    private static OverlayException alreadyLocked(Path directory, String node, String holderPid) {
        return new OverlayException("node " + node + " cannot start: its state directory " + directory.toAbsolutePath()
                + " (banyan.state-directory) is locked by "
                + (holderPid.isEmpty() ? "another process" : "process " + holderPid)
                + "; stop that node, or give this one its own name and state directory");
    }

    private static String readHolderPid(FileChannel channel) {
        ByteBuffer text = ByteBuffer.allocate(SMALL_FILE_BYTES_MAX);
        try {
            channel.read(text, 0);
        } catch (IOException e) {
            // Earlier releases lock the whole file, and on Windows other processes then cannot read it.
            return "";
        }
        return new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).strip();
    }

    private static OverlayException failure(String action, Path file, IOException e) {
        return new OverlayException(
                "cannot " + action + " " + file.toAbsolutePath() + " (banyan.state-directory): " + e
                        + (String.valueOf(e.getMessage()).contains("No space")
                                ? "; free some space on its disk"
                                : "; make the directory writable for this user, or choose another one"),
                e);
    }

    /**
     * Chooses and stores the incarnation of a node that starts or rejoins now; see {@link #incarnationAfter}.
     *
     * @param nowMillis the wall clock, or a higher number that the result must reach
     */
    public long nextIncarnation(long nowMillis) {
        Path file = directory.resolve("incarnation");
        IncarnationFile stored = new IncarnationFile(file);
        long next = nowMillis;
        try {
            next = incarnationAfter(stored.read(), nowMillis);
            stored.write(next);
        } catch (IOException e) {
            if (FreeSpace.of(directory.toFile()).orElse(Long.MAX_VALUE) >= DISK_FULL_BELOW_BYTES) {
                throw failure("write", file, e);
            }
            LOG.warn(
                    "cannot write {}, because the disk is full; do not set the clock back before the next start", file);
        }
        return next;
    }

    /**
     * Returns an incarnation that is greater than the last one: the wall clock, unless that was set back.
     *
     * <p>If two runs had the same incarnation, other members would drop the messages and values of the second run. After the clock
     * was set back, adding only 1 is therefore not enough: if the last digit is damaged on disk, the result could equal
     * the true last incarnation. It could also equal a version number that the last run has already given to its state
     * values.
     */
    public static long incarnationAfter(long last, long nowMillis) {
        return nowMillis >= last ? Math.max(nowMillis, last + 1) : last + INCARNATION_STEP_MILLIS;
    }

    /** Returns what {@link #rememberName} saved in a directory, which need not be locked; empty if there is no valid name. */
    public static Optional<String> savedName(Path directory) {
        Path file = directory.resolve("name");
        try {
            List<String> lines = readLines(file, NAME_FILE_BYTES_MAX);
            return lines.indexOf(NAME_FORMAT) == 0
                    ? lines.stream().skip(1).findFirst().filter(Names.NODE.asMatchPredicate())
                    : Optional.empty();
        } catch (IOException e) {
            LOG.warn("ignoring {}: {}", file, e.toString());
            return Optional.empty();
        }
    }

    /** Saves the name that the node has chosen for itself. A failure is only logged. */
    public void rememberName(String name) {
        if (!savedName(directory).equals(Optional.of(name))) {
            save("name", "the node's name ", (NAME_FORMAT + "\n" + name + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the saved control addresses of the cluster's members, skipping damaged lines. */
    public List<String> members() {
        Path file = directory.resolve("members");
        try {
            return readLines(file, MEMBERS_BYTES_MAX).stream()
                    .filter(StateDirectory::isAddress)
                    .toList();
        } catch (IOException e) {
            LOG.warn("cannot read the saved member list {}: {}; contacting only the seeds", file, e.toString());
            return List.of();
        }
    }

    /** Returns no lines if the file is missing or too large. */
    private static List<String> readLines(Path file, long bytesMax) throws IOException {
        return Files.exists(file) && Files.size(file) <= bytesMax ? Files.readAllLines(file) : List.of();
    }

    private static boolean isAddress(String line) {
        try {
            DataAddress.parse(line);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Saves the addresses for {@link #members}. A failure is only logged. */
    void rememberMembers(List<String> members) {
        save("members", "the member list ", String.join("\n", members).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns what {@link #rememberContacts} saved; none if the file is missing, unreadable or for other seeds. */
    public RememberedNetwork contacts(List<String> seeds) {
        Path file = directory.resolve("contacts");
        try {
            return Files.exists(file) && Files.size(file) <= LINK_ADDRESS_FILE_BYTES_MAX
                    ? ContactsFile.parseLines(Files.readAllLines(file), seeds)
                    : RememberedNetwork.NONE;
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot read the saved contacts {}: {}; contacting only the seeds", file, e.toString());
            return RememberedNetwork.NONE;
        }
    }

    /** Saves link addresses of members, for finding them after a restart. A failure is only logged. */
    public void rememberContacts(List<String> seeds, RememberedNetwork contacts) {
        save("contacts", "the contacts ", ContactsFile.format(seeds, contacts).getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a file atomically. A failure is only logged, with {@code description} before the path. */
    private synchronized void save(String name, String description, byte[] content) {
        Path file = directory.resolve(name);
        try {
            // After close, the directory may belong to another node.
            if (lockFile.isOpen()) {
                AtomicFile.at(file).write(content);
            }
        } catch (IOException e) {
            LOG.warn("cannot save {}{}: {}", description, file, e.toString());
        }
    }

    /** Returns the saved {@link CoreGreeting#edgeEpoch}; 0 if the file is missing or unreadable. Other core nodes then supply the epoch. */
    long edgeEpoch() {
        Path file = directory.resolve("edges");
        try {
            if (!Files.exists(file)) {
                return 0;
            }
            byte[] text = Files.size(file) <= SMALL_FILE_BYTES_MAX
                    ? Checksum.verifyAndStrip(Files.readAllBytes(file))
                    : new byte[0];
            List<String> lines =
                    new String(text, StandardCharsets.US_ASCII).lines().toList();
            if (lines.size() == 2
                    && lines.get(0).equals(EDGES_FORMAT)
                    && lines.get(1).matches("[0-9]{1,14}")) {
                return Long.parseLong(lines.get(1));
            }
            LOG.warn("ignoring {}: it must contain the line '{}' and a number", file, EDGES_FORMAT);
        } catch (IOException e) {
            LOG.warn("ignoring {}: {}", file, e.toString());
        }
        return 0;
    }

    /** Saves the {@link CoreGreeting#edgeEpoch}, which is odd once the cluster has admitted edge nodes. A failure is only logged. */
    void rememberEdgeEpoch(long epoch) {
        // Add a checksum: the highest epoch wins, so a damaged number would spread to the whole cluster.
        save("edges", "", Checksum.append((EDGES_FORMAT + "\n" + epoch).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Returns the saved link addresses of the other core nodes; none if the file is missing or unreadable. */
    public List<String> cores() {
        Path file = directory.resolve("cores");
        try {
            List<String> lines = readLines(file, LINK_ADDRESS_FILE_BYTES_MAX);
            return lines.indexOf(CORES_FORMAT) == 0
                    ? lines.stream().filter(StateDirectory::isAddress).toList()
                    : List.of();
        } catch (IOException e) {
            LOG.warn("ignoring {}: {}", file, e.toString());
            return List.of();
        }
    }

    /** Saves the link addresses of the other core nodes, which are asked for revocations at the next start. A failure is only logged. */
    public void rememberCores(List<String> addresses) {
        save("cores", "", (CORES_FORMAT + "\n" + String.join("\n", addresses) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public synchronized void close() {
        try {
            release(lockFile, directory);
        } finally {
            release(guard, directory);
        }
    }

    private static void release(FileChannel lock, Path directory) {
        try {
            lock.close();
        } catch (IOException e) {
            throw failure("release the lock of", directory, e);
        }
    }
}
