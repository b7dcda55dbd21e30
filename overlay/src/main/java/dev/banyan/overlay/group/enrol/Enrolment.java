package dev.banyan.overlay.group.enrol;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.UntrustedCa;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes a node's configuration from the identity in its state directory, and obtains that identity with a token at the first start. */
public final class Enrolment {
    private static final Logger LOG = LoggerFactory.getLogger(Enrolment.class);
    private static final String ROOT = "banyan";
    private static final String CONFIG_ORIGIN = "chosen when the node joined";

    /** A certificate that expires this soon is renewed at startup; a busy node can take this long to start TLS. */
    public static final Duration STARTUP_MARGIN = Duration.ofSeconds(10);

    private Enrolment() {}

    /**
     * Enrols the node if it has a token and no certificate, and renews a certificate that has expired or is about to.
     * Blocks for up to {@code banyan.join.timeout}.
     *
     * @return the result of {@link #complete}
     * @throws OverlayException if no valid certificate can be obtained
     */
    public static Config prepare(Config config, Map<String, String> environment) {
        Section banyan = Section.at(config, ROOT);
        JoinSettings join = new JoinSettings(banyan.section("join"), environment);
        if (isPending(config, environment)) {
            enrol(config, join);
        }
        requireJoined(config);
        Config completed = complete(config);
        Section node = Section.at(completed, ROOT);
        Optional<SecuritySettings.Files> files =
                SecuritySettings.from(node.section("security")).credentials();
        Optional<IdentityDirectory> identity = identity(node);
        if (files.isPresent()
                && identity.isPresent()
                && expiresWithin(STARTUP_MARGIN, files.get().certificate())) {
            renew(node, identity.get(), files.get(), join);
            // Complete the configuration again, because the renewal may have stored a new address of the issuer.
            return complete(config);
        }
        return completed;
    }

    /**
     * Returns a warning if the configured token is not from the issuer of the stored identity. A CA rotation keeps the issuer's key, so it causes no warning.
     * A foreign token is not an error, because the token may be outdated and the identity valid, for example after
     * another issuer has adopted the CA.
     */
    public static Optional<String> foreignTokenWarning(Config config, Map<String, String> environment) {
        Section banyan = Section.at(config, ROOT);
        JoinSettings join = new JoinSettings(banyan.section("join"), environment);
        IdentityDirectory identity =
                identity(banyan).filter(IdentityDirectory::hasCertificate).orElse(null);
        if (identity == null || !join.hasToken()) {
            return Optional.empty();
        }
        try {
            JoinToken token = join.token();
            return identity.issuer()
                    .filter(known -> !known.keyId().equals(token.issuer().keyId()))
                    .map(_ -> "its join " + token + " is from another issuer than its stored identity, which it keeps;"
                            + " if the cluster was set up again, " + UntrustedCa.remedy(identity.path())
                            + "; otherwise remove the token from the configuration");
        } catch (IOException | ConfigException e) {
            // A node that has joined does not depend on its token, and renewal reports an unreadable identity.
            return Optional.empty();
        }
    }

    /** Throws a {@link com.typesafe.config.ConfigException} if the node has neither a name nor an identity, because it was reset or its join failed. */
    public static void requireJoined(Config config) {
        Section banyan = Section.at(config, ROOT);
        if (banyan.optionalText("name").isEmpty()
                && identity(banyan)
                        .filter(identity -> Files.exists(identity.path()) && !identity.hasCertificate())
                        .isPresent()) {
            throw banyan.invalid(
                    "name",
                    "is empty, because this machine has no identity; run 'banyan join', or set "
                            + JoinToken.ENVIRONMENT_VARIABLE);
        }
    }

    /** Whether the node has a token, and has yet to obtain its certificate with it. */
    public static boolean isPending(Config config, Map<String, String> environment) {
        Section banyan = Section.at(config, ROOT);
        return !hasConfiguredCertificate(banyan)
                && new JoinSettings(banyan.section("join"), environment).hasToken()
                && identity(banyan).filter(IdentityDirectory::hasCertificate).isEmpty();
    }

    /**
     * Replaces the defaults with the values of the stored identity, if there is one, and updates its addresses. Does
     * nothing if another certificate is configured. Contacts no other node.
     */
    public static Config complete(Config config) {
        Section banyan = Section.at(config, ROOT);
        IdentityDirectory identity =
                identity(banyan).filter(IdentityDirectory::hasCertificate).orElse(null);
        if (identity == null) {
            return config;
        }
        Optional<Path> certificate = banyan.section("security").optionalPath("certificate");
        if (certificate.isPresent()
                && !(certificate.get().equals(identity.files().certificate()) && identity.hasEnrolment())) {
            return config;
        }
        try {
            Config proxied = withProxy(config, identity);
            return AddressRefresh.apply(
                    withNoDeployersByDefault(certificate.isPresent() ? proxied : withIdentity(proxied, identity)),
                    identity,
                    peers -> LocalMachine.routedAddress(peers, proxySettings(Section.at(proxied, ROOT))));
        } catch (IOException e) {
            throw banyan.unavailable("state-directory", String.valueOf(e.getMessage()));
        }
    }

    /** Defaults {@code deploy.from} to nobody unless {@code hook-from} is set, because anyone with a token can become a member. */
    private static Config withNoDeployersByDefault(Config config) {
        Section banyan = Section.at(config, ROOT);
        return banyan.has("deploy.from") || !banyan.texts("receive.hook-from").isEmpty()
                ? config
                : config.withValue(ROOT + ".deploy.from", ConfigValueFactory.fromAnyRef(List.of(), CONFIG_ORIGIN));
    }

    private static Config withProxy(Config config, IdentityDirectory identity) throws IOException {
        Section link = Section.at(config, ROOT).section("link");
        if (ProxySettings.isConfigured(link)) {
            return config;
        }
        ProxySettings recorded = identity.proxy(link.texts("no-proxy", List.of()));
        return recorded.proxy()
                .map(proxy -> config.withValue(
                                ROOT + ".link.proxy",
                                ConfigValueFactory.fromAnyRef(proxy.urlWithPassword(), CONFIG_ORIGIN))
                        .withValue(
                                ROOT + ".link.no-proxy",
                                ConfigValueFactory.fromAnyRef(recorded.noProxy().patterns(), CONFIG_ORIGIN)))
                .orElse(config);
    }

    private static ProxySettings proxySettings(Section banyan) {
        return ProxySettings.from(banyan.section("link"));
    }

    private static Config withIdentity(Config config, IdentityDirectory identity) throws IOException {
        Config enrolment = identity.enrolmentSettings();
        Config completed = withDefaults(
                withDefaultHosts(config, enrolment.getStringList("edge-seeds")),
                enrolment.root().unwrapped());
        List<String> deployers = identity.deployers(Section.at(config, ROOT));
        if (!deployers.isEmpty()) {
            completed =
                    completed.withValue(ROOT + ".deploy.from", ConfigValueFactory.fromAnyRef(deployers, CONFIG_ORIGIN));
        }
        SecuritySettings.Files files = identity.files();
        return withDefaults(
                completed,
                Map.of(
                        "security.certificate", files.certificate().toString(),
                        "security.key", files.key().toString(),
                        "security.trusted", files.trusted().toString()));
    }

    private static boolean hasConfiguredCertificate(Section banyan) {
        return banyan.section("security").optionalPath("certificate").isPresent();
    }

    private static Optional<IdentityDirectory> identity(Section banyan) {
        return banyan.optionalPath("state-directory").map(IdentityDirectory::in);
    }

    /** Sets the default hosts of the link and control ports. They are chosen at each start, because the address of a container changes. */
    private static Config withDefaultHosts(Config config, List<String> peers) {
        String address = LocalMachine.addressToward(peers, proxySettings(Section.at(config, ROOT)));
        Map<String, Object> hosts = new TreeMap<>();
        for (String channel : List.of("link", "control")) {
            Section section = Section.at(config, ROOT).section(channel);
            String advertised = section.optionalText("advertised-host");
            hosts.put(channel + ".host", advertised.isEmpty() ? address : LocalMachine.listenHost(advertised));
            if (Hosts.isWildcard(section.optionalText("host"))) {
                hosts.put(channel + ".advertised-host", address);
            }
        }
        return withDefaults(config, hosts);
    }

    /** Sets those of the values whose settings are empty or still come from {@code reference.conf}. */
    private static Config withDefaults(Config config, Map<String, Object> values) {
        Config changed = config;
        for (Map.Entry<String, Object> entry : values.entrySet()) {
            String key = ROOT + "." + entry.getKey();
            ConfigValue current = config.getValue(key);
            if ("reference.conf".equals(current.origin().resource())
                    || current.unwrapped().equals("")
                    || current.unwrapped().equals(List.of())) {
                changed = changed.withValue(key, ConfigValueFactory.fromAnyRef(entry.getValue(), CONFIG_ORIGIN));
            }
        }
        return changed;
    }

    private static void enrol(Config config, JoinSettings join) {
        JoinToken token = join.token();
        Section banyan = Section.at(withDefaultHosts(config, token.issuer().addresses()), ROOT);
        IdentityDirectory identity = identity(banyan)
                .orElseThrow(
                        () -> banyan.invalid(
                                "state-directory",
                                "must be set when the node joins with a token, was ''; the node stores its key and certificate there"));
        String configured = banyan.optionalText("name");
        String name = configured.isEmpty()
                ? LocalMachine.defaultNodeName(
                        ListenSettings.from(banyan.section("link")).advertisedHost())
                : configured;
        if (!Names.NODE.matcher(name).matches()) {
            throw banyan.invalid("name", "must be a valid node name, or empty for the host name, was '" + name + "'");
        }
        try {
            SecretFiles.createDirectory(Objects.requireNonNull(identity.path().getParent()));
            join(banyan, identity, name, token, join.timeout());
        } catch (IOException e) {
            throw new OverlayException("node " + name + " cannot join: " + e.getMessage(), e);
        }
        LOG.info("node {} obtained its certificate with {}", name, token);
    }

    private static void join(Section banyan, IdentityDirectory identity, String name, JoinToken token, Duration timeout)
            throws IOException {
        identity.join(
                token,
                proxySettings(banyan),
                name,
                declaration(banyan),
                timeout,
                note -> LOG.warn("node {}: {}", name, note));
    }

    /** The facts to report to the issuer. The link port is not bound yet, so only a configured port is reported. */
    private static Declaration declaration(Section banyan) {
        ListenSettings link = ListenSettings.from(banyan.section("link"));
        boolean isAddressKnown = banyan.section("link").flag("inbound") && link.port() + link.advertisedPort() > 0;
        return Declaration.of(isAddressKnown ? link.advertisedAddress(link.port()) : "", banyan);
    }

    /** Checks only non-CA certificates. Returns false for an unreadable file, which is reported when TLS starts. */
    private static boolean expiresWithin(Duration time, Path certificate) {
        try {
            return PemFile.readCertificates(certificate).stream()
                    .anyMatch(one -> one.getBasicConstraints() < 0
                            && one.getNotAfter()
                                    .toInstant()
                                    .isBefore(Instant.now().plus(time)));
        } catch (IOException e) {
            return false;
        }
    }

    private static void renew(
            Section banyan, IdentityDirectory identity, SecuritySettings.Files files, JoinSettings join) {
        String name = banyan.text("name");
        try {
            Renewal renewal = new Renewal(name, identity, proxySettings(banyan), InstantSource.system());
            if (renewal.issuer().isEmpty()) {
                return;
            }
            try {
                renewal.renew(files, declaration(banyan));
            } catch (EnrolException e) {
                if (!expiresWithin(Duration.ZERO, files.certificate())) {
                    // The running node tries again, and reports the failure.
                    return;
                }
                if (!join.hasToken() || !files.equals(identity.files())) {
                    throw e;
                }
                LOG.warn(
                        "node {} cannot renew its expired certificate, and tries its join token: {}",
                        name,
                        e.getMessage());
                join(banyan, identity, name, join.token(), join.timeout());
            }
        } catch (IOException e) {
            throw new OverlayException(
                    "node " + name + " cannot start: its certificate has expired and cannot be renewed: "
                            + e.getMessage(),
                    e);
        }
    }
}
