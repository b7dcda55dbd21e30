package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node and the application that embeds it keep out of each other's way. */
@Tag("long")
class EmbeddedIsolationTest {
    private static final String GOSSIP = "pekko.cluster.gossip-interval";
    private static final String EXIT = "pekko.jvm-exit-on-fatal-error";

    private static Config pekkoOf(OverlaySettings settings) {
        Config config = settings.withName("a").config();
        return PekkoConfig.ofCluster(NodeSettings.from(Section.at(config, "banyan")), 0, "127.0.0.1:1", config);
    }

    @Test
    void thePekkoSettingsOfTheApplicationDoNotApply() {
        Config application = ConfigFactory.parseString("""
                pekko {
                  cluster.seed-nodes = ["pekko://mine@127.0.0.1:1"]
                  cluster.gossip-interval = 1h
                  actor.default-mailbox.mailbox-type = "com.example.Mailbox"
                  actor.deployment."/*".dispatcher = mine
                  extensions = ["com.example.Extension"]
                  jvm-exit-on-fatal-error = on
                }
                """);

        assertThat(pekkoOf(OverlaySettings.of(application)).getConfig("pekko"))
                .isEqualTo(pekkoOf(OverlaySettings.load()).getConfig("pekko"));
    }

    @Test
    void systemPropertiesOfPekkoApplyOnlyToAStandaloneNode() {
        String key = "pekko.cluster.publish-stats-interval";
        Map<String, String> properties = Map.of(
                key, "1h", "pekko.cluster.seed-nodes.0", "pekko://mine@127.0.0.1:1", "pekko.management.http.port", "1");
        properties.forEach(System::setProperty);
        ConfigFactory.invalidateCaches();
        try {
            OverlayNode node = (OverlayNode) Overlay.start(Nodes.settings("a"));
            Config pekko = node.system().settings().config();
            node.crash();

            assertThat(pekko.hasPath("pekko.management")).isFalse();
            assertThat(pekko.getString(key)).isEqualTo("off");
            assertThat(ConfigFactory.empty().withFallback(pekko).getStringList("pekko.cluster.seed-nodes"))
                    .isEmpty();
            assertThat(pekkoOf(NodeConfig.load(List.of())).getString(key)).isEqualTo("1h");
        } finally {
            properties.keySet().forEach(System::clearProperty);
            ConfigFactory.invalidateCaches();
        }
    }

    @Test
    void whatIsSetForTheNodeApplies() {
        assertThat(pekkoOf(OverlaySettings.load().with(GOSSIP, "7s")).getString(GOSSIP))
                .isEqualTo("7s");
        assertThat(pekkoOf(OverlaySettings.load().with("banyan." + GOSSIP, "8s"))
                        .getString(GOSSIP))
                .isEqualTo("8s");
    }

    @Test
    void onlyAStandaloneNodeExitsAfterAFatalError() {
        assertThat(pekkoOf(OverlaySettings.load()).getBoolean(EXIT)).isFalse();
        assertThat(pekkoOf(NodeConfig.load(List.of())).getBoolean(EXIT)).isTrue();
    }

    @Test
    void aNodeSetsNoSystemPropertyAndAFatalErrorStopsOnlyTheNode(@TempDir Path state) {
        OverlayNode node = (OverlayNode)
                Overlay.start(Nodes.settings("a").with("banyan.light", false).with("banyan.state-directory", state));
        try {
            assertThat(System.getProperties().stringPropertyNames()).noneMatch(name -> name.startsWith("dev.banyan"));

            node.system().executionContext().execute(() -> {
                throw new NoClassDefFoundError("thrown by a test");
            });

            assertThat(node.ended().toCompletableFuture())
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withCauseInstanceOf(OverlayException.class);
        } finally {
            node.crash();
        }
    }
}
