package dev.banyan.server.daemon;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.MetricsSettings;
import dev.banyan.server.identity.issuer.IssuerSettings;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.tree.config.Section;
import java.util.Optional;

/** The settings that only a standalone node reads. The library accepts their keys but does not validate their values. */
public record ServerSettings(
        AdminSettings admin,
        MirrorSettings mirror,
        MetricsSettings metrics,
        IssuerSettings issuer,
        Optional<RemoteSettings> remote) {
    /**
     * Reads the sections {@code admin}, {@code mirror}, {@code metrics}, {@code issuer} and {@code remote}.
     *
     * @throws com.typesafe.config.ConfigException for the first invalid setting
     */
    public static ServerSettings from(OverlaySettings settings) {
        Section banyan = Section.at(settings.config(), "banyan");
        return new ServerSettings(
                AdminSettings.from(banyan.section("admin")),
                MirrorSettings.from(banyan.section("mirror")),
                MetricsSettings.from(banyan.section("metrics")),
                IssuerSettings.from(banyan.section("issuer")),
                RemoteSettings.from(banyan));
    }

    /**
     * Validates the settings, directories and certificate of a standalone node. Starts nothing and creates nothing.
     *
     * @throws com.typesafe.config.ConfigException for the first invalid setting
     */
    public static void validate(OverlaySettings settings) {
        NodeConfig.checkStandalone(settings);
        Optional<RemoteSettings> remote = from(settings).remote();
        // A node that has yet to join has no certificate to check: it obtains one when it starts.
        if (!Enrolment.isPending(settings.config(), System.getenv())) {
            remote.ifPresent(remoteSettings ->
                    remoteSettings.requireCertificates(Section.at(Enrolment.complete(settings.config()), "banyan")));
        }
    }
}
