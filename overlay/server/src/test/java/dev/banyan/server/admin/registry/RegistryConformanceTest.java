package dev.banyan.server.admin.registry;

import static dev.banyan.server.admin.image.TestArchive.json;
import static dev.banyan.server.admin.registry.RegistryClient.descriptor;
import static dev.banyan.server.admin.registry.RegistryClient.index;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.admin.registry.RegistryClient.Reply;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deletion, retention, conditional requests and the forms of manifests. {@link PushRegistryTest} has the other requirements of the OCI distribution
 * specification. One node has the remote port and is the only target.
 */
@Tag("long")
class RegistryConformanceTest {
    private static final String EMPTY = "application/vnd.oci.empty.v1+json";
    private static final String SHA_512 = "sha512:" + "0".repeat(128);

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static RegistryClient ci;
    private static RegistryClient mirror;

    @BeforeAll
    static void start() throws IOException {
        int port = FreePorts.next();
        Files.writeString(
                Files.createDirectories(root.resolve("issuer")).resolve("node.conf"),
                "banyan { link.port = %d, control.port = %d, remote.port = %d, mirror.port = %d }"
                        .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next(), port));
        nodes = new TokenCluster(root).init("--deploy-from", "issuer");
        mirror = RegistryClient.ofMirror(port);
        ci = grant("ci");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static TokenCluster.Run create(String... options) {
        return nodes.at(
                "issuer",
                Stream.concat(
                                Stream.of("access", "create", "--names=*", "--all-members", "--can=push,remove", "-q"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static RegistryClient grant(String... options) {
        return RegistryClient.ofToken(create(options).succeeds().out().strip());
    }

    private static byte[] push(RegistryClient client, String repository, String layer, String... tags) {
        byte[] manifest = client.image(repository, layer);
        Stream.of(tags).forEach(tag -> client.put(repository, tag, manifest).is(201));
        return manifest;
    }

    private static String path(String repository, byte[] manifest) {
        return repository + "/manifests/" + Sha256.prefixedHex(manifest);
    }

    private static void assertStatus(int status, String... paths) {
        for (String path : paths) {
            ci.get(path).is(status);
            ci.send("HEAD", path).is(status);
            mirror.get(path).is(status);
        }
    }

    private static String etag(byte[] content) {
        return '"' + Sha256.prefixedHex(content) + '"';
    }

    @Test
    void aReleaseTagSurvivesBuildsWithManyTags() {
        push(ci, "release", "live", "prod");
        List.of("1", "2", "3").forEach(n -> push(ci, "release", n, "commit-" + n, "2.0." + n, "2.0", "latest"));

        assertStatus(200, "release/manifests/prod");
    }

    @Test
    void aGrantKeepsItsNumberOfImagesAndItsPinnedTagsAndReportsWhatExpires() {
        push(ci, "kept", "live", "prod");
        RegistryClient builds = grant("builds", "--keep=2", "--pin=prod,v*");
        push(builds, "kept", "1", "commit-1", "v1");
        push(builds, "kept", "2", "commit-2", "latest");
        assertThat(ci.tags("kept/tags/list")).contains("commit-1");

        Reply third = builds.put("kept", "latest", builds.image("kept", "3")).is(201);

        assertThat(third.header("Warning")).matches("299 - \"--keep has removed kept:commit-1@sha256:\\w{64}\"");
        assertThat(ci.tags("kept/tags/list")).containsExactly("commit-2", "latest", "prod", "v1");
        create("builds", "--keep=2", "--replace").fails("pass --pin again");
        create("none", "--keep=0").fails("--keep must be from 1 to 1000, was 0");
    }

    @Test
    void deletingAManifestDeletesItsTagsAndNoOtherManifest() {
        byte[] good = push(ci, "digest", "good", "prod");
        byte[] bad = push(ci, "digest", "bad", "prod", "2");

        ci.send("DELETE", path("digest", bad)).is(202);

        assertStatus(404, path("digest", bad), "digest/manifests/prod", "digest/manifests/2");
        assertStatus(200, path("digest", good), "digest/blobs/" + Sha256.prefixedHex(json("good")));
        assertThat(ci.tags("digest/tags/list")).isEmpty();
        ci.send("DELETE", path("digest", bad)).fails(404, "MANIFEST_UNKNOWN");
        ci.send("DELETE", path("nowhere", bad)).is(404);
    }

    @Test
    void deletingATagDeletesNoManifest() {
        byte[] first = push(ci, "tag", "first", "prod");
        byte[] second = push(ci, "tag", "second", "prod");

        ci.send("DELETE", "tag/manifests/prod").is(202);
        assertStatus(404, "tag/manifests/prod");
        assertStatus(200, path("tag", first), path("tag", second));

        ci.send("DELETE", path("tag", second)).is(202);
        assertStatus(404, path("tag", second));
        assertStatus(200, path("tag", first));
    }

    @Test
    void theCommandRemovesAnImageWithItsReferrersButNotTheEarlierImagesOfItsTag() {
        byte[] first = push(ci, "command", "first", "prod");
        byte[] second = push(ci, "command", "second", "prod");
        byte[] kept = ci.artifact("command", first, EMPTY, "");
        byte[] removed = ci.artifact("command", second, EMPTY, "");
        Stream.of(kept, removed).forEach(referrer -> ci.put("command", referrer).is(201));

        assertThat(nodes.at("issuer", "image", "remove", "command:prod")
                        .succeeds()
                        .out())
                .contains(Sha256.prefixedHex(second), Sha256.prefixedHex(removed))
                .doesNotContain(Sha256.prefixedHex(first));

        assertStatus(404, "command/manifests/prod", path("command", second), path("command", removed));
        assertStatus(200, path("command", first), path("command", kept));
    }

    @Test
    void aPartOfAnIndexCanBeDeletedOnlyAfterTheIndex() {
        byte[] part = ci.image("parts", "part");
        ci.put("parts", part).is(201);
        byte[] index = index("", part);
        ci.put("parts", "1", index).is(201);

        Reply refused = ci.send("DELETE", path("parts", part));
        assertThat(refused.fails(405, "UNSUPPORTED")).contains(Sha256.prefixedHex(index));
        assertThat(refused.header("Allow")).isEqualTo("GET, HEAD, PUT");
        nodes.at("issuer", "image", "remove", "parts@" + Sha256.prefixedHex(part))
                .fails("is part of " + Sha256.prefixedHex(index));

        ci.send("DELETE", path("parts", index)).is(202);
        assertStatus(200, path("parts", part));
        ci.send("DELETE", path("parts", part)).is(202);
        assertStatus(404, path("parts", part));
    }

    @Test
    void aBlobExistsOnlyInItsRepositoryAndAMountedOneIsDeletedAlone() {
        ci.blob("source", EMPTY, json("waiting"));
        push(ci, "source", "stored", "1");

        for (byte[] content : List.of(json("waiting"), json("stored"))) {
            String blob = "/blobs/" + Sha256.prefixedHex(content);
            for (String from : List.of("&from=source", "")) {
                ci.get("target" + blob).fails(404, "BLOB_UNKNOWN");
                ci.send("DELETE", "target" + blob).fails(404, "BLOB_UNKNOWN");
                Reply mounted = ci.send("POST", "target/blobs/uploads/?mount=" + Sha256.prefixedHex(content) + from);
                assertThat(ci.get(mounted.is(201).location()).body()).isEqualTo(content);

                ci.send("DELETE", "target" + blob).is(202);
                ci.send("HEAD", "target" + blob).is(404);
                assertThat(ci.get("source" + blob).body()).isEqualTo(content);
            }
        }
    }

    @Test
    void aMountedBlobOutlivesItsSource() {
        String digest = Sha256.prefixedHex(json("moved"));
        ci.blob("from", EMPTY, json("moved"));
        ci.send("POST", "to/blobs/uploads/?from=from&mount=" + digest).is(201);

        ci.send("DELETE", "from/blobs/" + digest).is(202);

        ci.get("from/blobs/" + digest).is(404);
        assertThat(ci.get("to/blobs/" + digest).body()).isEqualTo(json("moved"));
    }

    @Test
    void aSinglePostWithAnotherDigestStoresNothing() {
        String digest = Sha256.prefixedHex(json("expected"));
        ci.send("POST", "single/blobs/uploads/?digest=" + digest, json("other")).fails(400, "DIGEST_INVALID");

        ci.get("single/blobs/" + digest).is(404);
        ci.get("single/blobs/" + Sha256.prefixedHex(json("other"))).is(404);
    }

    @Test
    void sha512IsRefusedBeforeTheUpload() {
        for (String query : List.of("digest-algorithm=sha512", "digest=" + SHA_512, "mount=" + SHA_512)) {
            Reply reply = ci.send("POST", "algorithm/blobs/uploads/?" + query);
            assertThat(reply.fails(400, "DIGEST_INVALID")).contains("use sha256");
            assertThat(reply.location()).isEmpty();
        }
        ci.put("algorithm", SHA_512, ci.image("algorithm", "a")).fails(400, "DIGEST_INVALID");
        ci.send("POST", "algorithm/blobs/uploads/?digest-algorithm=sha256").is(202);
    }

    @Test
    void aWrongMethodGetsTheAllowedOnesAndEveryErrorAListedCode() {
        push(ci, "errors", "layer", "1");
        Reply method = ci.send("POST", "errors/manifests/1");
        method.fails(405, "UNSUPPORTED");
        assertThat(method.header("Allow")).isEqualTo("GET, HEAD, PUT, DELETE");
        RegistryClient api = new RegistryClient(ci.http(), ci.base(), "");
        Reply members = api.send("DELETE", "/v1/members", "Authorization", "Bearer " + ci.password());
        assertThat(members.is(405).header("Allow")).isEqualTo("GET, HEAD");
        assertThat(ci.send("DELETE", "errors/blobs/" + Sha256.prefixedHex(json("layer")))
                        .is(405)
                        .header("Allow"))
                .isEqualTo("GET, HEAD");
        ci.get("errors/nothing/1").fails(404, "UNSUPPORTED");
        ci.get("errors/tags/list?n=-1").fails(400, "UNSUPPORTED");
    }

    @Test
    void aConditionalRequestChangesOnlyTheExpectedManifest() {
        String tag = "conditional/manifests/1";
        byte[] first = ci.image("conditional", "first");
        byte[] second = ci.image("conditional", "second");
        ci.send("PUT", tag, first, "If-Match", "*").fails(412, "DENIED");
        ci.send("PUT", tag, first, "If-None-Match", "*").is(201);

        ci.send("PUT", tag, second, "If-None-Match", "*").is(412);
        ci.send("PUT", tag, second, "If-Match", etag(second)).is(412);
        ci.send("PUT", tag, second, "If-Match", "W/" + etag(first)).is(412);
        ci.send("DELETE", tag, "If-Match", etag(second)).is(412);
        assertThat(ci.get(tag).header("ETag")).isEqualTo(etag(first));

        ci.send("PUT", tag, second, "If-Match", "\"other\", " + etag(first)).is(201);
        ci.send("DELETE", tag, "If-Match", etag(second)).is(202);
    }

    @Test
    void ofConcurrentCreationsOfATagOneSucceeds() {
        List<CompletableFuture<Reply>> pushes =
                Stream.of("a", "b", "c", "d").map(layer -> ci.image("race", layer)).toList().stream()
                        .map(manifest -> CompletableFuture.supplyAsync(
                                () -> ci.send("PUT", "race/manifests/1", manifest, "If-None-Match", "*"),
                                task -> new Thread(task).start()))
                        .toList();

        assertThat(pushes).extracting(push -> push.join().status()).containsExactlyInAnyOrder(201, 412, 412, 412);
    }

    @Test
    void aConditionalPullSendsOnlyWhatTheClientLacks() {
        byte[] manifest = push(ci, "cached", "layer", "1");
        String blob = "cached/blobs/" + Sha256.prefixedHex(json("layer"));

        for (RegistryClient client : List.of(ci, mirror)) {
            client.get("cached/manifests/1", "If-None-Match", "W/" + etag(manifest))
                    .is(304);
            client.get("cached/manifests/1", "If-None-Match", "\"other\"").is(200);
            client.get(blob, "If-None-Match", etag(json("layer"))).is(304);
            client.get(blob, "If-Match", "\"other\"").is(412);
            client.get(blob, "Range", "bytes=1-", "If-Range", etag(json("layer")))
                    .is(206);
            client.get(blob, "Range", "bytes=1-", "If-Range", "\"other\"").is(200);
            client.get(blob, "Range", "bytes=3-1").is(416);
        }
    }

    /** Sends a body as one HTTP chunk, which the JDK's client cannot do, and returns the status. */
    private static int sendAsOneChunk(String request, byte[] body) throws IOException {
        try (Socket socket = ci.http()
                .sslContext()
                .getSocketFactory()
                .createSocket(ci.base().getHost(), ci.base().getPort())) {
            socket.getOutputStream()
                    .write(json(
                            "%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n"
                                    .formatted(request, ci.base().getAuthority(), ci.password(), body.length)));
            socket.getOutputStream().write(body);
            socket.getOutputStream().write(json("\r\n0\r\n\r\n"));
            return Integer.parseInt(
                    new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8).substring(9));
        }
    }

    @Test
    void aBlobArrivesInOneLargeHttpChunk() throws IOException {
        byte[] blob = new byte[5_000_001];
        new Random(1).nextBytes(blob);

        assertThat(sendAsOneChunk("POST /v2/chunk/blobs/uploads/?digest=" + Sha256.prefixedHex(blob), blob))
                .isEqualTo(201);
    }

    @Test
    void aManifestOfFourMegabytesAndManyFilesArrivesAsAStream() throws IOException {
        String layer = ci.blob("files", "text/csv", json("row")).replace("}", ",'annotations':{'title':'%d'}}");
        byte[] manifest = json("{'schemaVersion':2,'config':%s,'layers':[%s]}"
                .formatted(
                        ci.blob("files", EMPTY, json("{}")),
                        IntStream.range(0, 27_500).mapToObj(layer::formatted).collect(Collectors.joining(","))));
        assertThat(manifest.length).isBetween(4_000_000, ManifestTypes.BYTES_MAX);

        assertThat(sendAsOneChunk("PUT /v2/files/manifests/1", manifest)).isEqualTo(201);
        assertThat(mirror.get("files/manifests/1").body()).isEqualTo(manifest);

        byte[] padded = index(",'annotations':{'padding':'" + "x".repeat(2 << 20) + "'}", manifest);
        assertThat(ci.put("files", "2", padded).fails(413, "SIZE_INVALID")).contains("the indexes that contain it");
    }

    @Test
    void anIndexMayListBlobsAndOtherIndexesOrNothing() {
        String entry = ci.blob("cache", "application/vnd.buildkit.cacheconfig.v0", json("no JSON"));
        byte[] cache = json("{'schemaVersion':2,'manifests':[" + entry + "]}");
        ci.send("PUT", path("cache", cache), cache, "Content-Type", ManifestTypes.OCI_INDEX)
                .is(201);
        byte[] nested = json("{'schemaVersion':2,'manifests':[" + descriptor(ManifestTypes.OCI_INDEX, cache) + "]}");
        ci.send("PUT", "cache/manifests/nested", nested).is(201);
        ci.put("cache", "empty", index("")).is(201);

        assertThat(mirror.get("cache/blobs/" + Sha256.prefixedHex(json("no JSON")))
                        .body())
                .isEqualTo(json("no JSON"));
        assertThat(ci.get("cache/manifests/nested").header("Content-Type")).isEqualTo(ManifestTypes.OCI_INDEX);
        ci.send(
                        "PUT",
                        "cache/manifests/1",
                        json("{'schemaVersion':2,'manifests':[" + descriptor("a/b", json("absent")) + "]}"))
                .fails(400, "MANIFEST_BLOB_UNKNOWN");
    }

    @Test
    void aManifestKeepsUnknownFieldsAndNeedsNoLayerThatIsNotDistributable() {
        String name = "a.b_c__d---e/f";
        byte[] manifest = json("{'schemaVersion':2,'future':[1],'config':%s,'layers':[%s]}"
                .formatted(
                        ci.blob(name, EMPTY, json("{}")).replace("}", ",'data':'e30='}"),
                        descriptor("application/vnd.oci.image.layer.nondistributable.v1.tar", json("absent"))));

        Reply created = ci.put(name, "_A.-" + "x".repeat(124), manifest).is(201);

        assertThat(ci.get(created.location()).body()).isEqualTo(manifest);
    }
}
