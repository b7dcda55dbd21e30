package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.tree.config.UnavailableSettingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerSettingsTest {
    @TempDir
    Path directory;

    private void validate(String line) throws IOException {
        Path file = Files.write(directory.resolve("node.conf"), List.of("banyan.name = a", line));
        ServerSettings.validate(NodeConfig.load(file, List.of())
                .with("banyan.state-directory", directory.resolve("state").toString()));
    }

    @Test
    void anInvalidAdminSettingIsNamedWithKeyAndLine() {
        assertThatThrownBy(() -> validate("banyan.admin.request-limit = 1"))
                .hasMessageContainingAll("node.conf: 2: banyan.admin.request-limit: ", "1 KiB and 16 MiB, was 1");
    }

    @Test
    void anInvalidMirrorSettingIsNamedWithKeyAndLine() {
        assertThatThrownBy(() -> validate("banyan.mirror.port = 65536"))
                .hasMessageContainingAll("node.conf: 2: banyan.mirror.port: ", "was 65536");
    }

    @Test
    void aRemotePortNeedsACertificate() {
        assertThatThrownBy(() -> validate("banyan.remote.port = 7443"))
                .hasMessageContainingAll("node.conf: 2: banyan.remote.port: ", "banyan init");
    }

    @Test
    void aRemoteAddressMustBeReachable() {
        assertThatThrownBy(() -> validate("banyan.remote { port = 7443, addresses = [\"0.0.0.0\"] }"))
                .hasMessageContainingAll("banyan.remote.addresses: ", "was '0.0.0.0'");
    }

    @Test
    void aMissingTokenFileIsATransientFailure() {
        assertThatThrownBy(() -> validate("banyan.admin.read-token-file = none.token"))
                .isInstanceOf(UnavailableSettingException.class);
    }
}
