package dev.banyan.server.admin.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pulls that follow a standard push at once. {@code web} is the target, and {@code db}, which has little disk space, only for the grant {@code all}. */
@Tag("long")
class EarlyPullTest {
    private static final int WEB = FreePorts.next();
    private static final int WEB_ADMIN = FreePorts.next();

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static RegistryClient ci;
    private static RegistryClient all;
    private static RegistryClient web;
    private static RegistryClient db;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("issuer")).resolve("node.conf"),
                "banyan { link.port = %d, control.port = %d, remote.port = %d }"
                        .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next()));
        nodes = new TokenCluster(root).init("--deploy-from", "issuer");
        for (String name : List.of("web", "db")) {
            nodes.join(nodes.token("--name", name), name).succeeds();
        }
        int dbPort = FreePorts.next();
        nodes.start("db", "banyan.labels.role=db", "banyan.mirror.port=" + dbPort, "banyan.storage.limit=1MB");
        startWeb();
        web = RegistryClient.ofMirror(WEB);
        db = RegistryClient.ofMirror(dbPort);
        ci = RegistryClient.ofToken(nodes.at(
                        "issuer",
                        "access",
                        "create",
                        "ci",
                        "--names",
                        "*",
                        "--where",
                        "role=web",
                        "--can",
                        "push",
                        "-q")
                .succeeds()
                .out()
                .strip());
        all = RegistryClient.ofToken(
                nodes.at("issuer", "access", "create", "all", "--names", "*", "--all-members", "--can", "push", "-q")
                        .succeeds()
                        .out()
                        .strip());
        awaitMembers();
    }

    private static void startWeb() {
        nodes.start("web", "banyan.labels.role=web", "banyan.mirror.port=" + WEB, "banyan.admin.port=" + WEB_ADMIN);
    }

    private static void awaitMembers() {
        await().untilAsserted(() -> assertThat(run("member", "list", "--json"))
                .filteredOn(member -> member.path("labelsKnown").asBoolean())
                .hasSize(3));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static JsonNode run(String... command) throws IOException {
        return new ObjectMapper()
                .readTree(nodes.at("issuer", command).succeeds().out());
    }

    private static byte[] random(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private static Path stored(String repository) {
        return nodes.directory("web").resolve("received").resolve(StoredImages.name("main", repository));
    }

    @Test
    void aSlowMemberHoldsUpNeitherThePushNorTheFirstBytesNorAnotherRepository() throws Exception {
        byte[] weights = random(1, 8 << 20);
        byte[] model = ci.image("llm", "amd64", weights);
        byte[] fix = ci.image("fix", "amd64", random(2, 1 << 20));
        nodes.at("web", "limits", "--down", "6mbit").succeeds();

        ci.put("llm", "1", model).is(201);
        assertThat(web.get("llm/manifests/1").is(200).body()).isEqualTo(model);
        try (InputStream layer = startPull("llm", weights)) {
            assertThat(layer.readNBytes(1000)).isEqualTo(Arrays.copyOf(weights, 1000));

            ci.put("fix", "1", fix).is(201);
            await().until(() -> Files.exists(stored("fix")));
            assertThat(stored("llm")).doesNotExist();

            nodes.at("web", "limits", "--down", "10gbit").succeeds();
            assertThat(Arrays.equals(layer.readAllBytes(), Arrays.copyOfRange(weights, 1000, weights.length)))
                    .isTrue();
        }
        assertThat(nodes.directory("web").resolve("state"))
                .as("a second copy in the cache")
                .matches(state -> largestFile(state) < weights.length);
    }

    /** Returns when {@code web} has sent the headers of its response. */
    private static InputStream startPull(String repository, byte[] blob) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        web.base().resolve("/v2/" + repository + "/blobs/" + Sha256.prefixedHex(blob)))
                .build();
        return web.http()
                .send(request, HttpResponse.BodyHandlers.ofInputStream())
                .body();
    }

    /** The bytes that {@code web} has received on all its links. */
    private static double receivedBytes() throws IOException {
        String token = Files.readString(nodes.directory("web").resolve("state/admin.token"))
                .strip();
        byte[] page = RegistryClient.ofMirror(WEB_ADMIN)
                .get("/metrics", "Authorization", "Bearer " + token)
                .is(200)
                .body();
        return new String(page, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("banyan_link_received_bytes_total "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    private static void assertReceivedOnce(String repository, byte[] layer, double receivedBefore) throws IOException {
        await().until(() ->
                Files.exists(stored(repository).resolve(StoredImages.BLOBS).resolve(Sha256.hex(layer))));
        assertThat(Arrays.equals(
                        web.get(repository + "/blobs/" + Sha256.prefixedHex(layer))
                                .is(200)
                                .body(),
                        layer))
                .isTrue();
        assertThat((receivedBytes() - receivedBefore) / layer.length)
                .as("copies")
                .isBetween(1.0, 1.2);
    }

    @Test
    void aLayerArrivesOnceIfItIsPulledWhileTheBackgroundDownloadAwaitsItsFirstChunk() throws Exception {
        byte[] layer = random(8, 6 << 20);
        byte[] manifest = ci.image("late", "amd64", layer);
        double before = receivedBytes();
        nodes.at("web", "limits", "--down", "8kbit").succeeds();
        ci.put("late", "1", manifest).is(201);

        try (InputStream pull = startPull("late", layer)) {
            nodes.at("web", "limits", "--down", "10gbit").succeeds();
            assertThat(Arrays.equals(pull.readAllBytes(), layer)).isTrue();
        }

        assertReceivedOnce("late", layer, before);
    }

    @Test
    void aLayerArrivesOnceIfItsClientDisconnectsBeforeTheBackgroundDownloadStarts() throws Exception {
        Files.writeString(stored("early"), "a file");
        byte[] layer = random(9, 6 << 20);
        byte[] manifest = ci.image("early", "amd64", layer);
        double before = receivedBytes();
        nodes.at("web", "limits", "--down", "24mbit").succeeds();
        ci.put("early", "1", manifest).is(201);

        startPull("early", layer).close();
        Files.delete(stored("early"));
        ci.put("early", "1", manifest).is(201);

        assertReceivedOnce("early", layer, before);
        nodes.at("web", "limits", "--down", "10gbit").succeeds();
    }

    private static long largestFile(Path directory) {
        return Arrays.stream(directory.toFile().listFiles())
                .mapToLong(file -> file.isDirectory() ? largestFile(file.toPath()) : file.length())
                .max()
                .orElse(0);
    }

    @Test
    void aMemberWithoutRoomDoesNotFailThePushAndLeavesThePreviousImage() {
        all.put("full", "1", all.image("full", "small")).is(201);
        byte[] large = all.image("full", "amd64", random(3, 1_100_000));

        all.put("full", "1", large).is(201);

        all.send("HEAD", "full/manifests/1").is(200);
        assertThat(db.get("full/manifests/1").is(200).body()).isEqualTo(large);
    }

    @Test
    void aTargetThatCannotStoreAnImageServesOnlyItsPartsThroughTheGroupAndReusesThemLater() throws IOException {
        Files.writeString(stored("blocked"), "a file");
        byte[] layer = random(4, 1_200_000);
        byte[] manifest = ci.image("blocked", "amd64", layer);
        byte[] index = RegistryClient.index("", manifest);
        byte[] other = random(5, 100);
        ci.put("other", "1", ci.image("other", "amd64", other)).is(201);
        ci.put("blocked", "platform", manifest).is(201);
        ci.put("blocked", "1", index).is(201);

        assertThat(web.get("blocked/manifests/1").is(200).body()).isEqualTo(index);
        String blob = "blocked/blobs/" + Sha256.prefixedHex(layer);
        assertThat(web.send("HEAD", blob).is(200).header("Content-Length")).isEqualTo("1200000");
        assertThat(web.get(blob, "Range", "bytes=300000-300009").is(206).body())
                .isEqualTo(Arrays.copyOfRange(layer, 300_000, 300_010));
        assertThat(web.get(blob).is(200).body()).isEqualTo(layer);

        web.get("blocked/blobs/" + Sha256.prefixedHex(other)).fails(404, "BLOB_UNKNOWN");
        db.get(blob).fails(404, "NAME_UNKNOWN");
        db.get("blocked/manifests/" + Sha256.prefixedHex(index)).fails(404, "NAME_UNKNOWN");

        Files.delete(stored("blocked"));
        ci.put("blocked", "1", index).is(201);
        Path copy = stored("blocked").resolve(StoredImages.BLOBS).resolve(Sha256.hex(layer));
        await().until(() -> Files.exists(copy));
        try (Stream<Path> cached = Files.find(
                nodes.directory("web").resolve("state"), 3, (file, status) -> status.size() == layer.length)) {
            assertThat(Files.isSameFile(cached.findFirst().orElseThrow(), copy)).isTrue();
        }
    }

    @Test
    void aManifestGivesNoAccessToABlobThatWasNotPushedWithIt() throws IOException {
        Files.writeString(stored("foreign"), "a file");
        byte[] secret = random(6, 100);
        all.put("secret", "1", all.image("secret", "amd64", secret)).is(201);
        String layer = RegistryClient.descriptor("application/vnd.oci.image.layer.nondistributable.v1.tar", secret);
        RegistryClient narrow = RegistryClient.ofToken(nodes.at(
                        "issuer",
                        "access",
                        "create",
                        "narrow",
                        "--names",
                        "foreign",
                        "--where",
                        "role=web",
                        "--can",
                        "push",
                        "-q")
                .succeeds()
                .out()
                .strip());
        String manifest = "{'schemaVersion':2,'config':%s,'layers':[%s]}"
                .formatted(narrow.blob("foreign", "text/plain", random(7, 10)), layer);
        narrow.put("foreign", "1", TestArchive.json(manifest)).is(201);

        web.get("foreign/manifests/1").is(200);
        web.get("foreign/blobs/" + Sha256.prefixedHex(secret)).is(503);
    }

    @Test
    void aRestartedMemberNeverServesATagThatHasMovedMeanwhile() throws IOException {
        byte[] old = ci.image("shop", "old");
        byte[] next = ci.image("shop", "next");
        ci.put("shop", "prod", old).is(201);
        await().until(() -> Files.exists(stored("shop")));
        nodes.stop("web");
        all.put("shop", "prod", all.image("shop", "next")).is(201);

        startWeb();

        RegistryClient restarted = RegistryClient.ofMirror(WEB);
        assertThat(await().until(() -> restarted.get("shop/manifests/prod"), reply -> reply.status() != 503)
                        .body())
                .isEqualTo(next);
        web = restarted;
        awaitMembers();
    }
}
