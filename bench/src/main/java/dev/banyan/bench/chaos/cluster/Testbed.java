package dev.banyan.bench.chaos.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hosts, disks and clocks of a chaos run.
 *
 * @param hosts one for each permanent node, and a last one for guests: temporary nodes that join and are revoked
 * @param clientAddress the address of the benchmark's own clients and servers, as the hosts see it
 * @param isolated whether the hosts are network namespaces, and the run has its own mount namespace
 * @param disks whether each permanent node gets a file system of its own
 * @param clockLibrary the path of libfaketime; null if the nodes use the real clock
 */
public record Testbed(
        List<Host> hosts,
        String clientAddress,
        boolean isolated,
        boolean disks,
        @Nullable String clockLibrary) {}
