package dev.banyan.bench.live.overload;

import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Samples the memory use of this process until it exits. */
final class MemoryWatch {
    private static final long INTERVAL_MILLIS = 20;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("memory-watch").daemon().factory());
    private final List<MemoryPoolMXBean> heapPools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private final List<BufferPoolMXBean> directPools = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
    private long heapMax;
    private long liveHeapMax;
    private long directMax;

    /**
     * The highest sampled values.
     *
     * @param heapBytes including garbage
     * @param liveHeapBytes the heap in use after a collection
     * @param directBytes the JDK's direct and memory-mapped buffers, and Netty's direct memory
     */
    record Peak(long heapBytes, long liveHeapBytes, long directBytes) {}

    @SuppressWarnings("FutureReturnValueIgnored") // the periodic task ends with the process
    MemoryWatch() {
        timer.scheduleWithFixedDelay(this::sample, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void sample() {
        heapMax = Math.max(
                heapMax,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        liveHeapMax = Math.max(
                liveHeapMax,
                heapPools.stream().mapToLong(MemoryWatch::usedAfterGc).sum());
        long jdkDirectBytes =
                directPools.stream().mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        directMax = Math.max(directMax, jdkDirectBytes + Math.max(0, PlatformDependent.usedDirectMemory()));
    }

    private static long usedAfterGc(MemoryPoolMXBean pool) {
        MemoryUsage usage = pool.getCollectionUsage();
        return usage == null ? 0 : usage.getUsed();
    }

    /** Returns the peaks since the previous call, and resets them. */
    synchronized Peak takePeak() {
        sample();
        Peak peak = new Peak(heapMax, liveHeapMax, directMax);
        heapMax = 0;
        liveHeapMax = 0;
        directMax = 0;
        return peak;
    }
}
