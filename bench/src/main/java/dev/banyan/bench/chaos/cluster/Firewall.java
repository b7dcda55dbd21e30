package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.live.Shell;
import java.util.List;
import java.util.stream.Collectors;

/** The nftables rules inside a host's own network namespace. The run's own connections are never dropped. */
public final class Firewall {
    private Firewall() {}

    /** Forwards the run's connections to the host's loopback address, where the admin API and the mirror listen. */
    public static void install(Host host, String clientAddress) {
        run(host, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet");
        run(
                host,
                "nft",
                "table ip chaos { chain faults { type filter hook input priority 0; };"
                        + " chain clients { type nat hook prerouting priority -100; ip saddr " + clientAddress
                        + " dnat to 127.0.0.1; }; }");
    }

    /** Has a host drop a percentage, 1 to 100, of the packets from other hosts. */
    public static void drop(Host host, List<Host> from, int percent) {
        String sources = from.stream().map(Host::address).collect(Collectors.joining(", "));
        String chance = percent < 100 ? " numgen random mod 100 < " + percent : "";
        run(host, "nft", "add rule ip chaos faults ip saddr { " + sources + " }" + chance + " drop");
    }

    /** Undoes all calls of {@link #drop} for a host. */
    public static void clear(Host host) {
        run(host, "nft", "flush chain ip chaos faults");
    }

    private static void run(Host host, String... command) {
        if (host.enter().isEmpty()) {
            throw new IllegalStateException("the host " + host.address() + " is not in a namespace of its own");
        }
        Shell.run(host.run(List.of(command)).toArray(String[]::new));
    }
}
