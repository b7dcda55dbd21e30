package dev.banyan.server.cli.identity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileLocks;
import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.LocalMachine;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.service.ServiceFiles;
import dev.banyan.server.service.ServiceUnit;
import dev.banyan.tree.config.Section;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The steps that {@code banyan init} and {@code join} share: choosing the addresses and directories of a new node, and
 * writing its configuration file. An existing file is appended to, never replaced. Blocking.
 */
final class NodeSetup {
    private static final int DEFAULT_LINK_PORT = 7360;
    private static final int PORT_MAX = 65_535;

    /** By default, the control port is this far below the link port, and the admin port this far above it. */
    private static final int PORT_OFFSET = 10;

    private final SetupOptions options;
    private final Path configFile;
    private final Path dataDirectory;
    private final Config existing;

    /**
     * @param dataDirectory the directory for the node's state and received files, unless the file names others
     */
    NodeSetup(SetupOptions options, Path configFile, Path dataDirectory) {
        this.options = options;
        this.configFile = configFile.toAbsolutePath().normalize();
        this.dataDirectory = dataDirectory.toAbsolutePath().normalize();
        this.existing = (Files.exists(configFile)
                        ? NodeConfig.readWithoutJoinState(configFile)
                        : OverlaySettings.load().config())
                .getConfig("banyan");
        SetupOptions.requireNodeName("--name", options.name);
        if (!existing.getString("security.certificate").isEmpty() && !configHasIdentity()) {
            throw new CommandFailedException(
                    this.configFile
                            + " already names a certificate, which is never replaced; choose another directory with --directory, or remove banyan.security from that file");
        }
    }

    /** Creates the setup for the directory of {@code --directory}, or else for the installation's default directories. */
    static NodeSetup of(SetupOptions options) {
        if (options.directory != null) {
            return new NodeSetup(options, options.directory.resolve("node.conf"), options.directory);
        }
        return new NodeSetup(
                options, NodeOptions.installedFile(), Path.of(System.getProperty("banyan.home", ""), "data"));
    }

    /** The section {@code banyan} as it was when this object was created; the defaults if there was no file. */
    Config existingConfig() {
        return existing;
    }

    Path stateDirectory() {
        String configured = existing.getString("state-directory");
        return configured.isEmpty()
                ? dataDirectory.resolve("state")
                : Path.of(configured).toAbsolutePath();
    }

    IdentityDirectory identity() {
        return IdentityDirectory.in(stateDirectory());
    }

    /** Whether the configuration file already refers to the node's identity. */
    boolean configHasIdentity() {
        return existing.getString("security.certificate")
                .equals(identity().files().certificate().toString());
    }

    /** Creates the directories, and locks the identity against other commands until the result is closed. */
    Closeable lock() throws IOException {
        Path lock = identity().path().resolve("lock");
        try {
            ServiceFiles.createParents(configFile);
            if (!Files.isWritable(Files.exists(configFile) ? configFile : configFile.getParent())
                    && !configHasIdentity()) {
                throw new AccessDeniedException(configFile.toString());
            }
            SecretFiles.createDirectory(stateDirectory());
            SecretFiles.createDirectory(identity().path());
            boolean isFirst = Files.notExists(lock);
            FileChannel channel = FileChannel.open(
                    lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            if (isFirst) {
                RootAccess.inheritOwner(lock);
            }
            FileLocks.awaitExclusive(channel);
            return channel;
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot write " + e.getFile() + ": "
                            + Objects.requireNonNullElse(e.getReason(), SecretFiles.reason(e))
                            + "; run this as a user that can, or choose another place with --directory",
                    e);
        }
    }

    /** The name that the operator has chosen, with {@code --name} or in the configuration file. */
    Optional<String> givenName() {
        return Optional.ofNullable(options.name)
                .or(() -> Optional.of(existing.getString("name")).filter(name -> !name.isEmpty()));
    }

    boolean hasGivenAddress() {
        return options.address != null;
    }

    /** Returns the link address without regard to peers: a detected address is that of the default route. */
    ListenSettings linkSettings() {
        return linkSettings(List.of(), ProxySettings.DIRECT);
    }

    /**
     * Returns the link address, at which other nodes reach this one.
     *
     * @param peers the addresses that this machine must be able to reach through {@code route}
     */
    ListenSettings linkSettings(List<String> peers, ProxySettings route) {
        int port = existing.getInt("link.port") == 0 ? DEFAULT_LINK_PORT : existing.getInt("link.port");
        String address = options.address != null ? options.address : configuredHost();
        if (options.address == null && (address.isEmpty() || (hasLostAddress() && isAddressDetected()))) {
            address = LocalMachine.addressToward(peers, route);
        } else if (options.address == null && hasLostAddress()) {
            throw new CommandFailedException(
                    Hosts.unassignedAddressAdvice(address).orElse(address));
        }
        try {
            boolean hasPort = address.startsWith("[")
                    ? address.contains("]:")
                    : address.indexOf(':') >= 0 && address.indexOf(':') == address.lastIndexOf(':');
            String host = Hosts.parse(hasPort ? address.substring(0, address.lastIndexOf(':')) : address);
            port = hasPort ? DataAddress.parse(address).getPort() : port;
            if (LocalMachine.isUnavailableLoopback(host)) {
                throw CommandFailedException.usage("this machine does not have the loopback address " + host
                        + "; use 127.0.0.1 with a port of its own, such as --address 127.0.0.1:7380");
            }
            if (!Hosts.isWildcard(host) && port > PORT_OFFSET) {
                return new ListenSettings(
                        LocalMachine.listenHost(host), port, host, existing.getInt("link.advertised-port"));
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw CommandFailedException.usage(
                "--address must be an IP address or host name at which other machines reach this one, optionally with a port, such as 10.0.0.7 or [fd00::7]:7360, was '"
                        + address + "'");
    }

    /** The configured advertised host, or else {@code link.host}; empty if the latter is a wildcard or 127.0.0.1. */
    private String configuredHost() {
        String advertised = existing.getString("link.advertised-host");
        String host = existing.getString("link.host");
        return !advertised.isEmpty() || Hosts.isWildcard(host) || host.equals("127.0.0.1") ? advertised : host;
    }

    /** Whether the node is already set up with an address that this machine no longer has. */
    private boolean hasLostAddress() {
        String host = configuredHost();
        return configHasIdentity() && host.equals(existing.getString("link.host")) && Hosts.isUnassignedAddress(host);
    }

    /**
     * Whether the address is detected rather than chosen by the operator. Earlier releases did not record this, so an
     * address that they wrote counts as detected only once the machine has lost it.
     */
    private boolean isAddressDetected() {
        return options.address == null
                && (configuredHost().isEmpty() || recordedAsDetected().orElseGet(this::hasLostAddress));
    }

    private Optional<Boolean> recordedAsDetected() {
        try {
            return identity()
                    .address()
                    .map(address -> address.detected() && address.host().equals(configuredHost()));
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
    }

    ListenSettings controlSettings(ListenSettings link) {
        int configured = existing.getInt("control.port");
        return new ListenSettings(
                link.host(),
                configured == 0 || link.port() != existing.getInt("link.port") ? link.port() - PORT_OFFSET : configured,
                link.advertisedHost(),
                existing.getInt("control.advertised-port"));
    }

    Declaration declaration(ListenSettings link) {
        return Declaration.of(link.advertisedAddress(link.port()), Section.at(existing, ""));
    }

    /** Validates {@code --label} and {@code --application-hooks}, so that a mistake does not use up a join token. */
    void checkLabelsAndHooks() {
        NodeSettings.of(OverlaySettings.load()
                .withName("any")
                .with("banyan.labels", options.labels)
                .with("banyan.state-directory", stateDirectory().toString())
                .with("banyan.deploy.application-hooks", options.applicationHooks)
                .config());
    }

    /** On a node that is already set up, refuses options that differ from its settings and would be ignored. */
    void requireUnchanged() throws IOException {
        String name = identity().enrolmentSettings().getString("name");
        if (options.name != null && !options.name.equals(name)) {
            throw new CommandFailedException(
                    "this machine already has the identity " + name + " in "
                            + identity().path()
                            + ", which is never replaced; if the machine is a clone, run 'banyan node reset' first; for a second node, also pass --directory and --address");
        }
        if (!configHasIdentity()) {
            return;
        }
        ListenSettings configured = ListenSettings.from(Section.at(existing, "link"));
        ListenSettings asked = linkSettings();
        boolean sameAddress = options.address == null
                || hasLostAddress()
                || asked.advertisedAddress(asked.port()).equals(configured.advertisedAddress(configured.port()));
        if (!sameAddress
                || !Section.at(existing, "").textsByName("labels").entrySet().containsAll(options.labels.entrySet())) {
            throw new CommandFailedException(
                    "node " + name + " is already set up with another address or other labels; edit " + configFile
                            + " to change them"
                            + (sameAddress ? "" : " (each advertised-host, and a core node's own entry in seed-nodes)")
                            + ", or pass --directory for a second node; if the machine is a clone, run 'banyan node reset' first");
        }
        if (!Section.at(existing, "deploy")
                .texts("application-hooks", List.of())
                .containsAll(options.applicationHooks)) {
            throw new CommandFailedException("node " + name
                    + " is already set up; set banyan.deploy.application-hooks in " + configFile + ", and restart it");
        }
    }

    /**
     * Appends the node's settings to the configuration file. If the file already has them, only replaces an address that the machine has lost.
     *
     * @param isNew whether the identity has just been created; the file may then describe an earlier identity
     * @param extraLines further lines for the section {@code banyan}
     */
    void writeConfig(ListenSettings link, boolean isNew, List<String> extraLines) throws IOException {
        Config enrolment = identity().enrolmentSettings();
        boolean isWritten = configHasIdentity()
                && !isNew
                && hasValues(enrolment.withOnlyPath("name"))
                && hasValues(enrolment.withOnlyPath("cluster"));
        IdentityDirectory.Address address = new IdentityDirectory.Address(link.advertisedHost(), isAddressDetected());
        boolean changesAddress = isWritten && hasLostAddress();
        if (changesAddress) {
            writeNewAddress(link, address.detected());
        }
        if (!isWritten || changesAddress || hasGivenAddress()) {
            identity().storeAddress(address);
        }
        if (isWritten) {
            return;
        }

        boolean isEdge = enrolment.getString("role").equals("edge");
        SecuritySettings.Files files = identity().files();
        List<String> lines = new ArrayList<>();
        for (String key : List.of("name", "cluster", "role", isEdge ? "edge-seeds" : "seed-nodes")) {
            lines.add(key + " = " + enrolment.getValue(key).render(ConfigRenderOptions.concise()));
        }
        lines.addAll(addressLines(link, isEdge, address.detected()));
        if (isMainNode(link) && link.port() + PORT_OFFSET <= PORT_MAX && existing.getInt("admin.port") == 0) {
            lines.add("admin.port = " + (link.port() + PORT_OFFSET));
        }
        options.labels.forEach((key, value) -> lines.add("labels." + quoted(key) + " = " + quoted(value)));
        lines.add("state-directory = " + quoted(stateDirectory()));
        if (existing.getString("bulk.receive-directory").isEmpty()) {
            lines.add("bulk.receive-directory = " + quoted(dataDirectory.resolve("received")));
        }
        lines.add("security.certificate = " + quoted(files.certificate()));
        lines.add("security.key = " + quoted(files.key()));
        lines.add("security.trusted = " + quoted(files.trusted()));
        List<String> deployers = identity().deployers(Section.at(existing, ""));
        if (!deployers.isEmpty()) {
            lines.add(listLine("deploy.from", deployers));
        }
        if (!options.applicationHooks.isEmpty()) {
            lines.add(listLine("deploy.application-hooks", options.applicationHooks));
        }
        lines.addAll(extraLines);
        append(lines);
    }

    /** Whether this seems to be the machine's main node, which gets a fixed admin port. Further nodes differ in directory, address or port. */
    private boolean isMainNode(ListenSettings link) {
        if (options.directory == null) {
            return options.address == null || !link.host().matches("127\\.(?!0\\.0\\.1$).*");
        }
        return link.port() == DEFAULT_LINK_PORT
                && !link.host().startsWith("127.")
                && (Hosts.isWildcard(link.host())
                        || link.host().equals(LocalMachine.addressToward(List.of(), ProxySettings.DIRECT)));
    }

    private List<String> addressLines(ListenSettings link, boolean isEdge, boolean isDetected) {
        List<String> lines = new ArrayList<>();
        if (isDetected) {
            lines.add(
                    "# This address was detected. If the machine no longer has it, the node detects another when it starts.");
        }
        lines.add(listenLine("link", link));
        if (!isEdge) {
            lines.add(listenLine("control", controlSettings(link)));
        } else if (existing.getString("control.host").isEmpty()) {
            // 'banyan node reset' has cleared control.host. An edge node does not use the setting, but it must be
            // valid.
            lines.add("control.host = " + quoted("127.0.0.1"));
        }
        return lines;
    }

    /** Writes the node's new address. Changes only the address settings, because the operator may have edited the other settings. */
    private void writeNewAddress(ListenSettings link, boolean isDetected) throws IOException {
        boolean isEdge = existing.getString("role").equals("edge");
        List<String> lines = addressLines(link, isEdge, isDetected);
        if (!isEdge) {
            ListenSettings before = ListenSettings.from(Section.at(existing, "control"));
            ListenSettings after = controlSettings(link);
            lines.add(Section.at(existing, "").texts("seed-nodes").stream()
                    .map(seed -> quoted(
                            seed.equals(before.advertisedAddress(before.port()))
                                    ? after.advertisedAddress(after.port())
                                    : seed))
                    .collect(Collectors.joining(", ", "seed-nodes = [", "]")));
        }
        append(lines);
    }

    /** Appends the lines, unless the configuration already has all their values. */
    private void append(List<String> lines) throws IOException {
        if (!hasValues(ConfigFactory.parseString(String.join("\n", lines)))) {
            append(
                    configFile,
                    "Written by 'banyan init' or 'banyan join'. The manual's settings reference lists all settings.",
                    lines);
        }
    }

    /** Appends lines for the section {@code banyan}. The file is modified in place, so that it keeps its owner, mode and links. */
    static void append(Path configFile, String comment, List<String> lines) throws IOException {
        boolean isNew = Files.notExists(configFile);
        String text = (isNew ? "# " : "\n# ")
                + comment
                + lines.stream().collect(Collectors.joining("\n  ", "\nbanyan {\n  ", "\n}\n"));
        RootAccess.append(configFile, text);
        if (isNew) {
            ServiceFiles.makeUsableByNode(configFile, "rw-r--r--");
        }
        AtomicFile.at(configFile).syncParent();
    }

    /** Whether the configuration file already has all these values. */
    private boolean hasValues(Config values) {
        return values.entrySet().stream()
                .allMatch(entry -> existing.hasPath(entry.getKey())
                        && existing.getAnyRef(entry.getKey())
                                .equals(entry.getValue().unwrapped()));
    }

    private static String listenLine(String section, ListenSettings listen) {
        return section + " { host = " + quoted(listen.host()) + ", advertised-host = " + quoted(listen.advertisedHost())
                + ", port = " + listen.port() + " }";
    }

    private static String listLine(String key, List<String> values) {
        return values.stream().map(NodeSetup::quoted).collect(Collectors.joining(", ", key + " = [", "]"));
    }

    private static String quoted(Object value) {
        return ConfigUtil.quoteString(value.toString());
    }

    /** Prints a summary of the configuration, and the command that starts the node. */
    void printSummary(Console console, String outcome, Optional<String> route) {
        Config config = NodeConfig.readWithoutJoinState(configFile);
        ListenSettings link = ListenSettings.from(Section.at(config, "banyan.link"));
        console.print(outcome + " cluster " + config.getString("banyan.cluster"));
        console.print("  name:     " + config.getString("banyan.name"));
        console.print("  role:     " + config.getString("banyan.role")
                + (IssuerDirectory.in(stateDirectory()).exists() ? ", issuer" : ""));
        console.print("  address:  " + link.advertisedAddress(link.port()));
        route.ifPresent(text -> console.print("  route:    " + text));
        console.print("  config:   " + configFile);
        console.print("  received: " + config.getString("banyan.bulk.receive-directory"));
        printStartCommand(console, configFile);
    }

    static void printStartCommand(Console console, Path configFile) {
        console.print("start the node with:");
        console.print(
                ServiceUnit.of(configFile).isPresent()
                        ? "  systemctl enable banyan && systemctl restart banyan"
                        : "  " + launcherCommand() + " node --config " + ShellWord.of(configFile));
    }

    /** The {@code --node} option that later commands need, after a space; empty if this is the installation's node. */
    String nodeOption() {
        return options.directory == null ? "" : " --node " + ShellWord.of(configFile);
    }

    /** Returns the command with which a shell in the current directory runs this installation. */
    static String launcherCommand() {
        String home = System.getProperty("banyan.home");
        if (home == null) {
            return "banyan";
        }
        Path launcher = Path.of(home, "banyan");
        boolean isOnPath = Programs.searchPath(System.getenv()).stream()
                .anyMatch(directory -> areSameFile(directory.resolve("banyan"), launcher)
                        && !directory.toString().isEmpty());
        return isOnPath
                ? "banyan"
                : ShellWord.of(areSameFile(Path.of("banyan"), launcher) ? Path.of(".", "banyan") : launcher);
    }

    private static boolean areSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }
}
