package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.cli.text.Wrapping;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats a node's status as labelled lines. */
public final class StatusText {
    private static final String MEMBER = "MEMBER";
    private static final int SLOW_SHOWN = 5;
    /** The length of the date in an instant such as 2027-01-01T12:00:00Z. */
    private static final int DATE_LENGTH = 10;

    private static final int NAME_WIDTH = "links ended".length() + 2;

    private final List<List<String>> lines = new ArrayList<>();
    private final int width;

    private final Listing listing;

    private StatusText(int width, Listing listing) {
        this.listing = listing;
        this.width = width;
    }

    /** @param width the maximum line length */
    static List<String> of(NodeStatus status, int width, Listing listing) {
        StatusText text = new StatusText(width - NAME_WIDTH, listing);
        text.line(
                "name",
                status.name() + ", up " + Format.duration(Duration.ofSeconds((long) status.uptimeSeconds())) + ", pid "
                        + status.pid());
        boolean isEdge = NodeRole.EDGE.text().equals(status.role());
        text.line("cluster", status.cluster() + ", group " + status.group());
        text.roles(status);
        text.site(status.site());
        text.line(
                "addresses",
                (isEdge ? "" : "control " + status.controlAddress() + ", ") + "links " + status.dataAddress());
        text.certificate(status.certificate());
        text.pauses(status.pauses());
        if (isEdge) {
            text.edgeMembership(status.membership());
        } else {
            text.membership(status.membership());
        }
        text.place(status.place());
        text.traffic(status.traffic(), status.site());
        text.topics(status.topics());
        text.slow(status.slow());
        text.line(
                "transfers",
                status.transfersRunning() + " running, " + status.transfersKept() + " retained for late joiners"
                        + failed(status.transferEnds()));
        text.fetched(status.fetched());
        text.disks(status.resources());
        return Columns.lines(Columns.left(2), text.lines);
    }

    private void disks(NodeStatus.Resources resources) {
        for (NodeStatus.Disk disk : resources.disks()) {
            if (disk.freeBytes() < disk.reserveBytes()) {
                line(
                        "disk",
                        "FULL: " + disk.directory() + " has " + Format.bytes(disk.freeBytes())
                                + " free; see 'banyan store usage'");
            }
        }
    }

    private void fetched(NodeStatus.Fetched fetched) {
        if (fetched.fromStore() + fetched.fromGroup() + fetched.fromOrigin() > 0) {
            line(
                    "downloads",
                    "served " + Format.bytes(fetched.fromStore()) + " from the cache, "
                            + Format.bytes(fetched.fromGroup()) + " from the group and "
                            + Format.bytes(fetched.fromOrigin()) + " from origins");
        }
    }

    private static String failed(NodeStatus.TransferEnds ends) {
        long failed = Stream.of(ends.sent(), ends.received())
                .mapToLong(counts -> counts.getOrDefault("FAILED", 0L))
                .sum();
        return failed == 0 ? "" : ", " + failed + " failed since startup";
    }

    private void line(String name, String value) {
        String heading = name;
        for (String part : Wrapping.lines(value, width, 2)) {
            lines.add(List.of(heading, part));
            heading = "";
        }
    }

    private void certificate(NodeStatus.@Nullable Certificate certificate) {
        if (certificate == null) {
            return;
        }
        line("certificate", validity(certificate));
        if (certificate.problem() != null) {
            line("", "the files changed and CANNOT BE LOADED: " + certificate.problem());
        }
        if (certificate.revoked() != null) {
            line("", "REVOKED: " + certificate.revoked());
        }
        NodeStatus.Renewal renewal = certificate.renewal();
        if (renewal != null) {
            line(
                    "",
                    renewal.problem() == null
                            ? "renews itself at " + renewal.due() + " through " + String.join(", ", renewal.issuer())
                            : "RENEWAL OVERDUE since " + renewal.due() + ": " + renewal.problem());
        }
    }

    /** Describes when a certificate expires, and whether it needs renewal. */
    public static String validity(NodeStatus.Certificate certificate) {
        long days = certificate.daysLeft();
        String day = certificate.validUntil().substring(0, DATE_LENGTH);
        return days < 0
                ? "EXPIRED on " + day + " (" + certificate.subject()
                        + "): other nodes reject new connections from this one; renew it"
                : "valid until " + day + ", " + Format.count(days, "day", "days") + " left"
                        + (certificate.renew() ? " (" + certificate.subject() + "): renew it" : "");
    }

    private void pauses(NodeStatus.Pauses pauses) {
        if (pauses.count() > 0) {
            line(
                    "pauses",
                    "the process paused " + Format.count(pauses.count(), "time", "times") + ", "
                            + Format.seconds(pauses.seconds()) + " in total");
        }
    }

    /** Adds the role line. A group without edge nodes needs none, because the membership line then lists all members. */
    private void roles(NodeStatus status) {
        Map<String, Integer> members = status.groupMembers();
        int edges = members.getOrDefault(NodeRole.EDGE.text(), 0);
        if (edges > 0) {
            int cores = members.getOrDefault(NodeRole.CORE.text(), 0);
            line(
                    "role",
                    status.role() + "; the group has " + Format.count(cores, "core node", "core nodes") + " and "
                            + Format.count(edges, "edge node", "edge nodes"));
        }
    }

    private void edgeMembership(NodeStatus.Membership membership) {
        line("membership", membership.state() + (membership.detail().isEmpty() ? "" : ": " + membership.detail()));
        line("", "edge seeds: " + String.join(", ", membership.seeds()));
    }

    private void membership(NodeStatus.Membership membership) {
        line(
                "membership",
                membership.state()
                        + (membership.detail().isEmpty() ? "" : ": " + membership.detail())
                        + (membership.members().isEmpty()
                                ? ""
                                : "; " + Format.count(membership.members().size(), "member", "members")));
        if (!membership.state().equals(MEMBER)) {
            line("", "seeds: " + (membership.seeds().isEmpty() ? "none" : String.join(", ", membership.seeds())));
        }
        Table members = new Table().name("").text("", 2).text("", 1).text("", 0);
        List<NodeStatus.Member> ordered = new ArrayList<>(membership.members());
        if (listing.shortens(ordered.size())) {
            ordered.sort(Comparator.comparing(m -> m.reachable() && m.status().equals("Up")));
        }
        listing.shown(ordered)
                .forEach(m -> members.row(
                        List.of(m.name(), m.address(), m.status(), m.reachable() ? "reachable" : "UNREACHABLE")));
        members.lines(width).forEach(member -> lines.add(List.of("", member)));
        listing.rest(ordered.size(), "see --json").forEach(rest -> line("", rest));
    }

    private void place(NodeStatus.Place place) {
        String children = place.children().size() + " of " + place.fanOut() + " children"
                + (place.children().isEmpty() ? "" : ": " + listing.names(place.children()));
        line("position", where(place));
        line("", children + "; " + Format.count(place.subtreeMembers(), "descendant", "descendants"));
        Double error = place.coordinateErrorP50();
        if (error != null) {
            line("", "coordinates predict round trips to within " + Format.percent(error) + " (median)");
        }
    }

    private static String where(NodeStatus.Place place) {
        String root = place.root();
        String attached = place.attached() ? "" : "; NOT ATTACHED: no recent root heartbeat";
        if (root == null) {
            return "none: no root is known yet";
        }
        if (place.parent() == null) {
            return (place.attached() ? "root" : "no parent, root " + root) + attached;
        }
        return "parent " + place.parent() + " (round trip " + Format.millis(place.parentRttMillis()) + "), "
                + Format.millis(place.delayToRootMillis()) + " from the root " + root + attached;
    }

    private void topics(TopicStats topics) {
        line(
                "topics",
                Format.count(topics.publishers(), "publisher", "publishers") + " and "
                        + Format.count(topics.subscriptions(), "subscription", "subscriptions") + " here; "
                        + Format.count(topics.streams(), "stream", "streams") + " of "
                        + Format.count(topics.topics(), "topic", "topics") + " known, "
                        + Format.bytes(topics.memoryBytes()) + " of " + Format.bytes(topics.memoryLimitBytes())
                        + " memory used");
        if (topics.demotions() + topics.refused() + topics.protocolErrors() > 0) {
            line(
                    "",
                    Format.count(topics.demotions(), "slow receiver", "slow receivers") + " demoted, "
                            + topics.refused() + " rejected by limits, "
                            + Format.count(topics.protocolErrors(), "protocol error", "protocol errors"));
        }
    }

    private void slow(List<NodeStatus.Slow> receivers) {
        receivers.stream()
                .sorted(Comparator.comparingLong(NodeStatus.Slow::count).reversed())
                .limit(SLOW_SHOWN)
                .forEach(r -> line(
                        "",
                        r.receiver() + " was too slow for " + r.topic() + " " + Format.count(r.count(), "time", "times")
                                + " (" + r.policy().toLowerCase(Locale.ROOT) + ")"));
        if (receivers.size() > SLOW_SHOWN) {
            line("", "and " + (receivers.size() - SLOW_SHOWN) + " more (see --json)");
        }
    }

    private void site(NodeStatus.SiteStatus site) {
        if (!site.name().isEmpty()) {
            line(
                    "site",
                    site.name() + "; sent " + Format.bytes(site.crossSiteBytesSent())
                            + " of file data to other sites, received " + Format.bytes(site.crossSiteBytesReceived()));
        }
    }

    private void traffic(NodeStatus.Traffic traffic, NodeStatus.SiteStatus site) {
        line(
                "traffic",
                "sent " + Format.bytes(traffic.bulkBytesSent()) + " of file data and "
                        + Format.bytes(traffic.treeBytesSent()) + " on tree links, received "
                        + Format.bytes(traffic.bytesReceived()) + "; "
                        + LimitsText.of(new LimitsReport(
                                traffic.upLimitBitsPerSecond(),
                                traffic.downLimitBitsPerSecond(),
                                traffic.sourceLimitBitsPerSecond(),
                                site.limitBitsPerSecond())));
        if (!traffic.linkEnds().isEmpty()) {
            line("links ended", LinkReasonText.of(traffic.linkEnds()));
        }
    }
}
