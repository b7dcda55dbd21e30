package dev.banyan.server.daemon;

import dev.banyan.overlay.node.NodeConfig;
import java.nio.file.Path;
import java.util.List;

/** A node in a process of its own, for tests that kill it. */
public final class NodeMain {
    private NodeMain() {}

    /** @param arguments the path of its configuration */
    public static void main(String[] arguments) {
        StandaloneNode.start(NodeConfig.load(Path.of(arguments[0]), List.of()))
                .ended()
                .toCompletableFuture()
                .join();
    }
}
