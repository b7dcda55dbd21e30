package dev.banyan.server.admin.routes;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.banyan.overlay.group.status.BuildVersion;
import io.prometheus.metrics.model.snapshots.Labels;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** JVM and process metrics, under the names of the Prometheus Java client so that common dashboards work. */
final class ProcessMetrics {
    private static final double MILLIS = 1e3;

    private ProcessMetrics() {}

    static void addTo(MetricFamilies all) {
        all.info("banyan_build", "Version of Banyan.", Labels.of("version", BuildVersion.get()));
        all.info(
                "jvm_runtime",
                "Name, vendor and version of the JVM.",
                Labels.of(
                        "runtime", System.getProperty("java.runtime.name", "unknown"),
                        "vendor", System.getProperty("java.vm.vendor", "unknown"),
                        "version", System.getProperty("java.runtime.version", "unknown")));
        all.gauge(
                "process_start_time_seconds",
                "Start time of the process, in seconds since the Unix epoch.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS);
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> all.counter(
                        "process_cpu_seconds",
                        "CPU time used by all threads of the process.",
                        time.toMillis() / MILLIS));
        addFiles(all);
        addMemory(all);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        all.gauge("jvm_threads_current", "Live threads.", threads.getThreadCount());
        all.gauge("jvm_threads_daemon", "Live daemon threads.", threads.getDaemonThreadCount());
        addCollections(all);
    }

    private static void addMemory(MetricFamilies all) {
        all.gauges(
                "jvm_memory_used_bytes",
                "Used memory, by area: heap or nonheap.",
                "area",
                memory(MemoryUsage::getUsed));
        all.gauges(
                "jvm_memory_committed_bytes",
                "Memory committed by the operating system, by area.",
                "area",
                memory(MemoryUsage::getCommitted));
        all.gauges(
                "jvm_memory_max_bytes",
                "Maximum memory, by area; -1 if there is no limit.",
                "area",
                memory(MemoryUsage::getMax));
        Map<String, Long> pools = new TreeMap<>();
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)
                .forEach(pool -> pools.put(pool.getName(), pool.getMemoryUsed()));
        all.gauges("jvm_buffer_pool_used_bytes", "Memory used by a pool of direct or mapped buffers.", "pool", pools);
        addPools(all);
    }

    /** Only the usage after a collection shows whether the heap is full. */
    private static void addPools(MetricFamilies all) {
        Map<String, Long> afterCollection = new TreeMap<>();
        Map<String, Long> max = new TreeMap<>();
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            max.put(pool.getName(), pool.getUsage().getMax());
            MemoryUsage collected = pool.getCollectionUsage();
            if (collected != null) {
                afterCollection.put(pool.getName(), collected.getUsed());
            }
        }
        all.gauges(
                "jvm_memory_pool_collection_used_bytes",
                "Used memory of a pool after its last garbage collection.",
                "pool",
                afterCollection);
        all.gauges("jvm_memory_pool_max_bytes", "Maximum size of a memory pool; -1 if there is no limit.", "pool", max);
    }

    private static void addFiles(MetricFamilies all) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            all.gauge("process_open_fds", "Open file descriptors, including sockets.", (double)
                    system.getOpenFileDescriptorCount());
            all.gauge("process_max_fds", "Maximum number of open file descriptors.", (double)
                    system.getMaxFileDescriptorCount());
        }
    }

    private static Map<String, Long> memory(ToLongFunction<MemoryUsage> quantity) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        return new TreeMap<>(Map.of(
                "heap", quantity.applyAsLong(memory.getHeapMemoryUsage()),
                "nonheap", quantity.applyAsLong(memory.getNonHeapMemoryUsage())));
    }

    private static void addCollections(MetricFamilies all) {
        Map<Labels, Double> counts = new LinkedHashMap<>();
        Map<Labels, Double> seconds = new LinkedHashMap<>();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            Labels labels = Labels.of("gc", collector.getName());
            counts.put(labels, (double) Math.max(0, collector.getCollectionCount()));
            seconds.put(labels, Math.max(0, collector.getCollectionTime()) / MILLIS);
        }
        all.summaries(
                "jvm_gc_collection_seconds",
                "Number and total duration of garbage collections, by collector.",
                counts,
                seconds);
    }
}
