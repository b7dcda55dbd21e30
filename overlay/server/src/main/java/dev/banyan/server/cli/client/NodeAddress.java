package dev.banyan.server.cli.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.service.ServiceUnit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The location of a node's admin API.
 *
 * @param config the node's configuration file
 * @param hostAndPort {@code host:port}
 * @param tokenFile the file to which the node writes its admin token
 */
public record NodeAddress(Path config, String hostAndPort, Path tokenFile) {
    private static final String HOST_KEY = "banyan.admin.host";
    private static final String PORT_KEY = "banyan.admin.port";
    private static final String STATE_DIRECTORY_KEY = "banyan.state-directory";
    private static final String LOOPBACK = "127.0.0.1";
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[0-9a-fA-F:.%]+]|[^\\s:/]+):[0-9]{1,5}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]+");

    /**
     * Reads the address from the configuration or, if the configured port is 0, from the node's state directory.
     *
     * @param overrides settings in the form {@code KEY=VALUE}
     * @throws ConfigException if the configuration cannot be read
     * @throws CommandFailedException if the node has not written its address
     */
    public static NodeAddress find(Path config, List<String> overrides) {
        Config settings = overrides.isEmpty()
                ? NodeConfig.readQuickly(config)
                : NodeConfig.load(config, overrides).config();
        String stateDirectory = settings.getString(STATE_DIRECTORY_KEY);
        if (stateDirectory.isEmpty()) {
            throw new ConfigException.Generic(config + ": " + STATE_DIRECTORY_KEY
                    + " is not set; set it, because commands read the admin token from that directory");
        }
        int port = settings.getInt(PORT_KEY);
        String address = port == 0
                ? readAddressFile(config, Path.of(stateDirectory, "admin.address"))
                : connectableHost(settings.getString(HOST_KEY)) + ":" + port;
        return new NodeAddress(config, address, Path.of(stateDirectory, "admin.token"));
    }

    /** Replaces a wildcard address with loopback. */
    private static String connectableHost(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return bracketIfIpv6(address.isAnyLocalAddress() ? LOOPBACK : host);
        } catch (UnknownHostException e) {
            throw new CommandFailedException(
                    HOST_KEY + ": cannot resolve the host '" + host + "'; use an IP address", e);
        }
    }

    private static String bracketIfIpv6(String host) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    private static String readAddressFile(Path config, Path file) {
        String address;
        try {
            address = Files.readString(file).strip();
        } catch (NoSuchFileException e) {
            throw new CommandFailedException(
                    "the node configured in " + config + " is not running: its address file " + file
                            + " does not exist; " + howToStart(config),
                    e);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        if (!HOST_AND_PORT.matcher(address).matches()) {
            throw new CommandFailedException(
                    file + " does not contain an address (host:port); remove it and restart the node configured in "
                            + config);
        }
        return address;
    }

    /**
     * Reads the admin token, which is a secret.
     *
     * @throws CommandFailedException if it cannot be read
     */
    String token() {
        String token;
        try {
            token = Files.readString(tokenFile).strip();
        } catch (IOException e) {
            throw unreadable(tokenFile, e);
        }
        if (!TOKEN.matcher(token).matches()) {
            throw new CommandFailedException(tokenFile + " does not contain a token; restart the node to rewrite it");
        }
        return token;
    }

    private static CommandFailedException unreadable(Path file, IOException e) {
        String why = e instanceof NoSuchFileException
                ? "no such file; the node writes it at startup, so check that --node names its configuration"
                        + (file.isAbsolute()
                                ? ""
                                : ", and run this command in the directory where the node was started")
                : e instanceof AccessDeniedException
                        ? "permission denied; run this as the user that runs the node"
                        : e.toString();
        return new CommandFailedException("cannot read " + file + ": " + why, e);
    }

    /** Returns advice on starting the node, for the end of an error message. */
    String howToStart() {
        return howToStart(config);
    }

    private static String howToStart(Path config) {
        return ServiceUnit.of(config).isPresent()
                ? "start it with 'systemctl start banyan'; 'journalctl -u banyan' shows why it has stopped"
                : "start it with 'banyan node --config " + config + "'";
    }
}
