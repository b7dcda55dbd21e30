package dev.banyan.server.cli.node;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.NodeProcess;
import dev.banyan.server.daemon.RunningNode;
import dev.banyan.server.daemon.ServerSettings;
import dev.banyan.server.daemon.StandaloneNode;
import dev.banyan.server.service.ServiceFiles;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;

/** Loads the settings of a node and starts it, for {@link NodeCommand}. Tests override the methods. */
class NodeRunner {
    /**
     * Reads a configuration.
     *
     * @param overrides settings in the form {@code KEY=VALUE}
     * @throws com.typesafe.config.ConfigException if the file cannot be read
     */
    OverlaySettings load(Path config, List<String> overrides) {
        return NodeConfig.load(config, overrides);
    }

    /**
     * Validates all settings without starting anything.
     *
     * @throws com.typesafe.config.ConfigException if a setting is missing or invalid
     */
    void check(OverlaySettings settings) {
        ServerSettings.validate(settings);
    }

    /**
     * Starts a node.
     *
     * @param process the callbacks that the node uses to reload its settings
     * @throws com.typesafe.config.ConfigException if a setting is missing or invalid
     * @throws dev.banyan.overlay.OverlayException if the node cannot start
     */
    RunningNode start(OverlaySettings settings, NodeProcess process) {
        Section.at(settings.config(), "banyan").optionalPath("state-directory").ifPresent(ServiceFiles::refuseRoot);
        return StandaloneNode.start(settings, process);
    }
}
