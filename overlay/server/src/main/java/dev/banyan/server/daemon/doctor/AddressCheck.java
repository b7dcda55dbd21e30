package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.net.link.ListenSettings;
import java.util.Optional;
import java.util.function.Predicate;

/** Detects that a running node listens on an address that its machine no longer has, as after a new DHCP lease. */
final class AddressCheck {
    private AddressCheck() {}

    /**
     * @param advertised the {@code host:port} that the running node tells other members to connect to
     * @param afterRestart where the node would listen if it started now
     * @param isAbsent tests whether the given host is not an address of this machine
     * @param isFree tests whether an address is unbound. If {@code afterRestart} is bound, the node is assumed to
     *     listen there and to advertise a forwarded port
     */
    static Optional<Finding> run(
            String advertised,
            ListenSettings afterRestart,
            Predicate<String> isAbsent,
            Predicate<ListenSettings> isFree) {
        String port = ":" + afterRestart.port();
        if (!advertised.endsWith(port) || advertised.equals(afterRestart.advertisedAddress(afterRestart.port()))) {
            return Optional.empty();
        }
        String host =
                advertised.substring(0, advertised.length() - port.length()).replaceAll("[\\[\\]]", "");
        if (!isAbsent.test(host) || !isFree.test(afterRestart)) {
            return Optional.empty();
        }
        return Optional.of(Finding.problem(
                "host",
                "the node listens on " + host + ", which is no longer an address of this machine, so other members"
                        + " cannot connect to it; restart the node, which then uses " + afterRestart.host()));
    }
}
