package dev.banyan.bench.harness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Hosts on one virtual switch. Each host is a network namespace whose link can have a rate limit in both directions ({@code tc tbf})
 * and a delay ({@code tc netem}). The namespaces are removed by {@link #close}, when this JVM exits, or else by the next run.
 */
public final class HostNetwork implements BenchHosts, AutoCloseable {
    private static final String PREFIX = "banyan-bench-";
    /** The longest time for which a packet is queued. One that would wait longer is dropped, as in a switch. */
    private static final String QUEUE_TIME_MAX = "100ms";
    /** The token bucket holds this much sending time, so that a late kernel timer does not lower the rate. */
    private static final Duration BURST = Duration.ofMillis(2);
    /** The minimum bucket size: one segmentation-offload packet. With less, the kernel splits packets, at five times the CPU cost. */
    private static final long BURST_BYTES_MIN = 80 * 1024;

    /**
     * Selects Reno congestion control, so that all machines behave alike. On paths as short as these, Reno behaves like
     * CUBIC, which a namespace might not be allowed to select. BBR, the default of some machines, occasionally
     * estimates only a third of a link's rate for the rest of a connection.
     */
    private static final String SELECT_RENO = "echo reno >/proc/sys/net/ipv4/tcp_congestion_control";

    /** The limit of netem's queue. Far above a TCP window, so that netem itself drops no packets. */
    private static final int NETEM_QUEUE_PACKETS_MAX = 100_000;

    private static final int HOSTS_PER_ADDRESS_BLOCK = 250;
    private static final String SWITCH_ADDRESS = "10.213.255.254";

    private static final AtomicInteger NETWORK_COUNT = new AtomicInteger();

    private final String namePrefix =
            PREFIX + ProcessHandle.current().pid() + "-" + NETWORK_COUNT.incrementAndGet() + "-";
    private final String switchNamespace = namePrefix + "switch";
    private final List<String> hostNamespaces = new ArrayList<>();
    private final ShutdownHook onExit = new ShutdownHook("network-end", this::deleteNamespaces);

    /**
     * Creates a network with rate limits.
     *
     * @param rates the rate of each host, in both directions
     * @param delay the one-way delay between any two hosts
     * @throws BenchException if the privileges, programs or kernel modules are missing
     */
    public HostNetwork(int count, IntFunction<BitRate> rates, Duration delay) {
        this(
                count,
                host -> qdiscs(rates.apply(host), delay),
                host -> qdiscs(rates.apply(host), Duration.ZERO),
                "root, ip and tc with tbf" + (delay.isZero() ? "" : " and netem (or use --delay 0s)"));
    }

    /**
     * Creates a network without rate limits or delays.
     *
     * @throws BenchException if the privileges or programs are missing
     */
    public HostNetwork(int count) {
        this(count, _ -> List.of(), _ -> List.of(), "root and ip");
    }

    private HostNetwork(
            int count,
            IntFunction<List<List<String>>> uplinkQdiscs,
            IntFunction<List<List<String>>> downlinkQdiscs,
            String requirements) {
        try {
            removeLeftOvers();
            create(count, uplinkQdiscs, downlinkQdiscs);
        } catch (BenchException e) {
            close();
            throw new BenchException(
                    "cannot create a network of " + count + " hosts, which requires " + requirements + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private void create(
            int count, IntFunction<List<List<String>>> uplinkQdiscs, IntFunction<List<List<String>>> downlinkQdiscs) {
        Shell.run("ip", "netns", "add", switchNamespace);
        Shell.run("ip", "-n", switchNamespace, "link", "add", "br0", "type", "bridge");
        Shell.run("ip", "-n", switchNamespace, "link", "set", "br0", "up");
        for (int i = 0; i < count; i++) {
            String namespace = namePrefix + i;
            String port = switchPort(i);
            Shell.run("ip", "netns", "add", namespace);
            hostNamespaces.add(namespace);
            Shell.run(
                    "ip",
                    "link",
                    "add",
                    port,
                    "netns",
                    switchNamespace,
                    "type",
                    "veth",
                    "peer",
                    "name",
                    "eth0",
                    "netns",
                    namespace);
            Shell.run("ip", "-n", namespace, "address", "add", address(i) + "/16", "dev", "eth0");
            Shell.run("ip", "-n", namespace, "link", "set", "lo", "up");
            Shell.run("ip", "-n", namespace, "link", "set", "eth0", "up");
            Shell.run("ip", "netns", "exec", namespace, "sh", "-c", SELECT_RENO);
            Shell.run("ip", "-n", switchNamespace, "link", "set", port, "master", "br0", "up");
            uplinkQdiscs.apply(i).forEach(qdisc -> addQdisc(namespace, "eth0", qdisc));
            downlinkQdiscs.apply(i).forEach(qdisc -> addQdisc(switchNamespace, port, qdisc));
        }
    }

    private static String switchPort(int host) {
        return "v" + host;
    }

    /** Sets the MTU of all links, in bytes. */
    public void setMtu(int bytes) {
        for (int i = 0; i < hostNamespaces.size(); i++) {
            Shell.run("ip", "-n", hostNamespaces.get(i), "link", "set", "eth0", "mtu", Integer.toString(bytes));
            Shell.run("ip", "-n", switchNamespace, "link", "set", switchPort(i), "mtu", Integer.toString(bytes));
        }
    }

    /** Silently drops all packets to and from a host. Its own interface stays up. */
    public void disconnect(int host) {
        Shell.run("ip", "-n", switchNamespace, "link", "set", switchPort(host), "nomaster");
    }

    /** Undoes {@link #disconnect}; does nothing if the host is connected. */
    public void reconnect(int host) {
        Shell.run("ip", "-n", switchNamespace, "link", "set", switchPort(host), "master", "br0");
    }

    /** Assigns an IP address to the switch and returns it. A command {@linkplain #switchRunner on the switch} can then reach all hosts. */
    public String assignSwitchAddress() {
        Shell.run("ip", "-n", switchNamespace, "address", "add", SWITCH_ADDRESS + "/16", "dev", "br0");
        Shell.run("ip", "-n", switchNamespace, "link", "set", "lo", "up");
        return SWITCH_ADDRESS;
    }

    /** Returns the command prefix that runs a program on the switch, in a separate mount namespace. */
    public List<String> switchRunner() {
        return List.of("ip", "netns", "exec", switchNamespace);
    }

    /** Like {@link #runner}, but the command stays in the mount namespace of its caller. */
    public List<String> nsenterRunner(int host) {
        return List.of("nsenter", "--net=/var/run/netns/" + hostNamespaces.get(host));
    }

    /** Returns the names of the network namespaces, including that of the switch. */
    public synchronized List<String> namespaces() {
        return Stream.concat(hostNamespaces.stream(), Stream.of(switchNamespace))
                .toList();
    }

    private static void addQdisc(String namespace, String device, List<String> qdisc) {
        Shell.run("tc", "-n", namespace, "qdisc", "add", "dev", device, qdisc);
    }

    /**
     * Returns the {@code tc} arguments for the qdiscs at one end of a link. netem is the parent of tbf, because tbf ignores its
     * latency limit when it has a child qdisc.
     */
    static List<List<String>> qdiscs(BitRate rate, Duration delay) {
        long burst = Math.max(BURST_BYTES_MIN, rate.bitsPerSecond() / 8 * BURST.toMillis() / 1000);
        List<String> tbf = List.of(
                "handle",
                "2:",
                "tbf",
                "rate",
                rate.toString(),
                "burst",
                Long.toString(burst),
                "latency",
                QUEUE_TIME_MAX);
        if (delay.isZero()) {
            return List.of(Shell.words("root", tbf));
        }
        String millis = String.format(Locale.ROOT, "%.3fms", delay.toNanos() / 1e6);
        return List.of(
                List.of(
                        "root",
                        "handle",
                        "1:",
                        "netem",
                        "delay",
                        millis,
                        "limit",
                        Integer.toString(NETEM_QUEUE_PACKETS_MAX)),
                Shell.words("parent", "1:1", tbf));
    }

    @Override
    public String address(int host) {
        return "10.213." + host / HOSTS_PER_ADDRESS_BLOCK + "." + (host % HOSTS_PER_ADDRESS_BLOCK + 1);
    }

    @Override
    public List<String> runner(int host) {
        return List.of("ip", "netns", "exec", hostNamespaces.get(host));
    }

    @Override
    public long sentBytes(int host) {
        return transmittedBytes(hostNamespaces.get(host), "eth0");
    }

    /** Returns the bytes that the switch has sent to a host so far, with all headers. */
    public long receivedBytes(int host) {
        return transmittedBytes(switchNamespace, switchPort(host));
    }

    private static long transmittedBytes(String namespace, String device) {
        String printed = Shell.run("tc", "-n", namespace, "-s", "-j", "qdisc", "show", "dev", device);
        for (JsonNode qdisc : JsonTrees.parse(printed)) {
            if (qdisc.path("root").asBoolean()) {
                return qdisc.path("bytes").asLong();
            }
        }

        throw new BenchException("tc reports no root qdisc: " + printed);
    }

    private static void removeLeftOvers() {
        for (String line : Shell.run("ip", "netns", "list").lines().toList()) {
            String name = line.split(" ", 2)[0];
            if (name.matches(PREFIX + "\\d+-.*")) {
                long ownerPid = Long.parseLong(name.substring(PREFIX.length()).split("-", 2)[0]);
                if (ProcessHandle.of(ownerPid).isEmpty()) {
                    delete(name);
                }
            }
        }
    }

    private synchronized void deleteNamespaces() {
        List<String> all = namespaces();
        hostNamespaces.clear();
        all.forEach(HostNetwork::delete);
    }

    private static void delete(String namespace) {
        try {
            Shell.run("ip", "netns", "delete", namespace);
        } catch (BenchException e) {
            // The namespace was never created, or a concurrent run has deleted it. Otherwise the next run tries again.
        }
    }

    @Override
    public void close() {
        deleteNamespaces();
        onExit.close();
    }
}
