package dev.banyan.overlay.engine.bulk.disk;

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

    /** Leaves two threads for hashing while a third is blocked in a write and a fourth in a sync. */
    private static final int AUTOMATIC_THREADS_MIN = 4;

    private static final int AUTOMATIC_THREADS_MAX = 16;

    public static DiskPoolSettings from(Section section, boolean shared) {
        int threads = section.intBetween(0, 64, "threads");
        int processors = Runtime.getRuntime().availableProcessors();
        int automatic = Math.clamp(processors, AUTOMATIC_THREADS_MIN, AUTOMATIC_THREADS_MAX);
        return new DiskPoolSettings(threads > 0 ? threads : automatic, shared, QUEUE_TASKS);
    }
}
