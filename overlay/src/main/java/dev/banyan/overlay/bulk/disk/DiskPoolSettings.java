package dev.banyan.overlay.bulk.disk;

import dev.banyan.tree.config.Section;

/**
 * Settings of the thread pool that does the disk work of file transfers, {@code banyan.bulk.disk}.
 *
 * @param threads the number of threads that read, write and hash, unless {@code shared} is set; 1..64
 * @param shared whether to use the JVM-wide threads, one per processor, instead of threads of this node; the node may
 *     then have at most {@code threads + queueTasks} tasks queued or running
 * @param queueTasks maximum number of queued tasks, most of which handle one chunk
 */
public record DiskPoolSettings(int threads, boolean shared, int queueTasks) {
    private static final int QUEUE_TASKS = 256;

    /** Reads the section {@code banyan.bulk.disk}. */
    public static DiskPoolSettings from(Section section, boolean shared) {
        return new DiskPoolSettings(section.intBetween(1, 64, "threads"), shared, QUEUE_TASKS);
    }
}
