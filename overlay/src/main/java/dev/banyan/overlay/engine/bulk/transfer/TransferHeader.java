package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Optional;

/**
 * Describes a transfer. Every member receives the header before any of the content. The content is split into chunks of
 * equal size, of which the last may be shorter. The SHA-256 digests of {@link #chunksPerPage} chunks form one page. The
 * digest of the file is the SHA-256 of all chunk digests in order, and is stored after the chunk digests of the last page. An
 * empty file has no chunks and no pages.
 *
 * <p>For piped input, the header states an upper bound of the length, and the last page omits the digest of the file.
 * {@link BulkFrame.End} later delivers the length and that digest; {@link #withExactLength} then returns the exact header.
 *
 * <p>Headers come from the wire, so the constructor validates them and throws {@link IllegalArgumentException}.
 *
 * @param source must match the name and incarnation in the ID
 * @param fileName plain name without a path; 1..255 bytes of UTF-8, no '/', '\' or control characters, not "." or ".."
 * @param fileBytes size of the content, or its upper bound; 0..2^53
 * @param metadata mode and modification time of a single file
 * @param chunkBytes size of a chunk; a power of two in 16 KiB..4 MiB
 * @param stripes number of stripes, which a plan may change; 1..{@value StripeSet#COUNT_MAX}
 * @param recipients the members that the source addresses
 * @param holeBytes the source's estimate of the holes, for which recipients reserve no disk space; 0..{@code fileBytes}
 */
public record TransferHeader(
        TransferId id,
        NodeId source,
        String fileName,
        long fileBytes,
        FileMetadata metadata,
        int chunkBytes,
        int stripes,
        RecipientSet recipients,
        TransferKind kind,
        long holeBytes) {
    /** The maximum size of <em>small</em> content, which has priority over larger content; see {@link #bandwidthWeight}. */
    public static final long SMALL_BYTES_MAX = 32 << 20;

    public static final int CHUNKS_PER_PAGE_MAX = 64;

    /** Bytes of one digest (SHA-256). */
    public static final int DIGEST_BYTES = 32;

    /** The size of the checksums of one chunk, with which a delta transfer searches a previous version for that chunk. */
    public static final int CHECKSUM_BYTES = 8;

    public static final int CHUNK_BYTES_MIN = 16 * 1024;

    /** The minimum size for a delta transfer or a patch. Smaller content is quicker to send whole. */
    public static final long REUSE_BYTES_MIN = 1 << 20;

    public static final int CHUNK_BYTES_MAX = 4 * 1024 * 1024;

    /** Maximum size of a file. A double cannot represent larger byte counts exactly. */
    public static final long FILE_BYTES_MAX = 1L << 53;

    /** Maximum number of chunks in a file, which limits each bitmap of a have-map to 128 KiB. */
    public static final int CHUNKS_MAX = 1 << 20;

    private static final int NAME_BYTES_MAX = 255;
    private static final int SOURCE_PEERS_MIN = 16;
    private static final int SOURCE_PEERS_MAX = 128;
    private static final long BYTES_PER_SOURCE_PEER = 1 << 20;

    public TransferHeader {
        if (!id.source().equals(source.name()) || id.incarnation() != source.incarnation()) {
            throw new IllegalArgumentException("transfer " + id + " claims the source " + source);
        }
        requireFileName(fileName);

        if (fileBytes < 0 || fileBytes > FILE_BYTES_MAX) {
            throw new IllegalArgumentException("file size must be 0..2^53 bytes, was " + fileBytes);
        }
        if (chunkBytes < CHUNK_BYTES_MIN || chunkBytes > CHUNK_BYTES_MAX || Integer.bitCount(chunkBytes) != 1) {
            throw new IllegalArgumentException(
                    "chunk size must be a power of two in 16384..4194304 bytes, was " + chunkBytes);
        }
        if (countChunks(fileBytes, chunkBytes) > CHUNKS_MAX) {
            throw new IllegalArgumentException("a file of " + fileBytes + " bytes in chunks of " + chunkBytes + " has "
                    + countChunks(fileBytes, chunkBytes) + " chunks, but the maximum is " + CHUNKS_MAX
                    + "; use larger chunks or split the file");
        }

        if (stripes < 1 || stripes > StripeSet.COUNT_MAX) {
            throw new IllegalArgumentException("stripes must be 1.." + StripeSet.COUNT_MAX + ", was " + stripes);
        }
        holeBytes = kind.announcesLength() ? Math.clamp(holeBytes, 0, fileBytes) : 0;
        kind.validate(fileName, fileBytes);
    }

    /** Creates the header of content without known holes. */
    public TransferHeader(
            TransferId id,
            NodeId source,
            String fileName,
            long fileBytes,
            FileMetadata metadata,
            int chunkBytes,
            int stripes,
            RecipientSet recipients,
            TransferKind kind) {
        this(id, source, fileName, fileBytes, metadata, chunkBytes, stripes, recipients, kind, 0);
    }

    /**
     * The smallest chunk size of at least {@code preferredChunkBytes} that keeps a file within {@link #CHUNKS_MAX}
     * chunks.
     *
     * @throws IllegalArgumentException if the file is too large even for the largest chunks
     */
    public static int chunkBytesFor(long fileBytes, int preferredChunkBytes) {
        int chunkBytes = preferredChunkBytes;
        while (chunkBytes < CHUNK_BYTES_MAX && countChunks(fileBytes, chunkBytes) > CHUNKS_MAX) {
            chunkBytes *= 2;
        }
        if (countChunks(fileBytes, chunkBytes) > CHUNKS_MAX) {
            throw new IllegalArgumentException("a file of " + fileBytes + " bytes exceeds the maximum of "
                    + (long) CHUNKS_MAX * CHUNK_BYTES_MAX + " bytes; split the file");
        }
        return chunkBytes;
    }

    /**
     * Returns this header with the length that piped input turned out to have.
     *
     * @throws IllegalArgumentException if the content is not piped input, or if {@code bytes} exceeds the upper bound
     */
    public TransferHeader withExactLength(long bytes) {
        if (kind.announcesLength() || bytes > fileBytes) {
            throw new IllegalArgumentException(id + " cannot end at " + bytes + " bytes; its header has " + fileBytes);
        }
        return new TransferHeader(
                id, source, fileName, bytes, metadata, chunkBytes, stripes, recipients, kind, holeBytes);
    }

    public TransferHeader withChunkBytes(int bytes) {
        return new TransferHeader(
                id, source, fileName, fileBytes, metadata, bytes, stripes, recipients, kind, holeBytes);
    }

    /**
     * Returns this header as if another member were the source. The result has another transfer ID, so use it only to
     * compute the trees of the stripes.
     */
    public TransferHeader withSourceForPlanning(NodeId member) {
        TransferId other = new TransferId(member.name(), member.incarnation(), id.number());
        return new TransferHeader(
                other, member, fileName, fileBytes, metadata, chunkBytes, stripes, recipients, kind, holeBytes);
    }

    public TransferHeader withRecipients(RecipientSet newRecipients) {
        return new TransferHeader(
                id, source, fileName, fileBytes, metadata, chunkBytes, stripes, newRecipients, kind, holeBytes);
    }

    /** Returns the announced form, which omits a selection's member names; see {@link RecipientSet#announced}. */
    public TransferHeader announced() {
        return recipients.isSelection() ? withRecipients(recipients.announced()) : this;
    }

    public TransferHeader withNameAndKind(String name, TransferKind newKind) {
        return new TransferHeader(
                id, source, name, fileBytes, metadata, chunkBytes, stripes, recipients, newKind, holeBytes);
    }

    /** The size that the content is known to have at least: 0 for piped input, otherwise {@link #fileBytes}. */
    public long bytesMin() {
        return kind.announcesLength() ? fileBytes : 0;
    }

    /**
     * Whether a chunk can have this length. Any chunk of piped input may turn out to be the last, and therefore
     * shorter.
     */
    public boolean allowsChunkLength(int index, int bytes) {
        return kind.announcesLength() ? bytes == chunkLength(index) : bytes <= chunkLength(index);
    }

    /**
     * Whether a peer can have a chunk with this non-negative index. Always true for piped input, because peers learn
     * its length at different times.
     */
    boolean allowsChunk(int index) {
        return index < chunkCount() || !kind.announcesLength();
    }

    /**
     * Whether bitmaps of the chunks and pages have valid sizes. Any size is valid for piped input; see {@link #bitmap}.
     */
    boolean allowsBitmapSizes(Bitmap chunks, Bitmap pages) {
        return !kind.announcesLength() || matchesBitmapSizes(chunks, pages);
    }

    /** Whether the bitmaps have one bit for each chunk and each page. */
    boolean matchesBitmapSizes(Bitmap chunks, Bitmap pages) {
        return chunks.size() == chunkCount() && pages.size() == pageCount();
    }

    /**
     * Returns a bitmap of {@code count} chunks or pages. For piped input, {@code count} may be a large upper bound, so
     * the bitmap ends with its last set bit instead.
     */
    Bitmap bitmap(int count, BitSet bits) {
        return Bitmap.of(kind.announcesLength() ? count : bits.length(), bits);
    }

    /** Number of chunks; 0 for an empty file. */
    public int chunkCount() {
        return (int) countChunks(fileBytes, chunkBytes);
    }

    /**
     * Returns the number of chunk digests in each page but the last. The source must read all chunks of a page before
     * it can send the first of them. Content that is still arriving at the source therefore has one chunk per page.
     */
    public int chunksPerPage() {
        return kind.isCompleteAtStart() ? CHUNKS_PER_PAGE_MAX : 1;
    }

    /** Whether pages carry the checksums with which a recipient finds chunks in its previous version. */
    public boolean supportsDelta() {
        return chunksPerPage() > 1;
    }

    /** Number of pages; 0 for an empty file. */
    public int pageCount() {
        return Math.ceilDiv(chunkCount(), chunksPerPage());
    }

    /** Bytes of the chunk; only the last may be shorter than {@link #chunkBytes}. */
    public int chunkLength(int index) {
        return (int) Math.min(chunkBytes, fileBytes - chunkOffset(index));
    }

    public long chunkOffset(int index) {
        if (index < 0 || index >= chunkCount()) {
            throw new IndexOutOfBoundsException("chunk " + index + " of " + chunkCount());
        }
        return (long) index * chunkBytes;
    }

    /**
     * Returns the key under which a recipient stores a partly received copy, so that it can resume later. The key stays
     * the same when the file is sent again, also after a restart of its source, and even if the content or the chunk
     * size has changed. It changes with the file size (except for piped input), with the version of a directory, and
     * with the cache key of a download.
     */
    public String partialCopyKey() {
        return kind.resumeKey(id.source() + "/" + fileName, fileBytes);
    }

    /** Whether the {@linkplain #announced announced} forms of both headers are equal. */
    public boolean describesSameTransfer(TransferHeader other) {
        return announced().equals(other.announced());
    }

    /** Whether both headers have the same cache key or, if neither has one, the same file name and source name. */
    public boolean isOfSameFile(TransferHeader other) {
        Optional<String> key = kind.cacheKey();
        return key.equals(other.kind.cacheKey())
                && (key.isPresent() || (id.source().equals(other.id.source()) && fileName.equals(other.fileName)));
    }

    /**
     * Whether this is a later transfer of the {@linkplain #isOfSameFile same file} that can have a recipient in common
     * with the other. Send times are ignored here. Transfers are ordered first by {@link TransferKind#leaseEpoch}, and
     * then by ID.
     */
    public boolean supersedes(TransferHeader other) {
        if (!isOfSameFile(other)) {
            return false;
        }
        int byEpoch = Long.compare(kind.leaseEpoch(), other.kind.leaseEpoch());
        boolean isLater = byEpoch == 0 ? id.compareTo(other.id) > 0 : byEpoch > 0;
        return isLater && (isOpen() || recipients.overlaps(other.recipients));
    }

    /** Returns this transfer's position among all transfers with the same file name, in order of send time. */
    public ReleaseStamp stamp() {
        return new ReleaseStamp(kind.sentMillis(), id.toString());
    }

    /** Whether both transfers write the same name in the receive directory of some member. */
    public boolean competesWith(TransferHeader other) {
        return !isOpen() && !other.isOpen() && fileName.equals(other.fileName) && recipients.overlaps(other.recipients);
    }

    /**
     * Whether both transfers have the same file name, both are files or both are directories, and their {@linkplain
     * #stamp send times} show that this one is the later. False if a send time is unknown.
     */
    public boolean wasSentAfter(TransferHeader other) {
        return fileName.equals(other.fileName)
                && kind.isDirectory() == other.kind.isDirectory()
                && stamp().isAfter(other.stamp());
    }

    /** Whether this transfer {@link #wasSentAfter} the other, and addresses all of the other's recipients. */
    public boolean obsoletes(TransferHeader other) {
        return wasSentAfter(other) && recipients.includesAll(other.recipients);
    }

    /**
     * Whether the other transfer has recipients that this one lacks. This method compares the {@linkplain #announced announced}
     * forms of the recipient lists, which all members know, so that all members get the same result.
     */
    public boolean omitsRecipientsOf(TransferHeader other) {
        return !recipients.announced().includesAll(other.recipients.announced());
    }

    /**
     * Whether both transfers are single files, and the other was sent later although this one {@link #supersedes} it.
     * This can happen because piped input is assigned its ID only when its first chunk has been read.
     */
    public boolean isOvertakenBy(TransferHeader other) {
        return !kind.isDirectory()
                && !other.kind.isDirectory()
                && supersedes(other)
                && other.stamp().isAfter(stamp());
    }

    /** Whether the content is large enough for a delta transfer or a patch. */
    public boolean isWorthReusing() {
        return fileBytes >= REUSE_BYTES_MIN;
    }

    /** Whether any member can join the transfer by requesting its content, as with a download from an origin. */
    public boolean isOpen() {
        return kind.distribution().isOpen();
    }

    /**
     * Returns the transfer's share of a rate limit, relative to others: 16 for small content, 4 for a larger download
     * that clients have requested, and 1 for all others, including every preload. A transfer with a weight above 1 is
     * <em>urgent</em>.
     */
    public int bandwidthWeight() {
        if (kind.distribution() == Distribution.PRELOAD) {
            return 1;
        }
        return fileBytes <= SMALL_BYTES_MAX ? 16 : isOpen() ? 4 : 1;
    }

    public boolean isForAll() {
        return kind.distribution().namesRecipients() && recipients.includesEveryone();
    }

    /** Whether a member is the source, or receives the content without requesting it. */
    public boolean involves(NodeId member) {
        boolean isNamed = kind.distribution().namesRecipients() && recipients.includes(member.name());
        // In an open transfer, a member is the source only if its incarnation matches too. A source that has restarted
        // is no longer part of this transfer; it serves the content from its cache instead.
        return isNamed || (isOpen() ? member.equals(source) : member.name().equals(source.name()));
    }

    /**
     * Whether the member can take part only by relaying chunks for others: it is neither the source nor a recipient,
     * and cannot become a recipient.
     */
    public boolean allowsOnlyRelaying(NodeId member) {
        return !isOpen() && !involves(member);
    }

    /** Whether chunks follow a plan instead of the group's tree. */
    public boolean isPlanned() {
        return stripes > 1 || !isForAll() || isOpen();
    }

    /**
     * Returns the size of a sample of recipients that dial the source to pull chunks from it (see {@code PullPeers}); 0
     * unless the transfer {@link #isPlanned}. Each link has a fixed cost, so the number is lower for small content.
     */
    public int sourcePeerCount() {
        return isPlanned() ? Math.clamp(fileBytes / BYTES_PER_SOURCE_PEER, SOURCE_PEERS_MIN, SOURCE_PEERS_MAX) : 0;
    }

    public int pageOf(int index) {
        return index / chunksPerPage();
    }

    public int firstChunkOfPage(int page) {
        return page * chunksPerPage();
    }

    public int chunkCountOfPage(int page) {
        if (page < 0 || page >= pageCount()) {
            throw new IndexOutOfBoundsException("page " + page + " of " + pageCount());
        }
        return Math.min(chunksPerPage(), chunkCount() - firstChunkOfPage(page));
    }

    /**
     * Returns the size of the page's digests. Except for piped input, the last page also includes the digest of the
     * file.
     */
    public int pageBytes(int page) {
        int digests = chunkCountOfPage(page) + (page == pageCount() - 1 && kind.announcesLength() ? 1 : 0);
        return digests * DIGEST_BYTES;
    }

    /** Bytes of the checksums that follow the digests of a page; see {@link #supportsDelta}. */
    public int pageChecksumBytes(int page) {
        return supportsDelta() ? chunkCountOfPage(page) * CHECKSUM_BYTES : 0;
    }

    private static long countChunks(long fileBytes, int chunkBytes) {
        return fileBytes / chunkBytes + (fileBytes % chunkBytes == 0 ? 0 : 1);
    }

    /**
     * Validates a file name and returns it.
     *
     * @throws IllegalArgumentException if the name is blank, too long, "." or "..", or has a slash, backslash or control
     *     character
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
                    + " bytes, without a path, '..' or control characters, was " + UntrustedText.quoted(name));
        }
        return name;
    }
}
