package dev.banyan.dist.stored;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.records.Endorsements;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.Main;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.client.StoredLogin;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * A cluster of each release has been stopped, and starts with this build. {@code src/test/fixtures/record} shows what it had done.
 *
 * <p>The upgrades in {@code SystemdInstallationTest} and {@code KubernetesTest} cover the preset checksums and the Secrets. Copied paths are read only
 * after ten minutes, so {@code LateWritesTest} has a sample of that file. {@code DefaultNameTest} has one of the name of an embedded node.
 */
@Tag("long")
@Timeout(300)
@EnabledOnOs({OS.LINUX, OS.MAC})
class StoredFormatsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Logger ALL_LOGS = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final String HUB = "hub";
    private static final String WEB = "web";
    private static final int MIB = 1 << 20;
    private static final int SMALL_BYTES = 100_000;
    private static final byte[] BLOB = content("blob", SMALL_BYTES);
    private static final String BLOB_PATH = "/v2/public/blobs/" + Sha256.prefixedHex(BLOB);

    @TempDir
    Path root;

    private final WebServer origin = new WebServer();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Executable> checks = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private int release;
    private Fixture fixture;
    private TokenCluster cluster;

    StoredFormatsTest() throws IOException {}

    @AfterEach
    void stop() {
        cluster.close();
        origin.close();
        ALL_LOGS.detachAppender(log);
    }

    /** @param number of the release, as in the recording script */
    @ParameterizedTest(name = "{0}")
    @CsvSource({"9fd39a4, 1", "00ab4d57, 2", "6bb74226, 3", "d13fc4ef, 4", "65136ce6, 5", "b2c0d444b, 6"})
    void anUpgradedClusterHasLostNothing(String commit, int number) throws Exception {
        release = number;
        log.start();
        ALL_LOGS.addAppender(log);
        cluster = new TokenCluster(root);
        fixture = new Fixture(commit, root);
        since(1, this::incarnationAndAddresses);
        since(4, this::endorsements);
        runChecks();

        // The hub starts alone, so that no peer can replace what it fails to read.
        start(HUB, 1);
        since(4, this::failedMember, this::responsesDuringAnOutage);
        since(2, this::cache);
        since(3, this::deploymentHistory, this::revocations, this::mirrorMarkers, this::joinToken);
        since(4, this::pushedImage, this::durableTopic, this::issuerBackup, this::downloadHistory);
        since(5, this::signedAndPurgedTopics, this::idempotencyKey, this::grantAndLogin);
        since(6, this::keptToken);
        runChecks();

        start(WEB, 2);
        since(2, this::hooks);
        since(1, this::receivedFile, this::partialCopy);
        since(2, this::directoryVersions, this::partialPipedCopy);
        since(3, this::deployment);
        since(4, this::environment, this::sentVersion, this::partialDownload);
        since(5, this::applicationHooks);
        since(6, this::labelsOfTheFailedMember, this::imageRetention, this::idempotencyKeyOfTheStore);
        since(1, this::noWarningAboutFiles);
        runChecks();
    }

    /** Before edge nodes existed, the hub was the last to leave, and so remembers no member. */
    private void incarnationAndAddresses() throws IOException {
        String node = release >= 3 ? HUB : WEB;
        long incarnation = Long.parseLong(text(node + "/state/incarnation"));
        try (StateDirectory state = StateDirectory.acquire(root.resolve(node + "/state"), node)) {
            assertThat(state.nextIncarnation(0)).isGreaterThan(incarnation);
            assertThat(state.members()).singleElement().asString().contains("127.0.0.1:");
            assertThat(state.cores()).hasSize(release >= 3 ? 1 : 0);
        }
    }

    private void endorsements() throws IOException {
        assertThat(Endorsements.filterVerified(
                        RecordFiles.in(root.resolve("hub/state")).load(),
                        PemFile.readCertificates(root.resolve("next-ca/ca.pem"))))
                .as("records that are valid under the next CA alone")
                .anyMatch(record -> record.id().author().equals(HUB));
    }

    private void failedMember() {
        assertThat(run(HUB, "tree")).containsPattern("unreachable since .*: lost");
    }

    /** A failed member whose labels are unknown would fail this send. */
    private void labelsOfTheFailedMember() throws IOException {
        run(HUB, "send --where role!=db", Files.writeString(root.resolve("selective"), "content"));
    }

    private void cache() throws Exception {
        assertCached("model", "");
        assertCached("query", "?edition=2");
        serve(BLOB_PATH, BLOB);
        assertThat(pull(mirrorPort("ports"), BLOB_PATH)).isEqualTo(BLOB);
        assertThat(origin.sentBytes()).as("the bytes of probes").isLessThan(10);
        run(HUB, "store verify");
    }

    private void assertCached(String name, String query) throws IOException {
        serve("/" + name, content(name, SMALL_BYTES));
        run(HUB, "get --no-origin -o", root.resolve(name), text("expected/origin") + "/" + name + query);
        assertThat(root.resolve(name)).hasBinaryContent(content(name, SMALL_BYTES));
    }

    private void responsesDuringAnOutage() throws Exception {
        origin.otherwise(exchange -> exchange.sendResponseHeaders(503, -1));
        assertThat(pull(mirrorPort("ports"), BLOB_PATH)).isEqualTo(BLOB);
        assertThat(pull(mirrorPort("http"), "/index")).asString(UTF_8).isEqualTo("an index\n");
    }

    /** A new request rewrites the history from what the node has read. */
    private void downloadHistory() throws IOException {
        Path history = root.resolve("hub/cache/.history");
        List<String> recorded = Files.readAllLines(history);
        serve("/other", content("other", 2 * MIB));
        run(HUB, "get -o", root.resolve("other"), text("expected/origin") + "/other");
        await().until(() -> !Files.readAllLines(history).equals(recorded));
        assertThat(Files.readAllLines(history)).containsAll(recorded);
    }

    private void deploymentHistory() throws Exception {
        assertRetained(
                expected("shop").required("generations"),
                get(HUB, "/v1/deployments/shop/history").path("generations"));
    }

    private void revocations() throws Exception {
        assertThat(run(HUB, "revocation list")).contains("stolen");
        assertRetained(expected("revocations"), get(HUB, "/v1/revocations"));
    }

    private void mirrorMarkers() throws IOException {
        assertThat(fixture.find("certs.d/.*")).isNotEmpty();
        TokenCluster.run(words("mirror setup containerd --undo", root.resolve("certs.d")))
                .succeeds();
        assertThat(fixture.find("certs.d/.*")).isEmpty();
    }

    private void joinToken() throws IOException {
        String moved = relocatedToken("join-token");
        cluster.join(moved, "late").succeeds();
        cluster.join(moved, WEB, "second-web").fails(WEB);
    }

    /** The issuer deletes the token of a revoked node, unless it has recorded that the token is to be kept. */
    private void keptToken() throws IOException {
        cluster.join(relocatedToken("kept-token"), "successor").succeeds();
    }

    private String relocatedToken(String name) throws IOException {
        JoinToken token = JoinToken.parse(text("expected/" + name));
        IssuerLocation issuer = new IssuerLocation(
                relocated(token.issuer().addresses()), token.issuer().keyId());
        return new JoinToken(token.id(), token.secret(), issuer).text();
    }

    private void issuerBackup() {
        TokenCluster.run(words("ca restore", root.resolve("issuer-backup"), "--directory", root.resolve("restored")))
                .succeeds();
        assertThat(root.resolve("restored/state/issuer/ca.key"))
                .hasSameBinaryContentAs(root.resolve("hub/state/issuer/ca.key"));
    }

    private void pushedImage() throws Exception {
        int port = settings(HUB).getInt("mirror.port");
        byte[] layer = content("layer", SMALL_BYTES);
        await().untilAsserted(() -> assertThat(run(HUB, "image status shop:1")).containsPattern("ready: .*hub"));
        assertThat(root.resolve("expected/manifest.json")).hasBinaryContent(pull(port, "/v2/shop/manifests/1"));
        assertThat(pull(port, "/v2/shop/blobs/" + Sha256.prefixedHex(layer))).isEqualTo(layer);
    }

    /** The push inherits {@code --keep 1}. */
    private void imageRetention() {
        assertThat(run(HUB, "image list")).containsPattern("nightly +1 ");
        run(HUB, "image push --max-failures 1 --tag nightly:2", root.resolve("expected/next-image.tar"));
        assertThat(run(HUB, "image list")).containsPattern("nightly +2 ").doesNotContainPattern("nightly +1 ");
    }

    private void durableTopic() {
        assertThat(run(HUB, "subscribe orders.eu --from earliest --count 3").lines())
                .containsExactlyInAnyOrder("first", "second", "third");
        run(HUB, "publish orders.eu --ack stored fourth");
        assertThat(run(HUB, "subscribe orders.eu --durable billing --from earliest --count 3")
                        .lines())
                .containsExactlyInAnyOrder("second", "third", "fourth");
    }

    private void signedAndPurgedTopics() {
        assertThat(run(HUB, "subscribe orders.signed --from earliest --count 1"))
                .isEqualTo("signed");
        run(HUB, "publish orders.purged --ack stored later");
        assertThat(run(HUB, "subscribe orders.purged --from earliest --count 1"))
                .isEqualTo("later");
    }

    private void idempotencyKey() throws Exception {
        assertRetained(expected("receipt"), repeatKeyedRequest(HUB));
    }

    /** Only the store's index knows a key that was used through another node. */
    private void idempotencyKeyOfTheStore() throws Exception {
        assertThat(repeatKeyedRequest(WEB).required("publisher"))
                .isEqualTo(expected("receipt").required("publisher"));
    }

    private JsonNode repeatKeyedRequest(String node) throws Exception {
        HttpResponse<String> response = http.send(
                request(node, "/v1/topics/orders.keyed/messages?ack=stored")
                        .header("Idempotency-Key", "order-17")
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString("once"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.headers().firstValue("Idempotent-Replayed")).hasValue("true");
        return JSON.readTree(response.body());
    }

    private void grantAndLogin() throws IOException {
        assertThat(run(HUB, "access log --refused")).contains("ci", "shop");
        AccessToken token = StoredLogin.locate(
                        Map.of("HOME", root.resolve("home").toString()))
                .read();
        assertThat(token.encode()).isEqualTo(text("expected/access-token"));
        AccessToken moved = new AccessToken(relocated(token.addresses()), token.pin(), token.grant(), token.secret());
        RecordedConsole console = RecordedConsole.with(Map.of(AccessToken.VARIABLE, moved.encode()));
        Main.run(console.console(), "deployment", "history", "shop");
        assertThat(console.out()).as(console.err()).contains("first");
    }

    /** The interrupted hook runs again, and a completed one does not. */
    private void hooks() {
        await().untilAsserted(() -> assertThat(received(WEB, "hooked.log")).hasContent("ran\nran"));
        assertThat(received(WEB, "file.log")).hasContent("ran");
    }

    private void receivedFile() {
        assertThat(received(WEB, "file")).hasBinaryContent(content("file", 2 * MIB));
    }

    /** A limit keeps the chunks small. Some of these partial copies do not cover one of the larger chunks of a fast LAN. */
    private void partialCopy() throws Exception {
        run(
                HUB,
                "send --allow-unreachable --limit 10gbit",
                Files.write(root.resolve("partial"), content("partial", 4 * MIB)));
        assertResumed("partial");
    }

    private void partialPipedCopy() throws Exception {
        Path input = Files.write(root.resolve("piped"), content("piped", 4 * MIB));
        try (CommandProcess send = CommandProcess.start(
                CommandProcess.of(words("send - --allow-unreachable --name piped --node", config(HUB)))
                        .redirectInput(input.toFile()))) {
            assertThat(send.exitCode()).as(send.err()).isZero();
        }
        assertResumed("piped");
    }

    private void assertResumed(String name) throws Exception {
        assertThat(received(WEB, name)).hasSameBinaryContentAs(root.resolve(name));
        assertThat(transfer(WEB, name).path("resumedBytes").asLong())
                .as("the resumed bytes of " + name)
                .isPositive();
    }

    private void directoryVersions() throws IOException {
        assertVersion(WEB, "site", 3);
        run(HUB, "rollback site --to", WEB);
        assertVersion(WEB, "site", 2);
        JsonNode first = expected("releases")
                .path("versions")
                .valueStream()
                .filter(version -> version.path("before").asText().isEmpty())
                .findFirst()
                .orElseThrow();
        run(
                HUB,
                "rollback site --to",
                WEB,
                "--version-id",
                first.path("version").asText());
        assertVersion(WEB, "site", 1);

        Path next = Files.createDirectory(root.resolve("site"));
        Files.writeString(next.resolve("version"), "4");
        run(HUB, "send --allow-unreachable --keep-versions 5", next);
        assertThat(received(WEB, "site/version")).hasContent("4");
        run(HUB, "rollback site --to", WEB);
        assertVersion(WEB, "site", 1);
    }

    private void deployment() throws IOException {
        await().untilAsserted(() -> run(HUB, "deployment status shop --verify"));
        assertThat(received(WEB, "shop.log")).as("completed hooks").hasContent("ran\nran\nran");
        run(HUB, "rollback shop");
        for (String node : List.of(HUB, WEB)) {
            assertVersion(node, "shop", 2);
            assertThat(received(node, "shop/data")).hasContent("written on " + node);
        }
    }

    private void environment() throws IOException {
        await().untilAsserted(() -> run(HUB, "deployment status blog --environment staging --verify"));
        assertVersion(WEB, "blog", 1);
    }

    private void applicationHooks() throws IOException {
        run(HUB, "rollback app");
        assertVersion(WEB, "app", 1);
        assertThat(received(WEB, "app.activated")).hasContent("1\n2\n1");
    }

    private void sentVersion() throws Exception {
        byte[] shifted = Arrays.copyOfRange(content("file", 2 * MIB), 1, 2 * MIB);
        run(HUB, "send --allow-unreachable", Files.write(root.resolve("file"), shifted));
        assertThat(received(WEB, "file")).hasBinaryContent(shifted);
        assertThat(transfer(WEB, "file").at("/savings/patchBytes").asLong()).isPositive();
    }

    /** Without a digest, a changed byte survives, which shows that the download has resumed. */
    private void partialDownload() throws IOException {
        byte[] large = content("large", 12 * MIB);
        serve("/large", large.clone());
        large[0]++;
        Files.write(fixture.find("output/.*\\.partial").get(0), new byte[] {large[0]}, StandardOpenOption.WRITE);
        run(WEB, "get -o", root.resolve("output/large"), text("expected/origin") + "/large");
        assertThat(root.resolve("output/large")).hasBinaryContent(large);
    }

    /** A node continues without a small file that it cannot read, but names it in a warning. */
    private void noWarningAboutFiles() {
        synchronized (log) {
            assertThat(log.list)
                    .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .noneMatch(message -> message.contains(root.toString()));
        }
    }

    private void assertVersion(String node, String name, int version) throws IOException {
        Path directory = received(node, name);
        assertThat(directory.resolve("version")).hasContent(Integer.toString(version));
        assertThat(Files.getLastModifiedTime(directory.resolve("version")).toInstant())
                .isEqualTo(Instant.parse("2020-01-0" + version + "T00:00:00Z"));
        assertThat(directory.resolve("link")).isSymbolicLink().hasContent(Integer.toString(version));
        assertThat(directory.resolve("bin/run")).isExecutable();
        assertThat(directory.resolve("empty")).isEmptyDirectory();
    }

    /** Later builds may add fields. */
    private static void assertRetained(JsonNode before, JsonNode after) {
        if (before.isObject()) {
            before.properties().forEach(field -> assertRetained(field.getValue(), after.required(field.getKey())));
        } else if (before.isArray()) {
            assertThat(after).hasSameSizeAs(before);
            for (int index = 0; index < before.size(); index++) {
                assertRetained(before.get(index), after.get(index));
            }
        } else {
            assertThat(after).isEqualTo(before);
        }
    }

    private void since(int first, Executable... added) {
        if (release >= first) {
            checks.addAll(List.of(added));
        }
    }

    private void runChecks() {
        assertAll(checks);
        checks.clear();
    }

    /** Cache keys contain the recorded address of the origin, so this test's server acts as its proxy. */
    private void start(String node, int members) {
        cluster.start(
                node,
                "banyan.origin.proxy=\"" + origin.uri("") + "\"",
                "banyan.bulk.patch=" + (release >= 4 ? "always" : "auto"),
                "banyan.bulk.resume-keep=36500d",
                "banyan.topic.durable-max-age=36500d");
        await().ignoreExceptions()
                .until(() -> get(HUB, "/v1/tree")
                                .path("nodes")
                                .valueStream()
                                .filter(member -> member.path("depth").asInt() >= 0)
                                .count()
                        == members);
    }

    private String run(String node, String command, Object... arguments) {
        return cluster.at(node, words(command, arguments)).succeeds().out().strip();
    }

    /** Splits the command at spaces, and appends each argument as one word. */
    private static String[] words(String command, Object... arguments) {
        return Stream.concat(
                        Stream.of(command.split(" ", -1)), Stream.of(arguments).map(String::valueOf))
                .toArray(String[]::new);
    }

    private JsonNode transfer(String node, String name) throws Exception {
        return get(node, "/v1/transfers")
                .path("transfers")
                .valueStream()
                .filter(transfer -> transfer.path("fileName").asText().equals(name))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private JsonNode get(String node, String path) throws IOException, InterruptedException {
        return JSON.readTree(http.send(request(node, path).build(), HttpResponse.BodyHandlers.ofString())
                .body());
    }

    private HttpRequest.Builder request(String node, String path) throws IOException {
        return HttpRequest.newBuilder(URI.create("http://" + text(node + "/state/admin.address") + path))
                .header("Authorization", "Bearer " + text(node + "/state/admin.token"));
    }

    /** A stored response belongs to the header with which curl has requested it. */
    private byte[] pull(int port, String path) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("Accept", "*/*")
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).as(path).isEqualTo(200);
        return response.body();
    }

    private void serve(String path, byte[] content) {
        origin.file(path, content, '"' + Sha256.hex(content) + '"');
    }

    private int mirrorPort(String kind) {
        return Integer.parseInt(
                settings(HUB).getObject("mirror." + kind).keySet().iterator().next());
    }

    private Config settings(String node) {
        return ConfigFactory.parseFile(config(node).toFile()).getConfig("banyan");
    }

    private Path config(String node) {
        return root.resolve(node).resolve("node.conf");
    }

    private List<String> relocated(List<String> addresses) {
        return addresses.stream().map(fixture::relocated).toList();
    }

    private Path received(String node, String name) {
        return root.resolve(node).resolve("received").resolve(name);
    }

    private JsonNode expected(String name) throws IOException {
        return JSON.readTree(text("expected/" + name + ".json"));
    }

    private String text(String path) throws IOException {
        return Files.readString(root.resolve(path)).strip();
    }

    /** As in the recording script. */
    private static byte[] content(String name, int bytes) {
        String line = "the content of " + name + "\n";
        return Arrays.copyOf(line.repeat(bytes / line.length() + 1).getBytes(UTF_8), bytes);
    }
}
