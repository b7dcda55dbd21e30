package dev.banyan.server.cli.node;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.NodeProcess;
import dev.banyan.server.daemon.ServerSettings;
import dev.banyan.server.daemon.StandaloneNode;
import dev.banyan.server.service.ServiceFiles;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;

/** The production {@link NodeRunner}: starts a {@link StandaloneNode} in this process. */
final class StandaloneRunner implements NodeRunner {
    @Override
    public OverlaySettings load(Path config, List<String> overrides) {
        return NodeConfig.load(config, overrides);
    }

    @Override
    public void check(OverlaySettings settings) {
        ServerSettings.validate(settings);
    }

    @Override
    public Running start(OverlaySettings settings, NodeProcess process) {
        Section.at(settings.config(), "banyan").optionalPath("state-directory").ifPresent(ServiceFiles::refuseRoot);
        StandaloneNode node = StandaloneNode.start(settings, process);
        return new Running() {
            @Override
            public String summary() {
                return node.summary();
            }

            @Override
            public List<Executor> eventLoops() {
                return node.eventLoops();
            }

            @Override
            public Optional<String> healthProblem() {
                return node.healthProblem();
            }

            @Override
            public CompletionStage<Done> ended() {
                return node.ended();
            }

            @Override
            public void close() {
                node.announceStop();
                node.close();
            }
        };
    }
}
