package dev.banyan.server.cli;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Why links ended or were refused, in words. JSON has the names of {@link dev.banyan.overlay.link.LinkReason}. */
final class LinkEnds {
    private LinkEnds() {}

    /** Such as {@code 5 closed by the other node, 1 came too late for its place}; the most frequent first. */
    static String of(SortedMap<String, Long> ends) {
        Map<String, Long> words = new LinkedHashMap<>();
        ends.forEach((reason, count) -> words.merge(words(reason), count, Long::sum));
        return words.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder()))
                .map(end -> end.getValue() + " " + end.getKey())
                .collect(Collectors.joining(", "));
    }

    /** A reason of a later version is shown as it is called. */
    static String words(String reason) {
        return switch (reason) {
            case "CLOSED_HERE" -> "closed by this node";
            case "CLOSED_BY_PEER" -> "closed by the other node";
            case "NO_RESERVATION" -> "came too late for a place in the tree";
            case "UNKNOWN_TRANSFER" -> "were for a transfer that is over or not known yet";
            case "NO_SLOT" -> "found no place free";
            case "STOPPING" -> "came while a node was stopping";
            case "CONNECTION_REFUSED" -> "found no process at the address";
            case "CONNECTION_LOST" -> "broke off as a process or its connection ended";
            case "CONNECT_FAILED" -> "could not reach the address";
            case "SILENT" -> "cut as nothing was heard any more";
            case "PEER_DOES_NOT_READ" -> "cut as the other node did not read";
            case "HANDSHAKE_TIMEOUT" -> "not set up in time";
            case "TOO_MANY_CONNECTIONS", "TOO_MANY_HANDSHAKES" -> "refused as there were too many at once";
            case "OTHER_CLUSTER" -> "from another cluster";
            case "OTHER_GROUP" -> "for a group that the node asked is not in";
            case "VERSION_MISMATCH" -> "from a version that does not fit";
            case "WRONG_NODE" -> "answered by another node than was asked";
            case "SELF" -> "answered by this node itself or by one of its name";
            case "NOT_BANYAN", "HTTP_REQUEST" -> "from something that is no Banyan node";
            case "TLS_REQUEST" -> "with TLS, which this node does not use";
            case "NOT_TLS" -> "without TLS, which is demanded";
            case "TLS_FAILED" -> "failed in TLS, as where a certificate is not trusted";
            case "WRONG_CERTIFICATE" -> "with the certificate of another node";
            case "BAD_HANDSHAKE",
                    "OVERSIZED_FRAME",
                    "EMPTY_FRAME",
                    "UNEXPECTED_TYPE",
                    "MALFORMED_FRAME",
                    "TRUNCATED_FRAME" -> "cut as what came could not be read";
            case "PROTOCOL_ERROR" -> "cut as the other node broke the protocol";
            case "ABORTED" -> "aborted by this node";
            case "INTERNAL_ERROR" -> "ended by a fault of this node, which its log tells";
            case "OTHER" -> "refused for a reason that this version does not know";
            default -> reason;
        };
    }
}
