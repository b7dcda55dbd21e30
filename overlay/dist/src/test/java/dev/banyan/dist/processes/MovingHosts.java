package dev.banyan.dist.processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Host names whose loopback addresses change like those of pods. Processes resolve them through a hosts file. */
final class MovingHosts implements AutoCloseable {
    /** Linux queues one connection more than the backlog, and drops further attempts without a response. */
    private static final int QUEUED = 2;

    private final Path file;
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<AutoCloseable> blackHoles = new ArrayList<>();
    private int assignedCount;

    MovingHosts(Path file) {
        this.file = file;
    }

    /** The command prefix that makes a JVM use these names. */
    List<String> runner() {
        return List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + file);
    }

    /** Returns a new address for the name, which resolves after {@link #publish}. These ports of its former address become black holes. */
    String move(String name, List<Integer> ports) throws IOException {
        String next = "127.0.23." + ++assignedCount;
        String former = addresses.put(name, next);
        if (former != null) {
            for (int port : ports) {
                ServerSocket hole = new ServerSocket(port, 1, InetAddress.getByName(former));
                blackHoles.add(hole);
                for (int i = 0; i < QUEUED; i++) {
                    SocketChannel filler = SocketChannel.open();
                    blackHoles.add(filler);
                    filler.configureBlocking(false);
                    filler.connect(hole.getLocalSocketAddress());
                }
            }
        }
        return next;
    }

    /** Makes all names resolve to their current addresses, except those that are to be unknown. */
    void publish(String... unknown) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        addresses.forEach((name, address) -> {
            if (!List.of(unknown).contains(name)) {
                lines.add(address + " " + name);
            }
        });
        Files.move(Files.write(Path.of(file + ".new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable socket : blackHoles) {
            socket.close();
        }
    }
}
