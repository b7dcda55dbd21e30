package dev.banyan.server.cli.kubernetes;

import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.identity.IdentityReset;
import dev.banyan.server.identity.kubernetes.KubernetesApi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.util.Optional;

/** Enrols a pod that is not the certificate issuer, after discarding any identity from another cluster. Blocking. */
record JoiningPod(Pod pod, KubernetesApi api, Console console) {
    /** The name of the file in {@link Pod#output} that passes the join token to the node. */
    static final String TOKEN_FILE = "join-token";

    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    /** Obtains the pod's certificate with a join token that also requires the pod's service account token. */
    interface Joiner {
        /** Returns the reason why the pod must wait; empty if it has a certificate. */
        Optional<String> join(JoinToken token) throws IOException;
    }

    /** Makes one attempt to prepare the pod. Returns the reason why the pod must wait; empty if the node can start. */
    Optional<String> prepare(Joiner joiner) throws IOException {
        if (pod.hasOperatorToken()) {
            return Optional.empty();
        }
        String secretName = (pod.isCore() ? pod.core() : pod.edge()).secretName();
        JoinSecret secret = JoinSecret.read(api, pod.namespace(), secretName);
        boolean hasJoined = pod.identity().hasCertificate();
        if (secret.caKeyId().isEmpty()) {
            // An upgrade restarts the issuer last, so the Secret may stay empty until then. To avoid blocking the
            // upgrade, a pod that has already joined proceeds if the issuer is running.
            if (!hasJoined || !isIssuerRunning()) {
                return Optional.of("waiting for the pod " + pod.issuerPodName() + " to write the Secret " + secretName
                        + "; if that pod is ready, restart it");
            }
            secret = JoinSecret.read(api, pod.namespace(), secretName);
        }
        Optional<JoinToken> token = secret.token();
        if (token.isEmpty()) {
            return hasJoined
                    ? Optional.empty()
                    : Optional.of(
                            "waiting for your token Secret, because this installation does not create tokens; see the value tokenSecret");
        }
        if (hasJoined && isFromOtherCluster(token.get(), secret.caKeyId())) {
            if (Files.exists(pod.state().resolveSibling("node.conf"))) {
                return Optional.of(
                        "the volume belongs to a node that was set up outside Kubernetes; choose another edge.hostPath");
            }
            new IdentityReset(pod.config()).run(Console.silent());
            console.print("deleted the identity of another cluster in " + pod.state() + "; the node joins again");
        }
        if (secret.requiresServiceAccount()) {
            return joiner.join(token.get());
        }
        // The join token needs no service account: the issuer, which an upgrade restarts last, still runs 0.3.0.
        SecretFiles.write(SecretFiles.Content.secret(
                pod.output().resolve(TOKEN_FILE), token.get().text()));
        return Optional.empty();
    }

    /**
     * Whether the stored identity is from another cluster: both its CA and its issuer's key differ from those in the
     * Secret. Within a cluster, only one of the two changes at a time.
     */
    private boolean isFromOtherCluster(JoinToken token, Optional<String> caKeyId) throws IOException {
        IdentityDirectory identity = pod.identity();
        return caKeyId.isPresent()
                && identity.issuer()
                        .filter(known -> !known.keyId().equals(token.issuer().keyId()))
                        .isPresent()
                && PemFile.readCertificates(identity.files().trusted()).stream()
                        .noneMatch(trusted ->
                                Certificates.keyId(trusted.getPublicKey()).equals(caKeyId.get()));
    }

    private boolean isIssuerRunning() throws IOException {
        return pod.identity().issuer().stream()
                .flatMap(known -> known.addresses().stream())
                .anyMatch(JoiningPod::acceptsConnections);
    }

    private static boolean acceptsConnections(String address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            URI parsed = URI.create("//" + address);
            socket.connect(new InetSocketAddress(parsed.getHost(), parsed.getPort()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }
}
