package dev.banyan.server.mirror.http;

import static dev.banyan.server.mirror.http.HttpMirrorFixture.TAG;
import static dev.banyan.server.mirror.http.HttpMirrorFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clients use two nodes after the printed set-up. */
@Tag("extended")
class PackageManagersTest {
    @TempDir
    static Path root;

    private static WebServer index;
    private static WebServer files;
    private static MirrorPair nodes;

    @BeforeAll
    static void start() throws IOException {
        index = new WebServer();
        files = new WebServer();
        nodes = new MirrorPair(root, List.of(index.uri("/repo"), files.uri("")));
        byte[] payload = new byte[300_000];
        new Random(1).nextBytes(payload);
        Files.write(root.resolve("payload"), payload);
    }

    @AfterAll
    static void stop() {
        nodes.close();
        index.close();
        files.close();
    }

    /** Runs a script in a new home directory, and returns that. Its proxy is a server that has no index. */
    private static Path run(String script) throws Exception {
        Path home = Files.createTempDirectory(root, "home");
        Path log = root.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euc", script)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment()
                .putAll(Map.of(
                        "HOME", home.toString(),
                        "http_proxy", files.uri("").toString(),
                        "PIP_CONFIG_FILE", "/dev/null",
                        "npm_config_globalconfig", home.resolve("none").toString(),
                        "npm_config_update_notifier", "false"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as(Files.readString(log))
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            return home;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void page(String path, String type, String content) {
        index.answer(path, exchange -> {
            exchange.getResponseHeaders().set("Content-Type", type);
            index.send(exchange, bytes(content), TAG);
        });
    }

    private static void takeDown(WebServer server, String path) {
        server.answer(path, exchange -> exchange.sendResponseHeaders(503, -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"html", "json"})
    void pipInstallsOneCopyFromASecondHostAlsoDuringAnOutage(String name) throws Exception {
        byte[] wheel = Files.readAllBytes(run("name=" + name + "\n" + """
                info=$name-1.0.dist-info; mkdir $info; touch $info/RECORD
                printf 'Metadata-Version: 2.1\\nName: %s\\nVersion: 1.0\\n' $name > $info/METADATA
                printf 'Wheel-Version: 1.0\\nTag: py3-none-any\\n' > $info/WHEEL
                python3 -m zipfile -c wheel $info ../payload
                """).resolve("wheel"));
        String file = "/" + name + "-1.0-py3-none-any.whl";
        String path = "/repo/simple/" + name + "/";
        files.file(file, wheel, TAG);
        page(
                path,
                "application/vnd.pypi.simple.v1+" + name,
                name.equals("html")
                        ? "<!DOCTYPE html><a href='%s#sha256=%s'>wheel</a>"
                                .formatted(
                                        files.uri(file),
                                        Sha256.prefixedHex(wheel).substring(Sha256.PREFIX.length()))
                        : "{\"files\":[{\"url\":\"%s\",\"hashes\":{}}]}".formatted(files.uri(file)));
        String install = "python3 -m pip install --disable-pip-version-check --target site " + name
                + "; cmp site/payload ../payload";

        run(nodes.setup(0, "pip") + install);
        run(nodes.setup(1, "pip") + install);
        assertThat(files.requests()).containsOnlyOnce("GET " + file);

        takeDown(index, path);
        takeDown(files, file);
        run(nodes.setup(1, "pip") + install);
    }

    @Test
    void npmInstallsOneCopyWithAPortableLockFileAlsoDuringAnOutage() throws Exception {
        String file = "/repo/@team/demo/-/demo-1.0.0.tgz";
        index.file(file, Files.readAllBytes(run("""
                mkdir package; cp ../payload package
                echo '{"name":"@team/demo","version":"1.0.0"}' > package/package.json
                tar czf tarball package
                """).resolve("tarball")), TAG);
        page("/repo/@team/demo", "application/json", """
                {"name":"@team/demo","dist-tags":{"latest":"1.0.0"},
                 "versions":{"1.0.0":{"name":"@team/demo","version":"1.0.0","dist":{"tarball":"%s"}}}}
                """.formatted(index.uri(file)));

        index.answer("/repo/-/npm/v1/security/advisories/bulk", exchange -> {
            assertThat(new GZIPInputStream(exchange.getRequestBody())).hasContent("{\"@team/demo\":[\"1.0.0\"]}");
            index.send(exchange, bytes("{}"), TAG);
        });

        Path first = run(nodes.setup(0, "npm") + "echo {} > package.json; npm install @team/demo; npm audit");
        assertThat(first.resolve("package-lock.json")).content().doesNotContain("127.0.0.1");
        String install = "cp '" + first + "'/package*.json .; npm ci; cmp node_modules/@team/demo/payload ../payload";
        run(nodes.setup(1, "npm") + install);
        assertThat(index.requests()).containsOnlyOnce("GET " + file);

        takeDown(index, "/repo/@team/demo");
        takeDown(index, file);
        run(nodes.setup(1, "npm") + install);
    }

    @Test
    void aptDownloadsOneCopyDespiteAProxyAndKeepsItsOtherSources() throws Exception {
        byte[] payload = Files.readAllBytes(root.resolve("payload"));
        index.file("/repo/demo.deb", payload, TAG)
                .file("/repo-security/stable/Packages", bytes("Package: other\n"), TAG);
        page("/repo/stable/Packages", "text/plain", """
                Package: demo
                Version: 1
                Architecture: all
                Filename: demo.deb
                Size: %d
                SHA256: %s
                """.formatted(
                        payload.length, Sha256.prefixedHex(payload).substring(Sha256.PREFIX.length())));
        List<String> sources = List.of(
                "echo \"deb [trusted=yes] $repo stable/\" >> etc/apt/sources.list\n",
                "printf 'Types: deb\\nURIs: %s/\\nSuites: stable/\\nTrusted: yes\\n' $repo > etc/apt/sources.list.d/a.sources\n");

        for (int node = 0; node < 2; node++) {
            String advice = nodes.setup(node, "apt").replace(" /etc/apt", " etc/apt");
            run("repo=" + index.uri("/repo") + "\n" + """
                    mkdir -p etc/apt/{apt.conf,preferences,sources.list}.d var/lib/apt/lists/partial var/cache/apt/archives/partial
                    export APT_CONFIG=$PWD/apt.conf; touch status
                    cat > apt.conf <<END
                    Dir "$PWD"; Dir::State::status "$PWD/status"; APT::Sandbox::User "$(id -un)";
                    APT::Update::Error-Mode "any"; Acquire::http::Proxy "$http_proxy";
                    END
                    echo "deb [trusted=yes] $repo-security stable/" > etc/apt/sources.list
                    """ + sources.get(node) + "cp -r etc before\n"
                    + commands(advice, "#   ")
                    + "apt-get update; apt-get download demo; cmp demo_1_all.deb ../payload\n"
                    + commands(advice, "# To undo that: ")
                    + "diff -r -x apt.conf.d etc before");
        }

        assertThat(index.requests()).containsOnlyOnce("GET /repo/demo.deb");
    }

    private static String commands(String advice, String prefix) {
        return advice.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()) + "\n")
                .collect(Collectors.joining());
    }
}
