package dev.banyan.server.access;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.net.security.SecretFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The audit log of the remote port, in JSON lines. Each {@link Part} has its own files and size limit, so that a flood of
 * refused requests cannot displace the record of what was done. Thread-safe; all methods block on the local disk.
 */
public final class AuditLog {
    /** The size at which a part's file is rotated. One rotated file is kept. */
    static final long FILE_BYTES_MAX = 8 << 20;

    static final int ANONYMOUS_PER_MINUTE_MAX = 300;
    static final int ANONYMOUS_PER_ADDRESS_AND_MINUTE_MAX = 60;

    private static final int FORMAT = 1;
    private static final long MINUTE_MILLIS = 60_000;

    /** A category of entries that has its own files. */
    public enum Part {
        /** Grant changes, written by CLI commands under {@link AccessDirectory#locked}. The node writes other parts. */
        GRANTS,
        /** Requests that a grant allowed, even if they failed. Only routes with an audit action are logged. */
        ACTIONS,
        /** Refusals of authenticated clients. */
        REFUSALS,
        /** Refusals of clients without valid credentials. Rate-limited. */
        ANONYMOUS
    }

    private final Path directory;
    private final long fileBytesMax;

    // The rate limit's counts of anonymous entries in the current minute.
    private final Map<String, Integer> countByAddress = new HashMap<>();
    private long minute;
    private int anonymousCount;
    private long omittedCount;

    public AuditLog(AccessDirectory access) {
        this(access, FILE_BYTES_MAX);
    }

    AuditLog(AccessDirectory access, long fileBytesMax) {
        this.directory = access.path().resolve("audit");
        this.fileBytesMax = fileBytesMax;
    }

    /**
     * Appends an entry, unless it is anonymous and exceeds the rate limit. The entry survives a crash of the process,
     * but is not synced to the disk.
     */
    public synchronized void append(Part part, AuditEntry entry) throws IOException {
        if (part != Part.ANONYMOUS || passesRateLimit(entry)) {
            write(part, entry);
        }
    }

    /** Counts the entry, and returns whether it may be logged. In a new minute, first logs how many were omitted. */
    private boolean passesRateLimit(AuditEntry entry) throws IOException {
        if (entry.timeMillis() / MINUTE_MILLIS != minute) {
            minute = entry.timeMillis() / MINUTE_MILLIS;
            countByAddress.clear();
            anonymousCount = 0;
            if (omittedCount > 0) {
                String detail = omittedCount + " earlier requests without valid credentials were not logged";
                omittedCount = 0;
                write(
                        Part.ANONYMOUS,
                        new AuditEntry(
                                entry.timeMillis(), "", "", "", "", "omitted", "", "", AuditEntry.REFUSED, detail));
            }
        }
        if (anonymousCount < ANONYMOUS_PER_MINUTE_MAX
                && countByAddress.merge(entry.address(), 1, Integer::sum) <= ANONYMOUS_PER_ADDRESS_AND_MINUTE_MAX) {
            anonymousCount++;
            return true;
        }
        omittedCount++;
        return false;
    }

    private void write(Part part, AuditEntry entry) throws IOException {
        ObjectNode json = JSON.createObjectNode()
                .put("format", FORMAT)
                .put("time", Instant.ofEpochMilli(entry.timeMillis()).toString());
        json.setAll(JSON.<ObjectNode>valueToTree(entry));
        byte[] line = (json + "\n").getBytes(StandardCharsets.UTF_8);
        Path file = file(part, "");
        if (Files.exists(file) && Files.size(file) + line.length > fileBytesMax) {
            AtomicFile.at(file(part, ".1")).moveFrom(file);
        }
        if (Files.notExists(file)) {
            SecretFiles.write(SecretFiles.Content.secret(file, ""));
        }
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            ByteBuffer bytes = ByteBuffer.allocate(line.length + 1);
            if (endsWithPartialLine(channel)) {
                bytes.put((byte) '\n');
            }
            bytes.put(line).flip();
            while (bytes.hasRemaining()) {
                channel.write(bytes, channel.size());
            }
        }
    }

    /** Whether the file ends with a partial line, which a power failure or a full disk can leave. */
    private static boolean endsWithPartialLine(FileChannel channel) throws IOException {
        ByteBuffer last = ByteBuffer.allocate(1);
        return channel.size() > 0 && channel.read(last, channel.size() - 1) == 1 && last.get(0) != '\n';
    }

    /** Returns the entries of all parts, oldest first. Skips lines that were cut off. */
    public List<AuditEntry> entries() throws IOException {
        List<AuditEntry> entries = new ArrayList<>();
        for (Part part : Part.values()) {
            read(file(part, ".1"), entries);
            read(file(part, ""), entries);
        }
        entries.sort(Comparator.comparingLong(AuditEntry::timeMillis));
        return entries;
    }

    private static void read(Path file, List<AuditEntry> entries) throws IOException {
        String text;
        try {
            text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return;
        }
        for (String line : text.lines().toList()) {
            try {
                entries.add(JSON.readerFor(AuditEntry.class)
                        .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .readValue(line));
            } catch (JsonProcessingException e) {
                // Skip the damaged line; the following lines are intact.
            }
        }
    }

    private Path file(Part part, String rotationSuffix) {
        return directory.resolve(part.name().toLowerCase(Locale.ROOT) + rotationSuffix + ".jsonl");
    }
}
