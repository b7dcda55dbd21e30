package dev.banyan.bench.distribute;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Shell;
import dev.banyan.bench.live.ShutdownHook;
import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Hosts on one switch: a network namespace each, on a virtual cable whose both directions have a bounded rate ({@code tc tbf}) and
 * perhaps a delay ({@code tc netem}). Made by the constructor, gone with {@link #close} or with this JVM; what a killed run left is
 * removed by the next one.
 */
public final class HostNetwork implements BenchHosts, AutoCloseable {
    private static final String PREFIX = "banyan-bench-";
    /** What the next sender waits for at most; longer queues are dropped from, as in a switch. */
    private static final String QUEUE = "100ms";
    /** How much may leave at once, to make up for a late timer. */
    private static final Duration BURST = Duration.ofMillis(2);
    /** As much as the kernel hands over as one packet; smaller bursts would have it cut into pieces, at five times the CPU. */
    private static final long BURST_BYTES_MIN = 80 * 1024;

    /**
     * The same on every machine; on paths as short as these Linux's default, cubic, does as reno does, and may not be chosen here. Measured
     * with bbr, which is some machines' default: now and then it takes a link for three times slower than it is, as long as the link lives.
     */
    private static final String CONGESTION_CONTROL = "echo reno >/proc/sys/net/ipv4/tcp_congestion_control";

    /** Most that are on their way at once, far above what a window of TCP holds. */
    private static final int DELAYED_PACKETS = 100_000;

    private static final int HOSTS_PER_NET = 250;
    private static final String SWITCH_ADDRESS = "10.213.255.254";

    private static final AtomicInteger CREATED = new AtomicInteger();

    private final String namePrefix = PREFIX + ProcessHandle.current().pid() + "-" + CREATED.incrementAndGet() + "-";
    private final String hub = namePrefix + "switch";
    private final List<String> hosts = new ArrayList<>();
    private final ShutdownHook onExit = new ShutdownHook("network-end", this::remove);

    /**
     * Makes the network.
     *
     * @param rates of the hosts, by number, up and down
     * @param delay of one way between any two
     * @throws BenchException if this machine or this user cannot
     */
    public HostNetwork(int count, IntFunction<BitRate> rates, Duration delay) {
        this(
                count,
                host -> queues(rates.apply(host), delay),
                host -> queues(rates.apply(host), Duration.ZERO),
                "root, ip and tc with tbf" + (delay.isZero() ? "" : " and netem (or use --delay 0s)"));
    }

    /**
     * Creates a network without rate limits or delays.
     *
     * @throws BenchException if this machine or this user cannot
     */
    public HostNetwork(int count) {
        this(count, host -> List.of(), host -> List.of(), "root and ip");
    }

    private HostNetwork(
            int count, IntFunction<List<List<String>>> up, IntFunction<List<List<String>>> down, String required) {
        try {
            removeLeftOvers();
            make(count, up, down);
        } catch (BenchException e) {
            close();
            throw new BenchException(
                    "cannot create a network of " + count + " hosts, which requires " + required + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private void make(int count, IntFunction<List<List<String>>> up, IntFunction<List<List<String>>> down) {
        Shell.run("ip", "netns", "add", hub);
        Shell.run("ip", "-n", hub, "link", "add", "br0", "type", "bridge");
        Shell.run("ip", "-n", hub, "link", "set", "br0", "up");
        for (int i = 0; i < count; i++) {
            String host = namePrefix + i;
            String port = port(i);
            Shell.run("ip", "netns", "add", host);
            hosts.add(host);
            Shell.run("ip", "link", "add", port, "netns", hub, "type", "veth", "peer", "name", "eth0", "netns", host);
            Shell.run("ip", "-n", host, "address", "add", address(i) + "/16", "dev", "eth0");
            Shell.run("ip", "-n", host, "link", "set", "lo", "up");
            Shell.run("ip", "-n", host, "link", "set", "eth0", "up");
            Shell.run("ip", "netns", "exec", host, "sh", "-c", CONGESTION_CONTROL);
            Shell.run("ip", "-n", hub, "link", "set", port, "master", "br0", "up");
            up.apply(i).forEach(queue -> add(host, "eth0", queue));
            down.apply(i).forEach(queue -> add(hub, port, queue));
        }
    }

    private static String port(int host) {
        return "v" + host;
    }

    /** Sets the MTU of all cables, in bytes. */
    void setMtu(int bytes) {
        for (int i = 0; i < hosts.size(); i++) {
            Shell.run("ip", "-n", hosts.get(i), "link", "set", "eth0", "mtu", Integer.toString(bytes));
            Shell.run("ip", "-n", hub, "link", "set", port(i), "mtu", Integer.toString(bytes));
        }
    }

    /** Silently drops all packets to and from a host. Its own interface stays up. */
    public void disconnect(int host) {
        Shell.run("ip", "-n", hub, "link", "set", port(host), "nomaster");
    }

    /** Undoes {@link #disconnect}; does nothing if the host is connected. */
    public void reconnect(int host) {
        Shell.run("ip", "-n", hub, "link", "set", port(host), "master", "br0");
    }

    /** Gives the switch an address, from which a command {@linkplain #onSwitch on it} reaches all hosts, and returns it. */
    public String addressSwitch() {
        Shell.run("ip", "-n", hub, "address", "add", SWITCH_ADDRESS + "/16", "dev", "br0");
        Shell.run("ip", "-n", hub, "link", "set", "lo", "up");
        return SWITCH_ADDRESS;
    }

    /** Returns the words in front of a command that runs on the switch, in a mount namespace of its own. */
    public List<String> onSwitch() {
        return List.of("ip", "netns", "exec", hub);
    }

    /** Like {@link #on}, but the command stays in the mount namespace of its caller. */
    public List<String> enter(int host) {
        return List.of("nsenter", "--net=/var/run/netns/" + hosts.get(host));
    }

    /** Returns the names of the network namespaces, including that of the switch. */
    public synchronized List<String> namespaces() {
        return Stream.concat(hosts.stream(), Stream.of(hub)).toList();
    }

    private static void add(String namespace, String device, List<String> queue) {
        List<String> command = new ArrayList<>(List.of("tc", "-n", namespace, "qdisc", "add", "dev", device));
        command.addAll(queue);
        Shell.run(command.toArray(String[]::new));
    }

    /**
     * The queues of one end of a cable, as {@code tc} takes them. The delay stands above the rate: tbf forgets its own bound, the latency,
     * when another queue is put below it.
     */
    static List<List<String>> queues(BitRate rate, Duration delay) {
        long burst = Math.max(BURST_BYTES_MIN, rate.bitsPerSecond() / 8 * BURST.toMillis() / 1000);
        List<String> limit = List.of(
                "handle", "2:", "tbf", "rate", rate.toString(), "burst", Long.toString(burst), "latency", QUEUE);
        if (delay.isZero()) {
            return List.of(below(List.of("root"), limit));
        }
        String millis = String.format(Locale.ROOT, "%.3fms", delay.toNanos() / 1e6);
        return List.of(
                List.of("root", "handle", "1:", "netem", "delay", millis, "limit", Integer.toString(DELAYED_PACKETS)),
                below(List.of("parent", "1:1"), limit));
    }

    private static List<String> below(List<String> parent, List<String> queue) {
        return Stream.concat(parent.stream(), queue.stream()).toList();
    }

    @Override
    public String address(int host) {
        return "10.213." + host / HOSTS_PER_NET + "." + (host % HOSTS_PER_NET + 1);
    }

    @Override
    public List<String> on(int host) {
        return List.of("ip", "netns", "exec", hosts.get(host));
    }

    /** Bytes that the host has put on its cable so far, with all headers. */
    @Override
    public long sentBytes(int host) {
        return queuedBytes(hosts.get(host), "eth0");
    }

    /** Bytes that the switch has put on the host's cable so far, with all headers. */
    long receivedBytes(int host) {
        return queuedBytes(hub, port(host));
    }

    private static long queuedBytes(String namespace, String device) {
        String printed = Shell.run("tc", "-n", namespace, "-s", "-j", "qdisc", "show", "dev", device);
        try {
            for (JsonNode discipline : JsonMapper.builder().build().readTree(printed)) {
                if (discipline.path("root").asBoolean()) {
                    return discipline.path("bytes").asLong();
                }
            }
        } catch (JsonProcessingException e) {
            throw new BenchException("the output of tc is not JSON: " + printed, e);
        }
        throw new BenchException("tc reports no root qdisc: " + printed);
    }

    private static void removeLeftOvers() {
        for (String line : Shell.run("ip", "netns", "list").lines().toList()) {
            String name = line.split(" ", 2)[0];
            if (name.matches(PREFIX + "\\d+-.*")) {
                long owner = Long.parseLong(name.substring(PREFIX.length()).split("-", 2)[0]);
                if (ProcessHandle.of(owner).isEmpty()) {
                    delete(name);
                }
            }
        }
    }

    private synchronized void remove() {
        List<String> all = namespaces();
        hosts.clear();
        all.forEach(HostNetwork::delete);
    }

    private static void delete(String namespace) {
        try {
            Shell.run("ip", "netns", "delete", namespace);
        } catch (BenchException e) {
            // It was never created, or a concurrent run has deleted it. Otherwise the next run tries again.
        }
    }

    @Override
    public void close() {
        remove();
        onExit.close();
    }
}
