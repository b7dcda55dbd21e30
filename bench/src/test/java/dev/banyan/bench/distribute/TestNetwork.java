package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Hosts that are network namespaces, for tests. */
public final class TestNetwork {
    /** The environment variable from which a JVM takes options, as do those that it starts. */
    public static final String JVM_OPTIONS = "JDK_JAVA_OPTIONS";

    /** Only the first compiler: in a short life the second one does not pay. */
    public static final String QUICK = "-XX:TieredStopAtLevel=1";

    private TestNetwork() {}

    /** Skips the test, with the reason, where this user or this system cannot make them. */
    public static void assumeItCanBeMade() {
        try (HostNetwork network = new HostNetwork(1, host -> new BitRate(10_000_000), Duration.ZERO)) {
            network.sentBytes(0);
        } catch (BenchException e) {
            Assumptions.abort(e.getMessage());
        }
    }

    /** The same hosts, for processes that are not measured. */
    static BenchHosts quick(BenchHosts hosts) {
        return new BenchHosts() {
            @Override
            public String address(int host) {
                return hosts.address(host);
            }

            @Override
            public List<String> runner(int host) {
                return Stream.concat(hosts.runner(host).stream(), Stream.of("env", JVM_OPTIONS + "=" + QUICK))
                        .toList();
            }

            @Override
            public long sentBytes(int host) {
                return hosts.sentBytes(host);
            }
        };
    }
}
