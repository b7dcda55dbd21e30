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
 * state file is missing, corrupt, of another format version or for another file. The reason is logged unless the
 * temporary file is empty. If accessing the state file causes an I/O error, the transfer still runs, but starts from
 * the beginning and cannot be resumed later.
 *
 * @param stateFile the open state file; null after an I/O error
 * @param partialCopy the partial copy to resume; empty if the transfer starts from the beginning
 */
record ResumeAttempt(@Nullable ResumeFile stateFile, Optional<PartialCopy> partialCopy) {
    private static final Logger LOG = LoggerFactory.getLogger(ResumeAttempt.class);

    /**
     * Opens the state file, and resets it if there is no usable copy. The caller must have locked the temporary file.
     *
     * @param temporaryFileBytes the size of the temporary file; -1 if that file did not exist before this transfer
     */
    static ResumeAttempt of(Path statePath, TransferHeader header, FileOpener opener, long temporaryFileBytes) {
        ResumeFile stateFile = null;
        try {
            stateFile = ResumeFile.open(statePath, header, opener);
            Optional<String> unusableReason = temporaryFileBytes > header.fileBytes()
                    ? Optional.of("it has " + temporaryFileBytes + " bytes instead of at most " + header.fileBytes())
                    : stateFile.unusableReason();
            if (temporaryFileBytes >= 0 && unusableReason.isEmpty()) {
                return new ResumeAttempt(stateFile, Optional.of(stateFile.read()));
            }
            if (temporaryFileBytes > 0) {
                LOG.info(
                        "transfer {} discards the partial copy of {} and starts from the beginning: {}",
                        header.id(),
                        header.fileName(),
                        unusableReason.orElse(""));
            }
            stateFile.reset();
            return new ResumeAttempt(stateFile, Optional.empty());
        } catch (IOException e) {
            LOG.warn(
                    "transfer {} starts from the beginning and will not be resumable: cannot use {}: {}",
                    header.id(),
                    statePath,
                    e.toString());
            if (stateFile != null) {
                stateFile.close();
            }
            return new ResumeAttempt(null, Optional.empty());
        }
    }

    /** The total length of the chunks that are recorded as written, which need no further disk space. */
    long claimedBytes(TransferHeader header) {
        return partialCopy
                .map(copy ->
                        copy.claimed().stream().mapToLong(header::chunkLength).sum())
                .orElse(0L);
    }

    void close() {
        if (stateFile != null) {
            stateFile.close();
        }
    }

    void deleteStateFile() {
        if (stateFile != null) {
            stateFile.remove();
        }
    }
}
