package dev.banyan.server.identity.kubernetes;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The pod to which Kubernetes has issued a service account token. The token also identifies the pod's machine, because
 * a kubelet obtains tokens only for its own pods.
 *
 * @param serviceAccount as {@code NAMESPACE:NAME}
 * @param name the name of the pod
 * @param machine the name of the pod's Kubernetes node
 */
public record PodIdentity(String serviceAccount, String name, String machine) {
    /** Accepts only the compact JWT serialization, so that the API server verifies the same claims that are read here. */
    private static final Pattern JWT = Pattern.compile("[\\w-]+\\.([\\w-]+)\\.[\\w-]+");

    private static final String SUBJECT_PREFIX = "system:serviceaccount:";

    /**
     * Verifies an untrusted token by authenticating to the API server with it. Unlike a TokenReview, this needs no
     * other credential. Blocks.
     *
     * @param api a client that authenticates with this token
     * @return empty if the token is invalid or expired, or if it belongs to no existing pod
     * @throws IOException if the API server cannot be asked
     */
    public static Optional<PodIdentity> of(String token, KubernetesApi api) throws IOException {
        JsonNode claims = claims(token);
        JsonNode kubernetesClaims = claims.path("kubernetes.io");
        String subject = claims.path("sub").asText();
        String pod = kubernetesClaims.at("/pod/name").asText();
        if (!subject.startsWith(SUBJECT_PREFIX) || pod.isEmpty()) {
            return Optional.empty();
        }
        try {
            api.get("/api");
        } catch (KubernetesApi.UnauthorizedException e) {
            return Optional.empty();
        }
        String machine = kubernetesClaims.at("/node/name").asText();
        if (machine.isEmpty()) {
            // Tokens name the machine only since Kubernetes 1.30.
            machine = api.get("/api/v1/namespaces/"
                            + kubernetesClaims.path("namespace").asText() + "/pods/" + pod)
                    .at("/spec/nodeName")
                    .asText();
        }
        return Optional.of(new PodIdentity(subject.substring(SUBJECT_PREFIX.length()), pod, machine));
    }

    private static JsonNode claims(String token) {
        Matcher parts = JWT.matcher(token);
        try {
            return parts.matches() ? JSON.readTree(Base64.getUrlDecoder().decode(parts.group(1))) : JSON.missingNode();
        } catch (IOException | IllegalArgumentException malformed) {
            return JSON.missingNode();
        }
    }
}
