package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.util.Optional;

/** Locates the digest pages and the claims in a {@link ResumeFile}. A claim is a byte that marks a written chunk. */
sealed interface ResumeLayout {
    /** The length of the resume file's first section, which identifies the format, the content and the chunk size. */
    int IDENTITY_BYTES = 64;

    @FunctionalInterface
    interface Reader {
        byte[] read(long position, int length) throws IOException;
    }

    static ResumeLayout of(TransferHeader header) {
        return header.kind().announcesLength() ? new Fixed(header) : new Growing(header);
    }

    TransferHeader header();

    /** Identifies the layout on disk. */
    int version();

    long claimOffset(int chunk);

    /** The offset of a digest page. The page's checksum follows the page directly. */
    long pageOffset(int page);

    /** Returns the length of a new file, in which no chunk is marked as written. */
    long initialBytes();

    /** Returns the layout of an existing resume file with this chunk size and length; empty if it cannot be resumed. */
    Optional<ResumeLayout> ofExistingFile(int chunkBytes, long resumeFileBytes);

    /** Reads the claims, one byte for each chunk, from a resume file of this length. */
    byte[] readClaims(Reader file, long resumeFileBytes) throws IOException;

    /** The layout for content of known length: all claims, followed by all pages. */
    record Fixed(TransferHeader header) implements ResumeLayout {
        @Override
        public int version() {
            return 3;
        }

        @Override
        public long claimOffset(int chunk) {
            return IDENTITY_BYTES + (long) chunk;
        }

        @Override
        public long pageOffset(int page) {
            // Each page is followed by its checksum. If pages have one chunk each, every page also has room for the
            // digest of the whole content, although only the last page contains that digest.
            int digestsPerPage = header.chunksPerPage() + (header.chunksPerPage() == 1 ? 2 : 1);
            return claimOffset(header.chunkCount()) + (long) page * digestsPerPage * Digests.DIGEST_BYTES;
        }

        @Override
        public long initialBytes() {
            int lastPage = header.pageCount() - 1;
            return lastPage < 0
                    ? IDENTITY_BYTES
                    : pageOffset(lastPage) + header.pageBytes(lastPage) + Digests.DIGEST_BYTES;
        }

        @Override
        public Optional<ResumeLayout> ofExistingFile(int chunkBytes, long resumeFileBytes) {
            try {
                ResumeLayout layout = new Fixed(header.withChunkBytes(chunkBytes));
                return layout.initialBytes() == resumeFileBytes ? Optional.of(layout) : Optional.empty();
            } catch (IllegalArgumentException invalidChunkSize) {
                return Optional.empty();
            }
        }

        @Override
        public byte[] readClaims(Reader file, long resumeFileBytes) throws IOException {
            return file.read(claimOffset(0), header.chunkCount());
        }
    }

    /**
     * The layout for content of unknown length, in which each page has one digest. Each chunk has one slot with its
     * claim, its digest and the page's checksum. The file grows as needed.
     */
    record Growing(TransferHeader header) implements ResumeLayout {
        private static final int SLOT_BYTES = 1 + 2 * Digests.DIGEST_BYTES;

        @Override
        public int version() {
            return 4;
        }

        @Override
        public long claimOffset(int chunk) {
            return IDENTITY_BYTES + (long) chunk * SLOT_BYTES;
        }

        @Override
        public long pageOffset(int page) {
            return claimOffset(page) + 1;
        }

        @Override
        public long initialBytes() {
            return IDENTITY_BYTES;
        }

        /**
         * Accepts only a file that was written with the current chunk size. If the length of the content is unknown,
         * the chunk size depends only on settings, which rarely change. It is therefore not worthwhile to convert
         * claims that were written for another chunk size.
         */
        @Override
        public Optional<ResumeLayout> ofExistingFile(int chunkBytes, long resumeFileBytes) {
            return chunkBytes == header.chunkBytes() ? Optional.of(this) : Optional.empty();
        }

        @Override
        public byte[] readClaims(Reader file, long resumeFileBytes) throws IOException {
            byte[] claims =
                    new byte[(int) Math.min(header.chunkCount(), (resumeFileBytes - IDENTITY_BYTES) / SLOT_BYTES)];
            for (int chunk = 0; chunk < claims.length; chunk++) {
                claims[chunk] = file.read(claimOffset(chunk), 1)[0];
            }
            return claims;
        }
    }
}
