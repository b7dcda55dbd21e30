package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Repository;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The files in conf/ are what a node takes, and every key in them is explained. */
class ConfigFilesTest {
    private static final Path CONF = Repository.ROOT.resolve("conf");
    private static final List<String> PRESETS = List.of("lan.conf", "metered.conf", "wan.conf");

    @TempDir
    Path directory;

    static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(CONF)) {
            return all.filter(file -> file.toString().contains(".conf"))
                    .sorted()
                    .toList();
        }
    }

    /** With what the operator is asked to fill in, and for this machine; a preset as the first line of a node's file. */
    private OverlaySettings load(Path file) throws IOException {
        String text = Files.readString(file);
        if (PRESETS.contains(file.getFileName().toString())) {
            Files.writeString(directory.resolve(file.getFileName()), text);
            text = include(file) + "\n" + Files.readString(CONF.resolve("node-1.conf"));
        }
        String filled = text.replace("@NAME@", "berlin")
                .replace("@ADDRESS@", "192.0.2.7")
                .replaceAll("@SEED-\\d@", "192.0.2.7");
        Path copy = Files.writeString(directory.resolve("node.conf"), filled);
        return NodeConfig.load(
                copy,
                List.of(
                        "banyan.state-directory=" + directory.resolve("state"),
                        "banyan.bulk.receive-directory=" + directory.resolve("received")));
    }

    /** The line by which a node takes a preset, as the preset itself says. */
    private static String include(Path preset) throws IOException {
        return Files.readAllLines(preset).stream()
                .filter(line -> line.startsWith("#     include "))
                .map(line -> line.substring(1).strip())
                .findFirst()
                .orElseThrow();
    }

    static Stream<Path> presets() {
        return PRESETS.stream().map(CONF::resolve);
    }

    @ParameterizedTest
    @MethodSource("presets")
    void aPresetThatWasNotCopiedIsMissedAndNamed(Path preset) throws IOException {
        Path node = Files.writeString(directory.resolve("own.conf"), include(preset) + "\nbanyan.name = berlin\n");
        assertThat(Files.readString(CONF.resolve("node.conf.template"))).contains(include(preset));
        assertThatThrownBy(() -> NodeConfig.load(node, List.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessage(node + ": includes " + preset.getFileName()
                        + ", which does not exist; create it, or correct the path");
    }

    @ParameterizedTest
    @MethodSource("presets")
    void topicsWaitForALostMemberAsLongAsTheTreeDoes(Path preset) throws IOException {
        GroupSettings group = GroupSettings.from(Section.at(load(preset).config(), "banyan"));
        assertThat(group.live().orphanGrace()).isEqualTo(group.attach().orphanGrace());
    }

    @Test
    void topicsMayWaitForALostMemberForATimeOfTheirOwn() {
        Config own = ConfigFactory.parseString("banyan.live.orphan-grace = 15s").withFallback(ConfigFactory.load());
        GroupSettings group = GroupSettings.from(Section.at(own, "banyan"));
        assertThat(group.live().orphanGrace()).isEqualTo(Duration.ofSeconds(15));
        assertThat(group.attach().orphanGrace()).isLessThan(Duration.ofSeconds(15));
    }

    @Test
    void thereAreThreeNodesAnEdgeATemplateAndThreePresets() throws IOException {
        assertThat(files().stream().map(file -> file.getFileName().toString()))
                .containsExactly(
                        "edge-1.conf",
                        "lan.conf",
                        "metered.conf",
                        "node-1.conf",
                        "node-2.conf",
                        "node-3.conf",
                        "node.conf.template",
                        "wan.conf");
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyFileIsTakenAsItIs(Path file) throws IOException {
        OverlaySettings settings = load(file);
        boolean isTemplate = file.toString().endsWith(".template");
        ServerSettings.validate(isTemplate ? settings.with("banyan.security.insecure", true) : settings);
    }

    @Test
    void aNodesOwnKeysWinOverThePresetItIncludes() throws IOException {
        Files.copy(CONF.resolve("lan.conf"), directory.resolve("lan.conf"));
        Path node = Files.writeString(
                directory.resolve("own.conf"),
                "include \"lan.conf\"\nbanyan.name = berlin\nbanyan.tree.attach.beacon-interval = 50ms\n");
        Config attach = NodeConfig.load(node, List.of()).config().getConfig("banyan.tree.attach");
        assertThat(attach.getString("beacon-interval")).isEqualTo("50ms");
        assertThat(attach.getString("beacon-timeout")).isEqualTo("500ms");
    }

    @Test
    void theTemplateStartsNothingOpenUntilItsOperatorSaysSo() throws IOException {
        OverlaySettings settings = load(CONF.resolve("node.conf.template"));
        assertThatThrownBy(() -> ServerSettings.validate(settings))
                .hasMessageContaining("banyan.control.host")
                .hasMessageContaining("banyan.security.insecure");
    }

    @Test
    void theTemplateIsRefusedWhileItIsNotFilledIn() {
        OverlaySettings settings = NodeConfig.load(CONF.resolve("node.conf.template"), List.of());
        assertThatThrownBy(() -> NodeConfig.check(settings)).hasMessageContaining("banyan.name", "'@NAME@'");
    }

    @Test
    void theThreeNodesFindEachOtherAndShareNothing() {
        List<String> seeds = List.of("127.0.0.1:7351", "127.0.0.1:7352", "127.0.0.1:7353");
        for (int n = 1; n <= 3; n++) {
            Config banyan = NodeConfig.load(CONF.resolve("node-" + n + ".conf"), List.of())
                    .config()
                    .getConfig("banyan");
            assertThat(banyan.getString("name")).isEqualTo("node-" + n);
            assertThat(banyan.getStringList("seed-nodes")).isEqualTo(seeds);
            assertThat(banyan.getString("control.host") + ":" + banyan.getInt("control.port"))
                    .isEqualTo(seeds.get(n - 1));
            assertThat(banyan.getInt("link.port")).isEqualTo(7360 + n);
            assertThat(banyan.getInt("admin.port")).isEqualTo(7370 + n);
            assertThat(banyan.getString("state-directory")).isEqualTo("data/node-" + n + "/state");
            assertThat(banyan.getString("bulk.receive-directory")).isEqualTo("data/node-" + n + "/received");
        }
    }

    @Test
    void theSeedsOfTheEdgeAreTheLinkAddressesOfTheThreeNodes() {
        List<String> links = Stream.of("node-1.conf", "node-2.conf", "node-3.conf")
                .map(file -> NodeConfig.load(CONF.resolve(file), List.of()).config())
                .map(node -> node.getString("banyan.link.host") + ":" + node.getInt("banyan.link.port"))
                .toList();
        Config edge = NodeConfig.load(CONF.resolve("edge-1.conf"), List.of()).config();

        assertThat(edge.getString("banyan.role")).isEqualTo("edge");
        assertThat(edge.getStringList("banyan.edge-seeds")).isEqualTo(links);
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyKeyHasAComment(Path file) {
        Config banyan = ConfigFactory.parseFile(file.toFile());
        assertThat(banyan.entrySet())
                .isNotEmpty()
                .allSatisfy(entry -> assertThat(entry.getValue().origin().comments())
                        .as(ConfigUtil.splitPath(entry.getKey()).toString())
                        .isNotEmpty());
    }
}
