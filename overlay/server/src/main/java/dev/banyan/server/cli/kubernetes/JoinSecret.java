package dev.banyan.server.cli.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.identity.kubernetes.KubernetesApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * A Kubernetes Secret that the Helm chart creates empty, and in which the issuer's pod publishes a join token. Blocking.
 *
 * @param path the path of the Secret in the Kubernetes API
 * @param object the Secret as it was read
 */
record JoinSecret(String path, ObjectNode object) {
    private static final String FORMAT = "1";

    static JoinSecret read(KubernetesApi api, String namespace, String name) throws IOException {
        String path = "/api/v1/namespaces/" + namespace + "/secrets/" + name;
        JoinSecret secret = new JoinSecret(path, api.get(path));
        if (!secret.value("format").orElse(FORMAT).equals(FORMAT)) {
            throw new CommandFailedException("the Secret " + name + " has a newer format; upgrade the image");
        }
        return secret;
    }

    /** The key ID of the cluster's CA; empty until the issuer has started. */
    Optional<String> caKeyId() {
        return value("ca");
    }

    /** Returns the join token; empty if none is published, or if it is damaged (the issuer then replaces it). */
    Optional<JoinToken> token() {
        try {
            return value("token").map(JoinToken::parse);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Whether the issuer accepts the token only together with the pod's service account token. */
    boolean requiresServiceAccount() {
        return value("bound").isPresent();
    }

    /** Writes the CA's key ID and the token to the Secret, unless the Secret already has this content. */
    void publish(KubernetesApi api, String caKeyId, Optional<JoinToken> token) throws IOException {
        ObjectNode changed = object.deepCopy();
        ObjectNode data =
                changed.putObject("data").put("format", encode(FORMAT)).put("ca", encode(caKeyId));
        token.ifPresent(present -> data.put("token", encode(present.text())).put("bound", encode("true")));
        if (!changed.equals(object)) {
            api.replace(path, changed);
        }
    }

    private Optional<String> value(String key) {
        return Optional.ofNullable(object.path("data").path(key).textValue())
                .map(encoded -> new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8));
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return path;
    }
}
