package dev.banyan.server.daemon.doctor;

/**
 * A problem or a warning that {@link Doctor} reports.
 *
 * @param check the name of the check: configuration, host, port, directory, disk, files, congestion, platform, mirror,
 *     ownership, service, deployment, store, identity, certificate, signatures, security, issuer, clock, seeds, sites,
 *     reachability, relay, versions, upgrade or node
 * @param problem true if the node, or one of its features, does not work as it should; false for a warning
 * @param text one line that states what is wrong, the offending value, and what to do about it
 */
public record Finding(String check, boolean problem, String text) {
    static Finding problem(String check, String text) {
        return new Finding(check, true, text);
    }

    static Finding warning(String check, String text) {
        return new Finding(check, false, text);
    }
}
