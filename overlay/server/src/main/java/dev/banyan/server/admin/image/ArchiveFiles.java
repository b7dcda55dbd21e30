package dev.banyan.server.admin.image;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.server.admin.upload.GzipMembers;
import dev.banyan.server.admin.upload.UploadLimits;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The files of an untrusted tar archive. They are stored under generated names and links are resolved in memory, so no name from the archive reaches the
 * file system. Blocks; not thread-safe.
 */
final class ArchiveFiles {
    private static final int ENTRIES_MAX = 50_000;
    private static final int NAME_CHARS_MAX = 300;
    private static final int LINK_HOPS_MAX = 8;
    private static final int READ_BUFFER_BYTES = 64 * 1024;
    private static final int WRITE_BUFFER_BYTES = 256 * 1024;

    /** Limits the headers of one entry, because the tar library reads long names and extended headers into memory, recursively. */
    private static final int HEADER_BYTES_MAX = 64 * 1024;

    /** Limits the PAX attributes of one entry, because the tar library accumulates those of all global headers. */
    private static final int ATTRIBUTES_MAX = 64;

    /** Bounds the memory of a parsed document. A manifest has fewer tokens, even if full of tiny annotations. */
    private static final int JSON_TOKENS_MAX = ManifestTypes.BYTES_MAX / 4;

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(JSON_TOKENS_MAX)
                    .build())
            .build());

    /** A blob on the local disk. The digest has the form {@code sha256:HEX}. */
    record Stored(String digest, long bytes, Path path) {
        JsonNode json() throws IOException {
            if (bytes > ManifestTypes.BYTES_MAX) {
                throw new IOException("the JSON document " + digest + " exceeds " + ManifestTypes.BYTES_MAX + " bytes");
            }
            return JSON.readTree(path.toFile());
        }
    }

    private final Path directory;
    private final Map<String, Stored> files = new HashMap<>();
    private final Map<String, String> links = new HashMap<>();
    private final long bytesMax;
    private final SpaceClaim diskClaim;
    private final byte[] buffer = new byte[WRITE_BUFFER_BYTES];

    private ArchiveFiles(Path directory, long bytesMax, SpaceClaim diskClaim) {
        this.diskClaim = diskClaim;
        this.directory = directory;
        this.bytesMax = bytesMax;
    }

    /**
     * Reads an archive, which may be gzipped, into an empty directory.
     *
     * @param bytesMax the maximum uncompressed size of the archive
     * @param diskClaim the disk space reservation to which the files are charged as they are written
     */
    static ArchiveFiles read(InputStream archive, Path directory, long bytesMax, SpaceClaim diskClaim)
            throws IOException {
        ArchiveFiles files = new ArchiveFiles(directory, bytesMax, diskClaim);
        try (LimitedInput in = files.uncompressed(archive)) {
            files.readEntries(in);
            // Read to the end, so that the gzip checksum is verified.
            in.transferTo(OutputStream.nullOutputStream());
        } catch (EOFException e) {
            throw new IOException("it is truncated; save the image again", e);
        }
        return files;
    }

    /** Returns an archive or layer, gunzipped if needed and limited to {@link #bytesMax}. Rejects other compression. */
    LimitedInput uncompressed(InputStream source) throws IOException {
        InputStream in = new BufferedInputStream(source, READ_BUFFER_BYTES);
        String compression = compression(in);
        if (!compression.isEmpty() && !compression.equals("gzip")) {
            throw new IOException(
                    "it is compressed with " + compression + "; pipe it through '" + compression + " -dc'");
        }
        return new LimitedInput(
                compression.isEmpty() ? in : GzipMembers.open(in, READ_BUFFER_BYTES),
                bytesMax,
                "it unpacks to more than " + bytesMax + " bytes (" + UploadLimits.SETTING + ")");
    }

    /** Detects the compression format, such as {@code gzip}; empty if there is none. The stream must support {@code mark}. */
    static String compression(InputStream in) throws IOException {
        in.mark(Integer.BYTES);
        String magic = HexFormat.of().formatHex(in.readNBytes(Integer.BYTES));
        in.reset();
        return Map.of("1f8b", "gzip", "28b52ffd", "zstd", "fd377a58", "xz", "425a68", "bzip2").entrySet().stream()
                .filter(known -> magic.startsWith(known.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    private void readEntries(InputStream in) throws IOException {
        LimitedInput headerLimiter =
                new LimitedInput(in, HEADER_BYTES_MAX, "a header exceeds " + HEADER_BYTES_MAX + " bytes");
        TarArchiveInputStream tar = new TarArchiveInputStream(headerLimiter, StandardCharsets.UTF_8.name());
        int count = 0;
        for (TarArchiveEntry entry = next(tar); entry != null; entry = next(tar)) {
            if (++count > ENTRIES_MAX) {
                throw new IOException(
                        "it has more than " + ENTRIES_MAX + " files; use 'docker save', not 'docker export'");
            }
            headerLimiter.setRemaining(Long.MAX_VALUE);
            add(entry, tar);
            headerLimiter.setRemaining(HEADER_BYTES_MAX);
        }
        if (count == 0) {
            throw new IOException("it is empty or not a tar archive; check the command that has written it");
        }
    }

    private static @Nullable TarArchiveEntry next(TarArchiveInputStream tar) throws IOException {
        try {
            return tar.getNextEntry();
        } catch (IOException | RuntimeException e) {
            // The library reports some malformed headers with unchecked exceptions.
            throw new IOException("it is damaged or not a tar archive (" + e.getMessage() + ")", e);
        }
    }

    private void add(TarArchiveEntry entry, InputStream content) throws IOException {
        if (!entry.isCheckSumOK()
                || entry.isSparse()
                || entry.getExtraPaxHeaders().size() > ATTRIBUTES_MAX) {
            throw new IOException("it has a damaged header or a sparse file; save the image again");
        }
        String name = normalized(entry.getName());
        files.remove(name);
        links.remove(name);
        if (entry.isSymbolicLink() || entry.isLink()) {
            boolean isRelative = entry.isSymbolicLink() && !entry.getLinkName().startsWith("/");
            links.put(name, normalized((isRelative ? name + "/../" : "") + entry.getLinkName()));
        } else if (!entry.isDirectory()) {
            files.put(name, store(content));
        }
    }

    /** Resolves dot segments as in a file system whose root is the archive. */
    private static String normalized(String name) throws IOException {
        if (name.length() > NAME_CHARS_MAX) {
            throw new IOException("it has a name of more than " + NAME_CHARS_MAX + " characters");
        }
        Deque<String> parts = new ArrayDeque<>();
        for (String part : name.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add(part);
            }
        }
        return String.join("/", parts);
    }

    /** Stores the rest of a stream as a blob, without a name by which {@link #find} could return it. */
    Stored store(InputStream content) throws IOException {
        Path path = Scratch.createFile(directory, "blob", "");
        MessageDigest digest = Sha256.create();
        try (OutputStream out = new DigestOutputStream(SparseOutputStream.appendingTo(path), digest)) {
            long bytes = 0;
            for (int count; (count = content.readNBytes(buffer, 0, buffer.length)) > 0; bytes += count) {
                diskClaim.beforeWrite(count);
                out.write(buffer, 0, count);
            }
            return new Stored(Sha256.formatDigest(digest.digest()), bytes, path);
        }
    }

    /** Returns the file with this name, following links; empty if the name leads to no file of the archive. */
    Optional<Stored> find(String name) throws IOException {
        String target = normalized(name);
        for (int hop = 0; hop < LINK_HOPS_MAX; hop++) {
            target = links.getOrDefault(target, target);
        }
        return Optional.ofNullable(files.get(target));
    }
}
