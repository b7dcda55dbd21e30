package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of trying to resume a partial copy. The copy is discarded if the temporary file is too long, or if the
 * state file is missing, corrupt, of another version or for another file. The reason is logged unless the temporary
 * file is empty. If accessing the state file causes an I/O error, the transfer still runs, but starts from the
 * beginning and cannot be resumed later.
 *
 * @param state the open state file; null after an I/O error
 * @param earlier the partial copy to resume; empty if the transfer starts from the beginning
 */
record ResumeAttempt(@Nullable ResumeFile state, Optional<PartialCopy> earlier) {
    private static final Logger LOG = LoggerFactory.getLogger(ResumeAttempt.class);

    /**
     * Opens the state file, and resets it if there is no usable copy. The caller must have locked the temporary file.
     *
     * @param partBytes the size of the temporary file; -1 if that file did not exist before this transfer
     */
    static ResumeAttempt of(Path path, TransferHeader header, FileOpener opener, long partBytes) {
        ResumeFile state = null;
        try {
            state = ResumeFile.open(path, header, opener);
            Optional<String> unusableReason = partBytes > header.fileBytes()
                    ? Optional.of("it has " + partBytes + " bytes instead of at most " + header.fileBytes())
                    : state.unusableReason();
            if (partBytes >= 0 && unusableReason.isEmpty()) {
                return new ResumeAttempt(state, Optional.of(state.read()));
            }
            if (partBytes > 0) {
                LOG.info(
                        "transfer {} discards the partial copy of {} and starts from the beginning: {}",
                        header.id(),
                        header.fileName(),
                        unusableReason.orElse(""));
            }
            state.reset();
            return new ResumeAttempt(state, Optional.empty());
        } catch (IOException e) {
            LOG.warn(
                    "transfer {} starts from the beginning and will not be resumable: cannot use {}: {}",
                    header.id(),
                    path,
                    e.toString());
            if (state != null) {
                state.close();
            }
            return new ResumeAttempt(null, Optional.empty());
        }
    }

    /** The total length of the chunks that are recorded as written, which need no further disk space. */
    long claimedBytes(TransferHeader header) {
        return earlier.map(copy ->
                        copy.claimed().stream().mapToLong(header::chunkLength).sum())
                .orElse(0L);
    }

    void close() {
        if (state != null) {
            state.close();
        }
    }

    void remove() {
        if (state != null) {
            state.remove();
        }
    }
}
