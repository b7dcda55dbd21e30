package dev.banyan.bench.fleet;

import dev.banyan.bench.live.BenchException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the ports that nodes keep across restarts. They lie outside the ephemeral range, where an outgoing connection
 * could take the port of a node that is down.
 */
final class Ports {
    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    /** The default of Linux, and of every new network namespace. It includes the range of macOS. */
    private static final int DEFAULT_EPHEMERAL_FIRST = 32_768;

    /** Well-known services, including Banyan's example configurations, use lower ports. */
    private static final int FIRST = 10_000;

    private Ports() {}

    /**
     * Returns ports that are free now.
     *
     * @throws BenchException if there are not enough
     */
    static List<Integer> free(int count) {
        int range = Math.max(0, Math.min(DEFAULT_EPHEMERAL_FIRST, ephemeralFirst()) - FIRST);
        // A random start makes it unlikely that concurrent runs choose the same ports.
        int start = ThreadLocalRandom.current().nextInt(Math.max(1, range));
        List<Integer> ports = IntStream.range(0, range)
                .map(i -> FIRST + (start + i) % range)
                .filter(Ports::isFree)
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new BenchException("the fleet needs " + count + " free ports between " + FIRST
                    + " and the ephemeral range, but there are only " + ports.size()
                    + "; raise the start of net.ipv4.ip_local_port_range, or use fewer --nodes");
        }
        return ports;
    }

    private static int ephemeralFirst() {
        try (Stream<String> lines = Files.lines(EPHEMERAL_RANGE)) {
            return lines.findFirst()
                    .map(line -> Integer.parseInt(line.strip().split("\\s", 2)[0]))
                    .orElse(DEFAULT_EPHEMERAL_FIRST);
        } catch (IOException e) {
            return DEFAULT_EPHEMERAL_FIRST; // not Linux
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
