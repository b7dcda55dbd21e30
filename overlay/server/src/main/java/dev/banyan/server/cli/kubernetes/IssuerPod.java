package dev.banyan.server.cli.kubernetes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.identity.InitCommand;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.identity.issuer.TokenEntry;
import dev.banyan.server.identity.kubernetes.KubernetesApi;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;

/** Prepares the first core pod, which is the issuer: creates the cluster, and publishes join tokens. Repeatable after a crash. Blocking. */
final class IssuerPod {
    private final Pod pod;
    private final KubernetesApi api;
    private final Console console;
    private final IssuerDirectory issuer;

    IssuerPod(Pod pod, KubernetesApi api, Console console) {
        this.pod = pod;
        this.api = api;
        this.console = console;
        this.issuer = IssuerDirectory.in(pod.state());
    }

    /** Makes one attempt to prepare the pod. Returns the reason why the pod must wait; empty if the node can start. */
    Optional<String> prepare() throws IOException {
        if (!pod.identity().hasCertificate()) {
            // These are signs of an existing cluster, which a new CA would silently replace.
            if (pod.awaitsRestore()
                    || pod.hasOperatorToken()
                    || readSecret(pod.core()).caKeyId().isPresent()) {
                return Optional.of("the issuer's volume is empty; restore it with 'kubectl -n " + pod.namespace()
                        + " exec -i " + pod.name()
                        + " -c prepare -- banyan ca restore --with-tokens - <BACKUP'. To start a new cluster instead, uninstall the chart, delete any token"
                        + " Secrets of your own, and install it without core.awaitRestore");
            }
            createCluster();
        }
        try (StateDirectory ignored = StateDirectory.lockForCommand(pod.state())) {
            if (issuer.exists()) {
                publishToken(pod.core(), true);
                publishToken(pod.edge(), false);
            }
            return Optional.empty();
        } catch (OverlayException e) {
            return Optional.of("waiting for the restore to finish: " + e.getMessage());
        }
    }

    private void createCluster() {
        // Discard the output of 'banyan init', whose advice does not apply to a pod.
        InitCommand init = new InitCommand();
        init.setConsole(Console.silent());
        new CommandLine(init)
                .parseArgs(
                        "--directory=" + pod.state().getParent(),
                        "--cluster=" + pod.cluster(),
                        "--name=" + pod.name(),
                        "--address=" + linkAddress());
        init.run();
        console.print("created the cluster " + pod.cluster());
    }

    private void publishToken(Pod.Workload workload, boolean isCore) throws IOException {
        JoinSecret secret = readSecret(workload);
        // The ID depends only on the Secret's name, so a new token replaces that of an earlier installation.
        String id = JoinToken.idOf(workload.secretName());
        Optional<JoinToken> token = secret.token();
        // Publish no token if the administrator supplies one (an "operator token"). Earlier Helm charts required one,
        // so a mounted token that the Helm values do not name also counts, unless a token is already published.
        if (workload.namesOperatorToken()
                || (pod.hasOperatorToken() && !pod.core().namesOperatorToken() && token.isEmpty())) {
            issuer.deleteToken(id);
            token = Optional.empty();
        } else if (token.isEmpty()
                || !secret.requiresServiceAccount()
                || !issuer.hasToken(token.get())
                || !token.get().issuer().addresses().contains(linkAddress())) {
            TokenEntry.Terms terms = new TokenEntry.Terms(
                    0,
                    isCore,
                    isCore ? List.of(workload.name() + "-*") : List.of(),
                    true,
                    NodeSettings.of(NodeConfig.load(pod.config(), List.of()).config())
                            .deployers(),
                    pod.namespace() + ":" + workload.serviceAccount());
            token = Optional.of(issuer.replaceToken(id, terms, List.of(linkAddress()), Instant.now()));
            console.print("created " + token.get() + " for the Secret " + workload.secretName());
        }
        secret.publish(api, Certificates.keyId(issuer.ca().read().certificate().getPublicKey()), token);
    }

    private JoinSecret readSecret(Pod.Workload workload) throws IOException {
        return JoinSecret.read(api, pod.namespace(), workload.secretName());
    }

    private String linkAddress() {
        ListenSettings link =
                ListenSettings.from(Section.at(NodeConfig.readWithoutJoinState(pod.config()), "banyan.link"));
        return link.advertisedAddress(link.port());
    }
}
