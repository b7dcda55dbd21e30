package dev.banyan.overlay.node.config;

import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.tree.config.Section;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prevents unencrypted ports from listening on a network address unless {@code banyan.security.insecure} is on. */
public final class Exposure {
    private static final Logger LOG = LoggerFactory.getLogger(Exposure.class);

    /** Pekko's equivalents of {@code banyan.control}; setting them would bypass the check of the listen address. */
    private static final List<String> ADDRESS_KEYS =
            List.of("canonical.hostname", "canonical.port", "bind.hostname", "bind.port");

    /** Pekko's equivalents of {@code banyan.security}. */
    private static final List<String> TLS_KEYS = List.of("transport", "ssl.ssl-engine-provider");

    private static final String CHANNEL_REFUSAL =
            "without certificates, traffic is not encrypted, and anyone who can reach the port can read it and join;"
                    + " listen on a loopback address, set banyan.security.certificate, key and trusted, or set"
                    + " banyan.security.insecure = on if the network is trusted";

    private static final String ADMIN_REFUSAL =
            "the admin API is never encrypted, so anyone who can observe its traffic obtains the admin token;"
                    + " listen on a loopback address, or set banyan.security.insecure = on if the network is trusted";

    private static final String HOOK_REFUSAL =
            "must be empty without certificates if a hook or health check is set, because any node that joins can claim any name; set"
                    + " banyan.security.certificate, key and trusted, or set banyan.security.insecure = on if everyone"
                    + " who can reach the ports may trigger them";
    /** Loopback host names. A longer name that contains one is assumed to resolve to loopback on purpose. */
    private static final List<String> LOOPBACK_NAMES = List.of("localhost", "loopback");

    private Exposure() {}

    /** Rejects listen addresses that do not resolve, and settings that would expose a node without encryption. */
    static void check(Section banyanSection, NodeSettings settings) {
        boolean insecure = settings.security().insecure();
        boolean encrypted = settings.security().credentials().isPresent();
        if (!settings.edge().isEdge()) {
            check(banyanSection.section("control"), settings.control().host(), insecure || encrypted, CHANNEL_REFUSAL);
        }
        if (settings.edge().inbound()) {
            check(
                    banyanSection.section("link"),
                    settings.link().listen().host(),
                    insecure || encrypted,
                    CHANNEL_REFUSAL);
        }
        for (String seed : settings.edge().seeds()) {
            seedRefusal(settings, seed).ifPresent(reason -> {
                throw banyanSection.invalid("edge-seeds", reason);
            });
        }
        check(banyanSection.section("admin"), banyanSection.section("admin").text("host"), insecure, ADMIN_REFUSAL);
        if (settings.hook().isUsed() && !insecure && !encrypted) {
            throw banyanSection
                    .section("receive")
                    .invalid(
                            "hook-from",
                            HOOK_REFUSAL + ", was " + settings.hook().from());
        }
        if (settings.deploy().runsPrograms() && !insecure && !encrypted) {
            throw banyanSection
                    .section("deploy")
                    .invalid("from", HOOK_REFUSAL + ", was " + settings.deploy().from());
        }
        Section artery = banyanSection.section("pekko.remote.artery");
        requireUnset(artery, ADDRESS_KEYS, "banyan.control sets the listen and advertised addresses");
        if (encrypted) {
            requireUnset(artery, TLS_KEYS, "banyan.security configures the encryption of the control channel");
        }
    }

    /**
     * Returns why the node must not dial a seed. Checking listen addresses is not enough for an edge node, which can send
     * unencrypted traffic just by dialling. May block to resolve a name.
     */
    static Optional<String> seedRefusal(NodeSettings settings, String seed) {
        SecuritySettings security = settings.security();
        if (!settings.edge().isEdge()
                || security.insecure()
                || security.credentials().isPresent()
                || resolvesToLoopback(seed)) {
            return Optional.empty();
        }
        return Optional.of("must be loopback addresses unless banyan.security allows others, was '" + seed
                + "': without certificates, traffic is not encrypted; set banyan.security.certificate,"
                + " key and trusted, or set banyan.security.insecure = on if the network is trusted");
    }

    private static boolean resolvesToLoopback(String address) {
        try {
            return Arrays.stream(
                            InetAddress.getAllByName(DataAddress.parse(address).getHostString()))
                    .allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Whether {@code host:port} is evidently on this machine. Resolves no name. */
    private static boolean isEvidentlyLoopback(String address) {
        InetSocketAddress parsed = DataAddress.parse(address);
        return parsed.isUnresolved()
                ? LOOPBACK_NAMES.contains(parsed.getHostString().toLowerCase(Locale.ROOT))
                : parsed.getAddress().isLoopbackAddress();
    }

    /** Warns if an edge node has a remote seed but advertises a loopback address (the default), so is unreachable. */
    private static void warnOfUnreachableEdge(NodeSettings settings) {
        String advertised = settings.link().listen().advertisedAddress(1);
        if (isEvidentlyLoopback(advertised)
                && !settings.edge().seeds().stream().allMatch(Exposure::isEvidentlyLoopback)) {
            LOG.warn(
                    "node {} advertises {}, which other machines cannot reach; set banyan.link.host to this machine's"
                            + " network address, or set banyan.link.inbound = off",
                    settings.name(),
                    settings.link().listen().advertisedHost());
        }
    }

    private static void requireUnset(Section artery, List<String> keys, String reason) {
        for (String key : keys) {
            if (artery.has(key)) {
                throw artery.invalid(
                        key, "must not be set, because " + reason + ", was '" + artery.optionalText(key) + "'");
            }
        }
    }

    /** Rejects a listen host that does not resolve or, unless {@code mayExpose}, is not a loopback address. */
    private static void check(Section channel, String host, boolean mayExpose, String refusalReason) {
        InetAddress address;
        try {
            address = InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw channel.unavailable(
                    "host",
                    "must be an address of this machine or a name that resolves to one, was '" + host
                            + "', which does not resolve; check its spelling or use the address");
        }
        if (!mayExpose && !address.isLoopbackAddress()) {
            throw channel.invalid(
                    "host",
                    "must be a loopback address such as 127.0.0.1 unless banyan.security allows others, was '" + host
                            + "': " + refusalReason);
        }
    }

    /** Logs warnings about valid but surprising settings, such as an address that only this machine can reach, or missing encryption. */
    public static void warn(NodeSettings settings) {
        if (!settings.edge().isEdge()) {
            warnOfLoopback(settings, "banyan.control.host", settings.control());
        } else if (settings.edge().inbound()) {
            warnOfUnreachableEdge(settings);
        }
        if (settings.edge().inbound()) {
            warnOfLoopback(settings, "banyan.link.host", settings.link().listen());
        }
        if (!settings.edge().isEdge() && !settings.edge().seeds().isEmpty() && !settings.hasSeeds()) {
            LOG.warn(
                    "node {} is a core node and does not join through banyan.edge-seeds; set banyan.role = edge to use them",
                    settings.name());
        }
        if (!settings.hook().command().isEmpty() && !settings.runsHook()) {
            LOG.warn(
                    "node {}: banyan.receive.hook never runs, because banyan.receive.hook-from is empty",
                    settings.name());
        }
        SecuritySettings security = settings.security();
        if (security.insecure() && security.credentials().isPresent()) {
            LOG.warn(
                    "node {}: banyan.security.insecure is on, which allows the unencrypted admin API to listen"
                            + " on a network address",
                    settings.name());
        } else if (security.insecure() && settings.edge().isEdge()) {
            LOG.warn(
                    "node {}: banyan.security.insecure is on and traffic is not encrypted: anyone who can reach the"
                            + " link ports can read it and join; restrict these ports to trusted hosts",
                    settings.name());
        } else if (security.insecure()) {
            LOG.warn(
                    "node {}: banyan.security.insecure is on and traffic is not encrypted: anyone who can reach {}"
                            + " (control) or {} (links) can read it and join; restrict these ports to trusted hosts",
                    settings.name(),
                    settings.control().listenAddress(),
                    settings.link().listen().listenAddress());
        }
    }

    private static void warnOfLoopback(NodeSettings settings, String key, ListenSettings listen) {
        try {
            loopbackWarning(key, listen, InetAddress.getByName(listen.host()))
                    .ifPresent(reason -> LOG.warn("node {}: {}", settings.name(), reason));
        } catch (UnknownHostException e) {
            LOG.warn("node {}: {} is {}, which no longer resolves", settings.name(), key, listen.host());
        }
    }

    /**
     * Detects a host name that unintentionally resolves to a loopback address. Debian's installer maps the machine's
     * name to 127.0.1.1.
     *
     * @param key the setting that contains the name
     * @param resolved the name's address on this machine
     * @return the message for the operator; empty if there is no problem
     */
    public static Optional<String> loopbackWarning(String key, ListenSettings listen, InetAddress resolved) {
        String host = listen.host();
        boolean isIpLiteral = NetUtil.createInetAddressFromIpAddressString(host) != null;
        boolean isIntended = LOOPBACK_NAMES.stream().anyMatch(host.toLowerCase(Locale.ROOT)::contains);
        if (isIpLiteral
                || isIntended
                || !resolved.isLoopbackAddress()
                || !listen.advertisedHost().equals(host)) {
            return Optional.empty();
        }
        return Optional.of(key + " is " + host + ", which is " + resolved.getHostAddress()
                + " on this machine (see /etc/hosts), so other machines cannot reach this node; set " + key
                + " to this machine's network address");
    }
}
