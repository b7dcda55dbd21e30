package dev.banyan.server.mirror.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.mirror.config.MirroredOrigin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpClientSetupTest {
    private static final List<String> ORIGINS = List.of(
            "https://huggingface.co",
            "https://packages.example.org/debian",
            "https://pypi.org",
            "https://files.pythonhosted.org",
            "https://registry.npmjs.org");

    private static List<String> commands(Function<HttpClientSetup, List<String>> client) {
        return IntStream.range(0, ORIGINS.size())
                .mapToObj(index -> new HttpClientSetup(5010 + index, MirroredOrigin.parse(ORIGINS.get(index))))
                .flatMap(setup -> client.apply(setup).stream())
                .filter(line -> !line.startsWith("#") && !line.contains("no_proxy"))
                .toList();
    }

    @Test
    void theWholeOutputPointsEachClientAtItsOwnOrigin() {
        assertThat(commands(HttpClientSetup::huggingFace))
                .containsExactly("export HF_ENDPOINT=http://127.0.0.1:5010 HF_HUB_DISABLE_XET=1");
        assertThat(commands(HttpClientSetup::pip))
                .containsExactly("export PIP_INDEX_URL=http://127.0.0.1:5012/simple/");
        assertThat(commands(HttpClientSetup::npm)).containsExactly("export npm_config_registry=http://127.0.0.1:5014/");
    }

    @ParameterizedTest
    @CsvSource({
        "https://origin.test, /simple/",
        "https://maven.test/pypi/+simple, /",
        "https://origin.test/whl/cu121, /"
    })
    void pipGetsThePathOfTheIndex(String origin, String path) {
        assertThat(new HttpClientSetup(5010, MirroredOrigin.parse(origin)).pip())
                .contains("export PIP_INDEX_URL=http://127.0.0.1:5010" + path);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aptsCommandsNameTheSourcesThatTheyChangedOrReportThatNoneMatched(@TempDir Path root) throws Exception {
        Files.createDirectory(root.resolve("apt.conf.d"));
        Files.writeString(root.resolve("sources.list"), "deb http://origin.test/debian stable main\n");
        assertThat(setUpApt(root)).startsWith("no source has this URL");

        Path mirrors = Files.createDirectory(root.resolve("mirrors")).resolve("debian.list");
        Files.writeString(mirrors, "https://origin.test/debian\n");
        assertThat(setUpApt(root)).isEqualTo("./mirrors/debian.list\n");
        assertThat(mirrors).hasContent("http://127.0.0.1:5010");
    }

    private static String setUpApt(Path root) throws IOException {
        String script = new HttpClientSetup(5010, MirroredOrigin.parse("https://origin.test/debian"))
                .apt().stream()
                        .filter(line -> line.startsWith("#   "))
                        .map(line -> line.substring(1).replace("/etc/apt", "."))
                        .collect(Collectors.joining("\n"));
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
