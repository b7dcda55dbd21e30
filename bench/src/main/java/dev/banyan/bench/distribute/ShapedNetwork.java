package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.Worker;
import dev.banyan.sim.NetworkShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Hosts with the rates, delays and loss of a {@link NetworkShape}, and CUBIC as their congestion control. Many kernels
 * lack netem, so a {@link Router} shapes the traffic. Java cannot open a TUN device, so the packets reach it over
 * VXLAN.
 */
final class ShapedNetwork implements BenchHosts {
    private static final String SUBNET = "10.214.0.";

    private final HostNetwork underlay;
    private final Worker<Router> router;

    /**
     * Adds the tunnels to a network without rate limits, and starts the router in the harness.
     *
     * @throws BenchException if the kernel lacks VXLAN or CUBIC
     */
    ShapedNetwork(NetworkShape shape, HostNetwork underlay, Harness harness) {
        this.underlay = underlay;
        String routerAddress = underlay.assignSwitchAddress();
        underlay.setMtu(Router.DATAGRAM_BYTES_MAX);

        List<String> endpoints = new ArrayList<>();
        for (int host = 0; host < shape.hosts().size(); host++) {
            endpoints.add(underlay.address(host));
            try {
                Shell.run(runner(host), "sh", "-c", tunnelScript(host, routerAddress));
            } catch (BenchException e) {
                throw new BenchException(
                        "cannot emulate the network, which requires a kernel with VXLAN and CUBIC: " + e.getMessage(),
                        e);
            }
        }
        List<PacketScheduler.AccessLink> links = shape.hosts().stream()
                .map(host -> new PacketScheduler.AccessLink(
                        host.rates(), host.delay().toNanos()))
                .toList();
        Router.Setup setup = new Router.Setup(routerAddress, endpoints, links, shape.loss());
        // Give the router the highest priority, because waiting for a CPU would add delay to the packets.
        Jvm jvm = Jvm.tuned(Jvm.C1_ONLY, "-Xmn16m").on(Shell.words(underlay.switchRunner(), "nice", "-n", "-20"));
        router = harness.startWorker("router", jvm, () -> new Router(setup));
        router.reading(); // waits until it forwards packets
    }

    /**
     * Returns the script that creates a host's tunnel. It disables segmentation offload, so that the router sees single packets. It sets
     * CUBIC on the route, because the machine may not allow it as a namespace's default.
     */
    private static String tunnelScript(int host, String routerAddress) {
        return String.format(Locale.ROOT, """
            ip -batch - <<END
            link add wan address 02:00:00:00:00:%1$02x mtu 1500 type vxlan id 1 remote %2$s dstport %3$d nolearning
            link set wan arp off gso_max_segs 1 up
            address add %4$s%1$d/32 dev wan
            route add %4$s0/24 dev wan congctl cubic
            END
            """, host + 1, routerAddress, Router.PORT, SUBNET);
    }

    void apply(NetworkShape.RateChange change) {
        int host = change.host();
        NetworkShape.Rates rates = change.rates();
        router.run(target -> target.setRates(host, rates));
    }

    Router.Counters readCountersAndResetStall() {
        return router.call(Router::readCountersAndResetStall);
    }

    @Override
    public String address(int host) {
        return SUBNET + (host + 1);
    }

    @Override
    public List<String> runner(int host) {
        return underlay.runner(host);
    }

    @Override
    public long sentBytes(int host) {
        return readCountersAndResetStall().sentBytes().get(host);
    }
}
