package dev.banyan.overlay;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.List;

/**
 * Settings of a node: a configuration in which every key of {@code banyan} has its default from reference.conf. Immutable. Values, and
 * keys of {@code banyan} that are no settings, are refused by {@link Overlay#start}.
 *
 * @param config the whole configuration. Its section {@code pekko} is the application's and does not apply to the node, except for keys
 *     set by {@link #with}; {@code banyan.pekko} configures the node's own Pekko
 */
public record OverlaySettings(Config config) {
    /** What {@code application.conf}, system properties and the defaults say. Any thread, whatever its class loader. */
    public static OverlaySettings load() {
        return new OverlaySettings(ConfigFactory.load(ApplicationLoader.find()));
    }

    /** This configuration before the defaults; for settings read from a file. */
    public static OverlaySettings of(Config config) {
        return new OverlaySettings(config.withFallback(load().config()).resolve());
    }

    /** With that name, unique in its cluster. */
    public OverlaySettings withName(String name) {
        return with("banyan.name", name);
    }

    /**
     * With these nodes to join the cluster at, each {@code host:port}. Give all nodes the same list in the same order: the first of them
     * founds the cluster if none of the others answers, also when it is started again. None makes this node found a cluster of its own.
     */
    public OverlaySettings withSeeds(List<String> seeds) {
        return with("banyan.seed-nodes", seeds);
    }

    /**
     * With this address to listen on, {@code banyan.control.host} and {@code banyan.link.host}, at which the others must reach this node.
     * Without it only nodes of the same machine do.
     */
    public OverlaySettings withHost(String host) {
        return with("banyan.control.host", host).with("banyan.link.host", host);
    }

    /**
     * With another value for a key.
     *
     * @param value a string, number, boolean, enum constant, {@link Duration} below 292 years, {@link java.nio.file.Path}, {@link
     *     java.io.File}, {@link java.net.URI}, {@link java.net.InetAddress} or {@link java.net.InetSocketAddress}; or a collection, array or
     *     map of these
     * @throws com.typesafe.config.ConfigException if the value is of another type
     */
    public OverlaySettings with(String key, Object value) {
        return new OverlaySettings(config.withValue(
                key, ConfigValueFactory.fromAnyRef(SettingValues.convert(key, value), Section.SET_BY_APPLICATION)));
    }
}
