package dev.banyan.server.cli.download;

import dev.banyan.overlay.files.fetch.BlockChecksums;
import dev.banyan.overlay.files.fetch.NotSharedException;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.Waiting;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The download of {@code banyan get}. Resumes after interruptions, and starts again if the content has changed. Not thread-safe. */
final class ResumableDownload {
    private static final int BUFFER_BYTES = BlockChecksums.BLOCK_BYTES;
    private static final int RESTARTS_MAX = 3;
    /** If a request fails after at least this long, a slow origin has probably triggered the node's idle timeout. */
    private static final Duration NODE_IDLE_TIMEOUT_MIN = Duration.ofSeconds(2);

    private final Console console;
    private final String url;
    private final ContentTarget target;
    private final Function<String, ContentSource> fallbackToOrigin;
    private final LongFunction<Progress> openProgress;
    private final Retries retries;

    private @Nullable Progress progress;
    private String servedFrom = "UNDECIDED";
    private String version = "";
    private boolean resumed;
    private int restarts;

    /**
     * Prepares a download.
     *
     * @param url the URL without secrets; it appears in messages, and identifies the {@link PartialFile}'s content
     * @param fallbackToOrigin returns a source that reads from the origin; its argument is the reason for bypassing the node
     * @param openProgress opens the progress display for the content's size
     * @param retryAfterMax how long to keep honouring {@code Retry-After} while the download makes no progress
     */
    ResumableDownload(
            Console console,
            String url,
            ContentTarget target,
            Function<String, ContentSource> fallbackToOrigin,
            LongFunction<Progress> openProgress,
            Duration retryAfterMax) {
        this.console = console;
        this.url = url;
        this.target = target;
        this.fallbackToOrigin = fallbackToOrigin;
        this.openProgress = openProgress;
        this.retries = Retries.forClient(retryAfterMax);
    }

    /** Downloads the whole content, and returns where it came from, as in {@link ContentSource.Opened#from}. */
    String run(ContentSource initialSource) {
        ContentSource source = initialSource;
        version = target.resume(url, console::notice).orElse("");
        try {
            while (true) {
                long startNanos = System.nanoTime();
                try {
                    copy(source.open(target.bytes()));
                    if (!resumed || target.matchesDigest() || !target.canRestart()) {
                        return servedFrom;
                    }
                    // The digest does not match. The content may have changed during the interruption, so start again.
                    restart();
                } catch (ContentSource.ContentChangedException e) {
                    restart();
                } catch (NotSharedException e) {
                    source = fallbackToOrigin.apply(String.valueOf(e.getMessage()));
                } catch (ContentSource.OriginUnavailableException e) {
                    awaitRetry(e, e.answered, e.retryAfter);
                } catch (IOException e) {
                    source = recoverFromInterruption(source, e, Duration.ofNanos(System.nanoTime() - startNanos));
                }
            }
        } finally {
            closeProgress();
        }
    }

    private void copy(ContentSource.Opened opened) throws IOException {
        try (InputStream body = opened.body()) {
            resumed = target.bytes() > 0;
            if (resumed && !version.equals(opened.version())) {
                throw new ContentSource.ContentChangedException();
            }
            version = opened.version();
            servedFrom = resumed && !servedFrom.equals("UNDECIDED") ? servedFrom : opened.from();
            if (opened.isSegmented()) {
                target.keepIfInterrupted(version);
            }
            boolean hasLength = opened.bytes() != OriginContent.UNKNOWN_LENGTH;
            if (progress == null && hasLength) {
                progress = openProgress.apply(opened.bytes());
            }
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
                target.write(buffer, length);
                if (progress != null) {
                    progress.advanceTo(target.bytes());
                }
            }
            if (hasLength && target.bytes() != opened.bytes()) {
                throw new IOException(
                        "the response ended after " + target.bytes() + " of " + opened.bytes() + " bytes");
            }
        }
    }

    /** Returns the source for the next attempt, after waiting if a back-off is due. Throws if no retry is left. */
    private ContentSource recoverFromInterruption(ContentSource source, IOException failure, Duration attemptDuration) {
        if (source instanceof NodeSource node) {
            if (!node.isReachable()) {
                return fallbackToOrigin.apply("the node no longer responds");
            }
            if (attemptDuration.compareTo(NODE_IDLE_TIMEOUT_MIN) >= 0) {
                // Probably the node's idle timeout, so retry at once. These retries are finite: the node's own
                // request to the origin eventually times out, and the node then responds with that error.
                return source;
            }
        }
        awaitRetry(failure, false, Optional.empty());
        return source;
    }

    private void awaitRetry(IOException failure, boolean originAnswered, Optional<Duration> retryAfter) {
        String retryAfterText = retryAfter.map(Durations::format).orElse("");
        Duration wait = retries.delayAfterOutage(originAnswered, retryAfter, target.bytes(), System.nanoTime())
                .orElseThrow(() -> new CommandFailedException(
                        "cannot download " + url + ": " + failure.getMessage()
                                + (retryAfterText.isEmpty()
                                        ? ""
                                        : "; the origin requests a retry after " + retryAfterText
                                                + ", and the total wait would exceed --timeout"),
                        failure));
        if (!retryAfterText.isEmpty()) {
            console.notice("retrying after " + retryAfterText + ", as the origin requests");
        }
        Waiting.pause(wait);
    }

    private void restart() {
        String problem = url + " changed at the origin during the download, or cannot be resumed safely";
        if (!target.canRestart() || restarts++ == RESTARTS_MAX) {
            throw new CommandFailedException(problem + "; repeat the command");
        }
        closeProgress();
        console.notice(problem + "; starting again");
        target.restart();
    }

    private void closeProgress() {
        if (progress != null) {
            progress.close();
            progress = null;
        }
    }
}
