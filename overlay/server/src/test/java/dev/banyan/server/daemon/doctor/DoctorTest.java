package dev.banyan.server.daemon.doctor;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.link.LinkSettings;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.overlay.node.config.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are set up wrongly; beside them one of cluster "banyan" runs. */
@Tag("long")
class DoctorTest {
    private static Overlay other;

    @TempDir
    Path directory;

    private final Ground machine = new Ground();

    /** A machine on which all is well until a test says otherwise. */
    private static final class Ground extends Machine {
        private Duration clockAhead = Duration.ZERO;
        private long freeBytes = 1L << 40;
        private boolean mayUse = true;
        private long openFiles = 65_536;
        private boolean epoll = true;
        private boolean loadsNativeLibraries = true;
        private final Map<String, String> proc = new HashMap<>();

        @Override
        public boolean canLoadNativeLibraries() {
            return loadsNativeLibraries;
        }

        @Override
        public boolean usesEpoll(LinkSettings settings) {
            return epoll;
        }

        @Override
        public Optional<String> readProcFile(String name) {
            return Optional.ofNullable(proc.get(name));
        }

        @Override
        public Instant now() {
            return Instant.now().plus(clockAhead);
        }

        @Override
        public long freeBytes(Path of) {
            return freeBytes;
        }

        @Override
        public boolean mayUse(Path of) {
            return mayUse;
        }

        @Override
        public OptionalLong openFilesMax(long process) {
            return OptionalLong.of(openFiles);
        }
    }

    @BeforeAll
    static void startAnother() {
        other = Overlay.start(Nodes.settings("a"));
    }

    @AfterAll
    static void endIt() {
        other.crash();
    }

    private OverlaySettings settings() {
        return OverlaySettings.load()
                .withName("b")
                .with("banyan.light", true)
                .with("banyan.state-directory", directory.resolve("state").toString());
    }

    private OverlaySettings joining() {
        return settings().withSeeds(List.of(other.controlAddress()));
    }

    private List<Finding> examine(OverlaySettings settings) {
        return Doctor.examine(settings, Optional.empty(), machine);
    }

    private AbstractStringAssert<?> onlyProblem(OverlaySettings settings, String check) {
        List<Finding> findings = examine(settings);
        assertThat(findings).singleElement().satisfies(found -> {
            assertThat(found.check()).isEqualTo(check);
            assertThat(found.problem()).isTrue();
        });
        return assertThat(findings.get(0).text());
    }

    @Test
    void saysNothingOfANodeThatCanJoinItsCluster() {
        assertThat(examine(joining())).isEmpty();
    }

    @Test
    void saysNothingOfAnEdgeThatItsSeedAdmitsWhateverItsControlSettings() {
        OverlaySettings edge = settings().withEdgeSeeds(List.of(other.dataAddress()));

        assertThat(examine(
                        edge.with("banyan.control.host", "0.0.0.0").with("banyan.control.advertised-host", "unused")))
                .isEmpty();
    }

    @Test
    void namesAnEdgeSeedOfAnotherCluster() {
        onlyProblem(settings().withEdgeSeeds(List.of(other.dataAddress())).with("banyan.cluster", "else"), "seeds")
                .contains(other.dataAddress() + " (banyan.edge-seeds) cannot admit this node", "else");
    }

    @Test
    void anEdgeSeedThatIsDownIsOnlyANoteWhileAnotherResponds() throws IOException {
        String down;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            down = "127.0.0.1:" + socket.getLocalPort();
        }

        onlyProblem(settings().withEdgeSeeds(List.of(down)), "seeds").contains(down, "refuses connections");
        assertThat(examine(settings().withEdgeSeeds(List.of(down, other.dataAddress()))))
                .singleElement()
                .matches(finding -> !finding.problem());
    }

    @Test
    void namesAWrongSetting() {
        onlyProblem(settings().with("banyan.link.threads", -1), "configuration").contains("banyan.link.threads", "-1");
    }

    /** The address is one for examples; nothing is sent to it. */
    @Test
    void namesAHostThatIsNotThisMachine() {
        onlyProblem(settings().with("banyan.control.host", "192.0.2.7").with("banyan.security.insecure", true), "host")
                .contains("banyan.control.host is 192.0.2.7", "not an address of this machine", "127.0.0.1");
    }

    @Test
    void namesAPortInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            onlyProblem(settings().with("banyan.link.port", taken.getLocalPort()), "port")
                    .contains("banyan.link.port is " + taken.getLocalPort(), "in use", "ss -ltnp");
        }
    }

    @Test
    void namesADirectoryThatThisUserMayNotRead() {
        machine.mayUse = false;
        onlyProblem(settings(), "directory").contains("banyan.state-directory", "cannot read and write");
    }

    @Test
    void namesAFullDisk() {
        machine.freeBytes = 5 << 20;
        onlyProblem(settings(), "disk").contains("banyan.state-directory", "is full: 5 MiB");
    }

    @Test
    void namesALowLimitOfOpenFiles() {
        machine.openFiles = 1024;
        onlyProblem(settings(), "files").contains("limit is 1024", "ulimit -n 65536", "LimitNOFILE");
    }

    @Test
    void namesAnExpiredCertificate() throws Exception {
        OverlaySettings settings = settings();
        for (Map.Entry<String, Object> file :
                new TestAuthority(directory, "ours").issueExpired("b").entrySet()) {
            settings = settings.with("banyan.security." + file.getKey(), file.getValue());
        }
        onlyProblem(settings, "certificate").contains("CN=b", "expired at", "banyan ca issue b --replace");
    }

    @Test
    void aSeedMayBeANameForTheAddressThatItAdvertises() {
        String name = other.controlAddress().replace("127.0.0.1", "localhost");

        assertThat(examine(settings().withSeeds(List.of(name))))
                .noneMatch(finding -> finding.check().equals("seeds"));
    }

    @Test
    void namesWhichNodeRejectsTheCertificateOfAnotherAuthority() throws Exception {
        TestAuthority ours = new TestAuthority(directory, "ours");
        TestAuthority theirs = new TestAuthority(directory, "theirs");
        Overlay seed = Overlay.start(Nodes.secured(Nodes.settings("seed"), theirs.issue("seed")));
        try {
            OverlaySettings joining = settings().withSeeds(List.of(seed.controlAddress()));
            onlyProblem(Nodes.secured(joining, ours.issue("b")), "seeds")
                    .contains("issued by a CA that is not in banyan.security.trusted here");
            onlyProblem(Nodes.secured(joining, ours.issueForOneWhoTrusts(theirs, "b")), "seeds")
                    .contains("it rejects this node's certificate");
        } finally {
            seed.crash();
        }
    }

    @Test
    void namesAClockThatIsADayOff() {
        machine.clockAhead = Duration.ofDays(-1);
        onlyProblem(joining(), "clock").contains("24 h behind that of " + other.controlAddress(), "set-ntp");
    }

    /** The doctor assumes that the seed has the same link port, so this needs a second loopback address. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void namesTheOtherClusterThatASeedIsOf() {
        int linkPort = Integer.parseInt(
                other.dataAddress().substring(other.dataAddress().indexOf(':') + 1));
        OverlaySettings settings = joining().withHost("127.0.0.2").withLinkPort(linkPort);
        onlyProblem(settings.with("banyan.cluster", "shop"), "seeds")
                .contains(
                        other.controlAddress(),
                        "belongs to cluster 'shop'",
                        "belongs to 'banyan'",
                        "set banyan.cluster");
    }

    /** Who listens and accepts nobody: once its queue is full, Linux drops what else comes, as a firewall does. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void namesSeedsThatNobodyReachesAndWhetherAFirewallDropsConnections() throws IOException {
        List<Socket> queue = new ArrayList<>();
        try (ServerSocket wall = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket gone = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 2; i++) {
                Socket waiting = new Socket();
                queue.add(waiting);
                waiting.connect(wall.getLocalSocketAddress(), (int) SOON.toMillis());
            }
            String nobody = "127.0.0.1:" + gone.getLocalPort();
            gone.close();
            String dropped = "127.0.0.1:" + wall.getLocalPort();
            List<Finding> findings = examine(settings().withSeeds(List.of(nobody, dropped)));
            assertThat(findings).hasSize(2).allMatch(Finding::problem);
            assertThat(findings.get(0).text()).contains("the seed " + nobody, "refuses connections");
            assertThat(findings.get(1).text())
                    .contains("connections to the seed " + dropped, "a firewall drops them", "allow TCP port");
        } finally {
            for (Socket waiting : queue) {
                waiting.close();
            }
        }
    }

    /** Nobody is hailed then, who would answer there. */
    @Test
    void namesSeedsOnLoopbackAddressesOfANodeThatOthersReach() {
        OverlaySettings settings =
                joining().with("banyan.security.insecure", true).with("banyan.control.advertised-host", "192.0.2.7");
        onlyProblem(settings, "seeds").contains("the seed " + other.controlAddress(), "is a loopback address");
    }

    @Test
    void looksAtTheRealMachine() throws IOException {
        assertThat(Machine.LOCAL.freeBytes(Files.createDirectory(directory.resolve("some"))))
                .isPositive();
        assertThat(Machine.LOCAL.mayUse(directory)).isTrue();
        assertThat(Machine.LOCAL.openFilesMax(ProcessHandle.current().pid()).orElse(1))
                .isPositive();
    }

    private String onlyNote() {
        List<Finding> findings = examine(settings());
        assertThat(findings).extracting(Finding::problem).containsExactly(false);
        return findings.get(0).text();
    }

    @Test
    void notesWhyBbrCannotBeUsed() {
        String available = "sys/net/ipv4/tcp_available_congestion_control";
        String allowed = "sys/net/ipv4/tcp_allowed_congestion_control";
        machine.proc.putAll(Map.of(available, "reno cubic", allowed, "reno cubic"));
        assertThat(onlyNote()).contains("modprobe tcp_bbr");
        assertThat(examine(settings().with("banyan.link.congestion-control", "system")))
                .isEmpty();

        machine.proc.put(available, "reno cubic bbr");
        assertThat(onlyNote()).contains("refuses", "net.ipv4.tcp_allowed_congestion_control=\"reno cubic bbr\"");
        machine.proc.put("7/status", "CapEff:\t0000000000001000");
        assertThat(CongestionCheck.run(NodeSettings.of(settings().config()).link(), Optional.of(7L), machine))
                .as("a privileged node")
                .isEmpty();

        machine.proc.put(allowed, "reno cubic bbr");
        assertThat(examine(settings())).isEmpty();

        machine.epoll = false;
        assertThat(onlyNote()).contains("requires Linux");

        machine.loadsNativeLibraries = false;
        assertThat(examine(settings()))
                .as("the node loads epoll from its state directory")
                .isEmpty();
    }
}
