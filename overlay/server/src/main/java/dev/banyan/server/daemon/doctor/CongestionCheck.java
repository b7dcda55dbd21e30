package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.net.link.LinkSettings;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports if bulk links cannot use {@code banyan.link.congestion-control}. They still work, so the finding is only a warning. */
public final class CongestionCheck {
    /** The {@link Finding#check} of this check's finding. */
    public static final String NAME = "congestion";

    private static final Pattern CAPABILITIES = Pattern.compile("(?m)^CapEff:\\s+([0-9a-f]{16})$");
    private static final long CAP_NET_ADMIN = 1 << 12;

    private CongestionCheck() {}

    /** @param nodePid the PID of the node, if it is running; otherwise the node is assumed to be unprivileged */
    static Optional<Finding> run(LinkSettings settings, Optional<Long> nodePid, Machine machine) {
        return settings.congestionControl()
                .flatMap(
                        algorithm -> (machine.usesEpoll(settings) || !machine.canLoadNativeLibraries()
                                        ? whyUnavailable(algorithm, nodePid, machine)
                                        : Optional.of("selecting it requires Linux and the epoll transport"))
                                .map(
                                        reason -> Finding.warning(
                                                NAME,
                                                "transfers cannot use the TCP congestion control " + algorithm
                                                        + ", and may be slower on long paths with packet loss: "
                                                        + reason
                                                        + "; to accept the host's default, set banyan.link.congestion-control = system")));
    }

    private static Optional<String> whyUnavailable(String algorithm, Optional<Long> nodePid, Machine machine) {
        List<String> available = algorithms("available", machine);
        List<String> allowed = algorithms("allowed", machine);
        // Older kernels hide both lists from containers.
        if (available.isEmpty() || allowed.contains(algorithm)) {
            return Optional.empty();
        }
        String allowCommand = "'sysctl -w net.ipv4.tcp_allowed_congestion_control=\"" + String.join(" ", allowed) + " "
                + algorithm + "\"'";
        if (!available.contains(algorithm)) {
            return Optional.of("the kernel offers only " + String.join(", ", available)
                    + "; if the name is right, as root on the host, run 'modprobe tcp_" + algorithm + "' and "
                    + allowCommand);
        }
        return nodePid.filter(pid -> hasCapNetAdmin(pid, machine)).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "the kernel refuses it to unprivileged processes; as root on the host, run " + allowCommand);
    }

    private static List<String> algorithms(String listName, Machine machine) {
        return machine.readProcFile("sys/net/ipv4/tcp_" + listName + "_congestion_control")
                .map(text -> List.of(text.strip().split(" ")))
                .orElse(List.of());
    }

    private static boolean hasCapNetAdmin(long nodePid, Machine machine) {
        Matcher effective =
                CAPABILITIES.matcher(machine.readProcFile(nodePid + "/status").orElse(""));
        return effective.find() && (Long.parseUnsignedLong(effective.group(1), 16) & CAP_NET_ADMIN) != 0;
    }
}
