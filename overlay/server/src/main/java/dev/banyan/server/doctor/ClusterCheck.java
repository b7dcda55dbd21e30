package dev.banyan.server.doctor;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.link.LinkServiceException;
import dev.banyan.overlay.membership.SeedCheck;
import dev.banyan.overlay.membership.SeedCheck.Outcome;
import dev.banyan.overlay.membership.SeedCheck.Seen;
import dev.banyan.overlay.node.ControlPlane;
import dev.banyan.overlay.node.NodeSettings;
import dev.banyan.overlay.node.PekkoConfig;
import dev.banyan.overlay.security.NodeTls;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.tree.config.Section;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A node's way to its seeds, which it hails as if it were about to join, and whether their clocks agree with its own. */
final class ClusterCheck {
    private static final String SEEDS = "seeds";
    private static final Duration END_TIME = Duration.ofSeconds(5);

    /** Machines without a time server are some seconds apart, which harms nothing. */
    private static final Duration CLOCKS_APART_MAX = Duration.ofMinutes(1);

    private final OverlaySettings asked;
    private final NodeSettings settings;
    private final Machine machine;
    private final boolean isMember;
    private final String own;
    private final List<Finding> findings = new ArrayList<>();

    ClusterCheck(OverlaySettings asked, NodeSettings settings, Optional<NodeStatus> running, Machine machine) {
        this.asked = asked;
        this.settings = settings;
        this.machine = machine;
        this.isMember = running.filter(status -> status.membership().state().equals("MEMBER"))
                // A node that is cut off is a member too: of a cluster of its own.
                .filter(status -> status.membership().members().stream()
                                .filter(member -> member.reachable())
                                .count()
                        > 1)
                .isPresent();
        this.own = settings.control().advertised(settings.control().port());
    }

    /** @param ownPort whether the node's own port is free, so that answers can come the way that they will come to the node */
    List<Finding> look(boolean ownPort) {
        List<String> places = new ArrayList<>(settings.seeds());
        boolean isSeed = places.remove(own);
        if (!isLoopback(settings.control().advertisedHost())) {
            places.removeIf(this::isOutOfReach);
        }
        places.removeAll(ofOtherClusters(places));
        if (places.isEmpty()) {
            return findings;
        }
        try {
            List<Seen> seen = hail(ownPort ? asked : onAnyPort(), places);
            boolean answered = seen.stream().anyMatch(one -> one.outcome() == Outcome.ANSWERS);
            for (Seen one : seen) {
                // Whoever is a seed itself founds the cluster if no other runs yet.
                boolean mayWait = isMember || answered || isSeed && one.outcome() == Outcome.NOBODY;
                text(one)
                        .ifPresent(text -> findings.add(
                                new Finding(SEEDS, !mayWait || one.outcome() == Outcome.DISTRUSTED, text)));
            }
            clocks(seen);
        } catch (OverlayException e) {
            findings.add(new Finding("port", true, String.valueOf(e.getMessage())));
        }
        return findings;
    }

    private OverlaySettings onAnyPort() {
        return asked.with("banyan.control.port", 0).with("banyan.control.advertised-port", 0);
    }

    private boolean isOutOfReach(String seed) {
        boolean loopback = isLoopback(hostOf(seed));
        if (loopback) {
            findings.add(new Finding(
                    SEEDS,
                    true,
                    "the seed " + seed
                            + " (banyan.seed-nodes) is on a loopback address, which means another machine at each"
                            + " node; write the address at which the others reach it"));
        }
        return loopback;
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    /**
     * Tries the port that links have here, since most clusters have the same at all nodes. A firewall may drop what goes there, and not what goes
     * to the control channel.
     *
     * @return the seeds that say they are of another cluster
     */
    private List<String> ofOtherClusters(List<String> seeds) {
        int port = settings.link().listen().port();
        List<String> strangers = new ArrayList<>();
        if (port == 0 || seeds.isEmpty()) {
            return strangers;
        }
        try (ClusterNameProbe names = new ClusterNameProbe(asked)) {
            for (String seed : seeds) {
                String place = hostOf(seed) + ":" + port;
                Optional<Outcome> noWay = SeedCheck.connect(place);
                if (noWay.isEmpty()) {
                    names.otherThan(new InetSocketAddress(hostOf(seed), port), seed)
                            .ifPresent(why -> {
                                strangers.add(seed);
                                findings.add(new Finding(
                                        SEEDS,
                                        true,
                                        "the seed " + seed + " (banyan.seed-nodes) is of another cluster: " + why
                                                + "; set banyan.cluster to the same name at all nodes"));
                            });
                } else if (noWay.get() == Outcome.DROPPED
                        && SeedCheck.connect(seed).isEmpty()) {
                    findings.add(new Finding(
                            SEEDS,
                            true,
                            "connections to " + place + " (banyan.link.port) get no answer, while those to the seed "
                                    + seed
                                    + " do: a firewall drops them; let TCP to port " + port
                                    + " pass between the nodes"));
                }
            }
        } catch (LinkServiceException e) {
            findings.add(new Finding("port", true, String.valueOf(e.getMessage())));
        }
        return strangers;
    }

    private List<Seen> hail(OverlaySettings listening, List<String> places) {
        Section banyan = Section.at(listening.config(), "banyan");
        Optional<NodeTls> tls = NodeTls.of(banyan.section("security"), settings.name());
        try {
            ControlPlane control =
                    ControlPlane.start(NodeSettings.from(banyan), tls, PekkoConfig.light(listening.config()));
            try {
                return SeedCheck.look(
                        control.current(), control.address(), places, tls.map(own -> own::distrust), machine::now);
            } finally {
                control.beginStop();
                control.terminate(END_TIME);
            }
        } finally {
            tls.ifPresent(NodeTls::close);
        }
    }

    /** What to say of a seed; nothing if it answers. */
    private Optional<String> text(Seen seen) {
        String seed = seen.address() + " (banyan.seed-nodes)";
        String port = seen.address().substring(seen.address().lastIndexOf(':') + 1);
        return switch (seen.outcome()) {
            case ANSWERS -> Optional.empty();
            case UNKNOWN_HOST ->
                Optional.of(
                        "the host of the seed " + seed + " does not resolve; correct its name, or write its address");
            case NOBODY ->
                Optional.of("nobody listens at the seed " + seed + "; start the node there, or correct host and port");
            case DROPPED ->
                Optional.of("connections to the seed " + seed
                        + " get no answer: a firewall drops them, or the machine is off; let TCP to port " + port
                        + " pass between the nodes");
            case UNFIT -> Optional.of("the seed " + seed + " cannot take this node in: " + seen.detail());
            case DISTRUSTED ->
                Optional.of("TLS with the seed " + seed + " fails: " + seen.detail()
                        + "; give both nodes certificates of the same CA");
            case MUTE ->
                Optional.of("the seed " + seed + " takes connections and does not answer; compare the address and"
                        + " banyan.cluster ('" + settings.cluster()
                        + "' here) with what 'banyan status' shows there, and let TCP from there to " + own + " pass");
        };
    }

    /** If most differ, it is this machine's clock that is wrong. */
    private void clocks(List<Seen> seen) {
        List<Seen> told =
                seen.stream().filter(one -> one.clockAhead().isPresent()).toList();
        List<Seen> apart = told.stream()
                .filter(one -> one.clockAhead().orElseThrow().abs().compareTo(CLOCKS_APART_MAX) > 0)
                .toList();
        boolean here = 2 * apart.size() > told.size();
        for (Seen one : apart) {
            Duration ahead = one.clockAhead().orElseThrow();
            findings.add(new Finding(
                    "clock",
                    here,
                    "the clock of this machine (" + machine.now() + ") is " + shown(ahead.abs())
                            + (ahead.isNegative() ? " ahead of" : " behind") + " that of " + one.address()
                            + "; certificates and times depend on it: set it by a time server, 'timedatectl set-ntp true', "
                            + (here ? "here" : "there")));
        }
    }

    private static String shown(Duration time) {
        double hours = time.toSeconds() / 3600.0;
        return hours >= 48
                ? Math.round(hours / 24) + " days"
                : hours >= 2 ? Math.round(hours) + " hours" : time.toMinutes() + " minutes";
    }
}
