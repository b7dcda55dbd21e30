package dev.banyan.bench.chaos.fault;

import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.StoredFiles;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Recorder;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Flips bits of stored content: received files, versions, images, the cache, copies for patches, and durable messages. */
final class Corruption {
    /** Smaller files are a node's identity and metadata, without which it may refuse to start. */
    private static final long FILE_BYTES_MIN = 64 << 10;

    /** The newest files are the most likely to be read again. */
    private static final int CANDIDATES_MAX = 24;

    /**
     * A file that is being written is verified as it arrives, and not read back. No program can notice damage that
     * happens between its write and its commit.
     */
    private static final long AGE_MILLIS_MIN = 1_000;

    private static final Pattern MESSAGE = Pattern.compile("m \\d+ \\d+ end");
    private static final int MESSAGES_MAX = 8;
    private static final int DATABASE_BYTES_MAX = 16 << 20;

    private record Candidate(Path file, BasicFileAttributes attributes, long changedMillis) {}

    private final Recorder recorder;
    private final Random random;

    Corruption(Recorder recorder, Random random) {
        this.recorder = recorder;
        this.random = random;
    }

    /**
     * Damages about half of the newest files of each node. Returns the details for the history.
     *
     * @param store the node whose durable messages are damaged; always the same one, so that a second copy survives
     */
    String damage(List<Node> nodes, Node store) throws IOException {
        int count = 0;
        for (Node node : nodes) {
            count += node.disk().use(() -> damage(node));
        }
        return count + " files, and " + store.disk().use(() -> damageMessages(store)) + " messages on " + store.name();
    }

    private int damageMessages(Node store) throws IOException {
        // A running database moves rows, so a position could belong to something else by the time of the write.
        store.signal("STOP");
        try {
            return flipMessages(store);
        } finally {
            store.signal("CONT");
        }
    }

    private int flipMessages(Node store) throws IOException {
        int count = 0;
        for (Path file : StoredFiles.below(store.directory()).keySet()) {
            if (file.endsWith("messages.db")) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    byte[] bytes = Channels.newInputStream(channel).readNBytes(DATABASE_BYTES_MAX);
                    List<Integer> positions = MESSAGE.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                            .results()
                            .map(MatchResult::start)
                            .collect(Collectors.toCollection(ArrayList::new));
                    Collections.shuffle(positions, random);
                    for (int position : positions.subList(0, Math.min(MESSAGES_MAX, positions.size()))) {
                        count += channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[position] ^ 1)}), position);
                    }
                }
            }
        }
        return count;
    }

    private int damage(Node node) throws IOException {
        long newest = System.currentTimeMillis() - AGE_MILLIS_MIN;
        List<Candidate> candidates = new ArrayList<>();
        for (Map.Entry<Path, BasicFileAttributes> file :
                StoredFiles.below(node.directory()).entrySet()) {
            if (file.getValue().size() >= FILE_BYTES_MIN
                    && !isBeingReceived(node, file.getKey())
                    && !file.getKey().startsWith(node.directory().resolve("state/topics"))) {
                candidates.add(new Candidate(file.getKey(), file.getValue(), changedMillis(file.getKey())));
            }
        }
        List<Candidate> chosen = candidates.stream()
                .filter(candidate -> candidate.changedMillis() < newest)
                .sorted(Comparator.comparingLong(Candidate::changedMillis).reversed())
                .limit(CANDIDATES_MAX)
                .filter(candidate -> random.nextBoolean())
                .toList();
        int count = 0;
        for (Candidate candidate : chosen) {
            count += flip(node, candidate.file(), candidate.attributes()) ? 1 : 0;
        }
        return count;
    }

    /** Partial copies are hidden. A stalled transfer keeps them open, but a node that starts verifies them. */
    private static boolean isBeingReceived(Node node, Path file) {
        return node.pid().isPresent() && ("/" + node.directory().relativize(file)).contains("/.");
    }

    /** The inode's change time, because received files keep the modification time of their source, and images have a fixed one. */
    private static long changedMillis(Path file) throws IOException {
        try {
            return ((FileTime) Files.getAttribute(file, "unix:ctime")).toMillis();
        } catch (NoSuchFileException e) {
            return Long.MAX_VALUE;
        }
    }

    private boolean flip(Node node, Path file, BasicFileAttributes attributes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            String identity = StoredFiles.identity(file);
            // The first line names the version, and stays readable.
            long position = FILE_BYTES_MIN / 2 + random.nextLong(attributes.size() - FILE_BYTES_MIN / 2);
            ByteBuffer cell = ByteBuffer.allocate(1);
            if (channel.read(cell, position) < 1) {
                return false;
            }
            recorder.add(
                    node.name(),
                    new Incident.Corrupted(node.directory().relativize(file).toString(), identity));
            channel.write(ByteBuffer.wrap(new byte[] {(byte) (cell.get(0) ^ 1)}), position);
            Files.setLastModifiedTime(file, attributes.lastModifiedTime());
            return true;
        } catch (NoSuchFileException | AccessDeniedException e) {
            return false; // the node has deleted it, or keeps it read-only
        }
    }
}
