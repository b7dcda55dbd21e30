package dev.banyan.server.daemon.doctor;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.membership.core.CoreDirectory;
import dev.banyan.overlay.group.status.DurableStatus;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.security.Expiry;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.Exposure;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeDirectories;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.daemon.ServerSettings;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Diagnoses a node's configuration, its machine and its connectivity. Changes nothing and joins no cluster, so it is
 * safe to use while the node is running.
 */
public final class Doctor {
    /** With less free space, a node will soon fail to write its state. */
    private static final long FREE_BYTES_MIN = 100L << 20;

    /** The file descriptors that a node needs besides its connections: jars, transferred files and selectors. */
    private static final long EXTRA_DESCRIPTORS = 256;

    private final Machine machine;
    private final List<Finding> findings = new ArrayList<>();

    private Doctor(Machine machine) {
        this.machine = machine;
    }

    /**
     * Examines a node. Can block for tens of seconds.
     *
     * @param running the node's status; empty if it is not running
     * @return the findings; empty if there are none
     */
    public static List<Finding> examine(OverlaySettings settings, Optional<NodeStatus> running) {
        return examine(settings, running, Machine.LOCAL);
    }

    static List<Finding> examine(OverlaySettings configured, Optional<NodeStatus> running, Machine machine) {
        Doctor doctor = new Doctor(machine);
        doctor.examineAll(running.map(status -> withRoleOf(status, configured)).orElse(configured), running);
        return List.copyOf(doctor.findings);
    }

    /**
     * If the running node is an edge node, applies that role and its seeds, because 'banyan node --role' and
     * '--edge-seed' override the configuration file.
     */
    private static OverlaySettings withRoleOf(NodeStatus running, OverlaySettings configured) {
        boolean isEdge = NodeRole.EDGE.text().equals(running.role());
        return isEdge ? configured.withEdgeSeeds(running.membership().seeds()) : configured;
    }

    private void examineAll(OverlaySettings configured, Optional<NodeStatus> running) {
        if (Enrolment.isPending(configured.config(), System.getenv())) {
            findings.addAll(IssuerCheck.beforeJoining(configured));
            return;
        }
        Section banyan = Section.at(configured.config(), "banyan");
        NodeSettings settings;
        AdminSettings admin;
        try {
            NodeConfig.refuseUnknownKeys(configured.config());
            settings = NodeSettings.of(configured.config());
            admin = ServerSettings.from(configured).admin();
        } catch (ConfigException e) {
            addProblem("configuration", String.valueOf(e.getMessage()));
            return;
        }
        boolean certificateOk = checkCertificate(banyan, settings);
        boolean isEdge = settings.edge().isEdge();
        boolean controlHostOk = isEdge || checkHost("banyan.control", settings.control());
        boolean linkHostOk = !settings.edge().inbound()
                || checkHost("banyan.link", settings.link().listen());
        boolean hostsOk = controlHostOk && linkHostOk;
        checkDirectories(banyan, settings);
        checkOpenFiles(settings, running);
        findings.addAll(
                PlatformCheck.run(settings.stateDirectory(), settings.group().receiveDirectory()));
        CongestionCheck.run(settings.link(), running.map(NodeStatus::pid), machine)
                .ifPresent(findings::add);
        boolean arePortsFree = running.isEmpty() && hostsOk && checkPortsAreFree(settings, admin);
        running.ifPresent(this::checkRunningNode);
        running.filter(_ -> linkHostOk && settings.edge().inbound())
                .flatMap(status -> AddressCheck.run(
                        status.dataAddress(), settings.link().listen(), Hosts::isUnassignedAddress, Doctor::canBind))
                .ifPresent(findings::add);
        findings.addAll(MirrorCheck.run(ServerSettings.from(configured).mirror(), running.isPresent()));
        running.map(NodeStatus::deployments).map(DeploymentCheck::run).ifPresent(findings::addAll);
        running.map(NodeStatus::durable)
                .map(DurableStatus::store)
                .map(StoreCheck::run)
                .ifPresent(findings::addAll);
        checkSignatures(settings, running);
        findings.addAll(IssuerCheck.run(banyan, settings, running));
        running.filter(_ -> !isEdge)
                .flatMap(status ->
                        CoreDirectory.sizeAdvice(status.membership().members().size()))
                .ifPresent(advice -> findings.add(Finding.warning("node", advice)));
        if (certificateOk && hostsOk && isEdge) {
            boolean hasParent = running.filter(status ->
                            status.place().attached() && status.place().parent() != null)
                    .isPresent();
            findings.addAll(EdgeCheck.run(configured, settings, hasParent, machine));
        } else if (certificateOk && hostsOk) {
            findings.addAll(new ClusterCheck(configured, settings, running, machine).run(arePortsFree));
        }
    }

    private void checkSignatures(NodeSettings settings, Optional<NodeStatus> running) {
        List<String> durablePatterns =
                new ArrayList<>(settings.topic().durable().patterns());
        boolean hasNeighbours = running.map(NodeStatus::place)
                .filter(place -> place.attached()
                        && (place.parent() != null || !place.children().isEmpty()))
                .isPresent();
        running.map(NodeStatus::signatures).ifPresent(status -> {
            findings.addAll(SignatureCheck.run(status, hasNeighbours));
            durablePatterns.addAll(status.durableTopics());
        });
        if (hasNeighbours) {
            findings.addAll(SignatureCheck.checkDeployers(settings));
        }
        findings.addAll(SignatureCheck.checkStores(settings.topic().permissions(), durablePatterns));
    }

    private void addProblem(String check, String text) {
        findings.add(Finding.problem(check, text));
    }

    /** Checks the certificate, and returns whether it is usable. */
    private boolean checkCertificate(Section banyan, NodeSettings settings) {
        Section security = banyan.section("security");
        String renewalAdvice = IssuerCheck.hasIssuer(settings)
                ? "; the node renews it when it runs and reaches the issuer"
                : "; renew it with 'banyan ca issue " + settings.name() + " --replace', or through your CA";
        try {
            Optional<Expiry> expiry = Expiry.of(security);
            if (expiry.isPresent() && !expiry.get().at().isAfter(machine.now())) {
                addProblem(
                        "certificate",
                        "the certificate of " + expiry.get().subject()
                                + " (banyan.security.certificate) expired at "
                                + expiry.get().at() + renewalAdvice);
                return false;
            }
            NodeTls.of(security, settings.name()).ifPresent(NodeTls::close);
            expiry.filter(expiring -> expiring.needsRenewal(machine.now()))
                    .ifPresent(expiring -> findings.add(Finding.warning(
                            "certificate",
                            "the certificate of " + expiring.subject() + " expires in "
                                    + expiring.daysLeft(machine.now()) + " days, at " + expiring.at()
                                    + renewalAdvice)));
            return true;
        } catch (ConfigException e) {
            addProblem("certificate", String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Returns whether the node can listen on the host and the advertised host resolves; if not, adds a problem. */
    private boolean checkHost(String section, ListenSettings listen) {
        try {
            InetAddress listenAddress = InetAddress.getByName(listen.host());
            Optional<String> loopback = Exposure.loopbackWarning(section + ".host", listen, listenAddress);
            if (loopback.isPresent()) {
                addProblem("host", loopback.get());
                return false;
            }
            if (bindError(listenAddress, 0).isPresent()) {
                addProblem(
                        "host",
                        section + ".host is " + listen.host() + ", which is not an address of this machine; use one of "
                                + localAddresses());
                return false;
            }
        } catch (IOException e) {
            addProblem("host", section + ".host is " + listen.host() + ", which does not resolve; correct it");
            return false;
        }
        try {
            InetAddress.getByName(listen.advertisedHost());
            return true;
        } catch (IOException e) {
            addProblem(
                    "host",
                    section + ".advertised-host is " + listen.advertisedHost()
                            + ", which does not resolve here; set an address at which other nodes can reach this machine");
            return false;
        }
    }

    private static List<String> localAddresses() throws SocketException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLinkLocalAddress())
                .map(InetAddress::getHostAddress)
                .toList();
    }

    /** Tries to bind the address, and returns the error; empty on success. */
    private static Optional<String> bindError(InetAddress host, int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(host, port));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static boolean canBind(ListenSettings listen) {
        try {
            return bindError(InetAddress.getByName(listen.host()), listen.port())
                    .isEmpty();
        } catch (IOException unresolved) {
            return false;
        }
    }

    private boolean checkPortsAreFree(NodeSettings settings, AdminSettings admin) {
        ListenSettings control = settings.control();
        ListenSettings link = settings.link().listen();
        boolean controlFree =
                settings.edge().isEdge() || checkPortIsFree("banyan.control.port", control.host(), control.port());
        boolean linkFree = !settings.edge().inbound() || checkPortIsFree("banyan.link.port", link.host(), link.port());
        boolean adminFree = checkPortIsFree("banyan.admin.port", admin.host(), admin.port());
        return controlFree && linkFree && adminFree;
    }

    private boolean checkPortIsFree(String key, String host, int port) {
        try {
            Optional<String> why = bindError(InetAddress.getByName(host), port);
            why.ifPresent(reason -> addProblem(
                    "port",
                    key + " is " + port + ", which cannot be bound: " + reason + "; 'ss -ltnp sport = :" + port
                            + "' shows the process that uses it; stop that process, or choose another port"));
            return why.isEmpty();
        } catch (IOException e) {
            addProblem("host", key + ": the host " + host + " does not resolve; correct it");
            return false;
        }
    }

    private void checkDirectories(Section banyan, NodeSettings settings) {
        if (settings.stateDirectory().isEmpty()) {
            addProblem(
                    "directory",
                    String.valueOf(NodeConfig.noStateDirectory(banyan, settings).getMessage()));
        }
        NodeDirectories directories;
        try {
            directories = NodeDirectories.of(banyan, settings);
        } catch (ConfigException e) {
            addProblem("directory", String.valueOf(e.getMessage()));
            return;
        }
        directories
                .faults(machine::mayUse)
                .forEach(fault -> addProblem("directory", String.valueOf(fault.getMessage())));
        directories.existingPaths().forEach(this::checkDisk);
    }

    private void checkDisk(String key, Path directory) {
        try {
            long freeBytes = machine.freeBytes(directory);
            if (freeBytes < FREE_BYTES_MIN) {
                addProblem(
                        "disk",
                        "the disk of " + directory + " (" + key + ") is full: " + (freeBytes >> 20)
                                + " MiB free; free up space, or use a directory on another disk");
            }
        } catch (IOException e) {
            addProblem(
                    "disk",
                    "the disk of " + directory + " (" + key + ") cannot be queried: " + e + "; check the mount");
        }
    }

    private void checkOpenFiles(NodeSettings settings, Optional<NodeStatus> running) {
        long needed = settings.link().maxConnections() + EXTRA_DESCRIPTORS;
        long pid = running.map(NodeStatus::pid).orElse(ProcessHandle.current().pid());
        machine.openFilesMax(pid).ifPresent(max -> {
            if (max < needed) {
                addProblem(
                        "files",
                        "the open file limit is " + max + " (ulimit -n), but the node may need " + needed
                                + " for banyan.link.max-connections = "
                                + settings.link().maxConnections()
                                + "; raise the limit: 'ulimit -n 65536', or LimitNOFILE=65536 in a systemd unit");
            }
        });
    }

    private void checkRunningNode(NodeStatus status) {
        if (!status.membership().state().equals("MEMBER")) {
            addProblem(
                    "node",
                    "the node is running but has not joined its cluster: "
                            + status.membership().detail());
        } else if (!status.place().attached()) {
            addProblem(
                    "node",
                    "the node has joined its cluster but is not attached to the group's tree; if this persists,"
                            + " allow TCP to banyan.link.port between all nodes");
        }
        NodeStatus.Certificate certificate = status.certificate();
        if (certificate != null && certificate.revoked() != null) {
            addProblem(
                    "certificate",
                    certificate.revoked()
                            + "; to return, remove the node's identity and join with a token from 'banyan token create --name "
                            + status.name() + "'");
        }
        if (certificate != null && certificate.problem() != null) {
            addProblem("certificate", "the node still uses its previous certificate: " + certificate.problem());
        }
    }
}
