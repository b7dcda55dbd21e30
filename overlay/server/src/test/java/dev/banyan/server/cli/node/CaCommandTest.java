package dev.banyan.server.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.daemon.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class CaCommandTest {
    @TempDir
    Path directory;

    private final TestConsole console = new TestConsole();

    private int ca(String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "ca";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[arguments.length + 1] = "--directory";
        all[arguments.length + 2] = directory.resolve("my \"ca\"").toString();
        return console.run(all);
    }

    @Test
    void printsSettingsWithWhichTheNodeStarts() throws Exception {
        assertThat(ca("init", "--cluster", "shop")).as(console.err()).isEqualTo(ExitCode.OK);
        assertThat(console.out())
                .startsWith("created a CA for cluster shop in ")
                .contains("valid until 20");
        TestConsole issuing = new TestConsole();
        assertThat(issuing.run(
                        "ca",
                        "issue",
                        "node-1",
                        "--directory",
                        directory.resolve("my \"ca\"").toString()))
                .as(issuing.err())
                .isEqualTo(ExitCode.OK);
        Config settings = ConfigFactory.parseString(issuing.out());
        assertThat(settings.getString("banyan.security.certificate")).endsWith("/my \"ca\"/node-1/certificate.pem");
        assertThat(issuing.err()).contains("Copy it to the machine of node-1");

        Path node = Files.writeString(
                directory.resolve("node.conf"),
                issuing.out() + "banyan { name = node-1, state-directory = \"" + directory.resolve("state") + "\" }");
        ServerSettings.validate(NodeConfig.load(node, List.of()));
    }

    @Test
    void saysWhyItCannotAndWhatToDo() {
        assertThat(ca("issue", "node-1")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("there is no CA in", "create one with 'banyan ca init'");
        assertThat(ca("init")).isEqualTo(ExitCode.OK);
        assertThat(ca("init")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("ca.key already exists");
        assertThat(ca("issue", "../node")).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("NODE must be 1 to 64 letters", "'../node'");
        assertThat(ca("issue", "node", "--days", "0")).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("--days must be 1 to 36500, was 0");
    }
}
