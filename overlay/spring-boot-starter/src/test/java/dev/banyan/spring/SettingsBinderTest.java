package dev.banyan.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.node.config.NodeConfig;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class SettingsBinderTest {
    private final StandardEnvironment environment = new StandardEnvironment();

    /** Binds environment variables and YAML documents, in descending precedence. */
    private Config bind(Map<String, Object> variables, String... documents) throws IOException {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        for (String yaml : documents) {
            new YamlPropertySourceLoader()
                    .load(yaml, new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                    .forEach(environment.getPropertySources()::addLast);
        }
        Config config = SettingsBinder.bind(environment).config();
        NodeConfig.refuseUnknownKeys(config);
        return config.getConfig("banyan");
    }

    @ParameterizedTest
    @ValueSource(strings = {"seed-nodes: ['a:1', 'b:2']", "seedNodes: 'a:1, b:2'", "seed_nodes: ['${x:a}:1', 'b:2']"})
    void readsAListInEveryNotation(String yaml) throws IOException {
        assertThat(bind(Map.of(), "banyan." + yaml).getStringList("seed-nodes")).containsExactly("a:1", "b:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BANYAN_SEED_NODES", "BANYAN_SEEDNODES", "BANYAN_SEEDNODES_0", "BANYAN_SEED_NODES_0_"})
    void replacesAListWithThatOfAVariable(String variable) throws IOException {
        Config config = bind(Map.of(variable, "c:3"), "banyan.seed-nodes: ['a:1', '${unset}']");
        assertThat(config.getStringList("seed-nodes")).containsExactly("c:3");
    }

    @Test
    void replacesListsAndMergesMapsAcrossSources() throws IOException {
        Config config = bind(
                Map.of("BANYAN_LABELS_ZONE", "c"),
                "banyan: {seed-nodes: [], labels: {}, pekko: {}, link: , deploy.from: ci}",
                "banyan: {seed-nodes: ['a:1'], labels: {zone: a, role: web}}");
        assertThat(config.getStringList("seed-nodes")).isEmpty();
        assertThat(config.getStringList("deploy.from")).containsExactly("ci");
        assertThat(config.getObject("labels").unwrapped()).isEqualTo(Map.of("zone", "c", "role", "web"));
    }

    @Test
    void preservesTheNamesInMaps() throws IOException {
        Config config = bind(Map.of(), """
                banyan:
                  labels: {Rack_ID: 7, example.org/tier: web, '[a.B]': true}
                  mirror.ports: {5001: ghcr.io}
                  pekko.actor.serialization-bindings: {'[com.shop.Order]': jackson-cbor}
                """);
        assertThat(config.getObject("labels").unwrapped())
                .isEqualTo(Map.of("Rack_ID", "7", "example.org/tier", "web", "a.B", "true"));
        assertThat(config.getString("mirror.ports.5001")).isEqualTo("ghcr.io");
        assertThat(config.getString("pekko.actor.serialization-bindings.\"com.shop.Order\""))
                .isEqualTo("jackson-cbor");
    }

    @Test
    void bindsThePermittedNodesOfATopicPattern() throws IOException {
        Config config = bind(Map.of(), "banyan.topic.from: {'[config.>]': [build-1, 'ci-*'], news: 'a,b'}");

        assertThat(config.getObject("topic.from").unwrapped())
                .isEqualTo(Map.of("config.>", List.of("build-1", "ci-*"), "news", List.of("a", "b")));
    }

    @Test
    void findsAdvancedAndPekkoSettingsByTheirVariables() throws IOException {
        Config config = bind(Map.of(
                "BANYAN_TREE_ATTACH_BEACON_INTERVAL", "2s",
                "BANYAN_PEKKO_LOG_DEAD_LETTERS", "3",
                "BANYAN_PEKKO_CLUSTER_ROLES", "a,b"));
        assertThat(config.getString("tree.attach.beacon-interval")).isEqualTo("2s");
        assertThat(config.getInt("pekko.log-dead-letters")).isEqualTo(3);
        assertThat(config.getStringList("pekko.cluster.roles")).containsExactly("a", "b");
    }

    @Test
    void restoresOnAndOffThatYamlReadsAsBooleans() throws IOException {
        Config config = bind(Map.of(), "banyan: {light: on, log-level: off, pekko.loglevel: OFF}");
        assertThat(config.getBoolean("light")).isTrue();
        assertThat(config.getString("log-level")).isEqualTo("off");
        assertThat(config.getString("pekko.loglevel")).isEqualTo("off");
    }

    @Test
    void ignoresVariablesOfTheLauncherKubernetesAndHooks() throws IOException {
        Config config = bind(
                Map.of(
                        "BANYAN_JAVA_OPTS", "-Xmx1g",
                        "BANYAN_PORT", "tcp://127.0.0.1:7350",
                        "BANYAN_LINK_PORT", "tcp://127.0.0.1:7360",
                        "BANYAN_LINK_PORT_7360_TCP_PORT", "7360",
                        "BANYAN_LINK", "x",
                        "BANYAN_NAME", "shop.jar",
                        "BANYAN_DIGEST", "00"),
                "banyan: {name: shop, link.port: 7}");
        assertThat(config.getString("name")).isEqualTo("shop");
        assertThat(config.getInt("link.port")).isEqualTo(7);
    }

    @Test
    void prefersSystemPropertiesToFiles() throws IOException {
        Map<String, String> properties =
                Map.of("banyan.seed-nodes", "a:1,b:2", "banyan.membership.settle", "9s", "banyan.labels.a.b", "c");
        properties.forEach(System::setProperty);
        ConfigFactory.invalidateCaches();
        try {
            Config config = bind(Map.of(), "banyan: {seed-nodes: ['c:3'], membership.settle: 1s}");
            assertThat(config.getStringList("seed-nodes")).containsExactly("a:1", "b:2");
            assertThat(config.getString("membership.settle")).isEqualTo("9s");
            assertThat(config.getObject("labels").unwrapped()).isEqualTo(Map.of("a.b", "c"));
        } finally {
            properties.keySet().forEach(System::clearProperty);
            ConfigFactory.invalidateCaches();
        }
    }

    @Test
    void readsASourceThatCannotListItsProperties() throws IOException {
        environment.getPropertySources().addFirst(new PropertySource<Object>("vault") {
            @Override
            public Object getProperty(String key) {
                return key.equals("banyan.join.token") ? "secret" : null;
            }
        });
        assertThat(bind(Map.of()).getString("join.token")).isEqualTo("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seedNode: hunter2                 | banyan.seed-node: unknown setting; did you mean banyan.seed-nodes?
            jion.token: hunter2               | banyan.jion: unknown setting; did you mean banyan.join?
            join: hunter2                     | banyan.join: must be a section
            join.token: [hunter2]             | banyan.join.token: must be a single value
            join.token.value: hunter2         | banyan.join.token.value: unknown setting
            origin.proxy: u:hunter2@${unset}  | banyan.origin.proxy: has a ${...} placeholder
            seed-nodes[1]: hunter2            | banyan.seed-nodes: list indexes must start at 0
            """)
    void namesTheKeyAndLineOfAnErrorButNotTheValue(String yaml, String message) {
        assertThatThrownBy(() -> bind(Map.of(), "banyan." + yaml))
                .hasMessageContainingAll(message, " - 1:")
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void theIdeMetadataHasTheKeysAndDefaultsOfTheLibrary() {
        SettingKeys keys = new SettingKeys();
        Config defaults = NodeConfig.allKeys();
        for (Config property : ConfigFactory.parseFile(
                        new File("src/main/resources/META-INF/spring-configuration-metadata.json"))
                .getConfigList("properties")) {
            String name = property.getString("name");
            if (name.startsWith("banyan.")
                    && keys.ofProperty(ConfigUtil.splitPath(name)).kind() != SettingKeys.Kind.STARTER) {
                assertThat(defaults.hasPath(name)).as(name).isTrue();
                if (property.hasPath("defaultValue")) {
                    assertThat(property.getString("defaultValue").replace("false", "off"))
                            .isEqualTo(defaults.getString(name));
                }
            }
        }
    }
}
