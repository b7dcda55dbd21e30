package dev.banyan.overlay.node.config;

import dev.banyan.tree.config.Section;
import java.util.List;

/**
 * A node's role (core or edge), and the settings that only an edge node uses.
 *
 * @param isEdge whether {@code banyan.role} is {@code edge}
 * @param seeds the link addresses ({@code host:port}) at which an edge node finds members; a core node does not join
 *     through them
 * @param inbound whether the node accepts links; false only for an edge node
 */
public record EdgeSettings(boolean isEdge, List<String> seeds, boolean inbound) {
    /** Enough for a leader's peers in all layers of the NICE tree protocol, plus the probes of a search for a parent. */
    private static final int EDGE_MAIL_LINKS_MAX = 64;

    /** Higher, because core nodes are the seeds and the first contacts of all edge nodes. */
    private static final int CORE_MAIL_LINKS_MAX = 512;

    /** The maximum number of mail links. At least half of a node's connections remain for tree and bulk links. */
    public int mailLinksMax(int maxConnections) {
        return Math.max(1, Math.min(isEdge ? EDGE_MAIL_LINKS_MAX : CORE_MAIL_LINKS_MAX, maxConnections / 2));
    }

    /** @param discovers whether the application supplies seeds */
    static EdgeSettings from(Section banyan, boolean discovers) {
        String role = banyan.text("role");
        if (!role.equals("core") && !role.equals("edge")) {
            throw banyan.invalid("role", "must be core or edge, was '" + role + "'");
        }
        EdgeSettings settings = new EdgeSettings(
                role.equals("edge"),
                NodeSettings.addresses(banyan, "edge-seeds", 7360),
                banyan.section("link").flag("inbound"));
        if (settings.isEdge() && settings.seeds().isEmpty() && !discovers) {
            throw banyan.invalid(
                    "edge-seeds",
                    "must not be empty when banyan.role is edge; list the link addresses (banyan.link.port) of the"
                            + " core nodes, such as [\"10.0.0.7:7360\"]");
        }
        if (!settings.isEdge() && !settings.inbound()) {
            throw banyan.section("link")
                    .invalid("inbound", "must be on for a core node, was off; set banyan.role = edge to dial out only");
        }
        return settings;
    }
}
