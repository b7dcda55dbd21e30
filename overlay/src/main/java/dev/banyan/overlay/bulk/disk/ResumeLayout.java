package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.bulk.transfer.TransferHeader;

/**
 * Where a {@link ResumeFile} holds what, for files cut like that of a header. That of a stream grows with it, since nobody knows how long it will
 * be.
 */
record ResumeLayout(TransferHeader header) {
    static final int IDENTITY_BYTES = 64;

    private static final int FILE_VERSION = 3;
    private static final int STREAM_VERSION = 4;

    int version() {
        return header.isStream() ? STREAM_VERSION : FILE_VERSION;
    }

    /** The claim of a chunk. */
    long claimAt(int index) {
        return IDENTITY_BYTES + (header.isStream() ? (long) index * (1 + pageStride()) : index);
    }

    /** The digests of a page, and their checksum. */
    long pageAt(int page) {
        return header.isStream()
                ? claimAt(page) + 1
                : IDENTITY_BYTES + header.chunkCount() + (long) page * pageStride();
    }

    /** Room for the digests of the longest page, which may hold that of the file too, and their checksum. */
    private int pageStride() {
        boolean holdsFileDigest = header.chunksPerPage() == 1 && !header.isStream();
        int digests = header.chunksPerPage() + (holdsFileDigest ? 2 : 1);
        return digests * Digests.DIGEST_BYTES;
    }

    /** How long the file is that claims nothing yet. */
    long bytesAtFirst() {
        int last = header.pageCount() - 1;
        return header.isStream() || last < 0
                ? IDENTITY_BYTES
                : pageAt(last) + header.pageBytes(last) + Digests.DIGEST_BYTES;
    }

    /** Whether a file of that size may be whole. */
    boolean fits(long fileBytes) {
        return header.isStream() || fileBytes == bytesAtFirst();
    }

    /** How many claims there may be in a file of that size. */
    int claimCount(long fileBytes) {
        return header.isStream()
                ? (int) Math.min(header.chunkCount(), (fileBytes - IDENTITY_BYTES) / (1 + pageStride()))
                : header.chunkCount();
    }
}
