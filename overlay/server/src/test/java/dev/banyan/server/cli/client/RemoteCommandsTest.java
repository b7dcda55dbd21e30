package dev.banyan.server.cli.client;

import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.DIRECTORY;
import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.FILE;
import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.HARD_LINK;
import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.SYMBOLIC_LINK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestWriter;
import dev.banyan.overlay.net.proxy.MockProxy;
import dev.banyan.server.Main;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.UploadState;
import dev.banyan.server.admin.request.DeployUploadRequest;
import dev.banyan.server.admin.request.TransferBodies.SendUploadRequest;
import dev.banyan.server.admin.request.UploadRequest;
import dev.banyan.server.admin.upload.UploadDescription.Purpose;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import dev.banyan.server.cli.login.LoginCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of a user who has only a token, against a deployer and one web server. */
@Tag("long")
class RemoteCommandsTest {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final int BUILD_BYTES = 1_200_000;
    /** A further address of the port, to which no test connects. */
    private static final String ALIAS = "deploy.test:7443";

    private static final String REUSED = "of which the node had";

    @TempDir
    static Path root;

    private static TokenCluster cluster;
    private static int port;
    private static String token;

    @TempDir
    Path home;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TokenCluster(root).init("--deploy-from", "deployer");
        port = FreePorts.next();
        cluster.join(cluster.token(), "deployer").succeeds();
        cluster.join(cluster.token(), "web").succeeds();
        startDeployer();
        cluster.start(
                "web",
                "banyan.labels.role=web",
                "banyan.mirror.port=" + FreePorts.next(),
                "banyan.deploy.application-hooks=[shop-hooked]");
        token = grant("ci", "shop*", "*");
        awaitWeb();
    }

    private static void startDeployer() {
        cluster.start(
                "deployer",
                "banyan.remote.port=" + port,
                "banyan.remote.addresses=[\"127.0.0.1\", \"" + ALIAS + "\"]",
                "banyan.remote.upload-limit=2MiB");
    }

    private static void awaitWeb() {
        await().atMost(SOON)
                .untilAsserted(() -> cluster.at("deployer", "member", "list", "--where", "role=web")
                        .succeeds());
    }

    private static String grant(String name, String names, String environments) {
        return cluster.at(
                        "deployer",
                        ("access create " + name + " --names " + names + " --environments " + environments
                                        + " --where role=web --can deploy,send,push -q --set banyan.remote.port="
                                        + port)
                                .split(" "))
                .succeeds()
                .out()
                .strip();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private RecordedConsole console(Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("HOME", home.toString());
        return RecordedConsole.with(environment);
    }

    private static Run run(RecordedConsole console, Object... arguments) {
        int code = Main.run(
                console.console(), Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(console.err()).doesNotContainPattern("banyan-access1\\.\\w");
        return new Run(code, console.out(), console.err());
    }

    private Run with(String credential, Object... arguments) {
        return run(console(Map.of(AccessToken.VARIABLE, credential)), arguments);
    }

    private Run remote(Object... arguments) {
        return with(token, arguments);
    }

    private static byte[] random(int seed, int bytes) {
        byte[] data = new byte[bytes];
        new Random(seed).nextBytes(data);
        return data;
    }

    private Path build(int seed, String text) throws IOException {
        Path directory = Files.createDirectories(home.resolve("build-" + text));
        Files.writeString(directory.resolve("a.txt"), text);
        Files.write(directory.resolve("library.bin"), random(seed, BUILD_BYTES));
        return directory;
    }

    private static Path onWeb(String name) {
        return cluster.directory("web").resolve("received").resolve(name);
    }

    private static JsonNode json(Run run) throws IOException {
        return Json.read(run.succeeds().out(), JsonNode.class);
    }

    private static String at(String... addresses) {
        AccessToken parsed = AccessToken.parse(token);
        return new AccessToken(List.of(addresses), parsed.pin(), parsed.grant(), parsed.secret()).encode();
    }

    @Test
    void theHooksOfTheProjectFileTravelWithAnUpload() throws IOException {
        Path jar = Files.writeString(home.resolve("shop.jar"), "build");
        Path project = Files.writeString(
                home.resolve("project.conf"),
                "name = shop-hooked\nhooks.activate = [cp, shop.jar, \"" + home.resolve("ran") + "\"]");

        remote("deploy", jar, "--name", "shop-hooked", "--project", project).succeeds();

        assertThat(home.resolve("ran")).hasContent("build");
    }

    @Test
    void aDeploymentOrPromotionNamesOnlyImagesWithinTheGrant() throws IOException {
        Path jar = Files.writeString(home.resolve("shop.jar"), "other build");

        Run deployed = remote("deploy", jar, "--name", "shop-image", "--image", "billing:1");
        Run promoted = remote(
                "deployment",
                "promote",
                "shop-image",
                "--from",
                "a",
                "--to",
                "b",
                "--image",
                "billing@sha256:" + "0".repeat(64));
        Run permitted = remote("deploy", jar, "--name", "shop-image", "--image", "shop-absent:1");

        assertThat(List.of(deployed.err(), promoted.err()))
                .allMatch(error -> error.contains("does not include the name 'billing'"));
        assertThat(permitted.err()).contains("shop-absent:1 has not been pushed");
    }

    @Test
    void anUploadedDirectoryIsTheVersionThatTheNodeWouldHaveRead() throws IOException {
        Path build = build(1, "one");
        Files.setPosixFilePermissions(build.resolve("a.txt"), PosixFilePermissions.fromString("rwxr-x---"));
        Files.createSymbolicLink(build.resolve("link"), Path.of("a.txt"));
        Files.createLink(build.resolve("twin"), build.resolve("a.txt"));
        Files.writeString(build.resolve("debug.log"), "excluded");
        String options = " --name shop --exclude *.log --where role=web --json";
        String local = json(cluster.at("deployer", ("deploy " + build + options + " --dry-run").split(" ")))
                .path("version")
                .asText();

        JsonNode plan = json(remote((Object[]) ("deploy " + build + options + " --dry-run").split(" ")));
        JsonNode result = json(remote((Object[]) ("deploy " + build + options).split(" ")));

        assertThat(plan.path("version").asText()).isNotEmpty().isEqualTo(local);
        assertThat(result.at("/generation/version").asText()).isEqualTo(local);
        assertThat(onWeb("shop/link")).isSymbolicLink().hasContent("one");
        assertThat(onWeb("shop/twin")).isExecutable();
        assertThat(onWeb("shop/debug.log")).doesNotExist();
    }

    @Test
    void theSecondBuildReusesTheFirstAndRollsBack() throws IOException {
        Map<String, String> job =
                Map.of(AccessToken.VARIABLE, "\"" + token + "\"\n", "CI_JOB_URL", "https://ci.test/7");
        Run first = remote("deploy", build(2, "first"), "--name", "shop-two").succeeds();
        Run second = run(console(job), "deploy", build(2, "the-second"), "--name", "shop-two")
                .succeeds();

        assertThat(first.err()).doesNotContain(REUSED);
        assertThat(second.err()).containsPattern("uploaded [\\d.]+ kB").contains(REUSED);
        assertThat(onWeb("shop-two/a.txt")).hasContent("the-second");
        assertThat(remote("deployment", "history", "shop-two", "--json")
                        .succeeds()
                        .out())
                .contains("https://ci.test/7");
        remote("rollback", "shop-two").succeeds();
        assertThat(onWeb("shop-two/a.txt")).hasContent("first");
    }

    @Test
    void deduplicationRevealsNothingOfOtherNamesAndEnvironments() throws IOException {
        Path build = build(3, "secret");
        remote("deploy", build, "--name", "shop-env", "--environment", "live", "--where", "role=web")
                .succeeds();
        String tester = grant("tester", "shop*", "test");

        assertThat(with(tester, "deploy", build, "--name", "shop-env", "--environment", "test", "--dry-run")
                        .err())
                .contains("uploaded")
                .doesNotContain(REUSED);
        assertThat(remote("deploy", build, "--name", "shop-other", "--dry-run").err())
                .contains("uploaded")
                .doesNotContain(REUSED);
        with(tester, "deploy", build, "--name", "shop-env", "--environment", "live")
                .fails("environment 'live'");
        remote("deploy", build, "--name", "bank").fails("name 'bank'");
    }

    @Test
    void aSingleFileIsDeployedAsAFile() throws IOException {
        remote("deploy", Files.writeString(home.resolve("shop.jar"), "jar")).succeeds();

        assertThat(onWeb("shop.jar")).hasContent("jar");
    }

    @Test
    void badContentIsRefusedWithItsCause() throws IOException {
        Path linked = Files.createDirectory(home.resolve("shop-linked"));
        Files.writeString(linked.resolve("a"), "a");
        Files.createSymbolicLink(linked.resolve("data"), Path.of("elsewhere"));

        remote("deploy", home.resolve("shop-missing"))
                .fails("cannot deploy " + home.resolve("shop-missing") + ": it does not exist");
        remote("image", "push", Files.writeString(home.resolve("shop.tar"), "text"))
                .fails("cannot push " + home.resolve("shop.tar") + ": it is");
        remote("deploy", Files.createDirectory(home.resolve("shop-empty"))).fails("it is empty");
        remote("deploy", linked, "--shared", "data/uploads").fails("data is a link or a file");
        remote("send", Files.write(home.resolve("shop.iso"), random(6, 3 << 20)))
                .fails("banyan.remote.upload-limit");
    }

    @Test
    void theCertificateOfTheRemotePortIsPrintedAsAPemFile() throws CertificateException {
        String printed = cluster.at("deployer", "access", "ca", "--set", "banyan.remote.port=" + port)
                .succeeds()
                .out();

        assertThat(printed.lines()).startsWith("-----BEGIN CERTIFICATE-----").endsWith("-----END CERTIFICATE-----");
        assertThat(CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(printed.getBytes(StandardCharsets.US_ASCII))))
                .isNotEmpty();
    }

    @Test
    void filesAndDirectoriesAreSentOnlyToTheMembersOfTheGrant() throws IOException {
        Path file = Files.write(home.resolve("shop.bin"), random(4, 100_000));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));

        remote("send", file, "--dry-run").succeeds();
        assertThat(onWeb("shop.bin")).doesNotExist();
        assertThat(json(remote("send", file, "--json")).path("members").asInt()).isOne();
        remote("send", build(5, "sent"), "--name", "shop-sent", "--where", "role=web")
                .succeeds();

        assertThat(onWeb("shop.bin")).hasSameBinaryContentAs(file).isExecutable();
        assertThat(onWeb("shop-sent/a.txt")).hasContent("sent");
        assertThat(remote("send", build(5, "again"), "--name", "shop-sent")
                        .succeeds()
                        .err())
                .contains(REUSED);
        remote("send", file, "--to", "web,issuer").fails("includes no member 'issuer'");
    }

    @Test
    void anUploadIsRefusedIfItIsEmptyOrContainsSecrets() throws IOException {
        Path dist = Files.createDirectory(home.resolve("shop-dist"));
        remote("send", dist).fails("--allow-empty");
        remote("send", dist, "--allow-empty").succeeds();

        Files.writeString(dist.resolve(".gitignore"), ".env");
        Files.writeString(dist.resolve(".env"), "DB_PASSWORD=secret");
        remote("send", dist).fails(".env (ignored by Git)");
        remote("deploy", dist, "--name", "shop-secret").fails(".env (ignored by Git)");
        remote("send", cluster.directory("deployer"), "--name", "shop-state").fails("never sent");
    }

    @Test
    void aStreamIsSentAndOnlyItsGrantSeesTheTransfer() throws IOException {
        RemoteConnection node = new RemoteConnection(
                AccessToken.parse(token), "the token", console(Map.of()).console());
        String id = node.transfers()
                .send(
                        new ByteArrayInputStream(new byte[] {'a'}),
                        "shop.sql",
                        SendOptions.defaults().withStreamMode(0600))
                .id();

        await().atMost(SOON).until(() -> node.transfers().progress(id).done());
        assertThat(onWeb("shop.sql")).hasContent("a");
        assertThat(Files.getPosixFilePermissions(onWeb("shop.sql")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        with(grant("stranger", "shop*", "*"), "transfer", "cancel", id).fails("was not started with this grant");
    }

    @Test
    void aSecondImageReusesTheLayersOfItsRepository() throws IOException {
        byte[] base = random(10, 300_000);
        Path layout = TestArchive.oci(List.of("shop:1"), base).writeDirectory(home.resolve("layout"));
        byte[] saved = TestArchive.oci(List.of("shop:2"), base, random(11, 100)).tar();
        byte[] foreign = TestArchive.oci(List.of("shop:3", "bank:1"), base).tar();

        assertThat(remote("image", "push", layout).succeeds().err()).doesNotContain(REUSED);
        assertThat(remote("image", "push", Files.write(home.resolve("2.tgz"), TestArchive.gzip(saved)))
                        .succeeds()
                        .err())
                .containsPattern(REUSED + " 2\\d\\d");
        remote("image", "push", Files.write(home.resolve("3.tar"), foreign)).fails("name 'bank'");

        assertThat(json(remote("image", "list", "shop", "--json")).findValuesAsText("tag"))
                .containsExactly("2", "1");
    }

    @Test
    void theAddressOfThePortIsNoPartOfAnImageName() throws IOException {
        String aliased = at("127.0.0.1:" + port, ALIAS);
        String image = ALIAS + "/shop-tagged:1";
        byte[] saved = TestArchive.oci(List.of(image, "shop-tagged:1"), random(13, 100))
                .tar();

        with(aliased, "image", "push", Files.write(home.resolve("saved.tar"), saved))
                .succeeds();
        with(aliased, "image", "status", image).succeeds();
        with(aliased, "deploy", Files.writeString(home.resolve("shop-tagged"), "compose"), "--image", image)
                .succeeds();

        JsonNode listed = json(with(aliased, "image", "list", ALIAS + "/shop-tagged", "--json"));
        JsonNode status = json(remote("deployment", "status", "shop-tagged", "--json"));
        assertThat(listed.findValuesAsText("repository")).containsExactly("shop-tagged");
        assertThat(status.at("/images/0").asText())
                .isEqualTo("shop-tagged@" + listed.at("/0/digest").asText());
        assertThat(status.at("/generation/subject").asText()).isEqualTo("ci");
    }

    @Test
    void aPushWithoutASelectorInheritsTheLastOne() throws IOException {
        Path layout = TestArchive.oci(List.of("shop-narrow:1"), random(12, 100)).writeDirectory(home.resolve("layout"));
        remote("image", "push", layout, "--where", "zone!=b").succeeds();

        JsonNode inherited = json(remote("image", "push", layout, "--tag", "shop-narrow:2", "--json"));
        JsonNode widened = json(remote("image", "push", layout, "--tag", "shop-narrow:3", "--all-members", "--json"));

        assertThat(inherited.at("/images/0/selector").asText()).contains("role=web", "zone!=b");
        assertThat(widened.at("/images/0/selector").asText()).isEqualTo("role=web");
    }

    private RemoteConnection connection() {
        return new RemoteConnection(
                AccessToken.parse(token), "the token", console(Map.of()).console());
    }

    private static ManifestEntry entry(ManifestEntry.Kind kind, String path, String target) {
        return new ManifestEntry(kind, path, 0755, Instant.EPOCH, kind == FILE ? 1 : 0, target, "", "");
    }

    /** Deploys a manifest that no scan would produce. Each of its files has one byte. */
    private void deployManifest(boolean singleFile, ManifestEntry... entries) throws IOException {
        Path stream = Files.createTempFile(home, "stream", "");
        long manifestBytes;
        try (FileChannel file = FileChannel.open(stream, StandardOpenOption.WRITE)) {
            ManifestWriter manifest = new ManifestWriter(file);
            manifest.add(entry(DIRECTORY, "", ""));
            for (ManifestEntry entry : entries) {
                manifest.add(entry);
            }
            manifest.finish();
            manifestBytes = manifest.bytes();
            file.write(
                    ByteBuffer.allocate((int) Stream.of(entries)
                            .mapToLong(ManifestEntry::sizeBytes)
                            .sum()),
                    manifestBytes);
        }
        new Uploader(connection(), Purpose.DEPLOY, "", "shop-bad")
                .execute(
                        () -> new UploadSource(
                                SourceFile.open(stream, FileOpener.SYSTEM), manifestBytes, singleFile, List.of()),
                        content -> List.of("shop-bad"),
                        "/v1/deploy",
                        id -> DeployUploadRequest.of(id, "shop-bad", DeployOptions.defaults(), false),
                        JsonNode.class);
    }

    @Test
    void noNameOrLinkLeadsOutOfAnUpload() throws IOException {
        Path outside = Files.createDirectory(home.resolve("outside"));
        Path other = Files.writeString(outside.resolve("other"), "other");
        ManifestEntry link = entry(SYMBOLIC_LINK, "a", outside.toString());

        assertThatThrownBy(() -> deployManifest(false, entry(FILE, "../x", "")))
                .hasMessageContaining("not a path inside");
        assertThatThrownBy(() -> deployManifest(false, link, entry(FILE, "a/x", "")))
                .hasMessageContaining("has no parent directory");
        assertThatThrownBy(() -> deployManifest(false, link, entry(HARD_LINK, "b", "a/other"), entry(FILE, "c", "")))
                .hasMessageContaining("hard link to a path outside");
        assertThatThrownBy(() -> deployManifest(true, link, entry(FILE, "b", "")))
                .hasMessageContaining("exactly one regular file");

        assertThat(outside.toFile().list()).containsExactly("other");
        assertThat(Files.getAttribute(other, "unix:nlink")).isEqualTo(1);
        assertThat(cluster.directory("deployer").resolve("received")).isDirectoryNotContaining("glob:**/.shop-bad*");
    }

    @Test
    void aRepeatedSendStartsOneTransfer() throws IOException {
        RemoteConnection connection = connection();
        UploadRequest empty = new UploadRequest(
                "send",
                List.of("shop.once"),
                0L,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                "");
        SendUploadRequest send = SendUploadRequest.of(
                connection.postDeferred("/v1/uploads", empty, UploadState.class).id(),
                SendOptions.defaults().allowing(SendOptions.Allow.EMPTY));

        String first = connection
                .readDeferred(connection.postWithKey("/v1/send", send, "key"), SendReport.class)
                .id();

        assertThat(connection
                        .readDeferred(connection.postWithKey("/v1/send", send, "key"), SendReport.class)
                        .id())
                .isEqualTo(first);
        assertThat(connection.postWithKey("/v1/send", send, "other key").body()).contains("unknown-upload");
    }

    @Test
    void theConsoleIsThatOfTheRemotePort() {
        assertThat(remote("console").succeeds().out()).startsWith("https://127.0.0.1:" + port + "/console#");
    }

    @Test
    void aJobWaitsForTheRunningRolloutWithinItsTimeout() throws IOException {
        remote("deploy", build(6, "baking"), "--name", "shop-queue", "--bake", "1h", "--detach")
                .succeeds();
        Path next = build(6, "next");
        remote("deploy", next, "--name", "shop-queue", "--dry-run", "--supersede")
                .succeeds();

        Run impatient = remote("deploy", next, "--name", "shop-queue", "--timeout", "1s");

        impatient.fails("timed out, and nothing was changed");
        assertThat(impatient.err()).contains("generation 1 from ci; retry, or raise --timeout");
    }

    @Test
    void theTimeoutEndsAStalledUpload() throws IOException {
        Path build = build(31, "stalled");
        Path file = build.resolve("library.bin");
        try (StallingRelay relay = new StallingRelay(port)) {
            for (List<?> command : List.of(
                    List.of("deploy", build, "--name", "shop-stalled"),
                    List.of("deploy", build, "--name", "shop-stalled", "--dry-run"),
                    List.of("send", file, "--name", "shop-stalled.bin"),
                    List.of("image", "push", file, "--tag", "shop-stalled:1"))) {
                Object[] arguments = Stream.concat(command.stream(), Stream.of("--timeout", "1s"))
                        .toArray();
                with(at(relay.address()), arguments).fails("timed out, and nothing was changed: the upload of");
            }
        }
        assertThat(remote("deployment", "list").succeeds().out()).doesNotContain("shop-stalled");
    }

    @Test
    void theProjectFileNamesTheDeployment() throws IOException {
        Path project = Files.writeString(home.resolve("banyan-deploy.conf"), "name = shop-named");
        remote("deploy", build(33, "named"), "--name", "shop-named", "--bake", "1h", "--detach")
                .succeeds();

        for (String verb : List.of("status", "history", "pause")) {
            remote("deployment", verb, "--project", project).succeeds();
            remote("deployment", verb).fails("NAME is missing");
        }
        remote("deployment", "resume", "--project", project, "--detach").succeeds();
    }

    @Test
    @Tag("extended")
    void followingARolloutSurvivesARestartOfTheNode() throws IOException {
        RecordedConsole console = console(Map.of(AccessToken.VARIABLE, token));
        Path build = build(7, "restarted");
        CompletableFuture<Run> job = CompletableFuture.supplyAsync(
                () -> run(console, "deploy", build, "--name", "shop-restart", "--bake", "8s"));
        await().atMost(SOON).until(() -> console.out().contains("wave 1"));

        cluster.stop("deployer");
        await().atMost(SOON).until(() -> console.err().contains("retrying"));
        startDeployer();

        assertThat(job).succeedsWithin(SOON).satisfies(Run::succeeds);
        awaitWeb();
    }

    @Test
    void aProxyIsUsedWithItsCredentialsUnlessExcepted() throws IOException {
        // Nothing listens there, so only the proxy leads to the node.
        String address = "0.0.0.0:" + FreePorts.next();
        String basic = Base64.getEncoder().encodeToString("ann:p@ss".getBytes(StandardCharsets.UTF_8));
        try (MockProxy proxy = MockProxy.to(port, basic)) {
            Map<String, String> variables = new HashMap<>(Map.of(AccessToken.VARIABLE, at(address)));
            variables.put("HTTPS_PROXY", "http://ann:p%40ss@" + proxy.address());
            run(console(variables), "deploy", build(8, "proxied"), "--name", "shop-proxy")
                    .succeeds();
            assertThat(proxy.requests()).isNotEmpty().allMatch(request -> request.startsWith("CONNECT " + address));

            variables.put("https_proxy", "ann:wrong@" + proxy.address());
            run(console(variables), "member", "list").fails("rejected the user and password");

            int tunnels = proxy.requests().size();
            variables.putAll(Map.of("NO_PROXY", "0.0.0.0", AccessToken.VARIABLE, at("0.0.0.0:" + port)));
            run(console(variables), "member", "list").succeeds();
            assertThat(proxy.requests()).hasSize(tunnels);
        }
    }

    @Test
    void theAddressesAreTriedInTurn() throws IOException {
        assertThat(with(at("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + port), "member", "list")
                        .succeeds()
                        .out())
                .contains("web");
    }

    @Test
    void anUnusableTokenIsExplained() throws IOException {
        String removed = grant("removed", "shop*", "*");
        cluster.at("deployer", "access", "remove", "removed").succeeds();

        with(removed, "deploy", build(9, "denied"), "--name", "shop").fails("rejected the token in BANYAN_TOKEN");
        with(cluster.token(), "member", "list").fails("this is a join token");
        with(token.substring(0, token.length() - 5), "member", "list").fails("truncated");
        with("", "member", "list").fails("BANYAN_TOKEN is empty");
        with(
                        "banyan-access1.x",
                        "member",
                        "list",
                        "--node",
                        cluster.directory("web").resolve("node.conf"))
                .succeeds();
    }

    @Test
    void aLoginIsVerifiedStoredPrivatelyAndRemoved() throws IOException {
        byte[] typed = ("\uFEFF" + token + "\r\n").getBytes(StandardCharsets.UTF_16LE); // as PowerShell saves it
        LoginCommand login = new LoginCommand(new ByteArrayInputStream(typed));
        login.setConsole(console(Map.of()).console());
        login.run();
        Path file = home.resolve(".config/banyan/login.json");

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(run(console(Map.of()), "member", "list").succeeds().out()).contains("web");
        assertThat(run(console(Map.of()), "login", "--print").succeeds().out()).isEqualTo(token + "\n");
        run(console(Map.of()), "login", token).fails("takes no argument");
        run(console(Map.of()), "logout").succeeds();
        assertThat(file).doesNotExist();
    }
}
