package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds members whose configuration makes transfers send extra copies between sites. */
public final class SiteCheck {
    private static final String CHECK = "sites";

    private static final int NAMES_MAX = 3;

    private SiteCheck() {}

    /** Returns the warnings about the members of a group; none if they are in a single site. */
    public static List<Finding> examine(List<MemberLine> members) {
        SortedMap<String, List<MemberLine>> sites = new TreeMap<>();
        members.stream()
                .filter(MemberLine::labelsKnown)
                // A site inferred from a NAT address needs no label, and must not cause warnings about other members.
                .filter(member -> !member.hasNatSite())
                .forEach(member -> sites.computeIfAbsent(
                                Objects.requireNonNullElse(member.site(), ""), _ -> new ArrayList<>())
                        .add(member));
        List<Finding> findings = new ArrayList<>();
        if (sites.size() < 2) {
            return findings;
        }
        sites.forEach((site, inSite) -> {
            if (site.isEmpty()) {
                findings.add(
                        Finding.warning(
                                CHECK,
                                names(inSite) + (inSite.size() == 1 ? " has" : " have")
                                        + " no site, so data reaches them as if they were one more site; set the label that banyan.site-label names"));
            } else if (inSite.size() > 1
                    && inSite.stream().allMatch(member -> member.address().equals(NodeId.OUTBOUND))) {
                findings.add(
                        Finding.warning(
                                CHECK,
                                "all " + inSite.size() + " members of site " + site
                                        + " only dial out, so each receives its own copy from another site; remove banyan.link.inbound = off from their configuration, since nodes behind NAT do not need it"));
            }
        });
        return findings;
    }

    private static String names(List<MemberLine> members) {
        return NameList.abbreviated(members.stream().map(MemberLine::name).toList(), NAMES_MAX);
    }
}
