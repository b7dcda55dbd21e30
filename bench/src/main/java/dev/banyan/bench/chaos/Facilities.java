package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Disk;
import dev.banyan.bench.chaos.cluster.Firewall;
import dev.banyan.bench.chaos.cluster.Host;
import dev.banyan.bench.chaos.cluster.Testbed;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Ports;
import dev.banyan.bench.harness.Programs;
import dev.banyan.bench.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds out which faults this machine can provide, and holds the network or the ports of a run. Not thread-safe. */
final class Facilities implements AutoCloseable {
    private static final Set<FaultKind> DISK_FAULTS = EnumSet.of(FaultKind.POWER_LOSS, FaultKind.DISK_FULL);

    /** The faults that need namespaces. Disk and clock faults use the mount namespace that is created with the network. */
    private static final Set<FaultKind> NAMESPACE_FAULTS = EnumSet.of(
            FaultKind.PARTITION,
            FaultKind.ONE_WAY,
            FaultKind.PACKET_LOSS,
            FaultKind.SLOW_LINK,
            FaultKind.POWER_LOSS,
            FaultKind.DISK_FULL,
            FaultKind.CLOCK_JUMP);

    private static final int LINK_PORT = 7360;
    private static final int ADMIN_PORT = 7370;
    private static final int MIRROR_PORT = 5000;
    private static final int CONTROL_PORT_OFFSET = 10;

    private static final String CLOCK_LIBRARY = "faketime/libfaketimeMT.so.1";

    /** Mounts a small file system in a private mount namespace, and simulates a power loss on it. */
    private static final String DISK_PROBE = "cd \"$1\" && mkfs.ext4 -q image 8m && mkdir disk"
            + " && mount -o loop image disk && xfs_io -x -c shutdown disk && umount disk";

    private final Set<FaultKind> wanted;
    private final Map<FaultKind, String> unavailable = new EnumMap<>(FaultKind.class);
    private final Ports ports = new Ports();
    private final List<Host> hosts = new ArrayList<>();
    private Optional<HostNetwork> network = Optional.empty();
    private String clientAddress = "127.0.0.1";

    /** Creates the hosts: in namespaces if a fault needs them and the machine allows it, and otherwise on loopback. */
    Facilities(int count, Set<FaultKind> wanted) {
        this.wanted = wanted;
        if (NAMESPACE_FAULTS.stream().anyMatch(wanted::contains)) {
            try {
                createNamespacedHosts(count);
            } catch (BenchException e) {
                markUnavailable(NAMESPACE_FAULTS, String.valueOf(e.getMessage()));
                network.ifPresent(HostNetwork::close);
                network = Optional.empty();
                hosts.clear();
            }
        }
        while (hosts.size() < count) {
            hosts.add(new Host(List.of(), clientAddress, reserveLinkPort(), ports.take(), ports.take()));
        }
    }

    private void createNamespacedHosts(int count) {
        requirePrograms(List.of("ip", "nsenter", "nft"));
        HostNetwork created = new HostNetwork(count);
        network = Optional.of(created);
        String switchAddress = created.assignSwitchAddress();
        for (int i = 0; i < count; i++) {
            Host host = new Host(created.nsenterRunner(i), created.address(i), LINK_PORT, ADMIN_PORT, MIRROR_PORT);
            Firewall.install(host, switchAddress);
            hosts.add(host);
        }
        clientAddress = switchAddress;
        if (wanted.contains(FaultKind.SLOW_LINK)) {
            try {
                hosts.forEach(Firewall::installThrottle);
            } catch (BenchException e) {
                markUnavailable(Set.of(FaultKind.SLOW_LINK), "requires tc with htb and tbf: " + e.getMessage());
            }
        }
    }

    /** Reserves a link port and its control port, which is {@link #CONTROL_PORT_OFFSET} lower. Returns the link port. */
    private int reserveLinkPort() {
        Set<Integer> taken = new HashSet<>();
        int port;
        do {
            port = ports.take();
            taken.add(port);
        } while (!taken.contains(port - CONTROL_PORT_OFFSET));
        return port;
    }

    /** Returns the names of the network namespaces. */
    List<String> namespaces() {
        return network.map(HostNetwork::namespaces).orElse(List.of());
    }

    /** Returns the command prefix that runs a program where it can reach all hosts; empty on loopback. */
    List<String> commandPrefix() {
        return network.map(HostNetwork::switchRunner).orElse(List.of());
    }

    /**
     * Tests whether disk and clock faults work on this machine, and returns the resulting testbed.
     *
     * @param scratch an empty directory on the file system of the run
     */
    Testbed probeTestbed(Path scratch) {
        boolean supportsDiskFaults =
                network.isPresent() && DISK_FAULTS.stream().anyMatch(wanted::contains) && probeDisks(scratch);
        Optional<String> clockLibrary = network.isPresent() && wanted.contains(FaultKind.CLOCK_JUMP)
                ? findClockLibrary(scratch)
                : Optional.empty();
        return new Testbed(
                List.copyOf(hosts), clientAddress, network.isPresent(), supportsDiskFaults, clockLibrary.orElse(null));
    }

    /** Returns the wanted faults that the machine cannot provide, with the reasons. Call {@link #probeTestbed} first. */
    Map<FaultKind, String> unavailable() {
        return new EnumMap<>(unavailable);
    }

    private boolean probeDisks(Path scratch) {
        try {
            requirePrograms(Disk.PROGRAMS);
            Shell.run("unshare", "--mount", "sh", "-c", DISK_PROBE, "sh", scratch.toString());
            return true;
        } catch (BenchException e) {
            markUnavailable(DISK_FAULTS, "requires loop devices and ext4: " + e.getMessage());
            return false;
        }
    }

    private Optional<String> findClockLibrary(Path scratch) {
        Optional<String> library = Optional.empty();
        if (scratch.startsWith(Cluster.SHARED_MEMORY)) {
            markUnavailable(Set.of(FaultKind.CLOCK_JUMP), "it requires a --dir outside " + Cluster.SHARED_MEMORY);
            return library;
        }
        try (Stream<Path> multiarch = Files.list(Path.of("/usr/lib"))) {
            library = Stream.concat(
                            Stream.of("/usr/lib", "/usr/lib64", "/usr/local/lib")
                                    .map(Path::of),
                            multiarch)
                    .map(directory -> directory.resolve(CLOCK_LIBRARY))
                    .filter(Files::isRegularFile)
                    .map(Path::toString)
                    .findFirst();
        } catch (IOException e) {
            markUnavailable(Set.of(FaultKind.CLOCK_JUMP), "cannot look for libfaketime: " + e);
        }
        if (library.isEmpty()) {
            markUnavailable(Set.of(FaultKind.CLOCK_JUMP), "libfaketime is not installed");
        }
        return library;
    }

    private static void requirePrograms(List<String> programs) {
        List<String> missing =
                programs.stream().filter(name -> Programs.find(name).isEmpty()).toList();
        if (!missing.isEmpty()) {
            throw new BenchException("not installed: " + String.join(", ", missing));
        }
    }

    private void markUnavailable(Set<FaultKind> kinds, String reason) {
        kinds.stream().filter(wanted::contains).forEach(kind -> unavailable.putIfAbsent(kind, reason));
    }

    @Override
    public void close() {
        try (ports) {
            network.ifPresent(HostNetwork::close);
        }
    }
}
