package dev.banyan.dist.architecture;

import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each package knows only those named here; the list is the architecture page's picture of the packages, line by line. */
@Tag("long")
class PackageDirectionTest {
    private static final JavaClasses PRODUCT = Product.classes();

    /** Every package may use it. */
    private static final String WARNING = "overlay.warning";

    /** Every package may use it. */
    private static final String BACKOFF = "tree.backoff";

    /** Every package may use it. */
    private static final String DIGEST = "overlay.digest";

    /** Every package may use it, except the pure cores. */
    private static final String PLATFORM = "overlay.platform";

    /** Every package may use it, except the pure cores. */
    private static final String LAZY = "overlay.lazy";

    /** Every package may use it, except the pure cores. */
    private static final String THREADS = "overlay.threads";

    /** Every package may use it, except the pure cores. */
    private static final String STORAGE = "overlay.storage";

    private static final List<String> FEATURES = List.of(
            "overlay.deploy..",
            "overlay.transfers..",
            "overlay.patch..",
            "overlay.fetch..",
            "overlay.release..",
            "overlay.topic..",
            "overlay.topicstore..",
            "overlay.state..");

    /** @param knows packages of Banyan that {@code name} may use besides itself; {@code ..} includes those below */
    record Part(String name, List<String> knows) {
        static Part of(String name, String... knows) {
            return new Part(name, List.of(knows));
        }

        @Override
        public String toString() {
            return name + " knows only " + knows;
        }
    }

    static List<Part> parts() {
        return List.of(
                Part.of("tree.config"),
                Part.of("tree.protocol"),
                Part.of("tree.latency", "tree.protocol", "tree.config"),
                Part.of("tree.table", "tree.latency", "tree.config"),
                Part.of("tree.roster", "tree.protocol"),
                Part.of("tree.site", "tree.protocol"),
                Part.of("tree.attach", "tree.roster", "tree.site", "tree.protocol", "tree.latency", "tree.config"),
                Part.of("tree.forest", "tree.protocol", "tree.latency", "tree.config"),
                Part.of("tree.planned", "tree.protocol", "tree.latency", "tree.forest", "tree.config"),
                Part.of("tree.nice", "tree.protocol", "tree.latency", "tree.config"),
                Part.of("tree.narada", "tree.protocol", "tree.latency", "tree.config"),
                Part.of(
                        "tree.member",
                        "tree.protocol",
                        "tree.latency",
                        "tree.nice",
                        "tree.narada",
                        "tree.planned",
                        "tree.config"),
                Part.of("tree.sim", "tree.protocol", "tree.latency", "tree.config"),
                Part.of(
                        "tree.actor",
                        "tree.protocol",
                        "tree.latency",
                        "tree.attach",
                        "tree.site",
                        "tree.planned",
                        "tree.nice",
                        "tree.narada",
                        "tree.member",
                        "tree.config"),
                Part.of("overlay.baseline", "overlay.link", "overlay.link.frame", "tree.protocol"),
                Part.of("overlay.membership.core", "overlay.text", "tree.config", "tree.protocol"),
                Part.of(
                        "overlay.membership",
                        "overlay",
                        "overlay.baseline",
                        "overlay.membership.core",
                        "tree.actor",
                        "tree.protocol",
                        "tree.latency",
                        "tree.config"),
                Part.of("overlay.seed.core", "overlay.membership.core", "tree.protocol"),
                Part.of("overlay.mail.core", "tree.protocol"),
                Part.of(
                        "overlay.mail",
                        "overlay.baseline",
                        "overlay.group",
                        "overlay.link",
                        "overlay.link.frame",
                        "overlay.link.handshake",
                        "overlay.link.pacing",
                        "overlay.mail.core",
                        "overlay.membership..",
                        "overlay.seed.core",
                        "tree.actor",
                        "tree.protocol"),
                Part.of("overlay.security", "tree.config"),
                Part.of(BACKOFF),
                Part.of(DIGEST),
                Part.of(PLATFORM),
                Part.of(LAZY),
                Part.of(THREADS),
                Part.of(STORAGE, "tree.config"),
                Part.of(WARNING),
                Part.of("overlay.text"),
                Part.of("overlay.spring"),
                Part.of("overlay.buffer"),
                Part.of("overlay.route", "tree.protocol"),
                Part.of("overlay.admission", "tree.config"),
                Part.of("overlay.link.emulation", "tree.config", "tree.latency", "tree.table"),
                Part.of("overlay.link.frame", "overlay.buffer", "tree.protocol"),
                Part.of("overlay.link.handshake", "overlay.link.frame", "tree.protocol"),
                Part.of("overlay.link.pacing", "tree.protocol"),
                Part.of(
                        "overlay.link",
                        "overlay.admission",
                        "overlay.buffer",
                        "overlay.link.emulation",
                        "overlay.link.frame",
                        "overlay.link.handshake",
                        "overlay.link.pacing",
                        "overlay.proxy",
                        "overlay.security",
                        "tree.config",
                        "tree.latency",
                        "tree.protocol"),
                Part.of("overlay.bulk.transfer", "tree.protocol", "tree.config"),
                Part.of("overlay.bulk.plan", "overlay.bulk.transfer", "tree.protocol", "tree.forest"),
                Part.of(
                        "overlay.bulk.coordinator",
                        "overlay.bulk.plan",
                        "overlay.bulk.transfer",
                        "tree.protocol",
                        "tree.config"),
                Part.of("overlay.live.core", "tree.roster", "tree.protocol", "tree.config"),
                Part.of("overlay.state.core", "tree.protocol", "tree.config"),
                Part.of("overlay.listener", "overlay"),
                Part.of(
                        "overlay.state",
                        "overlay",
                        "overlay.digest",
                        "overlay.listener",
                        "overlay.security",
                        "overlay.state.core",
                        "tree.actor",
                        "tree.config"),
                Part.of("overlay.bulk.delta"),
                Part.of("overlay.bulk.patch"),
                Part.of(
                        "overlay.bulk.disk",
                        "overlay.buffer",
                        "overlay.bulk.delta",
                        "overlay.bulk.transfer",
                        "tree.protocol",
                        "tree.config"),
                Part.of(
                        "overlay.bulk",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.plan",
                        "overlay.bulk.transfer",
                        "overlay.bulk.delta",
                        "overlay.bulk.disk",
                        "overlay.link..",
                        "tree.actor",
                        "tree.protocol",
                        "tree.config"),
                Part.of(
                        "overlay.topicsigning",
                        "overlay.buffer",
                        "overlay.listener",
                        "overlay.live",
                        "overlay.live.core",
                        "overlay.security",
                        "tree.config",
                        "tree.protocol"),
                Part.of("overlay.records.core", "tree.protocol"),
                Part.of(
                        "overlay.records",
                        "overlay.group",
                        "overlay.link",
                        "overlay.link.frame",
                        "overlay.link.handshake",
                        "overlay.records.core",
                        "overlay.security",
                        "tree.protocol"),
                Part.of(
                        "overlay.enrol",
                        "overlay",
                        "overlay.group",
                        "overlay.link",
                        "overlay.link.frame",
                        "overlay.proxy",
                        "overlay.security",
                        "tree.config"),
                Part.of(
                        "overlay.signing",
                        "overlay.hook",
                        "overlay.bulk",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.group",
                        "overlay.security",
                        "tree.config",
                        "tree.protocol"),
                Part.of("overlay.deploy.core", "overlay.text", "tree.protocol"),
                Part.of(
                        "overlay.deploy",
                        "overlay.transfers",
                        "overlay",
                        "overlay.buffer",
                        "overlay.bulk",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.deploy.core",
                        "overlay.text",
                        "overlay.group",
                        "overlay.hook",
                        "overlay.records..",
                        "overlay.release..",
                        "overlay.security",
                        "overlay.state..",
                        "overlay.status",
                        "overlay.text",
                        "tree.config",
                        "tree.protocol"),
                Part.of("overlay.release.core", "overlay.bulk.transfer"),
                Part.of("overlay.release.manifest", "overlay.bulk.disk", "overlay.bulk.transfer"),
                Part.of(
                        "overlay.release.receive",
                        "overlay.buffer",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.hook",
                        "overlay.release.core",
                        "overlay.release.manifest",
                        "overlay.release.scan",
                        "overlay.release.store",
                        "overlay.signing",
                        "tree.protocol"),
                Part.of(
                        "overlay.release.scan",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.release.manifest",
                        "overlay.signing"),
                Part.of(
                        "overlay.release.store",
                        "overlay.buffer",
                        "overlay.text",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.release.core",
                        "overlay.release.manifest"),
                Part.of(
                        "overlay.release",
                        "overlay",
                        "overlay.bulk",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.transfer",
                        "overlay.group",
                        "overlay.release.core",
                        "overlay.release.receive",
                        "overlay.release.scan",
                        "overlay.release.store",
                        "overlay.state",
                        "overlay.text",
                        "tree.protocol"),
                Part.of("overlay.hook", "overlay.bulk.disk", "overlay.bulk.transfer", "tree.config", "tree.protocol"),
                Part.of(
                        "overlay.group.core",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.plan",
                        "overlay.bulk.transfer",
                        "overlay.live.core",
                        "overlay.state.core",
                        "tree.attach",
                        "tree.config",
                        "tree.protocol"),
                Part.of(
                        "overlay.group",
                        "overlay.baseline",
                        "overlay.security",
                        "overlay.route",
                        "overlay.status",
                        "tree.site",
                        "overlay",
                        "overlay.buffer",
                        "overlay.bulk",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.transfer",
                        "overlay.group..",
                        "overlay.link..",
                        "overlay.live",
                        "overlay.live.core",
                        "overlay.membership",
                        "overlay.state",
                        "overlay.state.core",
                        "overlay.topic",
                        "tree.."),
                Part.of(
                        "overlay.group.events",
                        "overlay",
                        "overlay.listener",
                        "overlay.live.core",
                        "tree.protocol",
                        "tree.attach"),
                Part.of("overlay.group.survey", "overlay", "overlay.link", "overlay.membership", "tree.."),
                Part.of(
                        "overlay.patch",
                        "overlay",
                        "overlay.bulk..",
                        "overlay.fetch",
                        "overlay.fetch.cache",
                        "overlay.group",
                        "overlay.group.core",
                        "overlay.link",
                        "overlay.release.manifest",
                        "overlay.release.store",
                        "overlay.state",
                        "overlay.state.core",
                        "overlay.transfers",
                        "tree.protocol"),
                Part.of(
                        "overlay.member",
                        "overlay.fetch.cache",
                        "overlay.topicsigning",
                        "overlay.security",
                        "overlay.route",
                        "overlay",
                        "overlay.status",
                        "overlay.patch",
                        "overlay.bulk",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.deploy",
                        "overlay.fetch",
                        "overlay.group..",
                        "overlay.hook",
                        "overlay.link",
                        "overlay.live",
                        "overlay.live.core",
                        "overlay.membership",
                        "overlay.recipients",
                        "overlay.release",
                        "overlay.release.receive",
                        "overlay.release.store",
                        "overlay.signing",
                        "overlay.state",
                        "overlay.state.core",
                        "overlay.topic",
                        "overlay.topicstore",
                        "overlay.transfers",
                        "tree.."),
                Part.of(
                        "overlay.transfers",
                        "overlay",
                        "overlay.buffer",
                        "overlay.listener",
                        "overlay.bulk..",
                        "overlay.group",
                        "overlay.group.core",
                        "overlay.group.events",
                        "overlay.link..",
                        "overlay.membership",
                        "overlay.recipients",
                        "overlay.release..",
                        "overlay.text",
                        "overlay.signing",
                        "tree.config",
                        "tree.protocol"),
                Part.of(
                        "overlay.fetch",
                        "overlay",
                        "overlay.link",
                        "overlay.bulk",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.fetch..",
                        "overlay.group",
                        "overlay.group.core",
                        "overlay.transfers",
                        "tree.config",
                        "tree.protocol"),
                Part.of(
                        "overlay.live",
                        "overlay.buffer",
                        "overlay.live.core",
                        "overlay.link..",
                        "tree.protocol",
                        "tree.config"),
                // Of the shells of live streams, files and links only how long frames are, as their codecs write them.
                Part.of(
                        "sim",
                        "overlay.bulk",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.plan",
                        "overlay.bulk.transfer",
                        "overlay.fetch.core",
                        "overlay.group.core",
                        "overlay.live",
                        "overlay.live.core",
                        "overlay.membership.core",
                        "overlay.seed.core",
                        "overlay.state",
                        "overlay.state.core",
                        "overlay.link..",
                        "tree.."),
                Part.of(
                        "overlay.topicstore",
                        "overlay.topicsigning",
                        "overlay.security",
                        "overlay.route",
                        "overlay",
                        "overlay.buffer",
                        "overlay.listener",
                        "overlay.live",
                        "overlay.live.core",
                        "overlay.state..",
                        "overlay.status",
                        "tree.protocol",
                        "tree.config"),
                Part.of(
                        "overlay.topic",
                        "overlay.text",
                        "overlay.state",
                        "overlay.topicsigning",
                        "overlay.security",
                        "overlay",
                        "overlay.topicstore",
                        "overlay.buffer",
                        "overlay.listener",
                        "overlay.live",
                        "overlay.live.core",
                        "tree.protocol",
                        "tree.config"),
                // The API finds its implementation as a service; it shows nothing of what a node is made of.
                Part.of("overlay", "tree.config"),
                Part.of("overlay.fetch.core", "overlay.bulk.coordinator", "overlay.bulk.transfer", "tree.protocol"),
                Part.of("overlay.fetch.origin.core"),
                Part.of("overlay.proxy", "overlay.fetch.origin.core", "tree.config"),
                Part.of("overlay.recipients", "overlay"),
                Part.of(
                        "overlay.fetch.origin",
                        "overlay",
                        "overlay.fetch.origin.core",
                        "overlay.proxy",
                        "overlay.security",
                        "tree.config"),
                Part.of(
                        "overlay.fetch.cache",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.fetch.origin.core"),
                Part.of("server.http", "overlay.admission"),
                Part.of("server.mirror.config", "overlay.fetch..", "tree.config"),
                Part.of("server.mirror.common", "server.http", "overlay", "overlay.fetch.."),
                Part.of("server.mirror.oci", "server.mirror.common", "server.http", "overlay", "overlay.fetch.."),
                Part.of(
                        "server.mirror.setup",
                        "server.mirror.common",
                        "server.mirror.config",
                        "overlay.fetch..",
                        "overlay.security"),
                Part.of(
                        "server.mirror.pushed",
                        "server.mirror.common",
                        "server.mirror.config",
                        "server.mirror.oci",
                        "server.mirror.setup",
                        "server.http",
                        "overlay",
                        "overlay.deploy..",
                        "overlay.fetch.origin.core"),
                Part.of(
                        "server.mirror.registry",
                        "server.mirror.common",
                        "server.mirror.config",
                        "server.mirror.oci",
                        "server.mirror.pushed",
                        "server.http",
                        "overlay",
                        "overlay.bulk.coordinator",
                        "overlay.fetch.."),
                Part.of(
                        "server.mirror.http",
                        "server.mirror.common",
                        "server.mirror.config",
                        "server.http",
                        "overlay",
                        "overlay.fetch.."),
                Part.of(
                        "server.mirror",
                        "server.mirror..",
                        "server.http",
                        "overlay",
                        "overlay.deploy",
                        "overlay.fetch.."),
                Part.of(
                        "server.image",
                        "server.upload",
                        "overlay",
                        "overlay.bulk.disk",
                        "overlay.deploy..",
                        "overlay.text",
                        "server.admin",
                        "server.admin.json",
                        "server.mirror.oci",
                        "server.mirror.pushed"),
                Part.of(
                        "server.registry",
                        "overlay",
                        "overlay.bulk.disk",
                        "overlay.deploy..",
                        "overlay.text",
                        "server.access..",
                        "server.admin.json",
                        "server.http",
                        "server.image",
                        "server.mirror.common",
                        "server.mirror.oci",
                        "server.mirror.pushed",
                        "server.upload"),
                Part.of(
                        "server.cli.image",
                        "server.image",
                        "overlay",
                        "overlay.deploy.core",
                        "server.admin.json",
                        "server.cli",
                        "server.cli.client",
                        "server.cli.options",
                        "server.cli.text",
                        "server.cli.transfer",
                        "server.mirror.pushed"),
                Part.of(
                        "server.cli.login",
                        "server.access",
                        "server.cli",
                        "server.cli.client",
                        "server.cli.options",
                        "tree.config"),
                Part.of(
                        "server.upload",
                        "overlay.buffer",
                        "overlay",
                        "overlay.bulk.delta",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.deploy",
                        "overlay.release.scan",
                        "server.access",
                        "server.admin.json",
                        "tree.config"),
                Part.of(
                        "server.access",
                        "server.ca",
                        "overlay",
                        "overlay.deploy.core",
                        "overlay.fetch.origin..",
                        "overlay.group",
                        "overlay.link",
                        "overlay.release.store",
                        "overlay.security",
                        "tree.config"),
                Part.of("server.access.http", "server.access", "overlay"),
                Part.of(
                        "server.cli.access",
                        "server.access",
                        "server.cli",
                        "server.cli.options",
                        "server.cli.text",
                        "overlay",
                        "overlay.enrol",
                        "overlay.security",
                        "tree.config"),
                Part.of("server.admin.console"),
                Part.of("server.service", "overlay", "overlay.security"),
                Part.of("server.admin.request", "overlay", "overlay.fetch..", "tree.config"),
                Part.of("server.admin.json", "overlay", "overlay.fetch.cache", "overlay.status"),
                Part.of(
                        "server.admin",
                        "overlay.fetch..",
                        "overlay.live.core",
                        "overlay.topic",
                        "overlay",
                        "overlay.status",
                        "server.admin.json",
                        "tree.config"),
                Part.of(
                        "server.admin.routes",
                        "overlay.buffer",
                        "overlay.listener",
                        "server.access..",
                        "server.mirror.pushed",
                        "server.admin.request",
                        "overlay.live.core",
                        "overlay.deploy.core",
                        "overlay.topic",
                        "overlay",
                        "overlay.admission",
                        "overlay.status",
                        "server.admin",
                        "server.admin.console",
                        "server.admin.json",
                        "server.http",
                        "overlay.fetch..",
                        "tree.config",
                        "overlay.bulk.transfer",
                        "server.upload"),
                Part.of("server.tracing", "overlay", "tree.config"),
                Part.of("overlay.status", "overlay"),
                Part.of(
                        "overlay.node.config",
                        "overlay.topic",
                        "overlay.topicsigning",
                        "overlay",
                        "overlay.bulk",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.deploy",
                        "overlay.enrol",
                        "overlay.fetch.origin",
                        "overlay.group",
                        "overlay.hook",
                        "overlay.link",
                        "overlay.link.emulation",
                        "overlay.membership",
                        "overlay.membership.core",
                        "overlay.security",
                        "overlay.signing",
                        "overlay.status",
                        "overlay.transfers",
                        "tree.config",
                        "tree.protocol"),
                Part.of(
                        "overlay.node.control",
                        "overlay.baseline",
                        "overlay",
                        "overlay.admission",
                        "overlay.group",
                        "overlay.group.events",
                        "overlay.link",
                        "overlay.link.emulation",
                        "overlay.link.handshake",
                        "overlay.mail",
                        "overlay.member",
                        "overlay.membership",
                        "overlay.membership.core",
                        "overlay.node.config",
                        "overlay.security",
                        "overlay.seed.core",
                        "overlay.status",
                        "tree.actor",
                        "tree.config",
                        "tree.protocol"),
                Part.of("overlay.node.time", "overlay.link", "tree.config"),
                Part.of("overlay.node", "overlay..", "tree.."),
                Part.of("server.ca", "overlay.records..", "overlay.security", "tree.config"),
                Part.of("server.kubernetes", "overlay.security"),
                Part.of(
                        "server.issuer",
                        "server.kubernetes",
                        "server.service",
                        "overlay.bulk.disk",
                        "overlay.node.control",
                        "overlay",
                        "overlay.enrol",
                        "overlay.group",
                        "overlay.link",
                        "overlay.member",
                        "overlay.node",
                        "overlay.node.config",
                        "overlay.records..",
                        "overlay.security",
                        "server.ca",
                        "tree.config"),
                Part.of(
                        "server.daemon",
                        "server.access..",
                        "server.admin..",
                        "server.image",
                        "server.issuer",
                        "server.mirror",
                        "server.mirror.config",
                        "server.mirror.setup",
                        "server.registry",
                        "server.tracing",
                        "overlay..",
                        "tree..",
                        "server.upload"),
                Part.of(
                        "server.doctor",
                        "server.service",
                        "overlay..",
                        "overlay.text",
                        "server.admin",
                        "server.admin.json",
                        "server.daemon",
                        "server.issuer",
                        "server.mirror.config",
                        "server.mirror.registry",
                        "server.mirror.setup",
                        "tree.."),
                Part.of("server", "server..", "overlay", "overlay.node.config", "overlay.status"),
                Part.of("server.cli.text", "overlay.text", "tree.config"),
                Part.of("server.cli", "server.cli.text", "overlay.fetch.origin.core"),
                Part.of("server.cli.help", "server.cli", "server.cli.text"),
                Part.of(
                        "server.cli.client",
                        "server.admin.request",
                        "server.service",
                        "server.cli",
                        "server.admin.json",
                        "overlay",
                        "overlay.node.config",
                        "overlay.status",
                        "tree.config",
                        "overlay.bulk.disk",
                        "overlay.bulk.transfer",
                        "overlay.enrol",
                        "overlay.proxy",
                        "overlay.release.scan",
                        "server.access",
                        "server.cli.text",
                        "server.mirror.pushed",
                        "server.upload"),
                Part.of(
                        "server.cli.options",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.admin.json",
                        "server.mirror.config",
                        "server.mirror.setup",
                        "overlay",
                        "overlay.fetch..",
                        "overlay.node.config",
                        "overlay.status",
                        "overlay.recipients",
                        "tree.config",
                        "server.access"),
                Part.of(
                        "server.cli.inspect",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin.json",
                        "overlay",
                        "tree.config",
                        "server.doctor",
                        "overlay.status"),
                Part.of(
                        "server.cli.identity",
                        "server.service",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin",
                        "server.admin.json",
                        "server.ca",
                        "server.issuer",
                        "overlay",
                        "overlay.bulk.disk",
                        "overlay.enrol",
                        "overlay.group",
                        "overlay.link",
                        "overlay.node.config",
                        "overlay.node.control",
                        "overlay.records..",
                        "overlay.proxy",
                        "overlay.security",
                        "overlay.status",
                        "tree.config"),
                Part.of(
                        "server.cli.kubernetes",
                        "server.kubernetes",
                        "server.cli",
                        "server.cli.identity",
                        "server.cli.text",
                        "server.ca",
                        "server.issuer",
                        "overlay",
                        "overlay.enrol",
                        "overlay.link",
                        "overlay.node.config",
                        "overlay.node.control",
                        "overlay.security",
                        "tree.config"),
                Part.of(
                        "server.cli.node",
                        "server.admin.request",
                        "server.cli.kubernetes",
                        "server.service",
                        "server.cli.identity",
                        "server.cli",
                        "server.cli.help",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin.json",
                        "overlay",
                        "tree.config",
                        "server.cli.inspect",
                        "server.ca",
                        "server.daemon",
                        "overlay.node.config",
                        "overlay.security",
                        "overlay.status"),
                Part.of(
                        "server.cli.deploy",
                        "server.admin.request",
                        "overlay.text",
                        "server.mirror.pushed",
                        "server.cli.transfer",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin.json",
                        "overlay",
                        "overlay.node.config",
                        "overlay.release.core"),
                Part.of(
                        "server.cli.transfer",
                        "server.service",
                        "overlay.text",
                        "server.cli.deploy",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin.json",
                        "overlay",
                        "tree.config",
                        "overlay.fetch.origin.core",
                        "overlay.node.config",
                        "overlay.release.core"),
                Part.of(
                        "server.cli.download",
                        "overlay.status",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin.json",
                        "server.admin.request",
                        "overlay",
                        "tree.config",
                        "server.cli.transfer",
                        "server.mirror.config",
                        "server.mirror.oci",
                        "server.mirror.registry",
                        "server.mirror.setup",
                        "overlay.fetch..",
                        "overlay.node.config"),
                Part.of(
                        "server.cli.messaging",
                        "overlay.status",
                        "server.admin",
                        "server.cli",
                        "server.cli.text",
                        "server.cli.client",
                        "server.cli.options",
                        "server.admin.json",
                        "overlay",
                        "tree.config"),
                // An application like any other, except for the table of cities, text formatting and the run directory.
                Part.of("bench.demo", "bench.live", "overlay", "server.cli", "server.cli.text", "tree.latency"),
                // Observes nodes through their counters, and standalone ones through the client of the commands.
                Part.of(
                        "bench.fleet",
                        "bench.distribute",
                        "bench.live",
                        "bench.live.node",
                        "bench.simulate",
                        "bench.simulate.report",
                        "overlay",
                        "overlay.group",
                        "overlay.link",
                        "overlay.member",
                        "overlay.node",
                        "overlay.node.config",
                        "overlay.security",
                        "overlay.status",
                        "server.admin.json",
                        "server.ca",
                        "server.cli",
                        "server.cli.client",
                        "server.cli.text",
                        "tree.config"),
                Part.of(
                        "bench.simulate",
                        "sim",
                        "overlay.bulk.coordinator",
                        "overlay.bulk.transfer",
                        "overlay.link",
                        "tree.."),
                Part.of("bench.simulate.report", "bench.simulate"),
                // Uses the nodes only through commands, HTTP and files.
                Part.of(
                        "bench.chaos",
                        "bench.chaos..",
                        "bench.distribute",
                        "bench.fleet",
                        "bench.live",
                        "bench.live.node",
                        "bench.simulate",
                        "bench.simulate.report",
                        "server.cli.text"),
                Part.of("bench.chaos.history"),
                Part.of("bench.chaos.check", "bench.chaos.history"),
                Part.of("bench.chaos.cluster", "bench.chaos.history", "bench.live"),
                Part.of("bench.chaos.fault", "bench.chaos.cluster", "bench.chaos.history"),
                Part.of(
                        "bench.chaos.workload",
                        "bench.chaos.cluster",
                        "bench.chaos.history",
                        "bench.live",
                        "bench.live.node"),
                Part.of("bench.live", "server.cli", "tree.config"),
                Part.of("bench.live.member", "overlay", "bench.live", "tree.config"),
                Part.of("bench.live.relay", "bench.live", "bench.live.member"),
                Part.of(
                        "bench.live.fanout",
                        "server.ca",
                        "overlay",
                        "bench.live",
                        "bench.live.member",
                        "bench.live.node",
                        "bench.distribute",
                        "tree.config"),
                Part.of("bench.live.node", "overlay", "server.cli", "bench.live"),
                Part.of("bench.live.repair", "overlay", "bench.live", "bench.live.member"),
                Part.of("bench.live.fetch", "bench.distribute", "bench.live", "bench.live.node", "bench.live.relay"),
                Part.of("bench.live.overload", "overlay", "bench.live", "bench.live.member"));
    }

    @ParameterizedTest
    @MethodSource("parts")
    void aPackageKnowsOnlyThoseBelowIt(Part part) {
        classes()
                .that()
                .resideInAPackage(Product.PACKAGE + "." + part.name())
                .should()
                .onlyDependOnClassesThat(foreign()
                        .or(residesIn(BACKOFF))
                        .or(residesIn(DIGEST))
                        .or(residesIn(PLATFORM))
                        .or(residesIn(LAZY))
                        .or(residesIn(THREADS))
                        .or(residesIn(STORAGE))
                        .or(residesIn(WARNING))
                        .or(residesIn(part.name()))
                        .or(residesInAny(part.knows())))
                .allowEmptyShould(true)
                .check(PRODUCT);
    }

    @Test
    void theChaosCheckerSharesNoCodeWithTheNodes() {
        classes()
                .that(residesInAny(List.of("bench.chaos.check", "bench.chaos.history")))
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("java..", "org.jspecify..", Product.PACKAGE + ".bench.chaos..")
                .check(PRODUCT);
    }

    @Test
    void releasesDoNotDependOnDeployments() {
        noClasses()
                .that(residesIn("overlay.release.."))
                .should()
                .dependOnClassesThat(residesIn("overlay.deploy.."))
                .check(PRODUCT);
    }

    @Test
    void liveStreamsDoNotDependOnTheGroup() {
        noClasses()
                .that(residesIn("overlay.live.."))
                .should()
                .dependOnClassesThat(residesIn("overlay.group.."))
                .check(PRODUCT);
    }

    @Test
    void featuresReachTheGroupOnlyThroughItsContext() {
        noClasses()
                .that(residesInAny(FEATURES))
                .should()
                .dependOnClassesThat(residesIn("overlay.group")
                        .and(nameMatching(
                                        ".*[.](GroupContext|GroupHost|GroupSettings|TransferFeature|Callbacks|DataAddress)([$].*)?")
                                .negate()))
                .check(PRODUCT);
    }

    @Test
    void theGroupUsesOnlyTheCoresCodecsAndSettingsOfFeatures() {
        noClasses()
                .that(residesIn("overlay.group.."))
                .should()
                .dependOnClassesThat(residesInAny(FEATURES)
                        .or(residesIn("overlay.bulk"))
                        .and(residesIn("overlay.state.core").negate())
                        .and(nameMatching(".*(Settings|Schema)").negate()))
                .check(PRODUCT);
    }

    @Test
    void theLibrarysPackagesHaveNoCycles() {
        slices().matching(Product.PACKAGE + ".overlay.(**)")
                .should()
                .beFreeOfCycles()
                .check(PRODUCT);
    }

    @Test
    void noPartOfANodeKnowsTheSimulator() {
        classes()
                .that(residesInAny(List.of("tree..", "overlay..", "server..")))
                .and(DescribedPredicate.not(residesInAny(List.of("tree.sim", "sim"))))
                .should()
                .onlyDependOnClassesThat(DescribedPredicate.not(residesInAny(List.of("tree.sim", "sim"))))
                .check(PRODUCT);
    }

    @Test
    void everyPackageOfTheLibrariesHasItsPlaceInTheOrder() {
        DescribedPredicate<JavaClass> placed =
                residesInAny(parts().stream().map(Part::name).toList());
        assertThat(PRODUCT.stream()
                        .filter(residesInAny(List.of("tree..", "overlay..", "server..", "sim..")))
                        .filter(placed.negate())
                        .map(JavaClass::getPackageName)
                        .distinct())
                .as("packages that no rule places")
                .isEmpty();
    }

    private static DescribedPredicate<JavaClass> foreign() {
        return DescribedPredicate.not(JavaClass.Predicates.resideInAPackage(Product.PACKAGE + ".."));
    }

    private static DescribedPredicate<JavaClass> residesIn(String part) {
        return JavaClass.Predicates.resideInAPackage(Product.PACKAGE + "." + part);
    }

    private static DescribedPredicate<JavaClass> residesInAny(List<String> parts) {
        return JavaClass.Predicates.resideInAnyPackage(
                parts.stream().map(part -> Product.PACKAGE + "." + part).toArray(String[]::new));
    }
}
