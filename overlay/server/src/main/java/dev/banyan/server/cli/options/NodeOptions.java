package dev.banyan.server.cli.options;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.setup.RegistryCertificates;
import dev.banyan.tree.config.Section;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The options that select a node. They are accepted both before and after the name of a subcommand. */
public final class NodeOptions {
    /** The default configuration file: the one that an installed package's launcher sets, or else the first example in a source checkout. */
    public static final String DEFAULT = "${sys:banyan.node:-conf/node-1.conf}";

    @Option(
            names = "--node",
            paramLabel = "CONFIG",
            defaultValue = DEFAULT,
            scope = ScopeType.INHERIT,
            order = BaseCommand.INHERITED_OPTION_ORDER,
            description = "The configuration file of the node to use. Relative paths in it are resolved"
                    + " against the working directory (default: ${DEFAULT-VALUE}).")
    private Path config = Path.of("");

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            scope = ScopeType.INHERIT,
            order = BaseCommand.INHERITED_OPTION_ORDER,
            description =
                    "Override a setting of CONFIG. Pass the overrides that the node was started with." + " Repeatable.")
    private List<String> overrides = new ArrayList<>();

    /** Whether the options select a local node although BANYAN_TOKEN is set. Suggested commands must then do so too. */
    private boolean bypassesToken;

    /** The result of {@link #localOrRemoteClient}, cached so that a command uses one connection and one session. */
    private @Nullable AdminClient cachedClient;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    /** The configuration file that commands use without {@code --node}. It need not exist. */
    public static Path defaultFile() {
        return Path.of(System.getProperty("banyan.node", "conf/node-1.conf"));
    }

    /** The configuration file of the installation's node, which need not exist yet. */
    public static Path installedFile() {
        String configured = System.getProperty("banyan.node");
        return configured != null
                ? Path.of(configured)
                : Path.of(System.getProperty("banyan.home", ""), "conf", "node.conf");
    }

    /** Whether a path names the {@linkplain #installedFile installation's configuration file}. */
    public static boolean isInstalledFile(Path file) {
        return file.toAbsolutePath()
                .normalize()
                .equals(installedFile().toAbsolutePath().normalize());
    }

    public Path file() {
        return config;
    }

    /** Selects the configuration file in a command's {@code --directory}. Fails if {@code --node} selects one too. */
    public void selectFile(Path file) {
        if (!usesDefaultFile()) {
            throw CommandFailedException.usage("pass either --directory or --node");
        }
        config = file;
    }

    private boolean usesDefaultFile() {
        return config.equals(defaultFile());
    }

    /** Whether the command line explicitly selects a local node, even if that is the default node. */
    private boolean selectsLocalNode() {
        ParseResult parsed = spec == null ? null : spec.root().commandLine().getParseResult();
        for (; parsed != null; parsed = parsed.subcommand()) {
            if (parsed.hasMatchedOption("--node")) {
                return true;
            }
        }
        return !usesDefaultFile() || !overrides.isEmpty();
    }

    /** Returns the configuration file to set up, which need not exist. Selects {@link #installedFile} instead of the example in a checkout. */
    public Path fileToSetUp() {
        if (config.equals(Path.of("conf/node-1.conf"))) {
            config = installedFile();
        }
        if (!overrides.isEmpty() && Files.notExists(config)) {
            throw CommandFailedException.usage(
                    "--set needs the missing file " + config + "; choose a place with --directory");
        }
        return config.toAbsolutePath().normalize();
    }

    /** Returns the node's state directory, without validating other settings. */
    public Path stateDirectory() {
        refuseTokenOnlyUserIfNoConfig();
        String directory = unvalidatedConfig().getString("banyan.state-directory");
        if (directory.isEmpty()) {
            throw new ConfigException.Generic(config + ": banyan.state-directory is not set; set it");
        }
        return Path.of(directory);
    }

    /** Returns the configuration. Without overrides, this avoids the cost of loading the complete settings. */
    private Config unvalidatedConfig() {
        return overrides.isEmpty() ? NodeConfig.readQuickly(config) : settings().config();
    }

    /** Returns these options, each preceded by a space, for use in a suggested command. */
    public String asArguments() {
        StringBuilder arguments = new StringBuilder();
        if (!usesDefaultFile() || (bypassesToken && overrides.isEmpty())) {
            arguments.append(" --node ").append(ShellWord.of(config));
        }
        overrides.forEach(override -> arguments.append(" --set ").append(ShellWord.of(override)));
        return arguments.toString();
    }

    /**
     * Loads the node's settings.
     *
     * @throws com.typesafe.config.ConfigException if the configuration cannot be read
     */
    public OverlaySettings settings() {
        return NodeConfig.load(config, overrides);
    }

    public MirrorSettings mirror() {
        return MirrorSettings.from(Section.at(settings().config(), "banyan").section("mirror"));
    }

    /** Returns the node's download cache, if it has one. */
    public Optional<ContentCache> contentCache() {
        OriginSettings settings = originSettings();
        return settings.directory().map(directory -> new ContentCache(directory, settings.bytesMax()));
    }

    /** Returns the cache directory of a node that has a state directory, without validating other settings. */
    public Path cacheDirectory() {
        Section banyan = Section.at(unvalidatedConfig(), "banyan");
        return OriginSettings.directory(banyan.section("origin"), banyan.optionalPath("state-directory"))
                .orElseThrow();
    }

    /** Returns {@link #originSettings}, or the defaults if the configuration file is missing or unreadable. */
    public OriginSettings originSettingsOrDefaults() {
        return Files.isReadable(config) ? originSettings() : OriginSettings.defaults();
    }

    /** The node's download settings, with the proxy and CA variables of this process. */
    public OriginSettings originSettings() {
        Section banyan = Section.at(settings().config(), "banyan");
        return OriginSettings.from(banyan.section("origin"), banyan.optionalPath("state-directory"))
                .withTls(RegistryCertificates.from(MirrorSettings.from(banyan.section("mirror"))));
    }

    /** As {@link #client}, for a command that also works through a remote port. {@link NodeChoice} picks the node. */
    public AdminClient localOrRemoteClient(Console console) {
        if (cachedClient == null) {
            boolean selectsLocalNode = selectsLocalNode();
            bypassesToken = selectsLocalNode && console.environment().containsKey(AccessToken.VARIABLE);
            Optional<AdminClient> remote = selectsLocalNode
                    ? Optional.empty()
                    : new NodeChoice(config, console.environment()).chooseRemote(console);
            cachedClient = remote.isPresent() ? remote.get() : localClient();
        }
        return cachedClient;
    }

    /** Whether {@link #localOrRemoteClient} has chosen a remote node, on which only some commands work. */
    public boolean isRemote() {
        return cachedClient != null && cachedClient.isRemote();
    }

    /**
     * Returns a client for the local node. Throws a usage error if the user has an access token but no local node, and
     * a {@link com.typesafe.config.ConfigException} if the configuration cannot be read.
     */
    public AdminClient client() {
        refuseTokenOnlyUser();
        return localClient();
    }

    /** If the configuration file is missing and the user has only an access token, throws a usage error: the command needs a local node. */
    public void refuseTokenOnlyUserIfNoConfig() {
        if (Files.notExists(config)) {
            refuseTokenOnlyUser();
        }
    }

    private void refuseTokenOnlyUser() {
        if (spec != null && !selectsLocalNode()) {
            new NodeChoice(config, System.getenv()).refuseTokenOnlyUser(spec.qualifiedName());
        }
    }

    private AdminClient localClient() {
        Path home = Path.of(System.getProperty("banyan.home", ""));
        if (usesDefaultFile() && Files.notExists(config) && Files.exists(home.resolve(config))) {
            throw new ConfigException.Generic(config + ": no such file; run this command in " + home
                    + ", or name another node's configuration file with --node");
        }
        return AdminClient.of(NodeAddress.find(config, overrides));
    }

    /** Returns a client for the local node, if that node is running. */
    public Optional<AdminClient> runningClient() {
        try {
            return Optional.of(localClient()).filter(AdminClient::isReachable);
        } catch (CommandFailedException e) {
            return Optional.empty();
        }
    }
}
