package dev.banyan.bench.chaos.fault;

import dev.banyan.bench.chaos.cluster.Disk;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.StoredFiles;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Recorder;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Injects {@link FaultKind#CORRUPT}: flips bits in the nodes' stored content, partial copies, metadata and durable messages. */
record Corruption(Recorder recorder, Random random) {
    /** Smaller files count as metadata. A corruption fault also waits for a partial copy of this size. */
    static final int CONTENT_BYTES_MIN = 64 << 10;

    /** How many content files, and how many metadata files, count as new. New ones are likeliest to be read again. */
    private static final int NEW_FILES_MAX = 24;

    /** One in this many older files is damaged. */
    private static final int OLD_ONE_IN = 8;

    /**
     * The files in which no random bit is flipped: those that an operator would have to restore before a node or a
     * durable subscription works again, the run's admin credentials, and the {@code VERSION} files by which the run
     * recognizes a version.
     */
    private static final Pattern SPARED = Pattern.compile(
            "[^/]*|(state/)?(identity|issuer)/.*|state/admin\\..*|state/topics/.*/(messages\\.db.*|subscribers/.*)|.*/VERSION");

    /** The first line of a generated content file, which names its version and is never damaged. */
    private static final Pattern VERSION_LINE = Pattern.compile("\\S+ v\\d+.*\\n");

    private static final int VERSION_LINE_BYTES_MAX = 64;

    private static final Pattern MESSAGE = Pattern.compile("m \\d+ \\d+ end");
    /** A suspension at least this long is recorded as a fault. Other nodes do not notice a shorter one. */
    private static final long PAUSE_MILLIS_MIN = 1_000;

    private static final int DAMAGED_MESSAGES_MAX = 8;
    private static final int READ_BYTES_MAX = 32 << 20;

    private record Candidate(Path file, BasicFileAttributes attributes, long changedMillis) {}

    /**
     * Damages each node's partial copies, about half of its newest files, and some older ones. Then damages some
     * messages in the databases of {@code store}. Returns a summary of the damage for the run's history.
     *
     * @param store the node whose durable messages are damaged; always the same one, so that another node's copy
     *     survives
     */
    String damage(List<Node> nodes, Node store) throws IOException {
        int count = 0;
        for (Node node : nodes) {
            count += whileSuspended(node, () -> damage(node));
        }
        // Waiting for the lock would keep stopped victims down, and an upgrade that holds it may be waiting for them.
        if (!store.processLock().tryLock()) {
            return count + " files";
        }
        try {
            return count + " files, and " + whileSuspended(store, () -> damageMessages(store)) + " messages on "
                    + store.name();
        } finally {
            store.processLock().unlock();
        }
    }

    /** Suspends the node during the damage. Otherwise it could move data between the choice of an offset and the write. */
    private int whileSuspended(Node node, Disk.Access<Integer> damage) throws IOException {
        long start = recorder.now();
        node.signal("STOP");
        try {
            return node.disk().whileMounted(damage);
        } finally {
            node.signal("CONT");
            if (recorder.now() - start >= PAUSE_MILLIS_MIN) {
                recorder.add(
                        start,
                        "",
                        new Incident.Fault(FaultKind.PAUSE, List.of(node.name()), "while its files were damaged"));
            }
        }
    }

    private int damageMessages(Node store) throws IOException {
        int count = 0;
        for (Path file : StoredFiles.listRecursively(store.directory()).keySet()) {
            if (file.endsWith("messages.db")) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    byte[] bytes = Channels.newInputStream(channel).readNBytes(READ_BYTES_MAX);
                    List<Integer> positions = MESSAGE.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                            .results()
                            .map(MatchResult::start)
                            .collect(Collectors.toCollection(ArrayList::new));
                    Collections.shuffle(positions, random);
                    for (int position : positions.subList(0, Math.min(DAMAGED_MESSAGES_MAX, positions.size()))) {
                        count += channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[position] ^ 1)}), position);
                    }
                }
            }
        }
        return count;
    }

    /** Returns whether a node has stored at least this many bytes of a file that it is still receiving. */
    static boolean hasPartialCopy(Node node, long bytes) {
        File[] copies = node.receiveDirectory()
                .toFile()
                .listFiles(file -> isPartialCopy(file.toPath()) && file.length() >= bytes);
        return copies != null && copies.length > 0;
    }

    private static boolean isPartialCopy(Path file) {
        return file.toString().endsWith(".part");
    }

    /** Flips a bit in some files of one node, and returns the number of those files. */
    private int damage(Node node) throws IOException {
        List<Candidate> candidates = new ArrayList<>();
        for (Map.Entry<Path, BasicFileAttributes> file :
                StoredFiles.listRecursively(node.directory()).entrySet()) {
            if (!SPARED.matcher(node.directory().relativize(file.getKey()).toString())
                    .matches()) {
                candidates.add(new Candidate(file.getKey(), file.getValue(), changedMillis(file.getKey())));
            }
        }
        candidates.sort(Comparator.comparingLong(Candidate::changedMillis).reversed());
        int contentFiles = 0;
        int metadataFiles = 0;
        int count = 0;
        for (Candidate candidate : candidates) {
            int rank = candidate.attributes().size() >= CONTENT_BYTES_MIN ? contentFiles++ : metadataFiles++;
            if (isPartialCopy(candidate.file()) || random.nextInt(rank < NEW_FILES_MAX ? 2 : OLD_ONE_IN) == 0) {
                count += flipRandomBit(node, candidate.file(), candidate.attributes()) ? 1 : 0;
            }
        }
        return count;
    }

    /**
     * Returns the inode's change time. The modification time would not show which files are new: received files keep
     * their source's, and images have a fixed one.
     */
    private static long changedMillis(Path file) throws IOException {
        try {
            return ((FileTime) Files.getAttribute(file, "unix:ctime")).toMillis();
        } catch (NoSuchFileException e) {
            return Long.MAX_VALUE;
        }
    }

    private boolean flipRandomBit(Node node, Path file, BasicFileAttributes attributes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            byte[] data = Channels.newInputStream(channel).readNBytes(READ_BYTES_MAX);
            Matcher versionLine = VERSION_LINE.matcher(
                    new String(data, 0, Math.min(data.length, VERSION_LINE_BYTES_MAX), StandardCharsets.ISO_8859_1));
            int from = versionLine.lookingAt() ? versionLine.end() : 0;
            if (from == data.length) {
                return false;
            }
            int position = random.nextInt(from, data.length);
            data[position] ^= 1;
            recorder.add(
                    node.name(),
                    new Incident.Corrupted(
                            node.directory().relativize(file).toString(), StoredFiles.identity(file, data)));
            channel.write(ByteBuffer.wrap(data, position, 1), position);
            Files.setLastModifiedTime(file, attributes.lastModifiedTime());
            return true;
        } catch (NoSuchFileException | AccessDeniedException e) {
            return false; // the node has deleted it, or keeps it read-only
        }
    }
}
