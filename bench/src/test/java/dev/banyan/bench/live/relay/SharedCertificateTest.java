package dev.banyan.bench.live.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigException;
import dev.banyan.bench.live.member.BenchMember;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("benchmark")
class SharedCertificateTest {
    @Test
    void eachNodeThatItNamesProvesItselfByIt(@TempDir Path directory) {
        Map<String, Object> settings = SharedCertificate.make(directory, List.of("source", "leaf-0"));
        try (BenchMember source = BenchMember.start("source", List.of(), settings);
                BenchMember leaf = BenchMember.start("leaf-0", List.of(source.controlAddress()), settings)) {
            source.join();
            leaf.join();
            // On a busy machine it may take itself for the root of a tree of its own at first.
            await().untilAsserted(() -> assertThat(leaf.tree().parent()).contains("source"));
        }
        assertThatThrownBy(() -> BenchMember.start("stranger", List.of(), settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("stranger");
    }
}
