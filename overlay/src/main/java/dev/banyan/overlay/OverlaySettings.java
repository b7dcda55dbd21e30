package dev.banyan.overlay;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a node, with defaults from {@code reference.conf}. Immutable. Invalid values and unknown keys below
 * {@code banyan} are rejected by {@link Overlay#start}, not by this class.
 *
 * @param config the whole configuration. Its {@code pekko} section belongs to the application and does not apply to the
 *     node, except for keys set by {@link #with}; {@code banyan.pekko} configures the node's own ActorSystem
 * @param discovery see {@link #withDiscovery}
 */
public record OverlaySettings(Config config, Optional<Supplier<List<String>>> discovery) {
    /** Creates settings that consist of a complete configuration. */
    public OverlaySettings(Config config) {
        this(config, Optional.empty());
    }

    /**
     * Loads settings from system properties, {@code application.conf} and the defaults, in that order of precedence.
     * This works on any thread, regardless of its context class loader.
     */
    public static OverlaySettings load() {
        return new OverlaySettings(ConfigFactory.load(ApplicationLoader.find()));
    }

    /** Returns the settings in {@code config}, with those of {@link #load} as the fallback. */
    public static OverlaySettings of(Config config) {
        return new OverlaySettings(config.withFallback(load().config()).resolve());
    }

    /**
     * Returns a copy with this node name, which must be unique in the cluster. The default is the host name with a
     * random suffix, which a state directory keeps across restarts. With {@link #withTls}, a name is required.
     */
    public OverlaySettings withName(String name) {
        return with("banyan.name", name);
    }

    /**
     * Returns a copy with these seed nodes. A host name stands for all its addresses, and is resolved repeatedly. The
     * order does not matter, and lists may differ between nodes. If no seed is in a cluster, the running seed with the
     * lowest address founds one. With an empty list, this node founds its own cluster.
     *
     * @param seeds control addresses, each as {@code host:port}
     */
    public OverlaySettings withSeeds(List<String> seeds) {
        return with("banyan.seed-nodes", seeds);
    }

    /**
     * Returns a copy for an edge node with these seeds ({@code banyan.role} and {@code banyan.edge-seeds}).
     *
     * @param seeds link addresses of core nodes, each as {@code host:port}; see {@link Overlay#dataAddress}
     */
    public OverlaySettings withEdgeSeeds(List<String> seeds) {
        return with("banyan.role", NodeRole.EDGE.text()).with("banyan.edge-seeds", seeds);
    }

    /**
     * Returns a copy that also takes seeds from the application, for example from its service registry. The node calls
     * the supplier on a thread of its own, one call at a time unless a call takes over 30 s: up to once a second while it looks for other nodes, and
     * less often afterwards. A core node founds no cluster until a call has succeeded. An empty list means that no other
     * instance is running.
     *
     * @param seeds returns control addresses, or link addresses for an {@linkplain #withRole edge node}, each as
     *     {@code host:port}; this node's own may be among them. It may block, but should time out. If it throws or
     *     returns an invalid address, the node logs a warning and keeps the previous list
     */
    public OverlaySettings withDiscovery(Supplier<List<String>> seeds) {
        return new OverlaySettings(config, Optional.of(seeds));
    }

    /**
     * Returns a copy that enrols the node at its first start ({@code banyan.join.token}). The node obtains its certificate, role, cluster name and
     * seeds from the issuer, and stores them in {@code banyan.state-directory}, which must be set. {@link Overlay#start} blocks meanwhile. Later starts
     * do not use the token.
     *
     * @param token the output of {@code banyan token create}; a secret
     */
    public OverlaySettings withJoinToken(String token) {
        return with("banyan.join.token", token);
    }

    /** Returns a copy with this cluster name ({@code banyan.cluster}). Nodes with different cluster names refuse each other. */
    public OverlaySettings withCluster(String cluster) {
        return with("banyan.cluster", cluster);
    }

    /** Returns a copy with this role ({@code banyan.role}). {@link #withEdgeSeeds} sets it too. */
    public OverlaySettings withRole(NodeRole role) {
        return with("banyan.role", role.text());
    }

    /**
     * Returns a copy with this port for the control channel ({@code banyan.control.port}), which {@link #withSeeds} refers to.
     *
     * @param port 1 to 65535; 0, the default, for any free port
     */
    public OverlaySettings withControlPort(int port) {
        return with("banyan.control.port", port);
    }

    /**
     * Returns a copy with this port for links ({@code banyan.link.port}), which {@link #withEdgeSeeds} refers to.
     *
     * @param port 1 to 65535; 0, the default, for any free port
     */
    public OverlaySettings withLinkPort(int port) {
        return with("banyan.link.port", port);
    }

    /**
     * Returns a copy with the address at which other nodes reach this one ({@code banyan.control.advertised-host} and
     * {@code banyan.link.advertised-host}). Needed if that is not the {@link #withHost} address, as with NAT or a
     * wildcard address.
     */
    public OverlaySettings withAdvertisedHost(String host) {
        return with("banyan.control.advertised-host", host).with("banyan.link.advertised-host", host);
    }

    /**
     * Returns a copy that uses mutual TLS with these PEM files ({@code banyan.security}).
     *
     * @param certificate this node's certificate
     * @param key its private key
     * @param trusted the certificates of the trusted authorities
     */
    public OverlaySettings withTls(Path certificate, Path key, Path trusted) {
        return withPath("banyan.security.certificate", certificate)
                .withPath("banyan.security.key", key)
                .withPath("banyan.security.trusted", trusted);
    }

    /**
     * Returns a copy that may listen on non-loopback addresses without certificates ({@code banyan.security.insecure}). Anyone who can reach the node's ports can then join the cluster.
     */
    public OverlaySettings withInsecure(boolean insecure) {
        return with("banyan.security.insecure", insecure);
    }

    /** Returns a copy that keeps the node's state across restarts in this directory ({@code banyan.state-directory}). Nodes cannot share one. */
    public OverlaySettings withStateDirectory(Path directory) {
        return withPath("banyan.state-directory", directory);
    }

    /** Returns a copy that stores received files in this directory ({@code banyan.bulk.receive-directory}). Without one, a node only relays files. */
    public OverlaySettings withReceiveDirectory(Path directory) {
        return withPath("banyan.bulk.receive-directory", directory);
    }

    /** Returns a copy that caches the downloads of {@link Group#fetch} in this directory ({@code banyan.origin.directory}). */
    public OverlaySettings withCacheDirectory(Path directory) {
        return withPath("banyan.origin.directory", directory);
    }

    /** Makes an empty path absolute: it denotes the working directory, but an empty setting would turn the feature off. */
    private OverlaySettings withPath(String key, Path path) {
        return with(key, path.toString().isEmpty() ? path.toAbsolutePath() : path);
    }

    /**
     * Returns a copy with these labels in place of any earlier ones ({@code banyan.labels}); see {@link Selector}.
     *
     * @param labels names and values of 1 to 100 characters, without '=', ',' or control characters; at most 1000 bytes
     *     in all
     */
    public OverlaySettings withLabels(Map<String, String> labels) {
        return with("banyan.labels", labels);
    }

    /** Describes the settings without their values, which may include secrets. */
    @Override
    public String toString() {
        return "OverlaySettings[" + config.origin().description() + "]";
    }

    /**
     * Returns a copy that listens on this address for both the control channel and links ({@code banyan.control.host}
     * and {@code banyan.link.host}). Other nodes connect to it, unless {@link #withAdvertisedHost} is set. The default
     * is the loopback address.
     */
    public OverlaySettings withHost(String host) {
        return with("banyan.control.host", host).with("banyan.link.host", host);
    }

    /**
     * Returns a copy with one setting changed.
     *
     * @param key the full key, such as {@code banyan.tree.fan-out}
     * @param value a string, number, boolean, enum constant, {@link Duration} below 292 years,
     *     {@link java.nio.file.Path}, {@link java.io.File}, {@link java.net.URI}, {@link java.net.InetAddress} or
     *     {@link java.net.InetSocketAddress}; or a collection, array or map of these
     * @throws com.typesafe.config.ConfigException if the value is of another type
     */
    public OverlaySettings with(String key, Object value) {
        return new OverlaySettings(
                config.withValue(
                        key,
                        ConfigValueFactory.fromAnyRef(SettingValues.convert(key, value), Section.SET_BY_APPLICATION)),
                discovery);
    }
}
