package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.platform.NativeLibraries;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.files.hook.HookProgramValidator;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.RecordService;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.net.link.LinkServiceException;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.Exposure;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeDirectories;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.overlay.node.control.ControlPlane;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Validates a configuration, acquires a node's resources in order, and releases them if the node cannot start. Blocking. */
final class NodeStartup {
    private static final Logger LOG = LoggerFactory.getLogger(OverlayNode.class);

    private NodeStartup() {}

    /** @param network wraps the configured network emulation, so that tests can inject faults */
    static OverlayNode start(
            OverlaySettings configured,
            Optional<EnrolmentPort> enrolment,
            Map<String, String> environment,
            UnaryOperator<EmulatedNetwork> network) {
        // Register temporarily, to keep the shared threads alive until NodeShutdown's constructor registers the node.
        LibraryThreads.nodeStarting();
        try {
            return acquireAndStart(configured, enrolment, environment, network);
        } finally {
            LibraryThreads.nodeStopped();
            LibraryThreads.awaitEnd();
        }
    }

    private static OverlayNode acquireAndStart(
            OverlaySettings configured,
            Optional<EnrolmentPort> enrolment,
            Map<String, String> environment,
            UnaryOperator<EmulatedNetwork> network) {
        NodeConfig.refuseUnknownKeys(configured.config());
        Config enrolled = Enrolment.prepare(configured.config(), environment);
        Optional<String> defaultName = DefaultName.of(Section.at(enrolled, "banyan"));
        Config named = defaultName
                .map(name -> enrolled.withValue("banyan.name", ConfigValueFactory.fromAnyRef(name)))
                .orElse(enrolled);
        Config config = DirectMemory.fit(PekkoConfig.applyLightMode(named));
        Section banyan = Section.at(config, "banyan");
        NodeSettings settings = NodeSettings.from(banyan, network, configured.discovery());
        NodeDirectories.of(banyan, settings).prepare();
        settings.stateDirectory().ifPresent(Scratch::setFallback);
        NativeLibraries.configureNettyDirectory()
                .ifPresent(problem -> LOG.warn("node {}: {}", settings.name(), problem));
        HookProgramValidator.requireExecutable(banyan.section("receive"));
        Exposure.warn(settings);
        Enrolment.foreignTokenWarning(config, environment)
                .ifPresent(text -> LOG.warn("node {}: {}", settings.name(), text));
        Optional<StateDirectory> stateDirectory =
                settings.stateDirectory().map(directory -> StateDirectory.acquire(directory, settings.name()));
        stateDirectory.ifPresent(locked -> defaultName.ifPresent(locked::rememberName));
        Optional<NodeTls> tls = Optional.empty();
        try {
            Optional<NodeCredentials> credentials = NodeCredentials.read(banyan, settings, enrolment);
            tls = credentials.map(NodeCredentials::tls);
            tls.ifPresent(own -> LOG.info("node {}: links use TLS 1.3 ({})", settings.name(), own.libraryName()));
            List<DurableRecord> records = stateDirectory.isEmpty()
                    ? List.of()
                    : RecordService.load(
                            RecordFiles.in(settings.stateDirectory().orElseThrow()), tls);
            return start(settings, credentials, records, stateDirectory, new ControlPlane(settings, config));
        } catch (IOException e) {
            release(tls, stateDirectory);
            throw new OverlayException(
                    "node " + settings.name() + " cannot read its state directory: " + e.getMessage(), e);
        } catch (RuntimeException | LinkageError e) {
            release(tls, stateDirectory);
            throw e;
        }
    }

    private static void release(Optional<NodeTls> tls, Optional<StateDirectory> stateDirectory) {
        tls.ifPresent(NodeTls::close);
        stateDirectory.ifPresent(StateDirectory::close);
    }

    /** The last step: constructs the node and starts its work. On failure, stops it and {@code control}. */
    private static OverlayNode start(
            NodeSettings settings,
            Optional<NodeCredentials> credentials,
            List<DurableRecord> records,
            Optional<StateDirectory> stateDirectory,
            ControlPlane control) {
        Deque<Runnable> undo = new ArrayDeque<>(List.of(() -> control.terminate(NodeShutdown.DISK_WORK_TIMEOUT)));
        OverlayNode node;
        try {
            node = new OverlayNode(settings, credentials, records, stateDirectory, control, undo::push);
        } catch (LinkServiceException e) {
            undo.forEach(Runnable::run);
            throw new OverlayException("node " + settings.name() + ": " + e.getMessage(), e);
        } catch (RuntimeException | LinkageError e) {
            undo.forEach(Runnable::run);
            throw e;
        }
        try {
            node.begin();
            return node;
        } catch (RuntimeException | LinkageError e) {
            node.crash();
            throw e;
        }
    }
}
