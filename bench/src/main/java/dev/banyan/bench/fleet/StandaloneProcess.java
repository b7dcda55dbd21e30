package dev.banyan.bench.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.node.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A {@code banyan node} process, started as an operator would. It ends with this JVM. */
final class StandaloneProcess implements FleetProcess {
    private final ChildProcess process;
    private final NodeSet nodes = new NodeSet();
    /** Calls to the admin API block, so each process has a thread. */
    private final ExecutorService orders =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "fleet-admin-client");
                thread.setDaemon(true);
                return thread;
            });

    /**
     * Writes the node's configuration file and starts it.
     *
     * @param directory the node's directory
     */
    StandaloneProcess(Installation installation, Map<String, Object> settings, Path directory, Path log)
            throws IOException {
        String name = String.valueOf(directory.getFileName());
        Path config = Files.writeString(
                Files.createDirectories(directory).resolve("node.conf"),
                ConfigFactory.parseMap(settings)
                        .root()
                        .render(ConfigRenderOptions.concise().setFormatted(true).setJson(false)));
        List<String> command = installation.banyan("node", "--config", config.toString(), "--log-level", "warn");
        process = ChildProcess.start(name, command, log);
        nodes.add(name, new AdminApiNode(config, process.pid()));
    }

    @Override
    public CompletableFuture<JsonNode> execute(Order order) {
        if (!process.isAlive()) {
            return CompletableFuture.failedFuture(process.exited());
        }
        return CompletableFuture.supplyAsync(() -> Wire.tree(nodes.execute(order)), orders);
    }

    @Override
    public ChildProcess process() {
        return process;
    }
}
