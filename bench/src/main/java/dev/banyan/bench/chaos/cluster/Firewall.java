package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.harness.Shell;
import java.util.List;
import java.util.stream.Collectors;

/** Injects network faults with nftables and tc in a host's namespace. The benchmark's client connections are never dropped or slowed. */
public final class Firewall {
    private Firewall() {}

    /** Creates the chain for faults, and forwards the client's connections to loopback (admin API and mirror). */
    public static void install(Host host, String clientAddress) {
        run(host, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet");
        run(
                host,
                "nft",
                "table ip chaos { chain faults { type filter hook input priority 0; };"
                        + " chain clients { type nat hook prerouting priority -100; ip saddr " + clientAddress
                        + " dnat to 127.0.0.1; }; }");
    }

    /**
     * Puts some hosts behind one NAT router, after {@link #install}. The inside hosts drop new connections from outside,
     * and their own connections appear to come from the public address. The receiving host translates the address after
     * filtering, so the rules for faults still match each host's own address.
     */
    public static void installNat(List<Host> inside, List<Host> outside, String publicAddress) {
        for (Host host : inside) {
            run(
                    host,
                    "nft",
                    "table ip chaos { chain router { type filter hook input priority 0; ip saddr { "
                            + addresses(outside) + " } ct state new drop; }; }");
        }
        for (Host host : outside) {
            run(
                    host,
                    "nft",
                    "table ip chaos { chain router { type nat hook input priority 100; ip saddr { " + addresses(inside)
                            + " } snat to " + publicAddress + "; }; }");
        }
    }

    /** Makes a host drop a percentage, 1 to 100, of the packets from the given hosts. */
    public static void drop(Host host, List<Host> from, int percent) {
        String chance = percent < 100 ? " numgen random mod 100 < " + percent : "";
        run(host, "nft", "add rule ip chaos faults ip saddr { " + addresses(from) + " }" + chance + " drop");
    }

    /** Undoes all calls of {@link #drop} for a host. */
    public static void clear(Host host) {
        run(host, "nft", "flush chain ip chaos faults");
    }

    /** Prepares {@link #throttle}, after {@link #install}. HTB queues only packets marked as class 1:1. */
    public static void installThrottle(Host host) {
        tc(host, "qdisc add dev eth0 root handle 1: htb");
        tc(host, "class add dev eth0 parent 1: classid 1:1 htb rate 1gbit quantum 1514");
        // Set a rate now, so that a kernel without TBF causes a failure here and not during the run.
        setRate(host, 1_000);
        run(host, "nft", "add chain ip chaos slow { type filter hook output priority 0; }");
    }

    /** Limits the total rate at which a host sends to the given hosts. Packets are queued for up to one second. */
    public static void throttle(Host host, List<Host> to, int kilobitsPerSecond) {
        setRate(host, kilobitsPerSecond);
        run(host, "nft", "add rule ip chaos slow ip daddr { " + addresses(to) + " } meta priority set 1:1");
    }

    /** Undoes {@link #throttle}. Queued packets are still delivered. */
    public static void unthrottle(Host host) {
        run(host, "nft", "flush chain ip chaos slow");
    }

    private static void setRate(Host host, int kilobitsPerSecond) {
        tc(
                host,
                "qdisc replace dev eth0 parent 1:1 handle 2: tbf rate " + kilobitsPerSecond
                        + "kbit burst 4k latency 1s");
    }

    private static void tc(Host host, String arguments) {
        run(host, ("tc " + arguments).split(" ", -1));
    }

    private static String addresses(List<Host> hosts) {
        return hosts.stream().map(Host::address).collect(Collectors.joining(", "));
    }

    private static void run(Host host, String... command) {
        if (host.enter().isEmpty()) {
            throw new IllegalStateException("the host " + host.address() + " is not in a namespace of its own");
        }
        Shell.run(host.enter(), List.of(command));
    }
}
