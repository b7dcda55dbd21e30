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
    private static final String MEMBER_STATE = "MEMBER";
    private static final int SLOW_RECEIVERS_MAX = 5;
    /** The length of the date in an instant such as 2027-01-01T12:00:00Z. */
    private static final int DATE_LENGTH = 10;

    private static final int LABEL_WIDTH = "links ended".length() + 2;

    private final List<List<String>> rows = new ArrayList<>();
    private final int width; // the room for a value, without its label

    private final Listing listing;

    private StatusText(int width, Listing listing) {
        this.listing = listing;
        this.width = width;
    }

    /** @param width the maximum line length */
    static List<String> of(NodeStatus status, int width, Listing listing) {
        StatusText text = new StatusText(width - LABEL_WIDTH, listing);
        text.addLine(
                "name",
                status.name() + ", up " + Format.duration(Duration.ofSeconds((long) status.uptimeSeconds())) + ", pid "
                        + status.pid());
        boolean isEdge = NodeRole.EDGE.text().equals(status.role());
        text.addLine("cluster", status.cluster() + ", group " + status.group());
        text.addRole(status);
        text.addSite(status.site());
        text.addLine(
                "addresses",
                (isEdge ? "" : "control " + status.controlAddress() + ", ") + "links " + status.dataAddress());
        text.addCertificate(status.certificate());
        text.addPauses(status.pauses());
        if (isEdge) {
            text.addEdgeMembership(status.membership());
        } else {
            text.addCoreMembership(status.membership());
        }
        text.addPosition(status.place());
        text.addTraffic(status.traffic(), status.site());
        text.addTopics(status.topics());
        text.addSlowReceivers(status.slow());
        text.addLine(
                "transfers",
                status.transfersRunning() + " running, " + status.transfersKept() + " retained for late joiners"
                        + failedSuffix(status.transferEnds()));
        text.addDownloads(status.fetched());
        text.addFullDisks(status.resources());
        return Columns.lines(Columns.left(2), text.rows);
    }

    private void addFullDisks(NodeStatus.Resources resources) {
        for (NodeStatus.Disk disk : resources.disks()) {
            if (disk.freeBytes() < disk.reserveBytes()) {
                addLine(
                        "disk",
                        "FULL: " + disk.directory() + " has " + Format.bytes(disk.freeBytes())
                                + " free; see 'banyan store usage'");
            }
        }
    }

    private void addDownloads(NodeStatus.Fetched fetched) {
        if (fetched.fromStore() + fetched.fromGroup() + fetched.fromOrigin() > 0) {
            addLine(
                    "downloads",
                    "served " + Format.bytes(fetched.fromStore()) + " from the cache, "
                            + Format.bytes(fetched.fromGroup()) + " from the group and "
                            + Format.bytes(fetched.fromOrigin()) + " from origins");
        }
    }

    private static String failedSuffix(NodeStatus.TransferEnds ends) {
        long failed = Stream.of(ends.sent(), ends.received())
                .mapToLong(counts -> counts.getOrDefault("FAILED", 0L))
                .sum();
        return failed == 0 ? "" : ", " + failed + " failed since startup";
    }

    private void addLine(String name, String value) {
        String label = name;
        for (String part : Wrapping.lines(value, width, 2)) {
            rows.add(List.of(label, part));
            label = "";
        }
    }

    private void addCertificate(NodeStatus.@Nullable Certificate certificate) {
        if (certificate == null) {
            return;
        }
        addLine("certificate", validity(certificate));
        if (certificate.problem() != null) {
            addLine("", "the files changed and CANNOT BE LOADED: " + certificate.problem());
        }
        if (certificate.revoked() != null) {
            addLine("", "REVOKED: " + certificate.revoked());
        }
        NodeStatus.Renewal renewal = certificate.renewal();
        if (renewal != null) {
            addLine(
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

    private void addPauses(NodeStatus.Pauses pauses) {
        if (pauses.count() > 0) {
            addLine(
                    "pauses",
                    "the process paused " + Format.count(pauses.count(), "time", "times") + ", "
                            + Format.seconds(pauses.seconds()) + " in total");
        }
    }

    /** Adds the role line. A group without edge nodes needs none, because the membership line then lists all members. */
    private void addRole(NodeStatus status) {
        Map<String, Integer> members = status.groupMembers();
        int edges = members.getOrDefault(NodeRole.EDGE.text(), 0);
        if (edges > 0) {
            int cores = members.getOrDefault(NodeRole.CORE.text(), 0);
            addLine(
                    "role",
                    status.role() + "; the group has " + Format.count(cores, "core node", "core nodes") + " and "
                            + Format.count(edges, "edge node", "edge nodes"));
        }
    }

    private void addEdgeMembership(NodeStatus.Membership membership) {
        addLine("membership", membership.state() + (membership.detail().isEmpty() ? "" : ": " + membership.detail()));
        addLine("", "edge seeds: " + String.join(", ", membership.seeds()));
    }

    private void addCoreMembership(NodeStatus.Membership membership) {
        addLine(
                "membership",
                membership.state()
                        + (membership.detail().isEmpty() ? "" : ": " + membership.detail())
                        + (membership.members().isEmpty()
                                ? ""
                                : "; " + Format.count(membership.members().size(), "member", "members")));
        if (!membership.state().equals(MEMBER_STATE)) {
            addLine("", "seeds: " + (membership.seeds().isEmpty() ? "none" : String.join(", ", membership.seeds())));
        }

        List<NodeStatus.Member> ordered = new ArrayList<>(membership.members());
        if (listing.shortens(ordered.size())) {
            // List the members that are unreachable or not up first, so that the shortened list shows them.
            ordered.sort(Comparator.comparing(m -> m.reachable() && m.status().equals("Up")));
        }
        new Table<>(listing.shownRows(ordered))
                .name("", NodeStatus.Member::name)
                .text("", 2, NodeStatus.Member::address)
                .text("", 1, NodeStatus.Member::status)
                .text("", 0, member -> member.reachable() ? "reachable" : "UNREACHABLE")
                .lines(width)
                .forEach(member -> rows.add(List.of("", member)));
        listing.moreLine(ordered.size(), "see --json").forEach(rest -> addLine("", rest));
    }

    private void addPosition(NodeStatus.Place place) {
        String children = place.children().size() + " of " + place.fanOut() + " children"
                + (place.children().isEmpty() ? "" : ": " + listing.names(place.children()));
        addLine("position", describePosition(place));
        addLine("", children + "; " + Format.count(place.subtreeMembers(), "descendant", "descendants"));
        Double error = place.coordinateErrorP50();
        if (error != null) {
            addLine("", "coordinates predict round trips to within " + Format.percent(error) + " (median)");
        }
    }

    private static String describePosition(NodeStatus.Place place) {
        String root = place.root();
        String detachedWarning = place.attached() ? "" : "; NOT ATTACHED: no recent root heartbeat";
        if (root == null) {
            return "none: no root is known yet";
        }
        if (place.parent() == null) {
            return (place.attached() ? "root" : "no parent, root " + root) + detachedWarning;
        }
        return "parent " + place.parent() + " (round trip " + Format.millis(place.parentRttMillis()) + "), "
                + Format.millis(place.delayToRootMillis()) + " from the root " + root + detachedWarning;
    }

    private void addTopics(TopicStats topics) {
        addLine(
                "topics",
                Format.count(topics.publishers(), "publisher", "publishers") + " and "
                        + Format.count(topics.subscriptions(), "subscription", "subscriptions") + " here; "
                        + Format.count(topics.streams(), "stream", "streams") + " of "
                        + Format.count(topics.topics(), "topic", "topics") + " known, "
                        + Format.bytes(topics.memoryBytes()) + " of " + Format.bytes(topics.memoryLimitBytes())
                        + " memory used");
        if (topics.demotions() + topics.refused() + topics.protocolErrors() > 0) {
            addLine(
                    "",
                    Format.count(topics.demotions(), "slow receiver", "slow receivers") + " demoted, "
                            + topics.refused() + " rejected by limits, "
                            + Format.count(topics.protocolErrors(), "protocol error", "protocol errors"));
        }
    }

    private void addSlowReceivers(List<NodeStatus.Slow> receivers) {
        receivers.stream()
                .sorted(Comparator.comparingLong(NodeStatus.Slow::count).reversed())
                .limit(SLOW_RECEIVERS_MAX)
                .forEach(r -> addLine(
                        "",
                        r.receiver() + " was too slow for " + r.topic() + " " + Format.count(r.count(), "time", "times")
                                + " (" + r.policy().toLowerCase(Locale.ROOT) + ")"));
        if (receivers.size() > SLOW_RECEIVERS_MAX) {
            addLine("", "and " + (receivers.size() - SLOW_RECEIVERS_MAX) + " more (see --json)");
        }
    }

    private void addSite(NodeStatus.SiteStatus site) {
        if (!site.name().isEmpty()) {
            addLine(
                    "site",
                    site.name() + "; sent " + Format.bytes(site.crossSiteBytesSent())
                            + " of file data to other sites, received " + Format.bytes(site.crossSiteBytesReceived()));
        }
    }

    private void addTraffic(NodeStatus.Traffic traffic, NodeStatus.SiteStatus site) {
        addLine(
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
            addLine("links ended", LinkReasonText.of(traffic.linkEnds()));
        }
    }
}
