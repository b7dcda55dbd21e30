package dev.banyan.bench.live.repair;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The TCP connections of this process, as Linux lists them in {@code /proc}. */
final class Connections {
    private static final Path DESCRIPTOR_DIRECTORY = Path.of("/proc/self/fd");
    private static final List<Path> TCP_TABLES = List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));
    private static final String ESTABLISHED = "01";
    private static final int STATE_COLUMN = 3;
    private static final int INODE_COLUMN = 9;

    private Connections() {}

    /** Shuts down all established connections. Listening sockets are not affected. */
    static void cutAll() throws IOException {
        if (!Files.isDirectory(DESCRIPTOR_DIRECTORY) || !Epoll.isAvailable()) {
            throw new IOException("connections can be cut only on Linux; choose another --fault");
        }
        Set<String> established = establishedSockets();

        try (Stream<Path> files = Files.list(DESCRIPTOR_DIRECTORY)) {
            for (Path file : files.toList()) {
                if (established.contains(linkTarget(file))) {
                    new Socket(Integer.parseInt(file.getFileName().toString())).shutdown(true, true);
                }
            }
        }
    }

    /** Returns the established sockets, each as {@code socket:[INODE]}, like the links in {@code /proc/self/fd}. */
    private static Set<String> establishedSockets() throws IOException {
        Set<String> found = new HashSet<>();
        for (Path table : TCP_TABLES) {
            if (Files.isReadable(table)) {
                Files.readAllLines(table).stream()
                        .map(line -> line.strip().split("\\s+"))
                        .filter(columns -> columns.length > INODE_COLUMN && columns[STATE_COLUMN].equals(ESTABLISHED))
                        .forEach(columns -> found.add("socket:[" + columns[INODE_COLUMN] + "]"));
            }
        }
        return found;
    }

    private static String linkTarget(Path file) {
        try {
            return Files.readSymbolicLink(file).toString();
        } catch (IOException e) {
            return ""; // closed meanwhile
        }
    }
}
