package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state file of a partial copy. It records (<em>claims</em>) the written chunks, and stores their digest pages, so
 * that a restarted node or a later transfer with the same {@linkplain PartialCopyPaths#keys key} can resume the copy. For
 * content of known length, the layout is:
 * <pre>
 * identity   magic, u32 version, SHA-256 of the key, u32 chunk size; 64 bytes in all
 * claims     one byte per chunk, 1 = written
 * pages      the digests of each page, and a SHA-256 over the transfer's header, page number and digests
 * </pre>
 *
 * <p>Piped input has another format version, which stores each chunk's claim and digest together, so that the file can
 * grow ({@link ResumeLayout}).
 *
 * <p>No write is forced to disk. After a power failure, a claim may exist without its chunk, so claimed chunks are
 * always verified. The SHA-256 after a page detects a page that is incompletely written or belongs to another transfer.
 * The lock of the partial copy also guards this file.
 *
 * <p>The methods block. Several threads may call {@link #claim} at once. If a claim cannot be written, the transfer
 * does not fail: the error is logged once, and no further claims are written.
 */
final class ResumeFile {
    private static final Logger LOG = LoggerFactory.getLogger(ResumeFile.class);
    private static final byte[] MAGIC = "Banyan resume\n".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_OFFSET = MAGIC.length + Integer.BYTES;
    private static final int CHUNK_SIZE_OFFSET = KEY_OFFSET + Digests.DIGEST_BYTES;
    private static final byte CLAIMED = 1;

    private final Path path;
    private final TransferHeader header;
    private final ResumeLayout layout;
    private final List<byte[]> keyDigests;
    private final byte[] headerDigest;
    private final FileChannel channel;
    private final BitSet claimed = new BitSet();
    /** The numbers of the digest pages that were written since the file was opened. */
    private final BitSet writtenPages = new BitSet();

    private boolean claimsDisabled;

    private ResumeFile(Path path, TransferHeader header, FileChannel channel) {
        this.path = path;
        this.header = header;
        this.layout = ResumeLayout.of(header);
        this.keyDigests = PartialCopyPaths.keys(header).stream()
                .map(key -> Digests.ofAll(List.of(key.getBytes(StandardCharsets.UTF_8))))
                .toList();
        this.headerDigest = digestOf(header);
        this.channel = channel;
    }

    /**
     * Opens or creates the file. Follow with {@link #read} to use its contents, or {@link #reset} to discard them. An
     * entry of the same name that is not a regular file is deleted first.
     */
    static ResumeFile open(Path path, TransferHeader header, FileOpener opener) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(path);
        }
        FileChannel channel = PrivateFile.open(path, opener);
        PrivateFile.restrictToOwner(path);
        return new ResumeFile(path, header, channel);
    }

    /** Returns the reason why the file cannot be used for this transfer; empty if it can. */
    Optional<String> unusableReason() throws IOException {
        long size = channel.size();
        if (size < ResumeLayout.IDENTITY_BYTES) {
            return Optional.of(
                    size == 0 ? "it has no state file" : "its state file is truncated to " + size + " bytes");
        }
        byte[] storedIdentity = read(0, ResumeLayout.IDENTITY_BYTES);
        if (!Arrays.equals(storedIdentity, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return Optional.of("its state file has an unknown format");
        }
        int version = ByteBuffer.wrap(storedIdentity).getInt(MAGIC.length);
        if (version != layout.version()) {
            return Optional.of("its state file has version " + version + ", expected " + layout.version());
        }
        if (keyDigests.stream()
                .noneMatch(key -> Arrays.equals(storedIdentity, KEY_OFFSET, CHUNK_SIZE_OFFSET, key, 0, key.length))) {
            return Optional.of("its state file belongs to another file");
        }
        return layoutOnDisk(storedIdentity).isPresent() ? Optional.empty() : Optional.of("its state file is corrupt");
    }

    /** Returns the layout in which the file was written; empty if its chunk size or its length is invalid. */
    private Optional<ResumeLayout> layoutOnDisk(byte[] identity) throws IOException {
        return layout.ofExistingFile(ByteBuffer.wrap(identity).getInt(CHUNK_SIZE_OFFSET), channel.size());
    }

    /**
     * Reads the claims, and the valid digest pages that cover the claimed chunks. If the file was written with another
     * chunk size, it is first rewritten with converted claims and without pages. Call only if {@link #unusableReason} is
     * empty.
     */
    PartialCopy read() throws IOException {
        ResumeLayout existingLayout =
                layoutOnDisk(read(0, ResumeLayout.IDENTITY_BYTES)).orElseThrow();
        byte[] claims = existingLayout.readClaims(this::read, channel.size());
        for (int index = 0; index < claims.length; index++) {
            claimed.set(index, claims[index] == CLAIMED);
        }
        if (existingLayout.header().chunkBytes() != header.chunkBytes()) {
            convertClaims(existingLayout.header());
        }
        TreeMap<Integer, byte[]> pages = new TreeMap<>();
        for (int page = 0; page < header.pageCount(); page++) {
            int first = header.firstChunkOfPage(page);
            int firstClaimed = claimed.nextSetBit(first);
            boolean isClaimed = firstClaimed >= 0 && firstClaimed < first + header.chunkCountOfPage(page);
            byte[] digests = isClaimed ? readPage(page) : null;
            if (digests != null) {
                pages.put(page, digests);
            }
        }
        return new PartialCopy(claimed, pages);
    }

    /** Converts claims that were written with another chunk size. A chunk is claimed if the old claims cover it completely. */
    private void convertClaims(TransferHeader existingHeader) throws IOException {
        BitSet previous = (BitSet) claimed.clone();
        claimed.clear();
        byte[] claims = new byte[header.chunkCount()];
        for (int index = 0; index < claims.length; index++) {
            long from = header.chunkOffset(index);
            long last = from + header.chunkLength(index) - 1;
            if (previous.nextClearBit((int) (from / existingHeader.chunkBytes()))
                    > last / existingHeader.chunkBytes()) {
                claimed.set(index);
                claims[index] = CLAIMED;
            }
        }
        reset(claims);
    }

    /**
     * Reads a digest page; null if the SHA-256 after it does not match. That happens if the page is incompletely
     * written or belongs to another transfer. Transfers of the same download with the same chunk size accept each
     * other's pages; see {@link #digestOf}.
     */
    private byte @Nullable [] readPage(int page) throws IOException {
        int bytes = header.pageBytes(page);
        byte[] pageAndChecksum = read(layout.pageOffset(page), bytes + Digests.DIGEST_BYTES);
        byte[] digests = Arrays.copyOf(pageAndChecksum, bytes);
        return Arrays.equals(
                        checksum(page, digests),
                        0,
                        Digests.DIGEST_BYTES,
                        pageAndChecksum,
                        bytes,
                        pageAndChecksum.length)
                ? digests
                : null;
    }

    /** Resets the file to the state of an empty copy. */
    void reset() throws IOException {
        reset(new byte[0]);
    }

    /**
     * Rewrites the file with these claims. The identity is written last, so that a partly rewritten file is rejected
     * when it is next read.
     */
    private void reset(byte[] claims) throws IOException {
        channel.truncate(0);
        write(layout.initialBytes() - 1, new byte[1]);
        write(layout.claimOffset(0), claims);
        write(0, identity());
    }

    /**
     * Records that a chunk has been written. Its digest page is stored first.
     *
     * @param page supplies the concatenated digests of the chunk's page; called at most once per page
     */
    synchronized void claim(int index, Supplier<byte[]> page) {
        if (claimsDisabled) {
            return;
        }
        try {
            int number = header.pageOf(index);
            if (!writtenPages.get(number)) {
                // Overwrite an existing page too, because it may be invalid or belong to an earlier transfer.
                byte[] digests = page.get();
                ByteBuffer pageAndChecksum = ByteBuffer.allocate(digests.length + Digests.DIGEST_BYTES);
                write(
                        layout.pageOffset(number),
                        pageAndChecksum
                                .put(digests)
                                .put(checksum(number, digests))
                                .array());
                writtenPages.set(number);
            }
            write(layout.claimOffset(index), new byte[] {CLAIMED});
            claimed.set(index);
        } catch (ClosedChannelException e) {
            claimsDisabled = true; // The transfer has ended; an unclaimed chunk is merely received again.
        } catch (IOException e) {
            claimsDisabled = true;
            LOG.warn("transfer {} will not be resumable: cannot write {}: {}", header.id(), path, e.toString());
        }
    }

    /** Whether no chunk is claimed, so that there is nothing to keep. */
    synchronized boolean isEmpty() {
        return claimed.isEmpty();
    }

    /** Closes the file without deleting it. Repeated calls do nothing. */
    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", path, e.toString());
        }
    }

    void remove() {
        close();
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("cannot remove the obsolete state file {}: {}", path, e.toString());
        }
    }

    private byte[] identity() {
        return ByteBuffer.allocate(ResumeLayout.IDENTITY_BYTES)
                .put(MAGIC)
                .putInt(layout.version())
                .put(keyDigests.getFirst())
                .putInt(header.chunkBytes())
                .array();
    }

    private byte[] checksum(int page, byte[] digests) {
        byte[] number = ByteBuffer.allocate(Integer.BYTES).putInt(page).array();
        return Digests.ofAll(List.of(headerDigest, number, digests));
    }

    private static byte[] digestOf(TransferHeader header) {
        if (header.kind().cacheKey().isPresent()) {
            // Equal cache keys mean equal content, so the digest omits the transfer's ID and source. The pages then
            // remain valid when another member takes over the download.
            String content = header.partialCopyKey() + "/" + header.chunkBytes();
            return Digests.ofAll(List.of(content.getBytes(StandardCharsets.UTF_8)));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(header.id().toString());
            out.writeUTF(header.source().toString());
            out.writeUTF(header.source().address());
            out.writeUTF(header.fileName());
            out.writeLong(header.fileBytes());
            out.writeInt(header.metadata().mode());
            out.writeLong(header.metadata().modifiedNanos());
            out.writeInt(header.chunkBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to a byte array", e);
        }
        return Digests.ofAll(List.of(bytes.toByteArray()));
    }

    private byte[] read(long position, int length) throws IOException {
        ByteBuffer into = ByteBuffer.allocate(length);
        while (into.hasRemaining()) {
            if (channel.read(into, position + into.position()) < 0) {
                throw new IOException("unexpected end of " + path + " at offset " + (position + into.position()));
            }
        }
        return into.array();
    }

    private void write(long position, byte[] bytes) throws IOException {
        PositionalIo.write(channel, position, Unpooled.wrappedBuffer(bytes));
    }
}
