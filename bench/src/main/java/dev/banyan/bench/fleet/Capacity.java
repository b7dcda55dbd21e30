package dev.banyan.bench.fleet;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.ProcessUsage;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * An amount of memory, disk space and open files: either what a machine has available, or what a fleet run needs.
 *
 * @param openFiles the number of file descriptors per process
 */
record Capacity(long memoryBytes, long diskBytes, long openFiles) {
    private static final long MIB = 1 << 20;
    /** The memory of a JVM without nodes: classes, compiled code and stacks. */
    private static final long JVM_BYTES = 200 * MIB;

    private static final long NODE_BASE_BYTES = 4 * MIB;
    /** The default of {@code banyan.bulk.hot-bytes}: the maximum number of bytes of a file that a node caches. */
    private static final long CACHE_BYTES = 32 * MIB;

    private static final long DISK_MARGIN_BYTES = 256 * MIB;
    private static final int JVM_DESCRIPTORS = 300;
    /** File descriptors per node: its tree, bulk and mail links during a transfer, and its files. */
    private static final int NODE_DESCRIPTORS = 60;
    /** The sockets that a core node needs for each other core node: four of Pekko's remoting, and a mail link. */
    private static final int CORE_PEER_DESCRIPTORS = 5;
    /** File descriptors per child JVM in the benchmark's own process: the child's pipes, and a connection to it. */
    private static final int CHILD_DESCRIPTORS = 4;

    /** Estimates what a run needs. */
    static Capacity neededBy(FleetOptions options, Layout layout) {
        FleetOptions.Nodes nodes = options.nodes();
        long sentFileCount = Stream.of(Phase.FILE, Phase.KILL, Phase.CORE)
                .filter(options.phases()::contains)
                .count();
        long nodesInLargestJvm =
                layout.jvms().stream().mapToInt(jvm -> jvm.nodes().size()).max().orElseThrow();
        long descriptorsPerNode =
                NODE_DESCRIPTORS + (nodes.edges() ? 0L : (long) CORE_PEER_DESCRIPTORS * nodes.count());
        return new Capacity(
                layout.jvms().size() * JVM_BYTES
                        + nodes.count() * nodeBytes(sentFileCount == 0 ? 0 : options.fileBytes()),
                sentFileCount * nodes.count() * options.fileBytes() + DISK_MARGIN_BYTES,
                JVM_DESCRIPTORS
                        + Math.max(
                                nodesInLargestJvm * descriptorsPerNode,
                                (long) CHILD_DESCRIPTORS * layout.jvms().size()));
    }

    private static long nodeBytes(long fileBytes) {
        return NODE_BASE_BYTES + Math.min(fileBytes, CACHE_BYTES);
    }

    /** Returns the options of a JVM whose heap is sized for several nodes. The maximum heap size also limits direct memory. */
    static Jvm sharedJvmOptions(int nodes, long fileBytes) {
        // Start with a large heap: each enlargement takes a full collection, which pauses all nodes of the JVM.
        long initialBytes = 32 * MIB + nodes * NODE_BASE_BYTES / 2;
        long maxBytes = 2 * (JVM_BYTES + nodes * nodeBytes(fileBytes));
        return Jvm.tuned("-Xms" + initialBytes / MIB + "m", "-Xmx" + maxBytes / MIB + "m");
    }

    /**
     * Returns the available memory, the free disk space in a directory, and this process's limit on open files.
     *
     * @throws BenchException if the directory cannot be used
     */
    static Capacity available(Path directory) {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        try {
            return new Capacity(
                    Math.min(system.getTotalMemorySize(), availableMemoryBytes()),
                    Files.getFileStore(directory).getUsableSpace(),
                    system instanceof UnixOperatingSystemMXBean unix
                            ? unix.getMaxFileDescriptorCount()
                            : Long.MAX_VALUE);
        } catch (IOException e) {
            throw new BenchException(
                    "cannot use the directory " + directory + " (" + e + "); specify another with --dir", e);
        }
    }

    private static long availableMemoryBytes() {
        // On systems other than Linux, only the total memory is known.
        return ProcessUsage.procField(Path.of("/proc/meminfo"), "MemAvailable:")
                .map(kibibytes -> 1024 * kibibytes)
                .orElse(Long.MAX_VALUE);
    }

    /** @throws BenchException if these needs exceed what is available */
    void requireWithin(Capacity available) {
        if (memoryBytes > available.memoryBytes) {
            throw new BenchException("the fleet needs about " + Format.bytes(memoryBytes) + " of memory, but only "
                    + Format.bytes(available.memoryBytes)
                    + " is available; use fewer --nodes, more --nodes-per-jvm or a smaller --size");
        }
        if (diskBytes > available.diskBytes) {
            throw new BenchException("the fleet needs " + Format.bytes(diskBytes) + " of disk space, but only "
                    + Format.bytes(available.diskBytes)
                    + " is free; use another --dir, fewer --nodes or a smaller --size");
        }
        if (openFiles > available.openFiles) {
            throw new BenchException("a JVM of the fleet needs about " + openFiles + " open files, but the limit is "
                    + available.openFiles + "; raise it with 'ulimit -n', or use fewer --nodes-per-jvm");
        }
    }
}
