package dev.banyan.server.cli.inspect;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Describes why links ended or were rejected. JSON output has the names of {@link dev.banyan.overlay.net.link.frame.LinkReason}
 * instead.
 */
final class LinkReasonText {
    private LinkReasonText() {}

    /** Formats counts by reason, the highest first, as in {@code 5 closed by the peer, 1 rejected (no free slot)}. */
    static String of(SortedMap<String, Long> counts) {
        Map<String, Long> countsByDescription = new LinkedHashMap<>();
        counts.forEach((reason, count) -> countsByDescription.merge(describe(reason), count, Long::sum));
        return countsByDescription.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder()))
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
    }

    /** Describes one reason. An unknown reason, from a newer node, is shown by its name. */
    static String describe(String reason) {
        return switch (reason) {
            case "CLOSED_HERE" -> "closed by this node";
            case "CLOSED_BY_PEER" -> "closed by the peer";
            case "NO_RESERVATION" -> "rejected (no reservation or free slot)";
            case "UNKNOWN_TRANSFER" -> "rejected (unknown or finished transfer)";
            case "NO_SLOT" -> "rejected (no free slot)";
            case "BUSY" -> "rejected (node busy)";
            case "STOPPING" -> "rejected (node stopping)";
            case "CONNECTION_REFUSED" -> "failed (connection refused)";
            case "CONNECTION_LOST" -> "lost (connection reset)";
            case "CONNECT_FAILED" -> "failed (address unreachable)";
            case "SILENT" -> "timed out (peer unresponsive)";
            case "PEER_DOES_NOT_READ" -> "closed (peer not reading)";
            case "HANDSHAKE_TIMEOUT" -> "timed out (handshake)";
            case "TOO_MANY_CONNECTIONS", "TOO_MANY_HANDSHAKES" -> "rejected (too many connections)";
            case "OTHER_CLUSTER" -> "rejected (different cluster)";
            case "OTHER_GROUP" -> "rejected (different group)";
            case "VERSION_MISMATCH" -> "rejected (incompatible version)";
            case "WRONG_NODE" -> "rejected (wrong node at the address)";
            case "SELF" -> "rejected (own or duplicate node name)";
            case "NOT_BANYAN", "HTTP_REQUEST" -> "rejected (not a Banyan node)";
            case "TLS_REQUEST" -> "rejected (unexpected TLS)";
            case "NOT_TLS" -> "rejected (TLS required)";
            case "TLS_FAILED" -> "failed (TLS error, such as an untrusted certificate)";
            case "WRONG_CERTIFICATE" -> "rejected (certificate of another node)";
            case "REVOKED" -> "rejected (certificate revoked)";
            case "BAD_HANDSHAKE",
                    "OVERSIZED_FRAME",
                    "EMPTY_FRAME",
                    "UNEXPECTED_TYPE",
                    "MALFORMED_FRAME",
                    "TRUNCATED_FRAME" -> "closed (malformed data)";
            case "PROTOCOL_ERROR" -> "closed (protocol violation)";
            case "ABORTED" -> "aborted by this node";
            case "INTERNAL_ERROR" -> "closed (internal error; see the log)";
            case "OTHER" -> "rejected (unknown reason)";
            default -> reason;
        };
    }
}
