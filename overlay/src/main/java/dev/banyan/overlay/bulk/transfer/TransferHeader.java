package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What every member must know of a file before its first byte: the head of the manifest. The file is cut into chunks of
 * equal size (the last may be shorter); the SHA-256 digests of {@link #chunksPerPage} chunks make one page. The digest
 * of the file is the SHA-256 over all chunk digests in order; the last page carries it behind its chunk digests. An empty
 * file has none: who has heard of it has it.
 *
 * <p>The length of a stream is not known before its end. Its header counts with the most that it may have until then, and {@link #endingAt}
 * gives the header that counts right. Its pages have no digest of the file: {@link BulkFrame.End} tells that with the length.
 *
 * <p>Headers come from the wire: construction checks every field and throws {@link IllegalArgumentException} with the
 * field and the value.
 *
 * @param id the transfer
 * @param source the node that has the file; of the id's name and incarnation
 * @param fileName plain name without path; 1..255 bytes of UTF-8, no '/', '\', control characters, not "." or ".."
 * @param fileBytes size of the file; 0..2^53. Of a stream, as long as its end is not known, the most that it may have
 * @param traits what else is told of the file
 * @param chunkBytes size of a chunk; a power of two in 16 KiB..4 MiB
 * @param stripes 1..{@value StripeSet#COUNT_MAX}: with 1 all chunks go down the group's tree; with more they are dealt in turn to the
 *     trees of a plan, which has that many where all members are alike
 * @param chosen who is to get the file, if not all members are
 * @param origin set if the content comes from outside the group; then members take it that ask for it, and others only if it says so
 * @param release set if this is a directory
 * @param streamMost set if the file is a stream, which leaves while its source still gets it and tells its length at its end: the most bytes
 *     that it may have
 * @param sentMillis the clock reading of a single file's {@link ReleaseStamp}; positive. Older nodes neither send nor relay it
 */
public record TransferHeader(
        TransferId id,
        NodeId source,
        String fileName,
        long fileBytes,
        FileMetadata traits,
        int chunkBytes,
        int stripes,
        Optional<RecipientSet> chosen,
        Optional<OriginFetch> origin,
        Optional<Release> release,
        Optional<Long> streamMost,
        Optional<Long> sentMillis) {
    /** Most chunk digests in one page. */
    public static final int CHUNKS_PER_PAGE_MAX = 64;

    /** Bytes of one digest (SHA-256). */
    public static final int DIGEST_BYTES = 32;

    /** Bytes of the checksums by which a chunk is looked for in an earlier version. */
    public static final int SUM_BYTES = 8;

    public static final int CHUNK_BYTES_MIN = 16 * 1024;
    public static final int CHUNK_BYTES_MAX = 4 * 1024 * 1024;

    /** Most bytes of a file; beyond it a double could not count them exactly. */
    public static final long FILE_BYTES_MAX = 1L << 53;

    /** Most chunks of a file: its have-map then has 256 KiB at most, the largest frame of a bulk link besides chunks. */
    public static final int CHUNKS_MAX = 1 << 20;

    private static final int NAME_BYTES_MAX = 255;
    /** Begins the name of a rehearsal, so that it does not end a transfer of the file itself. */
    private static final String REHEARSAL_OF = "rehearsal of ";

    public TransferHeader {
        if (!id.source().equals(source.name()) || id.incarnation() != source.incarnation()) {
            throw new IllegalArgumentException("transfer " + id + " claims the source " + source);
        }
        requireFileName(fileName);
        if (release.filter(Release::isRehearsal).isPresent()) {
            requireFileName(fileName.startsWith(REHEARSAL_OF) ? fileName.substring(REHEARSAL_OF.length()) : "");
        }
        chosen = chosen.filter(takers -> !takers.areAll());
        sentMillis = sentMillis.filter(millis -> millis > 0);
        if (fileBytes < 0 || fileBytes > FILE_BYTES_MAX) {
            throw new IllegalArgumentException("file size must be 0..2^53 bytes, was " + fileBytes);
        }
        if (chunkBytes < CHUNK_BYTES_MIN || chunkBytes > CHUNK_BYTES_MAX || Integer.bitCount(chunkBytes) != 1) {
            throw new IllegalArgumentException(
                    "chunk size must be a power of two in 16384..4194304 bytes, was " + chunkBytes);
        }
        if (chunks(fileBytes, chunkBytes) > CHUNKS_MAX) {
            throw new IllegalArgumentException("a file of " + fileBytes + " bytes in chunks of " + chunkBytes + " has "
                    + chunks(fileBytes, chunkBytes) + " chunks, at most " + CHUNKS_MAX
                    + " are allowed: use larger chunks or split the file");
        }
        if (streamMost.isPresent() && streamMost.get() < fileBytes) {
            throw new IllegalArgumentException(
                    "a stream of at most " + streamMost.get() + " bytes cannot have " + fileBytes);
        }
        if (stripes < 1 || stripes > StripeSet.COUNT_MAX) {
            throw new IllegalArgumentException("stripes must be 1.." + StripeSet.COUNT_MAX + ", was " + stripes);
        }
        if (release.isPresent() && release.get().tableBytes() > fileBytes) {
            throw new IllegalArgumentException("the table of a directory has "
                    + release.get().tableBytes() + " bytes, and all of it only " + fileBytes);
        }
    }

    /** A header without the clock reading of a file. */
    public TransferHeader(
            TransferId id,
            NodeId source,
            String fileName,
            long fileBytes,
            FileMetadata traits,
            int chunkBytes,
            int stripes,
            Optional<RecipientSet> chosen,
            Optional<OriginFetch> origin,
            Optional<Release> release,
            Optional<Long> streamMost) {
        this(
                id,
                source,
                fileName,
                fileBytes,
                traits,
                chunkBytes,
                stripes,
                chosen,
                origin,
                release,
                streamMost,
                Optional.empty());
    }

    /** The header of what has a known length: a file or a directory. */
    public TransferHeader(
            TransferId id,
            NodeId source,
            String fileName,
            long fileBytes,
            FileMetadata traits,
            int chunkBytes,
            int stripes,
            Optional<RecipientSet> chosen,
            Optional<OriginFetch> origin,
            Optional<Release> release) {
        this(id, source, fileName, fileBytes, traits, chunkBytes, stripes, chosen, origin, release, Optional.empty());
    }

    /** The header of content from outside the group. */
    public TransferHeader(
            TransferId id,
            NodeId source,
            String fileName,
            long fileBytes,
            FileMetadata traits,
            int chunkBytes,
            int stripes,
            Optional<RecipientSet> chosen,
            Optional<OriginFetch> origin) {
        this(id, source, fileName, fileBytes, traits, chunkBytes, stripes, chosen, origin, Optional.empty());
    }

    /** The header of a file that its source has. */
    public TransferHeader(
            TransferId id,
            NodeId source,
            String fileName,
            long fileBytes,
            FileMetadata traits,
            int chunkBytes,
            int stripes,
            Optional<RecipientSet> chosen) {
        this(id, source, fileName, fileBytes, traits, chunkBytes, stripes, chosen, Optional.empty());
    }

    /** The header of a file for all members. */
    public TransferHeader(
            TransferId id,
            NodeId source,
            String fileName,
            long fileBytes,
            FileMetadata traits,
            int chunkBytes,
            int stripes) {
        this(id, source, fileName, fileBytes, traits, chunkBytes, stripes, Optional.empty());
    }

    /**
     * The smallest chunk size of at least {@code preferredChunkBytes} that keeps a file within {@link #CHUNKS_MAX} chunks.
     *
     * @throws IllegalArgumentException if the file is too large even for the largest chunks
     */
    public static int chunkBytesFor(long fileBytes, int preferredChunkBytes) {
        int chunkBytes = preferredChunkBytes;
        while (chunkBytes < CHUNK_BYTES_MAX && chunks(fileBytes, chunkBytes) > CHUNKS_MAX) {
            chunkBytes *= 2;
        }
        if (chunks(fileBytes, chunkBytes) > CHUNKS_MAX) {
            throw new IllegalArgumentException("a file of " + fileBytes + " bytes is too large, at most "
                    + (long) CHUNKS_MAX * CHUNK_BYTES_MAX + " bytes can be sent: split the file");
        }
        return chunkBytes;
    }

    /**
     * The same header with the length that the stream turned out to have.
     *
     * @throws IllegalArgumentException if that is more than it may have
     */
    public TransferHeader endingAt(long bytes) {
        if (!isStream() || bytes > fileBytes) {
            throw new IllegalArgumentException(id + " cannot end at " + bytes + " bytes, its header says " + fileBytes);
        }
        return new TransferHeader(
                id,
                source,
                fileName,
                bytes,
                traits,
                chunkBytes,
                stripes,
                chosen,
                origin,
                release,
                streamMost,
                sentMillis);
    }

    /** Number of chunks; 0 for an empty file. */
    public int chunkCount() {
        return (int) chunks(fileBytes, chunkBytes);
    }

    /**
     * Chunk digests in one page, but for the last: the source needs so many chunks before the first can leave. What the source still gets
     * leaves chunk by chunk.
     */
    public int chunksPerPage() {
        return grows() ? 1 : CHUNKS_PER_PAGE_MAX;
    }

    /** Whether the source may still get the file while others take it. */
    public boolean grows() {
        return isStream() || origin.isPresent();
    }

    /** Whether the length of the file is told at its end. */
    public boolean isStream() {
        return streamMost.isPresent();
    }

    /** Number of pages; 0 for an empty file. */
    public int pageCount() {
        return (chunkCount() + chunksPerPage() - 1) / chunksPerPage();
    }

    /** Bytes of the chunk; only the last may be shorter than {@link #chunkBytes}. */
    public int chunkLength(int index) {
        return (int) Math.min(chunkBytes, fileBytes - chunkOffset(index));
    }

    /** Where the chunk begins in the file, in bytes. */
    public long chunkOffset(int index) {
        if (index < 0 || index >= chunkCount()) {
            throw new IndexOutOfBoundsException("chunk " + index + " of " + chunkCount());
        }
        return (long) index * chunkBytes;
    }

    /**
     * Text that stays the same when the file is sent again, also by a later life of its source: name of the source, file name and size,
     * which streams do not have. The content may have changed, and so may the chunk size, which goes by the size of the group. Fetched
     * content has its key instead, so that a copy goes on whoever fetches the rest. A directory has its version too: pieces of another one
     * have other places.
     */
    public String fileKey() {
        String content = origin.map(fetch -> "origin/" + fetch.key()).orElse(id.source() + "/" + fileName);
        return content + "/" + (isStream() ? "stream" : String.valueOf(fileBytes))
                + release.map(directory -> "/" + directory.version()).orElse("");
    }

    /** Whether nothing is sent: members only say what they lack of it. */
    public boolean isRehearsal() {
        return release.filter(Release::isRehearsal).isPresent();
    }

    /**
     * The header of a rehearsal of what this one sends.
     *
     * @throws IllegalArgumentException if the name is too long for that
     */
    public TransferHeader rehearsal() {
        return renamed(REHEARSAL_OF + fileName, Optional.of(Release.rehearsalOf(release)));
    }

    /** In a rehearsal: the header of what would be sent. */
    public TransferHeader rehearsed() {
        return renamed(fileName.substring(REHEARSAL_OF.length()), release.flatMap(Release::rehearsed));
    }

    private TransferHeader renamed(String name, Optional<Release> directory) {
        return new TransferHeader(
                id,
                source,
                name,
                fileBytes,
                traits,
                chunkBytes,
                stripes,
                chosen,
                origin,
                directory,
                streamMost,
                sentMillis);
    }

    /** The same file with that clock reading; 0 for none. */
    public TransferHeader sentAt(long millis) {
        return new TransferHeader(
                id,
                source,
                fileName,
                fileBytes,
                traits,
                chunkBytes,
                stripes,
                chosen,
                origin,
                release,
                streamMost,
                Optional.of(millis));
    }

    /** Whether both say the same of the transfer. Older relays drop the clock reading and the newer fields of a release. */
    public boolean agreesWith(TransferHeader other) {
        return essentials().equals(other.essentials());
    }

    private TransferHeader essentials() {
        return withRelease(release.map(Release::essentials)).sentAt(0);
    }

    /** The same header with another word on the directory. */
    public TransferHeader withRelease(Optional<Release> other) {
        return renamed(fileName, other);
    }

    /** Whether both are files of one name by one source, whatever its life; or the same content, fetched by anybody. */
    public boolean isOfSameFile(TransferHeader other) {
        if (origin.isPresent() || other.origin.isPresent()) {
            return isOf(other.origin.map(OriginFetch::key));
        }
        return id.source().equals(other.id.source()) && fileName.equals(other.fileName);
    }

    private boolean isOf(Optional<String> key) {
        return key.isPresent() && key.equals(origin.map(OriginFetch::key));
    }

    /** Whether the source sent a file of that name again, to any of the same members, and this is the later one; or fetched content anew. */
    public boolean supersedes(TransferHeader other) {
        if (!isOfSameFile(other)) {
            return false;
        }
        if (origin.isPresent() && other.origin.isPresent()) {
            int newer = Long.compare(origin.get().grant(), other.origin.get().grant());
            return newer > 0 || newer == 0 && id.compareTo(other.id) > 0;
        }
        return id.compareTo(other.id) > 0 && takers().overlap(other.takers());
    }

    /** Orders this file, release or rollback among those of its name. */
    public ReleaseStamp stamp() {
        return new ReleaseStamp(
                release.map(Release::sentAt).or(() -> sentMillis).orElse(0L), id.toString());
    }

    /** Whether both are files, or both directories, of one name by any senders, and this is the later one and addresses all recipients of the other. */
    public boolean obsoletes(TransferHeader other) {
        return fileName.equals(other.fileName)
                && release.isPresent() == other.release.isPresent()
                && stamp().isAfter(other.stamp())
                && (takers().areAll()
                        || !other.takers().areAll()
                                && other.takers().names().stream().allMatch(takers()::include));
    }

    /** The members that are to get the file. */
    public RecipientSet takers() {
        return chosen.orElse(RecipientSet.ALL);
    }

    /** Whether all members are to have the file. */
    public boolean isForAll() {
        return isMeantForSomebody() && takers().areAll();
    }

    /** Whether that member is to have the file without asking for it, or is its source. */
    public boolean isTakenBy(NodeId member) {
        boolean isMeant = isMeantForSomebody() && takers().include(member.name());
        return isMeant || member.name().equals(source.name());
    }

    private boolean isMeantForSomebody() {
        return origin.map(OriginFetch::preloaded).orElse(true);
    }

    /** Whether the chunks go by a plan: one deals them to trees of their own, or leads past members that do not take them. */
    public boolean isPlanned() {
        return stripes > 1 || !isForAll() || origin.isPresent();
    }

    /** The page that holds the chunk's digest. */
    public int pageOf(int index) {
        return index / chunksPerPage();
    }

    /** The first chunk whose digest is in the page. */
    public int firstChunk(int page) {
        return page * chunksPerPage();
    }

    /** Number of chunk digests in the page. */
    public int pageChunks(int page) {
        if (page < 0 || page >= pageCount()) {
            throw new IndexOutOfBoundsException("page " + page + " of " + pageCount());
        }
        return Math.min(chunksPerPage(), chunkCount() - firstChunk(page));
    }

    /** Bytes of the page: its chunk digests, and the digest of the file in the last one; of a stream never that. */
    public int pageBytes(int page) {
        int digests = pageChunks(page) + (page == pageCount() - 1 && !isStream() ? 1 : 0);
        return digests * DIGEST_BYTES;
    }

    /** Bytes behind the digests of a page, for its chunks to be found in earlier versions; content that leaves chunk by chunk has none. */
    public int pageSumBytes(int page) {
        return chunksPerPage() == 1 ? 0 : pageChunks(page) * SUM_BYTES;
    }

    private static long chunks(long fileBytes, int chunkBytes) {
        return fileBytes / chunkBytes + (fileBytes % chunkBytes == 0 ? 0 : 1);
    }

    /**
     * Returns the name if a file can be sent under it.
     *
     * @throws IllegalArgumentException if it is no plain name
     */
    public static String requireFileName(String name) {
        boolean plain = !name.isBlank()
                && !name.equals(".")
                && !name.equals("..")
                && name.indexOf('/') < 0
                && name.indexOf('\\') < 0
                && name.chars().noneMatch(Character::isISOControl)
                && name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX;
        if (!plain) {
            throw new IllegalArgumentException("file name must be a plain name of 1.." + NAME_BYTES_MAX
                    + " bytes, without path, '..' and control characters, was " + UntrustedText.quoted(name));
        }
        return name;
    }
}
