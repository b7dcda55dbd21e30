package dev.banyan.server.cli.options;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.fetch.cache.ContentCache;
import dev.banyan.overlay.fetch.origin.OriginSettings;
import dev.banyan.overlay.node.NodeConfig;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.mirror.MirrorSettings;
import dev.banyan.tree.config.Section;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options of a command that asks a running node; they hold as well before and after the name of a command below it. */
public final class NodeOptions {
    /** For picocli: what the launcher of a package says, or else the first node of those to try Banyan with. */
    public static final String DEFAULT = "${sys:banyan.node:-conf/node-1.conf}";

    @Option(
            names = "--node",
            paramLabel = "CONFIG",
            defaultValue = DEFAULT,
            scope = ScopeType.INHERIT,
            description = "The configuration file of the node to use. Relative paths in it are resolved"
                    + " against the working directory (default: ${DEFAULT-VALUE}).")
    private Path config = Path.of("");

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            scope = ScopeType.INHERIT,
            description =
                    "Override a setting of CONFIG. Pass the overrides that the node was started with." + " Repeatable.")
    private List<String> overrides = new ArrayList<>();

    /** These options as another command for the same node needs them, with a space before each. */
    public String typed() {
        StringBuilder typed = new StringBuilder();
        if (!config.equals(Path.of(System.getProperty("banyan.node", "conf/node-1.conf")))) {
            typed.append(" --node ").append(ShellWord.of(config));
        }
        overrides.forEach(override -> typed.append(" --set ").append(ShellWord.of(override)));
        return typed.toString();
    }

    /**
     * The node's settings as at its start.
     *
     * @throws com.typesafe.config.ConfigException if the configuration cannot be read
     */
    public OverlaySettings settings() {
        return NodeConfig.load(config, overrides);
    }

    /** How this machine pulls images, as the node's settings say. */
    public MirrorSettings mirror() {
        return MirrorSettings.from(Section.at(settings().config(), "banyan").section("mirror"));
    }

    /** What the node keeps of what it fetched; empty if nothing. */
    public Optional<ContentCache> store() {
        OriginSettings settings = originSettings();
        return settings.directory().map(directory -> new ContentCache(directory, settings.bytesMax()));
    }

    /** As {@link #originSettings}; without a configuration file, the defaults. */
    public OriginSettings originSettingsOrDefaults() {
        return Files.isReadable(config) ? originSettings() : OriginSettings.defaults();
    }

    /** The node's download settings, with the proxy and CA variables of this process. */
    public OriginSettings originSettings() {
        Section banyan = Section.at(settings().config(), "banyan");
        return OriginSettings.from(banyan.section("origin"), banyan.optionalPath("state-directory"));
    }

    /** Returns a client for the node. Throws a {@link com.typesafe.config.ConfigException} if the configuration cannot be read. */
    public AdminClient client() {
        return new AdminClient(NodeAddress.find(config, overrides));
    }
}
