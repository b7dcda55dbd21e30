package dev.banyan.server.admin.json;

import java.util.List;

/**
 * The response to {@code POST /v1/revocations}.
 *
 * @param name the name of the revoked node
 * @param at when the revocation was signed, in ISO 8601
 * @param attempted whether every node with a known address has been contacted at least once
 * @param confirmed the number of other nodes that enforce the revocation
 * @param unconfirmed running nodes that have not confirmed the revocation, including this node if it has failed to
 *     store the revocation
 * @param unreachable the remaining known nodes that have not confirmed the revocation; they are probably offline
 * @param unsupported always empty; the CLI of Banyan 0.3.0 requires this field
 */
public record RevocationReport(
        String name,
        String at,
        boolean attempted,
        int confirmed,
        List<String> unconfirmed,
        List<String> unreachable,
        List<String> unsupported) {}
