package dev.banyan.server.cli.download;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/** The source from which {@code get} reads: a running node or the origin. Not thread-safe. */
interface ContentSource {
    /**
     * The content from an offset to its end.
     *
     * @param bytes the size of the whole content, or {@link dev.banyan.overlay.files.fetch.origin.OriginContent#UNKNOWN_LENGTH}
     * @param from where the content comes from, as the name of a {@link dev.banyan.overlay.FetchedContent.From}
     * @param version identifies the content, so that parts of different content are not joined; empty if unknown
     * @param isSegmented whether the content is too large for the node's cache, so that {@code get} must keep partial
     *     downloads itself
     */
    record Opened(InputStream body, long bytes, String from, String version, boolean isSegmented) {}

    /** The origin is unreachable, or has failed in a way that is worth a retry. */
    final class OriginUnavailableException extends IOException {
        private static final long serialVersionUID = 1;

        final boolean answered;
        final transient Optional<Duration> retryAfter;

        /** @param answered whether the origin sent a status */
        OriginUnavailableException(String message, boolean answered, Optional<Duration> retryAfter) {
            super(message);
            this.answered = answered;
            this.retryAfter = retryAfter;
        }
    }

    /** The content has changed since a part of it was downloaded, or the origin cannot prove that it has not. */
    final class ContentChangedException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Opens the content.
     *
     * @throws IOException if another attempt, another source or a download from the start might succeed
     * @throws dev.banyan.server.cli.CommandFailedException if the failure is permanent
     */
    Opened open(long position) throws IOException;
}
