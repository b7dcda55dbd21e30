package dev.banyan.bench.harness;

import java.util.List;
import java.util.Optional;

/** The hosts on which a contestant's processes run. Host 0 is the source. */
public interface BenchHosts {
    /** Returns the IP address at which the other hosts reach a host. */
    String address(int host);

    /** Returns a host's runner: the command prefix that executes a command on that host. */
    List<String> runner(int host);

    /** Returns the bytes that a host has sent so far, with all headers; 0 if they are not counted. */
    long sentBytes(int host);

    /** The host's site label; empty if there are no sites. */
    default Optional<String> site(int host) {
        return Optional.empty();
    }

    /** The bytes that have entered each site so far, with all headers, the source's site first; empty if there are no sites. */
    default List<Long> siteIngressBytes() {
        return List.of();
    }

    /** All hosts on the loopback interface, without rate limits. */
    BenchHosts LOOPBACK = new BenchHosts() {
        @Override
        public String address(int host) {
            return "127.0.0.1";
        }

        @Override
        public List<String> runner(int host) {
            return List.of();
        }

        @Override
        public long sentBytes(int host) {
            return 0;
        }
    };
}
