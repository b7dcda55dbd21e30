package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.server.Main;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The mistakes of a new user, on a cluster from {@code init} and {@code join} without further settings. */
@Tag("long")
class SafeSendTest {
    private static final Duration SOON = Duration.ofSeconds(90);

    @TempDir
    static Path root;

    private static TokenCluster cluster;

    @TempDir
    Path home;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TokenCluster(root).init();
        cluster.join(cluster.token(), "web").succeeds();
        cluster.start("web", "banyan.labels.role=web");
        awaitLabel("role=web");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void awaitLabel(String label) {
        await().atMost(SOON)
                .untilAsserted(() -> run("member", "list", "--where", label).succeeds());
    }

    private static Run run(Object... words) {
        return cluster.at("issuer", List.of(words).stream().map(String::valueOf).toArray(String[]::new));
    }

    private static String config() {
        return cluster.directory("issuer").resolve("node.conf").toString();
    }

    private static Run pipe(byte[] input, String name, String... options) {
        List<String> words = new ArrayList<>(List.of("-", "--name", name, "--node", config()));
        words.addAll(List.of(options));
        TestConsole console = new TestConsole();
        int code = console.run(
                new SendCommand(new ByteArrayInputStream(input), new JvmSignals()), words.toArray(String[]::new));
        return new Run(code, console.out(), console.err());
    }

    private static Run pipe(String input, String name, String... options) {
        return pipe(input.getBytes(StandardCharsets.UTF_8), name, options);
    }

    private static Path onWeb(String path) {
        return cluster.directory("web").resolve("received").resolve(path);
    }

    private Path write(String path, String content) throws IOException {
        Files.createDirectories(home.resolve(path).getParent());
        return Files.writeString(home.resolve(path), content);
    }

    @Test
    void aNodeNeverSendsItsOwnState() {
        Path node = cluster.directory("issuer");

        run("send", node, "--name", "own", "--include", "*").fails("never sent");
        run("deploy", node, "--name", "own", "--where", "role=web").fails("never sent");
        run("send", node.resolve("state/issuer/ca.key"), "--name", "own").fails("never sent");
        run("send", "", "--name", "own").fails("is a variable unset?");
        assertThat(onWeb("own")).doesNotExist();
    }

    @Test
    void aCheckoutIsDeployedWithoutItsSecrets() throws IOException {
        write(".git/config", "url = https://ci:secret@git.example.com/shop.git");
        write(".gitignore", ".env");
        write(".env", "DB_PASSWORD=secret");
        write("version", "v1");

        run("deploy", home, "--name", "shop", "--where", "role=web").fails(".env (ignored by Git)");
        run("deploy", home, "--name", "shop", "--where", "role=web", "--min-healthy", "0s", "--exclude", ".env")
                .succeeds();

        assertThat(onWeb("shop/version")).hasContent("v1");
        assertThat(onWeb("shop/.git")).doesNotExist();
        assertThat(onWeb("shop/.env")).doesNotExist();
    }

    /** Nothing, and the output of gzip, zstd, bzip2 and xz for it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1f8b080000000000000303000000000000000000",
                "28b52ffd240001000099e9d851",
                "425a683917724538509000000000",
                "fd377a585a000004e6d6b446000000001cdf44211fb6f37d010000000004595a"
            })
    void theOutputOfAFailedDumpReplacesNothing(String hex) throws IOException {
        byte[] output = HexFormat.of().parseHex(hex);
        pipe("the last good dump", "shop.sql").succeeds();

        pipe(output, "shop.sql").fails("--allow-empty");
        run("send", Files.write(home.resolve("shop.sql"), output)).fails("--allow-empty");
        assertThat(onWeb("shop.sql")).hasContent("the last good dump");

        pipe(output, "shop.sql", "--allow-empty").succeeds();
        assertThat(onWeb("shop.sql")).hasBinaryContent(output);
    }

    @Test
    void anEmptyBuildReplacesNothing() throws IOException {
        run("send", write("good/version", "v1").getParent(), "--name", "app").succeeds();
        Path dist = Files.createDirectory(home.resolve("dist"));

        run("send", dist, "--name", "app").fails("--allow-empty");
        write("dist/.gitignore", "*");
        write("dist/assets/app.js", "");
        run("send", dist, "--name", "app").fails("--allow-empty");
        assertThat(onWeb("app/version")).hasContent("v1");

        run("send", dist, "--name", "app", "--allow-empty").succeeds();
        assertThat(onWeb("app/version")).doesNotExist();
    }

    /** Longer than a chunk, so that the transfer starts before the input ends. */
    @Test
    void aRedirectedFileKeepsItsMode() throws Exception {
        Path secret = write("secret", "x".repeat(300_000));
        FileModes.set(secret, 0600);

        Process send = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "send",
                        "-",
                        "--name",
                        "secret",
                        "--node",
                        config())
                .redirectInput(secret.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(send.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(send.waitFor()).as(output).isZero();
        assertThat(FileModes.of(onWeb("secret"))).isEqualTo(0600);
    }

    @Test
    void aPipeNeitherWidensTheModeOfAFileNorExposesAKey() throws IOException {
        pipe("1", "dump", "--mode", "600").succeeds();
        pipe("2", "dump").succeeds();
        pipe("-----BEGIN EC PRIVATE KEY-----\n", "tls.key").succeeds();

        assertThat(onWeb("dump")).hasContent("2");
        assertThat(FileModes.of(onWeb("dump"))).isEqualTo(0600);
        assertThat(FileModes.of(onWeb("tls.key"))).isEqualTo(0600);
    }

    @Test
    void theWrongDirectoryOfAProjectReplacesNothing() throws IOException {
        Path dist = write("blog/dist/version", "v1").getParent();
        run("send", dist).fails("--name dist");
        run("deploy", dist).fails("--name dist");

        Path project = write("blog/banyan-deploy.conf", "name = blog, path = dist");
        run("deploy", dist.getParent(), "--project", project).fails("is not its 'path'");
        assertThat(onWeb("blog")).doesNotExist();
    }

    @Test
    void ownersThatAreNotAppliedFailTheCommand() throws IOException {
        Run run = run("send", write("owned/a", "a").getParent(), "--owner");

        run.fails("missing on");
        assertThat(run.out()).contains("banyan.bulk.receive-owners");
        assertThat(onWeb("owned")).doesNotExist();
        run("send", write("one", "a"), "--owner").fails("only to a directory");
    }

    @Test
    void aSelectedMemberThatHasCrashedFailsTheSendUntilItIsRevoked() throws IOException {
        cluster.join(cluster.token(), "down").succeeds();
        cluster.member("down", "main", "banyan.labels.role=web", "banyan.labels.host=down");
        awaitLabel("host=down");
        cluster.stop("down");
        await().atMost(SOON)
                .until(() -> run("member", "list", "--where", "host=down").exitCode() != 0);
        Path file = write("site.pem", "new certificate");

        Run partial = run("send", file, "--where", "role=web");
        partial.fails("--allow-unreachable");
        assertThat(partial.out()).contains("1 of 2 verified").containsPattern("down +GONE");
        pipe("a", "piped", "--where", "role=web").fails("missing on 1 of 2");
        run("send", file, "--where", "role=web", "--allow-unreachable").succeeds();
        run("send", file, "--where", "host!=down").succeeds();

        run("revoke", "down").succeeds();
        run("send", file).succeeds();
    }

    @Test
    void aSelectedMemberThatRebootsFailsSendsAndRollbacksUntilItReturns() throws IOException {
        cluster.join(cluster.token(), "reboots").succeeds();
        cluster.start("reboots", "banyan.labels.role=web", "banyan.labels.host=reboots");
        awaitLabel("host=reboots");
        Path site = write("site/version", "v1").getParent();
        run("send", site, "--where", "role=web").succeeds();
        write("site/version", "v2");
        run("send", site, "--where", "role=web").succeeds();
        cluster.terminate("reboots");
        await().atMost(SOON)
                .until(() -> run("member", "list", "--where", "host=reboots").exitCode() != 0);
        Path file = write("renewed.pem", "new certificate");

        run("send", file, "--where", "role=web").fails("missing on 1 of 2");
        Run partial = run("rollback", "site", "--where", "role=web");
        partial.fails("--allow-unreachable");
        String version = partial.err().replaceAll("(?s).*--version-id (\\w+).*", "$1");
        run("rollback", "site", "--where", "role=web", "--version-id", version, "--allow-unreachable")
                .succeeds();
        assertThat(onWeb("site/version")).hasContent("v1");

        cluster.start("reboots", "banyan.labels.role=web", "banyan.labels.host=reboots");
        awaitLabel("host=reboots");
        run("send", file, "--where", "role=web").succeeds();
        cluster.stop("reboots");
        await().atMost(SOON).until(() -> !run("member", "list").out().contains("reboots"));
        run("send", file).succeeds();
    }

    @Test
    void aReleaseForSomeMembersDoesNotReachAllBecauseTheSelectorIsOmitted() throws IOException {
        cluster.join(cluster.token(), "live").succeeds();
        cluster.start("live", "banyan.labels.role=live");
        try {
            awaitLabel("role=live");
            Path trial = write("trial/version", "v1").getParent();
            run("send", trial, "--to", "web").succeeds();

            run("send", trial).fails("--all-members");
            assertThat(cluster.directory("live").resolve("received/trial")).doesNotExist();
            run("send", trial, "--all-members").succeeds();
            run("send", trial, "--to", "web").succeeds();
            run("send", trial).succeeds();
        } finally {
            cluster.stop("live");
            await().atMost(SOON).until(() -> !run("member", "list").out().contains("role=live"));
        }
    }

    @Test
    void aSkippedHookFailsTheSend() throws IOException {
        cluster.join(cluster.token(), "hooked").succeeds();
        cluster.start("hooked", "banyan.labels.role=app", "banyan.receive.hook=[/bin/true]");
        try {
            awaitLabel("role=app");
            Path build = write("release/version", "v1").getParent();

            Run skipped = run("send", build, "--to", "hooked");
            skipped.fails("hook-from does not name issuer");
            skipped.fails("--allow-skipped-hook");
            run("send", build, "--to", "hooked", "--allow-skipped-hook").succeeds();
        } finally {
            cluster.stop("hooked");
            await().atMost(SOON).until(() -> !run("member", "list").out().contains("hooked"));
        }
    }
}
