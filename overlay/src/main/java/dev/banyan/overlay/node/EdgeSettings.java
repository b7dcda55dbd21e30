package dev.banyan.overlay.node;

import dev.banyan.tree.config.Section;
import java.util.List;

/**
 * The role of a node.
 *
 * @param isEdge whether {@code banyan.role} is {@code edge}
 * @param seeds {@code host:port} of the link ports at which an edge node asks for members; not used by core nodes
 * @param inbound whether the node accepts links; false only for an edge node
 */
public record EdgeSettings(boolean isEdge, List<String> seeds, boolean inbound) {
    /** Reads {@code banyan}. */
    static EdgeSettings from(Section banyan) {
        String role = banyan.text("role");
        if (!role.equals("core") && !role.equals("edge")) {
            throw banyan.bad("role", "must be core or edge, was '" + role + "'");
        }
        EdgeSettings settings = new EdgeSettings(
                role.equals("edge"),
                NodeSettings.addresses(banyan, "edge-seeds", 7360),
                banyan.section("link").flag("inbound"));
        if (settings.isEdge() && settings.seeds().isEmpty()) {
            throw banyan.bad(
                    "edge-seeds",
                    "must not be empty when banyan.role is edge; list the link addresses (banyan.link.port) of the"
                            + " core nodes, such as [\"10.0.0.7:7360\"]");
        }
        if (!settings.isEdge() && !settings.inbound()) {
            throw banyan.section("link")
                    .bad("inbound", "must be on for a core node, was off; set banyan.role = edge to dial out only");
        }
        return settings;
    }
}
