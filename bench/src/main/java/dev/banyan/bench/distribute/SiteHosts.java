package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.HostNetwork;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Hosts that are assigned to sites round-robin, starting with host 0, the source. The hosts of a site share one network
 * namespace: they reach each other without a rate limit, and share the rate-limited link to the other sites.
 *
 * @param network has one namespace for each site
 */
record SiteHosts(HostNetwork network, int sites) implements BenchHosts {

    @Override
    public String address(int host) {
        return network.address(host % sites);
    }

    @Override
    public List<String> runner(int host) {
        return network.runner(host % sites);
    }

    /** Counts the bytes that the host's whole site has sent to other sites. */
    @Override
    public long sentBytes(int host) {
        return network.sentBytes(host % sites);
    }

    @Override
    public Optional<String> site(int host) {
        return Optional.of("site-" + (host % sites + 1));
    }

    @Override
    public List<Long> siteIngressBytes() {
        return IntStream.range(0, sites).mapToObj(network::receivedBytes).toList();
    }
}
