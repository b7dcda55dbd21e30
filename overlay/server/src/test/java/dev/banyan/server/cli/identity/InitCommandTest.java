package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import dev.banyan.overlay.group.enrol.LocalMachine;
import dev.banyan.overlay.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitCommandTest {
    @TempDir
    Path directory;

    private String init(String... options) {
        return TokenCluster.run(Stream.concat(Stream.of("init", "--directory=" + directory), Stream.of(options))
                        .toArray(String[]::new))
                .succeeds()
                .err();
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.7, 7370", "192.0.2.7:7380, 0", "127.0.0.1, 0"})
    void onlyTheMainNodeOfAMachineGetsTheStandardAdminPort(String address, int port) {
        init("--address=" + address);
        assertThat(NodeConfig.readWithoutJoinState(directory.resolve("node.conf"))
                        .getInt("banyan.admin.port"))
                .isEqualTo(port);
    }

    @Test
    void aSecondLoopbackAddressIsUsedOrRefusedButNeverReplacedByAllInterfaces() {
        if (LocalMachine.isUnavailableLoopback("127.0.0.2")) {
            assertThat(TokenCluster.run("init", "--directory=" + directory, "--address=127.0.0.2")
                            .err())
                    .contains("does not have the loopback address 127.0.0.2");
            assertThat(directory.resolve("node.conf")).doesNotExist();
        } else {
            init("--address=127.0.0.2");
            Config config = NodeConfig.readWithoutJoinState(directory.resolve("node.conf"));
            assertThat(config.getString("banyan.link.host")).isEqualTo("127.0.0.2");
            assertThat(config.getInt("banyan.admin.port")).isZero();
        }
    }

    @Test
    void aRepetitionNamesTheOptionsThatItDoesNotApply() {
        assertThat(init("--address=127.0.0.1", "--deploy-from=a", "--certificate-lifetime=1d"))
                .doesNotContain("not applied");
        TokenCluster.Run repeated =
                TokenCluster.run("init", "--directory=" + directory, "--deploy-from=b", "--certificate-lifetime=2d");

        repeated.fails("--deploy-from was not applied");
        repeated.fails("--certificate-lifetime was not applied");
    }
}
