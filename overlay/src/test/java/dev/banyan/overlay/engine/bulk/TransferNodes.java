package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.engine.bulk.TransferNode.CONFIG;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import dev.banyan.overlay.net.link.LeakWatch;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests of transfers between nodes with real links and files: all nodes must give back what they held. */
abstract class TransferNodes {
    @RegisterExtension
    static final LeakWatch LEAKS = new LeakWatch();

    @TempDir
    Path root;

    private final List<TransferNode> nodes = new ArrayList<>();

    @AfterEach
    void stopAll() throws Exception {
        for (TransferNode node : nodes) {
            node.stop();
        }
    }

    TransferNode node(String name) throws IOException {
        return node(name, CONFIG, EmulatedNetwork.NONE);
    }

    TransferNode node(String name, Config config, EmulatedNetwork emulation) throws IOException {
        TransferNode node = new TransferNode(name, config, root, emulation);
        nodes.add(node);
        return node;
    }

    static void awaitVerified(TransferNode... receivers) {
        for (TransferNode node : receivers) {
            await(node.id.toString()).until(node::isVerified);
        }
    }

    /** What is in a directory, in order. */
    static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
