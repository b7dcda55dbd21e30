package dev.banyan.overlay.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Two network namespaces joined by a virtual cable. The inner one drops every inbound connection, also from its own addresses. Needs root,
 * {@code ip} and {@code iptables}.
 */
final class FirewalledNetwork implements AutoCloseable {
    static final String OUTER_HOST = "10.214.0.1";

    private final String outer = "banyan-test-" + ProcessHandle.current().pid() + "-outer";
    private final String inner = "banyan-test-" + ProcessHandle.current().pid() + "-inner";

    /** Creates the namespaces, and returns whether this machine allows that. {@link #close} removes them in either case. */
    boolean create() {
        return List.of(
                        "ip netns add " + outer,
                        "ip netns add " + inner,
                        "ip link add eth0 netns " + outer + " type veth peer name eth0 netns " + inner,
                        "ip -n " + outer + " address add " + OUTER_HOST + "/24 dev eth0",
                        "ip -n " + inner + " address add 10.214.0.2/24 dev eth0",
                        "ip -n " + outer + " link set lo up",
                        "ip -n " + inner + " link set lo up",
                        "ip -n " + outer + " link set eth0 up",
                        "ip -n " + inner + " link set eth0 up",
                        "ip netns exec " + inner + " iptables -A INPUT -p tcp --syn -j DROP")
                .stream()
                .allMatch(FirewalledNetwork::succeeds);
    }

    /** The prefix of a command that runs where connections are accepted. */
    List<String> outside() {
        return List.of("ip", "netns", "exec", outer);
    }

    /** The prefix of a command that runs behind the firewall. */
    List<String> inside() {
        return List.of("ip", "netns", "exec", inner);
    }

    private static boolean succeeds(String command) {
        try {
            Process process = new ProcessBuilder(command.split(" "))
                    .redirectErrorStream(true)
                    .start();
            System.out.print(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return process.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        succeeds("ip netns delete " + inner);
        succeeds("ip netns delete " + outer);
    }
}
