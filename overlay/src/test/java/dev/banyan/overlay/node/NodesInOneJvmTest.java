package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Nodes as an application embeds them: each with threads of its own. */
@Tag("long")
class NodesInOneJvmTest {
    private static final Logger CONNECTIONS = (Logger) LoggerFactory.getLogger("org.apache.pekko.stream");

    @TempDir
    Path directory;

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        CONNECTIONS.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        CONNECTIONS.detachAppender(lines);
    }

    @Test
    void theirThreadsCarryTheirNamesAndTheirConnectionsEndInSilence() {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.startAll(List.of("berlin", "paris"), settings -> settings.with("banyan.light", false));
            nodes.party("g");

            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .noneMatch(name -> name.matches("banyan-(pekko|scheduler).*"))
                    .anyMatch(name -> name.startsWith("banyan-berlin-scheduler"))
                    .anyMatch(name -> name.startsWith("banyan-berlin-pekko.actor.default-dispatcher"))
                    .anyMatch(name -> name.startsWith("banyan-paris-pekko.io.pinned-dispatcher"))
                    .anyMatch(name -> name.startsWith("banyan-paris-link"));

            // Else they would lose their connections while a hook of the application closes them.
            assertThat(nodes.node("paris").system().classicSystem().settings().JvmShutdownHooks())
                    .isFalse();
            nodes.node("paris").close();
            nodes.node("berlin").close();
        }

        assertThat(lines.list).noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.WARN));
    }

    @Test
    void aControlConnectionThatBreaksIsNoWarning() throws Exception {
        try (Nodes nodes = new Nodes(directory);
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout((int) SOON.toMillis());
            nodes.start(
                    "berlin",
                    settings -> settings.with("banyan.light", false)
                            .withSeeds(List.of("127.0.0.1:" + peer.getLocalPort())));
            // The node has two connections to a peer, and makes each again only after it has logged its end.
            for (int connections = 0; connections < 5; connections++) {
                try (Socket reset = peer.accept()) {
                    reset.setSoLinger(true, 0);
                }
            }
        }

        assertThat(lines.list).noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.WARN));
    }
}
