package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Recorder;
import dev.banyan.bench.harness.Digests;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Acts as the application on every node: reads the received files and the hook's log. Thread-safe. */
final class ReceivedFiles {
    private static final int HOOK_FIELDS = 3; // file name, digest, version label
    private static final int STEP_FIELDS = 4; // node, program, rollback flag, version label

    /** One node's hook log, and each file's change stamp at its last read. Guarded by the lock of the node's disk. */
    private record ReadState(Map<String, String> stamps, LogReader hookLog) {}

    private final Cluster cluster;
    private final Recorder recorder;
    private final LogReader deployStepLog;
    private final List<Content> watched = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> versionsByDigest = new ConcurrentHashMap<>();
    private final Map<String, ReadState> readStateByNode = new ConcurrentHashMap<>();

    ReceivedFiles(Cluster cluster, Recorder recorder) {
        this.cluster = cluster;
        this.recorder = recorder;
        deployStepLog = new LogReader(cluster.stepLog(), STEP_FIELDS);
    }

    void watch(Content content) {
        watched.add(content);
    }

    /** Maps a file's digest to its version, because the label that the hook logs might be that of a newer version. */
    void rememberDigest(Content content, int version) {
        if (!content.directory()) {
            versionsByDigest.put(Digests.of(content.file(version)), version);
        }
    }

    void unwatch(Content content) {
        watched.remove(content);
    }

    /** Records new hook runs and deploy steps, and each watched file that has changed or whose node has restarted. */
    void poll() throws IOException {
        readDeploySteps();
        for (Node node : cluster.nodesAndGuest()) {
            for (Content content : watched) {
                read(node, content, false);
            }
        }
    }

    /** Records the content of a file or directory on all nodes, whether or not it has changed. */
    void read(Content content) throws IOException {
        readDeploySteps();
        for (Node node : cluster.nodesAndGuest()) {
            read(node, content, true);
        }
    }

    /** Deletes a received file durably, as an application does after processing it. */
    void consume(Node node, Content content) throws IOException {
        node.disk().whileMounted(() -> {
            long start = recorder.now();
            if (Files.deleteIfExists(node.receiveDirectory().resolve(content.name()))) {
                try (FileChannel directory = FileChannel.open(node.receiveDirectory())) {
                    directory.force(true);
                }
                recorder.add(start, node.name(), new Observation.Consumed(content.name()));
            }
            return content;
        });
    }

    private void read(Node node, Content content, boolean evenIfUnchanged) throws IOException {
        node.disk().whileMounted(() -> {
            ReadState state = readStateByNode.computeIfAbsent(
                    node.name(), _ -> new ReadState(new HashMap<>(), new LogReader(node.hookLog(), HOOK_FIELDS)));
            readHookLog(node, state);
            Path path = node.receiveDirectory().resolve(content.name());
            long start = recorder.now();
            String stamp = changeStamp(node, path);
            String stampAtLastRead = evenIfUnchanged ? "" : state.stamps.getOrDefault(content.name(), "");
            while (!stamp.equals(stampAtLastRead)) {
                stampAtLastRead = stamp;
                Copy copy = content.read(path);
                stamp = changeStamp(node, path);
                // If the copy was replaced during the read, its defects may be spurious, so read it again.
                if (copy.intact() || stamp.equals(stampAtLastRead)) {
                    recorder.add(start, node.name(), new Observation.Read(content.name(), copy));
                    state.stamps.put(content.name(), stampAtLastRead);
                }
            }
            return state;
        });
    }

    private static String changeStamp(Node node, Path path) throws IOException {
        try {
            return node.pid() + " " + Files.readAttributes(path, "unix:ino,size,ctime", LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            return "absent";
        }
    }

    private void readHookLog(Node node, ReadState state) throws IOException {
        state.hookLog
                .readNewLines()
                .forEach(fields -> recorder.add(
                        node.name(),
                        new Observation.HookRan(
                                fields[0],
                                fields[1],
                                versionsByDigest.getOrDefault(
                                        Digests.PREFIX + fields[1], Content.versionOf(fields[2])))));
    }

    private synchronized void readDeploySteps() throws IOException {
        for (String[] fields : deployStepLog.readNewLines()) {
            if (fields[3].startsWith(Deployer.NAME + " ")) {
                int version = Content.versionOf(fields[3]);
                recorder.add(
                        fields[0],
                        fields[1].equals("hook")
                                ? new Observation.Switched(version, Boolean.parseBoolean(fields[2]))
                                : new Observation.Passed(version));
            }
        }
    }
}
