package dev.banyan.server.daemon.doctor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.tree.config.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names the changelog's upgrade steps from 0.3.0 that apply to a node's configuration. A setting with which the node no longer
 * starts is not among them: {@link Doctor} reports it as a problem.
 */
public final class UpgradeCheck {
    /** The {@link Finding#check} name of these findings, which healthy nodes get too. */
    public static final String NAME = "upgrade";

    private static final List<String> IGNORED_KEYS =
            List.of("receive.require-signature", "security.require-signatures");

    private final Section banyan;
    private final NodeSettings settings;
    private final List<Finding> findings = new ArrayList<>();

    private UpgradeCheck(Config config) {
        banyan = Section.at(config, "banyan");
        settings = NodeSettings.of(config);
    }

    /** Returns a warning for each step; none if the configuration is invalid. */
    public static List<Finding> examine(OverlaySettings configured) {
        try {
            UpgradeCheck check = new UpgradeCheck(configured.config());
            check.checkPermissions();
            check.checkHooks();
            check.checkRetention();
            check.checkMirror();
            return List.copyOf(check.findings);
        } catch (ConfigException reportedByDoctor) {
            return List.of();
        }
    }

    private void checkPermissions() {
        IGNORED_KEYS.stream()
                .filter(banyan::has)
                .forEach(key -> add("banyan." + key
                        + " is ignored, because nodes with certificates always require signatures; remove it"));
        if (settings.authorized().isEmpty()) {
            return;
        }
        if (settings.deployers().isEmpty()) {
            add(
                    "this node has no deployers, so by default no other node may send it files, purge its store or run its responders; set banyan.deploy.from");
        } else if (banyan.texts("receive.from").isEmpty()) {
            add(
                    "only the deployers (" + String.join(", ", settings.deployers())
                            + ") and the nodes in banyan.receive.hook-from may send files to this node; list other senders in banyan.receive.from");
        }
        if (isStore() && settings.topic().permissions().purgers().isEmpty()) {
            add(
                    "only deployers and stores may purge this node's store; list other nodes that purge in banyan.topic.purge-from");
        }
    }

    private void checkHooks() {
        if (!settings.hook().command().isEmpty()
                && !settings.sources().from().patterns().stream()
                        .allMatch(sender -> settings.hook().from().stream().anyMatch(sender::equalsIgnoreCase))) {
            add(
                    "'banyan send' to this node fails if its source may not start banyan.receive.hook; list each source in banyan.receive.hook-from, or pass --allow-skipped-hook");
        }
        if (settings.deploy().runsPrograms()
                && settings.deploy().applicationHooks().isEmpty()) {
            add(
                    "this node refuses a version that has hooks, instead of running only its own; list such deployments in banyan.deploy.application-hooks");
        }
    }

    private void checkRetention() {
        List<String> unset = Stream.of("topic.durable-max-age", "topic.durable-max-bytes")
                .filter(key -> !banyan.has(key))
                .map("banyan."::concat)
                .toList();
        if (isStore() && !unset.isEmpty()) {
            add("the store has no default limits of 7 days and 1 GiB, and refuses messages when its disk is full; set "
                    + String.join(" and ", unset) + ", if only to 'unlimited'");
        }
    }

    private void checkMirror() {
        MirrorSettings mirror = MirrorSettings.from(banyan.section("mirror"));
        if (mirror.hasRegistryPort() && mirror.users().isEmpty()) {
            add(
                    "the mirror serves pushed images and other private content only to root and the node's user; list other users, such as those of rootless podman, in banyan.mirror.users");
        }
    }

    private boolean isStore() {
        return !settings.topic().durable().patterns().isEmpty();
    }

    private void add(String change) {
        findings.add(Finding.warning(NAME, "since 0.4.0, " + change));
    }
}
