package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The scenario of {@link HalfOpenConnectionTest}. It changes firewall rules, so it runs in a network namespace of its own. */
final class HalfOpenConnection {
    private static final int PORT = 7350;

    private HalfOpenConnection() {}

    /** Runs the nodes in the directory that the argument names. The exit code is 0 if they recover. */
    public static void main(String[] arguments) {
        // Shorter than the 5 minutes after which Artery closes an idle connection.
        Awaitility.setDefaultTimeout(SOON);
        int exitCode = 1;
        try (Nodes nodes = new Nodes(Path.of(arguments[0])).withDefaultTimeouts()) {
            TestAuthority authority = new TestAuthority(Path.of(arguments[0]), "ours");
            Map<String, Object> a = authority.issue("a");
            Map<String, Object> b = authority.issue("b");
            nodes.start("a", s -> withoutDowning(s, a).with("banyan.control.port", PORT));
            nodes.start("b", s -> withoutDowning(s, b));
            await("one cluster").until(() -> reachableMembers(nodes) == 4);

            firewall("tcp dport " + PORT + " reject with tcp reset");
            await("b has lost its control connection").until(() -> reachableMembers(nodes) < 4);
            // A new connection is accepted, but the response to its TLS handshake is lost, and so is the reset after
            // the timeout.
            firewall("tcp sport " + PORT + " tcp flags & (psh | rst | fin) != 0 drop");
            await("only b has the connection open").until(HalfOpenConnection::isHalfOpen);
            firewall("accept");

            await("both are reachable again").until(() -> reachableMembers(nodes) == 4);
            exitCode = 0;
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
        }
        System.exit(exitCode);
    }

    /** A downed node would open new connections. In a larger cluster, a node that the others still reach is not downed either. */
    private static OverlaySettings withoutDowning(OverlaySettings settings, Map<String, Object> security) {
        return Nodes.secured(settings, security).with("banyan.membership.down-after", Duration.ofHours(1));
    }

    /** Returns the sum over the views of both nodes. */
    private static long reachableMembers(Nodes nodes) {
        return Stream.of("a", "b")
                .flatMap(name -> Nodes.answer(nodes.node(name)::cluster).members().stream())
                .filter(ClusterView.Member::reachable)
                .count();
    }

    private static boolean isHalfOpen() throws IOException {
        List<String[]> established = Stream.concat(
                        Files.readAllLines(Path.of("/proc/net/tcp")).stream(),
                        Files.readAllLines(Path.of("/proc/net/tcp6")).stream())
                .map(line -> line.strip().split(" +"))
                .filter(fields -> fields[3].equals("01"))
                .toList();
        return established.stream()
                .filter(client -> client[2].endsWith(":%04X".formatted(PORT)))
                .anyMatch(client -> established.stream().noneMatch(server -> server[2].equals(client[1])));
    }

    /** Replaces the previous rule with this one, atomically. */
    private static void firewall(String rule) throws IOException {
        String rules =
                "table inet banyan_test; flush table inet banyan_test; table inet banyan_test { chain input { type filter hook input priority 0; "
                        + rule + "; }; }";
        Process nft = new ProcessBuilder("nft", rules).inheritIO().start();
        assertThat(nft.onExit().join().exitValue()).as(rule).isZero();
    }
}
