package dev.banyan.server.cli.kubernetes;

import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.node.config.ConfigFile;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;

/**
 * The Helm chart's settings for one pod.
 *
 * @param config the configuration file
 * @param state the state directory
 * @param name the name of the Banyan node
 * @param machine the name of the Kubernetes node
 * @param siteLabel the label of the Kubernetes node whose value becomes the Banyan site; empty for none
 * @param operatorToken the file where a join token that the administrator supplies is mounted; may be missing
 * @param output the directory that the init container shares with the Banyan node's container
 * @param awaitsRestore whether the issuer (the core pod that holds the CA) awaits a restore instead of creating a CA
 */
record Pod(
        Path config,
        Path state,
        String name,
        boolean isCore,
        String cluster,
        String namespace,
        String machine,
        String siteLabel,
        Workload core,
        Workload edge,
        Path operatorToken,
        Path output,
        boolean awaitsRestore) {
    /**
     * The StatefulSet of the core pods, or the DaemonSet of the edge pods.
     *
     * @param namesOperatorToken whether the Helm values name a join token Secret that the administrator supplies
     */
    record Workload(String name, String serviceAccount, boolean namesOperatorToken) {
        static Workload from(Section section) {
            return new Workload(section.text("name"), section.text("service-account"), section.flag("operator-token"));
        }

        String secretName() {
            return name + "-join";
        }
    }

    /** @param chart the file of the chart's settings */
    static Pod read(Path config, Path chart) {
        Section banyan = Section.at(NodeConfig.readWithoutJoinState(config), "banyan");
        Section pod = Section.at(ConfigFile.parse(chart).resolve(), "");
        return new Pod(
                config,
                Path.of(banyan.text("state-directory")),
                banyan.text("name"),
                banyan.text("role").equals("core"),
                pod.text("cluster"),
                pod.text("namespace"),
                pod.text("machine"),
                pod.optionalText("site-label"),
                Workload.from(pod.section("core")),
                Workload.from(pod.section("edge")),
                Path.of(pod.text("operator-token")),
                Path.of(pod.text("output")),
                pod.flag("await-restore"));
    }

    String issuerPodName() {
        return core.name() + "-0";
    }

    boolean isIssuer() {
        return isCore && name.equals(issuerPodName());
    }

    boolean hasOperatorToken() {
        return operatorToken.toFile().length() > 0;
    }

    IdentityDirectory identity() {
        return IdentityDirectory.in(state);
    }
}
