package dev.banyan.overlay.group;

import dev.banyan.overlay.bulk.GrowingCopy;
import dev.banyan.overlay.bulk.store.StoreException;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.origin.OriginContent;
import dev.banyan.overlay.origin.OriginException;
import dev.banyan.overlay.origin.Origins;
import dev.banyan.overlay.origin.Retries;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings content from its server into a copy that others take meanwhile. Where the server breaks off it goes on with the rest. Runs on a
 * thread of its own.
 */
final class Download {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);

    /** How often the group hears that the fetch goes on. */
    private static final Duration TELL_EVERY = Duration.ofMillis(200);
    /** How long after the last byte it does. */
    private static final Duration TELL_AFTER = Duration.ofMillis(500);

    private static final int PART_BYTES = 64 * 1024;

    private final TransferId id;
    private final OriginContent content;
    private final Origins origins;
    private final Retries retries;
    private final Runnable goesOn;
    private final Failure failed;

    /** Hears why the content cannot be had. */
    @FunctionalInterface
    interface Failure {
        /** @param isWrong whether the server gives something else than was asked for, and so will the next time */
        void told(String reason, boolean isWrong);
    }

    private volatile boolean abandoned;
    private volatile boolean over;
    /** When something came last, or the server was first asked. */
    private volatile long heardNanos;
    /**
     * Whether nothing has come yet, and the server has not failed either. Once it has, another member may have more luck: only bytes count from
     * then on.
     */
    private volatile boolean awaitsFirst = true;

    /**
     * @param id of the transfer that brings the content to others
     * @param retries of the content at this node
     * @param goesOn called as long as something comes, or the first answer is waited for
     * @param failed called with the reason if the content cannot be had; not after {@link #abandon}
     */
    Download(TransferId id, OriginContent content, Origins origins, Retries retries, Runnable goesOn, Failure failed) {
        this.id = id;
        this.content = content;
        this.origins = origins;
        this.retries = retries;
        this.goesOn = goesOn;
        this.failed = failed;
    }

    TransferId id() {
        return id;
    }

    /** Fills the copy; returns at once. */
    void begin(GrowingCopy copy) {
        heardNanos = System.nanoTime();
        watch();
        origins.blocking().execute(() -> run(copy));
    }

    /** Another member fetches it by now, or nobody wants it any more. */
    void abandon() {
        abandoned = true;
    }

    private void run(GrowingCopy copy) {
        try {
            fill(copy);
        } catch (StoreException e) {
            fail(copy, String.valueOf(e.getMessage()), e.kind() == StoreException.Kind.SOURCE_CHANGED);
        } catch (IOException e) {
            fail(copy, String.valueOf(e.getMessage()), false);
        } catch (RuntimeException e) {
            LOG.error(
                    "{} cannot be fetched because of an error in this program",
                    content.request().name(),
                    e);
            fail(copy, "internal error: " + e, false);
        } finally {
            over = true;
        }
    }

    private void fail(GrowingCopy copy, String reason, boolean isWrong) {
        if (!abandoned) {
            // First, since the transfer ends with its copy, and this fetch would count as another member's by then.
            failed.told(reason, isWrong);
            copy.fail(reason);
        }
    }

    private void fill(GrowingCopy copy) throws IOException {
        long position = copy.resume();
        while (!copy.isWhole() && !abandoned) {
            try {
                position = fill(copy, position);
                if (position < content.bytes()) {
                    throw new OriginBrokeOff(position, content.bytes());
                }
            } catch (StoreException e) {
                throw e;
            } catch (IOException e) {
                awaitsFirst = false;
                position = copy.position();
                boolean isPassing = !(e instanceof OriginException known) || known.isPassing();
                Optional<Duration> wait = isPassing ? retries.failed(position, System.nanoTime()) : Optional.empty();
                if (abandoned || wait.isEmpty()) {
                    throw e;
                }
                LOG.info(
                        "{}: {}; the server is asked again from byte {} on",
                        content.request().name(),
                        e.getMessage(),
                        position);
                pause(wait.get());
            }
        }
    }

    private static final class OriginBrokeOff extends IOException {
        private static final long serialVersionUID = 1;

        OriginBrokeOff(long position, long bytes) {
            super("the server broke off after " + position + " of " + bytes + " bytes");
        }
    }

    private long fill(GrowingCopy copy, long from) throws IOException {
        try (InputStream open = from == 0 && content.representation().identity().isEmpty()
                ? origins.origin().get(content.request()).body().orElseThrow()
                : origins.origin().open(content, from)) {
            byte[] part = new byte[PART_BYTES];
            for (int length = open.read(part); length >= 0 && !abandoned; length = open.read(part)) {
                heardNanos = System.nanoTime();
                awaitsFirst = false;
                copy.append(part, length);
            }
        }
        return copy.position();
    }

    private static void pause(Duration time) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Tells the group that the fetch goes on. A server that is silent for longer loses it to another member. */
    private void watch() {
        if (over || abandoned) {
            return;
        }
        long silentNanos = System.nanoTime() - heardNanos;
        if (awaitsFirst || silentNanos < TELL_AFTER.toNanos()) {
            goesOn.run();
        }
        CompletableFuture.delayedExecutor(TELL_EVERY.toMillis(), TimeUnit.MILLISECONDS, origins.blocking())
                .execute(this::watch);
    }
}
