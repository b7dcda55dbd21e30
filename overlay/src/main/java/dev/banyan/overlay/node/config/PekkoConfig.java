package dev.banyan.overlay.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.membership.MemberRoles;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.net.baseline.JoinCheck;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.WireVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Configures a node's ActorSystem from Banyan's settings and Pekko's defaults. Ignores {@code pekko.*} keys in the
 * application's files and system properties.
 */
public final class PekkoConfig {
    /** Restores defaults that a library's reference.conf might override, and keeps Pekko from exiting the JVM. */
    private static final Config ISOLATION = ConfigFactory.parseString("""
            pekko {
              jvm-exit-on-fatal-error = off
              extensions = []
              actor.typed.extensions = []
              cluster.seed-nodes = []
              cluster.min-nr-of-members = 1
            }
            """);

    private static final Config BASE =
            ConfigFactory.parseResources(PekkoConfig.class.getClassLoader(), "banyan-pekko.conf");
    private static final Config LIGHT =
            ConfigFactory.parseResources(PekkoConfig.class.getClassLoader(), "banyan-light.conf");

    private static final String EXTENSIONS = "pekko.library-extensions";
    private static final String TYPED_EXTENSIONS = "pekko.actor.typed.library-extensions";

    /** The node's ActorSystem can run without these extensions. The serialization extension would load the serializers of remoting and the cluster. */
    private static final List<String> LOADED_ON_DEMAND = List.of(
            "org.apache.pekko.serialization.SerializationExtension$",
            "org.apache.pekko.stream.SystemMaterializer$",
            "org.apache.pekko.actor.typed.receptionist.Receptionist$");

    private PekkoConfig() {}

    /** Turns on {@code banyan.link.shared} if {@code banyan.light} is on. */
    public static Config applyLightMode(Config config) {
        return Section.at(config, "banyan").flag("light")
                ? ConfigFactory.parseString("banyan.link.shared = on").withFallback(config)
                : config;
    }

    /**
     * The configuration of the ActorSystem that runs a core node's Pekko Cluster. {@code banyan.pekko} overrides all else, except that its cluster roles are added to Banyan's.
     *
     * @param port to listen on; 0 for any free one
     */
    public static Config ofCluster(NodeSettings settings, int port, String linkAddress, Config config) {
        ListenSettings control = settings.control();
        Config nodeSpecific = ConfigFactory.parseMap(Map.of(
                "pekko.remote.artery.canonical.hostname",
                Hosts.inUri(control.advertisedHost()),
                "pekko.remote.artery.canonical.port",
                control.advertisedPort() == 0 ? port : control.advertisedPort(),
                "pekko.remote.artery.bind.hostname",
                Hosts.inUri(control.host()),
                "pekko.remote.artery.bind.port",
                port,
                "pekko.cluster.app-version",
                BuildVersion.get(),
                JoinCheck.KEY,
                WireVersions.OWN.toString()));
        return withDefaults(nodeSpecific, settings, config)
                .withValue("pekko.cluster.roles", roles(MemberRoles.of(settings.name(), linkAddress), config));
    }

    /** The configuration of the node's own, local ActorSystem. */
    public static Config ofNode(NodeSettings settings, Config config) {
        Config local = withDefaults(ConfigFactory.parseString("pekko.actor.provider = local"), settings, config);
        return without(without(local, EXTENSIONS, LOADED_ON_DEMAND), TYPED_EXTENSIONS, LOADED_ON_DEMAND);
    }

    private static Config without(Config config, String key, List<String> unwanted) {
        List<String> kept = config.getStringList(key).stream()
                .filter(entry -> !unwanted.contains(entry))
                .toList();
        return config.withValue(key, ConfigValueFactory.fromIterable(kept));
    }

    private static Config withDefaults(Config nodeSpecific, NodeSettings settings, Config config) {
        return config.getConfig("banyan.pekko")
                .atPath("pekko")
                .withFallback(nodeSpecific)
                .withFallback(
                        settings.security().credentials().isPresent()
                                ? ConfigFactory.parseString("pekko.remote.artery.transport = tls-tcp")
                                : ConfigFactory.empty())
                .withFallback(settings.light() ? LIGHT : ConfigFactory.empty())
                .withFallback(BASE)
                .withFallback(setInCode(config))
                .withFallback(config.withOnlyPath("banyan"))
                .withFallback(ISOLATION)
                .withFallback(defaults())
                .resolve();
    }

    /** Keeps Banyan's own roles beside the application's, because peers treat a node without them as an old release. */
    private static ConfigValue roles(List<String> own, Config config) {
        List<String> roles = new ArrayList<>(own);
        if (config.hasPath("banyan.pekko.cluster.roles")) {
            roles.addAll(config.getStringList("banyan.pekko.cluster.roles"));
        }
        return ConfigValueFactory.fromIterable(roles);
    }

    /** Adapts the settings to a node that owns its JVM: applies Pekko's system properties, and exits the JVM after a fatal error. */
    static OverlaySettings standalone(OverlaySettings settings) {
        OverlaySettings adapted = settings.with("pekko.jvm-exit-on-fatal-error", true);
        for (Map.Entry<String, ConfigValue> property :
                ConfigFactory.systemProperties().withOnlyPath("pekko").entrySet()) {
            adapted = adapted.with(property.getKey(), property.getValue().unwrapped());
        }
        return adapted;
    }

    /** Returns the {@code pekko.*} keys set with {@link OverlaySettings#with}. Keys from other sources may be for another ActorSystem. */
    private static Config setInCode(Config config) {
        return setInCode(config.withOnlyPath("pekko").root()).toConfig();
    }

    /** Walks the configuration tree, because listing Pekko's thousand keys with their paths takes a tenth of a node's start-up time. */
    private static ConfigObject setInCode(ConfigObject section) {
        ConfigObject selected = ConfigFactory.empty().root();
        for (Map.Entry<String, ConfigValue> entry : section.entrySet()) {
            ConfigValue value = entry.getValue();
            if (value instanceof ConfigObject inner) {
                ConfigObject below = setInCode(inner);
                selected = below.isEmpty() ? selected : selected.withValue(entry.getKey(), below);
            } else if (value.valueType() != ConfigValueType.NULL
                    && value.origin().description().equals(Section.SET_BY_APPLICATION)) {
                selected = selected.withValue(entry.getKey(), value);
            }
        }
        return selected;
    }

    /** Like {@link ConfigFactory#defaultReference}, but ignores the {@code pekko.*} system properties. */
    private static Config defaults() {
        if (!ConfigFactory.systemProperties().hasPath("pekko")) {
            // Cached, and already resolved.
            return ConfigFactory.defaultReference(ApplicationLoader.find());
        }
        return ConfigFactory.systemProperties()
                .withoutPath("pekko")
                .withFallback(ConfigFactory.defaultReferenceUnresolved(ApplicationLoader.find()))
                .resolve();
    }
}
