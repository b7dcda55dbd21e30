package dev.banyan.server.admin.json;

import java.util.List;

/**
 * The result of the health check. Clients can request it without a token, so it must not name any other node.
 *
 * @param ok whether the node is ready, which includes being a cluster member and attached to the tree; always true in
 *     the liveness check
 * @param problems one message per problem; empty if {@code ok}
 */
public record Health(boolean ok, List<String> problems) {
    public Health {
        problems = List.copyOf(problems);
    }
}
