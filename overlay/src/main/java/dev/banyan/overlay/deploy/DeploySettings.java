package dev.banyan.overlay.deploy;

import dev.banyan.overlay.hook.HookSettings;
import dev.banyan.overlay.security.CertificateNames;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.util.List;

/**
 * The settings of deployments on a member.
 *
 * @param from the nodes whose deployments the member follows, in lower case
 * @param healthCheck a program and its arguments; empty for none
 */
public record DeploySettings(List<String> from, boolean hasHook, List<String> healthCheck) {
    /** Reads the section {@code banyan}. */
    public static DeploySettings from(Section banyan) {
        Section deploy = banyan.section("deploy");
        Section receive = banyan.section("receive");
        HookSettings hook = HookSettings.from(receive);
        List<String> from = deploy.has("from") ? deploy.texts("from") : hook.from();
        for (String name : from) {
            if (!Names.NODE.matcher(name).matches()) {
                throw deploy.bad("from", "must list node names, such as [\"build-1\"], but contains '" + name + "'");
            }
        }
        return new DeploySettings(
                from.stream().map(CertificateNames::normalized).toList(),
                !hook.command().isEmpty(),
                HookSettings.command(receive, "health-check"));
    }

    /** Whether a deployment can start a program on this member. */
    public boolean runsPrograms() {
        return !from.isEmpty() && (hasHook || !healthCheck.isEmpty());
    }

    boolean follows(String node) {
        return from.contains(CertificateNames.normalized(node));
    }
}
