package dev.banyan.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("benchmark")
class CertificatesTest {
    @Test
    void aNodeCanUseOnlyItsOwnCertificate(@TempDir Path directory) {
        Certificates authority = new Certificates(directory);
        Map<String, Object> settings = authority.issue("leaf-0");

        try (EmbeddedNode source = new EmbeddedNode("source", authority.issue("source"));
                EmbeddedNode leaf = new EmbeddedNode("leaf-0", withSeed(settings, source))) {
            source.join();
            leaf.join();
            // On a busy machine it may take itself for the root of a tree of its own at first.
            await().untilAsserted(() -> assertThat(leaf.tree().parent()).isEqualTo("source"));
        }
        assertThatThrownBy(() -> new EmbeddedNode("stranger", settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("stranger");
    }

    private static Map<String, Object> withSeed(Map<String, Object> settings, EmbeddedNode seed) {
        Map<String, Object> all = new TreeMap<>(settings);
        all.put("banyan.seed-nodes", List.of(seed.overlay().controlAddress()));
        return all;
    }
}
