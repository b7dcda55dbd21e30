package dev.banyan.server.admin.routes;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.banyan.overlay.status.BuildVersion;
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

/** What Prometheus users expect of every JVM, with the names that the Java client of Prometheus gives it, so that common dashboards fit. */
final class ProcessMetrics {
    private static final double MILLIS = 1e3;

    private ProcessMetrics() {}

    static void addTo(MetricFamilies all) {
        all.info("banyan_build", "The version of Banyan that runs here.", Labels.of("version", BuildVersion.get()));
        all.info(
                "jvm_runtime",
                "The JVM that runs the node.",
                Labels.of(
                        "runtime", System.getProperty("java.runtime.name", "unknown"),
                        "vendor", System.getProperty("java.vm.vendor", "unknown"),
                        "version", System.getProperty("java.runtime.version", "unknown")));
        all.gauge(
                "process_start_time_seconds",
                "When the process started, in seconds since the Unix epoch.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS);
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> all.counter(
                        "process_cpu_seconds",
                        "Processor time that the process has used, of all its threads.",
                        time.toMillis() / MILLIS));
        addFiles(all);
        addMemory(all);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        all.gauge("jvm_threads_current", "Threads of the JVM that are alive.", threads.getThreadCount());
        all.gauge("jvm_threads_daemon", "Daemon threads of the JVM that are alive.", threads.getDaemonThreadCount());
        addCollections(all);
    }

    private static void addMemory(MetricFamilies all) {
        all.gauges(
                "jvm_memory_used_bytes",
                "Memory that the JVM uses, in and outside the heap.",
                "area",
                memory(MemoryUsage::getUsed));
        all.gauges(
                "jvm_memory_committed_bytes",
                "Memory that the JVM has reserved from the operating system.",
                "area",
                memory(MemoryUsage::getCommitted));
        all.gauges(
                "jvm_memory_max_bytes",
                "Most memory that the JVM may use; -1 where it has no bound.",
                "area",
                memory(MemoryUsage::getMax));
        Map<String, Long> pools = new TreeMap<>();
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)
                .forEach(pool -> pools.put(pool.getName(), pool.getMemoryUsed()));
        all.gauges("jvm_buffer_pool_used_bytes", "Memory of buffers outside the heap of the JVM.", "pool", pools);
        addPools(all);
    }

    /** What is left after a collection of garbage tells whether the heap is full; what is used before it does not. */
    private static void addPools(MetricFamilies all) {
        Map<String, Long> kept = new TreeMap<>();
        Map<String, Long> most = new TreeMap<>();
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            most.put(pool.getName(), pool.getUsage().getMax());
            MemoryUsage collected = pool.getCollectionUsage();
            if (collected != null) {
                kept.put(pool.getName(), collected.getUsed());
            }
        }
        all.gauges(
                "jvm_memory_pool_collection_used_bytes",
                "Memory of a pool of the JVM that was still used after its last garbage collection.",
                "pool",
                kept);
        all.gauges(
                "jvm_memory_pool_max_bytes",
                "Most memory that a pool of the JVM may use; -1 where it has no bound.",
                "pool",
                most);
    }

    private static void addFiles(MetricFamilies all) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            all.gauge(
                    "process_open_fds",
                    "Files and sockets that the process has open.",
                    system.getOpenFileDescriptorCount());
            all.gauge(
                    "process_max_fds",
                    "Most files and sockets that the process may have open.",
                    system.getMaxFileDescriptorCount());
        }
    }

    private static Map<String, Long> memory(ToLongFunction<MemoryUsage> figure) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        return new TreeMap<>(Map.of(
                "heap", figure.applyAsLong(memory.getHeapMemoryUsage()),
                "nonheap", figure.applyAsLong(memory.getNonHeapMemoryUsage())));
    }

    private static void addCollections(MetricFamilies all) {
        Map<Labels, Double> counts = new LinkedHashMap<>();
        Map<Labels, Double> seconds = new LinkedHashMap<>();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            Labels labels = Labels.of("gc", collector.getName());
            counts.put(labels, (double) Math.max(0, collector.getCollectionCount()));
            seconds.put(labels, Math.max(0, collector.getCollectionTime()) / MILLIS);
        }
        all.summaries("jvm_gc_collection_seconds", "Time that garbage collections of the JVM took.", counts, seconds);
    }
}
