package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.StoredFiles;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Observation.Resource;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.live.node.JvmTools;
import java.io.File;
import java.io.IOException;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Records the memory, thread, file descriptor and disk usage of the nodes that are never restarted. */
final class UsageSampler extends Workload {
    /** Direct memory is the larger of these, because only some JDKs count the node's buffers in the JVM's pool. */
    private static final List<String> DIRECT_MEMORY_METRICS =
            List.of("banyan_buffer_memory_bytes", "jvm_buffer_pool_used_bytes{pool=\"direct\"");

    private final List<Node> nodes;
    private final JvmTools tools = new JvmTools();

    UsageSampler(WorkloadContext context, List<Node> nodes) {
        super(context, Duration.ofMinutes(1));
        this.nodes = nodes;
    }

    @Override
    void step() throws IOException {
        for (Node node : nodes) {
            // Skip a node whose process is locked, because it may be paused and then cannot report its heap.
            if (node.processLock().tryLock()) {
                try {
                    Optional<Long> pid = node.pid();
                    if (pid.isPresent()) {
                        sample(node, pid.get());
                    }
                } finally {
                    node.processLock().unlock();
                }
            }
        }
    }

    private void sample(Node node, long pid) throws IOException {
        long start = context.recorder().now();
        Map<Resource, Long> amounts = new EnumMap<>(Resource.class);
        liveHeapBytes(pid).ifPresent(bytes -> amounts.put(Resource.HEAP_BYTES, bytes));
        node.get("/metrics")
                .output()
                .lines()
                .filter(line -> DIRECT_MEMORY_METRICS.stream().anyMatch(line::startsWith))
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .forEach(bytes -> amounts.merge(Resource.DIRECT_BYTES, bytes, Math::max));
        countProcEntries(pid, "task").ifPresent(count -> amounts.put(Resource.THREADS, count));
        countProcEntries(pid, "fd").ifPresent(count -> amounts.put(Resource.DESCRIPTORS, count));
        Map<Object, Long> sizesByFileKey = StoredFiles.listRecursively(node.directory()).values().stream()
                .collect(Collectors.toMap(BasicFileAttributes::fileKey, BasicFileAttributes::size, Math::max));
        amounts.put(
                Resource.DISK_BYTES,
                sizesByFileKey.values().stream().mapToLong(Long::longValue).sum());
        context.recorder().add(start, node.name(), new Observation.Usage(amounts));
    }

    private Optional<Long> liveHeapBytes(long pid) {
        try {
            return tools.liveHeapBytes(pid);
        } catch (BenchException e) {
            return Optional.empty(); // the node has exited, which the checker reports separately
        }
    }

    private static Optional<Long> countProcEntries(long pid, String directory) {
        return Optional.ofNullable(new File("/proc/" + pid + "/" + directory).list())
                .map(names -> (long) names.length);
    }
}
