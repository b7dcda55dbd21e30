package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.files.release.core.ClockMark;
import dev.banyan.overlay.files.release.core.ReleaseClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one high-water mark ({@link ClockMark}) for the hybrid logical clocks of all of a node's groups, so that a
 * send after a restart is ordered after all sends that the node knew before. I/O errors are only logged, and void that
 * guarantee. Thread-safe.
 */
public final class StoredClock {
    private static final Logger LOG = LoggerFactory.getLogger(StoredClock.class);
    private static final String FILE_NAME = "clock";
    private static final int FORMAT = 1;

    /** The components are JSON fields on disk. */
    record Content(int format, long millis, long wallMillis) {}

    private final Optional<Path> directory;
    private final Executor disk;
    private final InstantSource wallClock;
    private final long resumeMillis;
    private final AtomicLong highestMillis = new AtomicLong();
    private final WarningBackoff warnings = new WarningBackoff();
    private volatile ClockMark storedMark;

    /**
     * Reads the mark. Blocking.
     *
     * @param directory created when needed; if none is given, nothing is stored
     * @param disk runs the writes of {@link #raiseInBackground}; may silently drop a task
     */
    public StoredClock(Optional<Path> directory, Executor disk, InstantSource wallClock) {
        this.directory = directory;
        this.disk = disk;
        this.wallClock = wallClock;
        this.storedMark = directory
                .map(markDirectory -> read(markDirectory.resolve(FILE_NAME), wallClock.millis()))
                .orElse(ClockMark.NONE);
        this.resumeMillis = storedMark.resumeMillis(wallClock.millis());
    }

    private static ClockMark read(Path file, long wallMillis) {
        if (!Files.exists(file)) {
            return ClockMark.NONE;
        }
        try {
            Content content = JsonFile.read(file, Content.class, FORMAT);
            if (!ReleaseClock.isPlausible(content.millis(), wallMillis)) {
                throw new IOException("the reading " + content.millis() + " is out of range");
            }
            return new ClockMark(content.millis(), content.wallMillis());
        } catch (IOException e) {
            LOG.warn("ignoring the unreadable clock reading in {}: {}", file, e.toString());
            return ClockMark.NONE;
        }
    }

    /** The reading at which the clocks of this node start; 0 if none was stored. */
    public long resumeMillis() {
        return resumeMillis;
    }

    /** Makes the clock resume at or above this reading, if plausible, after a restart. Blocks if a write is needed. */
    public void raise(long millis) {
        if (observeAndCheckWriteDue(millis)) {
            write(millis);
        }
    }

    /** As {@link #raise}, but writes in the background, and ignores a reading that is not the highest so far. */
    public void raiseInBackground(long millis) {
        if (millis > highestMillis.get() && observeAndCheckWriteDue(millis)) {
            disk.execute(() -> write(millis));
        }
    }

    private boolean observeAndCheckWriteDue(long millis) {
        long now = wallClock.millis();
        if (directory.isEmpty() || !ReleaseClock.isPlausible(millis, now)) {
            return false;
        }
        highestMillis.accumulateAndGet(millis, Math::max);
        return !storedMark.covers(millis, now);
    }

    private synchronized void write(long millis) {
        long now = wallClock.millis();
        if (storedMark.covers(millis, now)) {
            return;
        }
        Path markDirectory = directory.orElseThrow();
        ClockMark mark = ClockMark.of(Math.max(highestMillis.get(), resumeMillis), now);
        try {
            AtomicFile.at(markDirectory).createDirectories();
            JsonFile.write(markDirectory.resolve(FILE_NAME), new Content(FORMAT, mark.millis(), mark.wallMillis()));
            storedMark = mark;
        } catch (IOException e) {
            if (warnings.shouldLog(System.nanoTime())) {
                LOG.warn(
                        "cannot record the clock reading in {}, so a send after a restart may lose to an earlier one: {}",
                        markDirectory,
                        e.toString());
            }
        }
    }
}
