package dev.banyan.server.daemon;

import dev.banyan.overlay.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;

/** A node in a process of its own, for tests that kill it. */
public final class NodeMain {
    private NodeMain() {}

    /** Runs a node with the configuration file that the first argument names. */
    public static void main(String[] arguments) {
        StandaloneNode.start(NodeConfig.load(Path.of(arguments[0]), List.of()))
                .ended()
                .toCompletableFuture()
                .join();
    }
}
