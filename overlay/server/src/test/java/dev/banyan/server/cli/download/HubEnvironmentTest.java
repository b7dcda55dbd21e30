package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FetchOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HubEnvironmentTest {
    @Test
    void aTokenWithAnInvisibleCharacterIsRefusedWithItsFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "hf_secret\u00A0\n");
        HubEnvironment hub = new HubEnvironment(Map.of("HF_TOKEN_PATH", file.toString()));

        assertThatThrownBy(() -> hub.addToken(FetchOptions.defaults()))
                .hasMessageContainingAll(file.toString(), "outside ASCII")
                .hasMessageNotContaining("hf_secret");
    }
}
