package dev.banyan.bench.demo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.harness.BenchException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyVerifierTest {
    @Test
    void anInterruptedDemoBlamesNoNodeForADeletedCopy(@TempDir Path directory) {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> CopyVerifier.findDefects(Map.of("lima", directory.resolve("deleted")), "00"))
                    .isInstanceOf(BenchException.class)
                    .hasMessage("the demo was interrupted");
        } finally {
            Thread.interrupted();
        }
    }
}
