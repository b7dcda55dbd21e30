package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;

import dev.banyan.overlay.NodeLimits;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The request bodies about the node's bandwidth limits, and about revoking members. */
public final class NodeBodies {
    private NodeBodies() {}

    /**
     * The body of {@code POST /v1/limits}. Each field is a rate; {@code source} limits the transfers of which this node
     * is the source.
     */
    @RequestBody(
            usage =
                    "send one or more of \"up\", \"down\", \"source\" and \"crossSite\", such as {\"up\": \"40mbit\"}; \"0\" means no limit")
    public record LimitsRequest(
            Optional<String> up, Optional<String> down, Optional<String> source, Optional<String> crossSite) {
        /** Whether the request changes no limit. */
        public boolean isEmpty() {
            return up.isEmpty() && down.isEmpty() && source.isEmpty() && crossSite.isEmpty();
        }

        /** Validates {@code up}, {@code down} and {@code source}, and returns a function that applies them. Omitted limits stay unchanged. */
        public UnaryOperator<NodeLimits> limitsUpdate() {
            if (isEmpty()) {
                throw invalid(getClass(), "the body changes no limit");
            }
            Optional<Long> upRate = up.map(text -> RequestValues.parseRate("up", text));
            Optional<Long> downRate = down.map(text -> RequestValues.parseRate("down", text));
            Optional<Long> sourceRate = source.map(text -> RequestValues.parseRate("source", text));
            return limits -> new NodeLimits(
                    upRate.orElse(limits.upBitsPerSecond()),
                    downRate.orElse(limits.downBitsPerSecond()),
                    sourceRate.orElse(limits.sourceBitsPerSecond()));
        }

        /** Returns the validated limit on traffic between sites; empty if it stays unchanged. */
        public Optional<Long> crossSiteBitsPerSecond() {
            return crossSite.map(text -> RequestValues.parseRate("crossSite", text));
        }
    }

    /** The body of {@code POST /v1/revocations}. {@code record} is the content of an exported revocation file. */
    @RequestBody(usage = "send {\"record\": \"...\"} with the content of the file from 'banyan revoke --export'")
    public record RevokeRequest(String record) {}
}
