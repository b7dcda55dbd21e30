package dev.banyan.server.admin.json;

import java.util.List;

/**
 * The response to {@code POST /v1/edges/reset}.
 *
 * @param coreNodes names of the core nodes that accept nodes of earlier releases now
 */
public record EdgeResetReport(List<String> coreNodes) {
    public EdgeResetReport {
        coreNodes = List.copyOf(coreNodes);
    }
}
