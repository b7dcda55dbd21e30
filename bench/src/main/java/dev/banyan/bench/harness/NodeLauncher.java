package dev.banyan.bench.harness;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the command lines of one standalone node.
 *
 * @param runner the prefix that runs a command on the node's emulated host; empty to run it directly
 * @param directory holds {@code node.conf}, {@code state/} and {@code received/}, as after {@code banyan init}
 */
public record NodeLauncher(String name, Installation installation, List<String> runner, Path directory) {
    public Path configFile() {
        return directory.resolve("node.conf");
    }

    public Path stateDirectory() {
        return directory.resolve("state");
    }

    public Path receivedDirectory() {
        return directory.resolve("received");
    }

    /**
     * Writes the configuration file with the node's name, its state directory and these fully qualified settings.
     * Returns this launcher.
     */
    public NodeLauncher configure(Map<String, Object> settings) {
        Map<String, Object> all = new TreeMap<>(settings);
        all.put("banyan.name", name);
        all.put("banyan.state-directory", stateDirectory().toString());
        try {
            Files.createDirectories(directory);
            Files.writeString(
                    configFile(),
                    ConfigFactory.parseMap(all)
                            .root()
                            .render(ConfigRenderOptions.concise()
                                    .setFormatted(true)
                                    .setJson(false)));
        } catch (IOException e) {
            throw new BenchException("cannot write " + configFile() + ": " + e, e);
        }
        return this;
    }

    /** Returns an {@code init} or {@code join} command that sets up the directory, in place of {@link #configure}. */
    public List<String> enrolCommand(List<String> command, String linkAddress, List<String> labels) {
        List<String> options =
                labels.stream().flatMap(label -> Stream.of("--label", label)).toList();
        return banyan(command, "--name", name, "--directory", directory, "--address", linkAddress, options);
    }

    /** Returns a command, such as {@code status}, that connects to this node. {@link Shell#words} converts the arguments. */
    public List<String> command(Object... arguments) {
        return banyan(Shell.words(arguments), "--node", configFile());
    }

    /** Prepares the node's process, with further options of {@code banyan node}. */
    public ProcessBuilder processBuilder(List<String> options) {
        return ChildProcess.isolated(banyan("node", "--config", configFile(), options));
    }

    private List<String> banyan(Object... arguments) {
        return Shell.words(runner, installation.command(), Shell.words(arguments));
    }
}
