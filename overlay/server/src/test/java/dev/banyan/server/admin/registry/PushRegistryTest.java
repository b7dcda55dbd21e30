package dev.banyan.server.admin.registry;

import static dev.banyan.server.admin.image.TestArchive.json;
import static dev.banyan.server.admin.registry.RegistryClient.descriptor;
import static dev.banyan.server.admin.registry.RegistryClient.index;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Retention;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.Versions;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.admin.registry.RegistryClient.Reply;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The requirements of the OCI distribution specification 1.1, and the limits of grants. The issuer has the remote port and is no target; {@code web} has a
 * mirror. {@code ci} may use the repositories {@code shop*}, and {@code rival} the repositories {@code bank*}.
 */
@Tag("long")
class PushRegistryTest {
    private static final String EMPTY = "application/vnd.oci.empty.v1+json";
    private static final String ABSENT = Sha256.prefixedHex(json("absent"));
    private static final int UPLOAD_LIMIT = 2 << 20;

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static RegistryClient ci;
    private static RegistryClient rival;
    private static RegistryClient reader;
    private static RegistryClient web;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("issuer")).resolve("node.conf"),
                "banyan { link.port = %d, control.port = %d, remote.port = %d, remote.upload-limit = %d }"
                        .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next(), UPLOAD_LIMIT));
        nodes = new TokenCluster(root).init("--deploy-from", "issuer");
        nodes.join(nodes.token("--name", "web"), "web").succeeds();
        int mirror = FreePorts.next();
        nodes.start("web", "banyan.labels.role=web", "banyan.labels.zone=a", "banyan.mirror.port=" + mirror);
        web = RegistryClient.ofMirror(mirror);
        ci = grant("ci", "shop*", "role=web", "push,remove");
        rival = grant("rival", "bank*", "role=web", "push,remove");
        reader = grant("reader", "shop*", "role=web", "read");
        await().untilAsserted(() -> assertThat(run("member", "list", "--json"))
                .filteredOn(member -> member.path("labelsKnown").asBoolean())
                .hasSize(2));
    }

    @AfterAll
    static void stop() {
        nodes.close();
        await().untilAsserted(() -> assertThat(staging()).doesNotExist());
    }

    private static Path staging() {
        return nodes.directory("issuer").resolve("state/registry-uploads");
    }

    private static Path fileOf(String upload) {
        return staging().resolve(upload.substring(upload.lastIndexOf('/') + 1));
    }

    private static RegistryClient grant(String name, String names, String selector, String verbs) {
        return RegistryClient.ofToken(nodes.at(
                        "issuer", "access", "create", name, "--names", names, "--where", selector, "--can", verbs, "-q")
                .succeeds()
                .out()
                .strip());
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

    private static void assertCreated(Reply reply, byte[] content) {
        assertThat(reply.is(201).header("Docker-Content-Digest")).isEqualTo(Sha256.prefixedHex(content));
        assertThat(ci.get(reply.location()).is(200).body()).isEqualTo(content);
    }

    private static void assertServed(RegistryClient client, String path, String type, byte[] content) {
        for (String method : List.of("GET", "HEAD")) {
            Reply reply = client.send(method, path).is(200);
            assertThat(Stream.of("Content-Type", "Content-Length", "Docker-Content-Digest")
                            .map(reply::header))
                    .containsExactly(type, String.valueOf(content.length), Sha256.prefixedHex(content));
            assertThat(reply.body()).isEqualTo(method.equals("GET") ? content : new byte[0]);
        }
    }

    @Test
    void theBasePathChallengesAClientAndAcceptsTheTokenAsPassword() {
        Reply anonymous = new RegistryClient(ci.http(), ci.base(), "").get("/v2/");
        anonymous.fails(401, "UNAUTHORIZED");
        assertThat(anonymous.header("WWW-Authenticate")).startsWith("Basic ");
        assertThat(ci.get("/v2/").is(200).header("Docker-Distribution-Api-Version"))
                .isEqualTo("registry/2.0");
    }

    @Test
    void aPushedImageIsServedAtOnceByTagAndDigestHereAndOnTheMember() {
        byte[] layer = random(1, 200_000);
        byte[] manifest = ci.image("shop/pull", "amd64", layer);
        assertCreated(ci.put("shop/pull", "1", manifest), manifest);

        for (RegistryClient client : List.of(web, ci, reader)) {
            assertServed(client, "shop/pull/manifests/1", ManifestTypes.OCI_MANIFEST, manifest);
            assertServed(
                    client,
                    "shop/pull/manifests/" + Sha256.prefixedHex(manifest),
                    ManifestTypes.OCI_MANIFEST,
                    manifest);
            String blob = "shop/pull/blobs/" + Sha256.prefixedHex(layer);
            assertServed(client, blob, "application/octet-stream", layer);
            Reply part = client.get(blob, "Range", "bytes=100-199").is(206);
            assertThat(part.body()).isEqualTo(Arrays.copyOfRange(layer, 100, 200));
            assertThat(part.header("Content-Range")).isEqualTo("bytes 100-199/200000");
            assertThat(client.get(blob, "Range", "bytes=-10").is(206).body()).hasSize(10);
            client.get(blob, "Range", "bytes=200000-").is(416);

            client.get("shop/pull/manifests/2").fails(404, "MANIFEST_UNKNOWN");
            client.get("shop/pull/manifests/" + ABSENT).fails(404, "MANIFEST_UNKNOWN");
            client.get("shop/pull/manifests/" + Sha256.prefixedHex(layer)).fails(404, "MANIFEST_UNKNOWN");
            client.get("shop/pull/blobs/" + ABSENT).fails(404, "BLOB_UNKNOWN");
            client.send("HEAD", "shop/pull/manifests/2").is(404);
            client.send("HEAD", "shop/pull/blobs/" + ABSENT).is(404);
            client.get("shop/none/manifests/1").is(404);
            client.get("shop/none/tags/list").fails(404, "NAME_UNKNOWN");
        }
    }

    @Test
    void aBlobArrivesInOneRequestOrTwoOrAsAStream() {
        byte[] one = json("one request");
        assertCreated(ci.send("POST", "shop/blobs/uploads/?digest=" + Sha256.prefixedHex(one), one), one);
        for (byte[] two : List.of(json("two requests"), new byte[0])) {
            assertCreated(ci.send("PUT", ci.startUpload("shop") + "?digest=" + Sha256.prefixedHex(two), two), two);
        }

        byte[] streamed = random(2, 300_000);
        Reply patched = ci.send(
                "PATCH",
                ci.startUpload("shop"),
                BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(streamed)));
        assertThat(patched.is(202).header("Range")).isEqualTo("0-299999");
        String escaped = Sha256.prefixedHex(streamed).replace(":", "%3A");
        assertCreated(ci.send("PUT", patched.location() + "?digest=" + escaped), streamed);
    }

    @Test
    void chunksMustArriveInOrderAndTheStatusTellsWhereToContinue() {
        String upload = ci.startUpload("shop");
        assertThat(upload).matches(".*/\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
        ci.send("PATCH", upload, json("def"), "Content-Range", "3-5").fails(416, "BLOB_UPLOAD_INVALID");
        Reply first = ci.send("PATCH", upload, json("abc"), "Content-Range", "0-2");
        assertThat(first.is(202).header("Range")).isEqualTo("0-2");
        for (String range : List.of("0-2", "4-6", "3-9", "three")) {
            assertThat(ci.send("PATCH", upload, json("def"), "Content-Range", range)
                            .is(416)
                            .header("Range"))
                    .isEqualTo("0-2");
        }
        Reply status = ci.get(first.location()).is(204);
        assertThat(status.header("Range")).isEqualTo("0-2");
        ci.send("PATCH", status.location(), json("def"), "Content-Range", "3-5").is(202);

        String close = upload + "?digest=" + Sha256.prefixedHex(json("abcdefgh"));
        ci.send("PUT", close, json("gh"), "Content-Range", "7-8").is(416);
        assertCreated(ci.send("PUT", close, json("gh"), "Content-Range", "6-7"), json("abcdefgh"));
        ci.get(upload).fails(404, "BLOB_UPLOAD_UNKNOWN");
    }

    @Test
    void aCancelledMismatchedOrOversizedUploadLeavesNothing() {
        String cancelled = ci.startUpload("shop");
        ci.send("PATCH", cancelled, json("abc")).is(202);
        assertThat(fileOf(cancelled)).hasContent("abc");
        ci.send("DELETE", cancelled).is(204);

        String mismatched = ci.startUpload("shop");
        ci.send("PUT", mismatched, json("abc")).fails(400, "DIGEST_INVALID");
        ci.send("PUT", mismatched + "?digest=sha512:" + "0".repeat(128)).fails(400, "DIGEST_INVALID");
        ci.send("PUT", mismatched + "?digest=" + ABSENT, json("abc")).fails(400, "DIGEST_INVALID");
        ci.get("shop/blobs/" + ABSENT).is(404);

        String announced = ci.startUpload("shop");
        byte[] large = new byte[UPLOAD_LIMIT + 1];
        assertThat(ci.send("PATCH", announced, large).fails(413, "SIZE_INVALID"))
                .contains("banyan.remote.upload-limit");
        String streamed = ci.startUpload("shop");
        ci.send("PATCH", streamed, BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large)))
                .fails(413, "SIZE_INVALID");

        for (String upload : List.of(cancelled, mismatched, announced, streamed)) {
            ci.send("PATCH", upload, json("abc")).fails(404, "BLOB_UPLOAD_UNKNOWN");
            assertThat(fileOf(upload)).doesNotExist();
        }
    }

    @Test
    void aLayerOfAPermittedRepositoryIsNotUploadedAgain() {
        byte[] layer = json("a shared base");
        byte[] manifest = ci.image("shop/base", "amd64", layer);
        ci.put("shop/base", "1", manifest).is(201);

        RegistryClient other = grant("other", "shop*", "role=web", "push");
        String mount = "shop/derived/blobs/uploads/?mount=" + Sha256.prefixedHex(layer);
        Reply mounted = other.send("POST", mount + "&from=shop/base").is(201);
        assertThat(mounted.header("Docker-Content-Digest")).isEqualTo(Sha256.prefixedHex(layer));
        assertThat(other.get(mounted.location()).body()).isEqualTo(layer);
        other.send("HEAD", "shop/derived/blobs/" + Sha256.prefixedHex(layer)).is(200);
        other.put("shop/derived", "1", manifest).is(201);
        assertThat(web.get("shop/derived/blobs/" + Sha256.prefixedHex(layer)).body())
                .isEqualTo(layer);

        Reply fallback = other.send("POST", "shop/derived/blobs/uploads/?from=shop/base&mount=" + ABSENT);
        other.send("PUT", fallback.is(202).location() + "?digest=" + Sha256.prefixedHex(json("x")), json("x"))
                .is(201);
    }

    @Test
    void aDamagedLayerOnTheNodeIsNotReusedButUploadedAgain() throws IOException {
        String name = "shop/damaged";
        byte[] manifest = ci.image(name, "intact");
        ci.put(name, "1", manifest).is(201);
        Files.write(stored(name).resolve(StoredImages.BLOBS).resolve(Sha256.hex("intact")), json("broken"));

        RegistryClient later = grant("later", "shop*", "role=web", "push");
        later.put(name, "2", manifest).fails(400, "MANIFEST_BLOB_UNKNOWN");
        await().until(() -> later.send("HEAD", name + "/blobs/" + Sha256.prefixedHex(json("intact")))
                        .status()
                == 404);
        later.put(name, "2", later.image(name, "intact")).is(201);
        assertThat(later.get(name + "/blobs/" + Sha256.prefixedHex(json("intact")))
                        .body())
                .isEqualTo(json("intact"));
    }

    private static Path stored(String repository) {
        return nodes.directory("issuer").resolve("received").resolve(StoredImages.name("main", repository));
    }

    @Test
    void aRepeatedPushKeepsAnIntactCopyAndReplacesADamagedOne() throws IOException {
        String name = "shop/repeated";
        byte[] layer = random(7, 1_500_000);
        byte[] manifest = ci.image(name, "amd64", layer);
        ci.put(name, "1", manifest).is(201);
        ci.put(name, "2", manifest).is(201);
        assertThat(new Versions(stored(name), FileOpener.SYSTEM).all()).hasSize(1);

        await().until(() -> Files.exists(stored(name)));
        Path file =
                stored(name).resolve("blobs").resolve(Sha256.prefixedHex(layer).replace(':', '/'));
        Files.write(file, random(8, layer.length));
        RegistryClient again = grant("again", "shop*", "role=web", "push");
        again.send("PUT", again.startUpload(name) + "?digest=" + Sha256.prefixedHex(layer), layer)
                .is(201);
        again.put(name, "3", manifest).is(201);
        await().untilAsserted(() -> assertThat(file).hasBinaryContent(layer));
    }

    @Test
    void aPushDoesNotWaitWhileAnotherIsInItsStoringStep() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        // The step begins with the precondition.
        ImageCommands.Options stalling =
                new ImageCommands.Options("role=web", OptionalInt.empty(), false, 0, Retention.RECORDED, () -> {
                    started.complete(null);
                    released.join();
                    throw new IllegalStateException("abandoned");
                });
        CompletableFuture<?> slow = ((GroupMember) nodes.group("issuer"))
                .deploymentService()
                .imageCommands()
                .push(List.of(), stalling);
        try {
            await().until(started::isDone);
            ci.put("shop/quick", "1", ci.image("shop/quick", "quick")).is(201);
            assertThat(slow).isNotDone();
        } finally {
            released.complete(null);
        }
    }

    /** All that a client can observe of some requests about a manifest and a layer, without their digests and the IDs of uploads. */
    private static List<String> probe(byte[] manifest, byte[] layer) {
        String digest = Sha256.prefixedHex(layer);
        byte[] referring = json("{'schemaVersion':2,'config':" + descriptor(EMPTY, layer) + "}");
        return Stream.of(
                        ci.send("HEAD", "shop/blobs/" + digest),
                        ci.get("shop/blobs/" + digest),
                        ci.get("bank/blobs/" + digest),
                        ci.send("DELETE", "shop/blobs/" + digest),
                        ci.get("shop/manifests/" + Sha256.prefixedHex(manifest)),
                        ci.send("POST", "shop/blobs/uploads/?from=bank&mount=" + digest),
                        ci.send("POST", "shop/blobs/uploads/?mount=" + digest),
                        ci.put("shop", "stolen", referring),
                        ci.put("shop", "stolen", index("", manifest)))
                .map(reply -> (reply.status() + " " + reply.response().headers().map() + " " + reply.json())
                        .replaceAll("[0-9a-f-]{36,}|date=\\[.*?]", ""))
                .toList();
    }

    @Test
    void contentOutsideTheGrantIsIndistinguishableFromAbsentContent() {
        List<String> absent = probe(json("no manifest"), json("unknown"));
        assertThat(absent)
                .extracting(reply -> reply.substring(0, 3))
                .containsExactly("404", "404", "403", "404", "404", "202", "202", "400", "400");

        byte[] manifest = rival.image("bank", "secret");
        assertThat(probe(manifest, json("secret"))).as("while it waits").isEqualTo(absent);
        rival.put("bank", "1", manifest).is(201);
        assertThat(probe(manifest, json("secret"))).as("when it is stored").isEqualTo(absent);

        String upload = rival.startUpload("bank");
        ci.get(upload).fails(403, "DENIED");
        ci.get(upload.replace("/bank/", "/shop/")).fails(404, "BLOB_UPLOAD_UNKNOWN");
    }

    @Test
    void aGrantNeitherSeesNorRemovesImagesOfOtherMembers() {
        byte[] manifest = ci.image("shop/wide", "for all web servers");
        ci.put("shop/wide", "1", manifest).is(201);

        RegistryClient db = grant("db", "shop*", "role=db", "push,remove");
        db.get("shop/wide/manifests/1").is(404);
        db.get("shop/wide/tags/list").is(404);
        db.get("shop/wide/blobs/" + Sha256.prefixedHex(json("for all web servers")))
                .is(404);
        db.send("DELETE", "shop/wide/manifests/1").is(404);
        assertThat(db.put("shop/wide", "1", db.image("shop/wide", "db")).fails(409, "DENIED"))
                .contains("no member that responds matches role=db");

        RegistryClient zone = grant("zone", "shop*", "role=web,zone=a", "push,remove");
        zone.send("HEAD", "shop/wide/manifests/1").is(200);
        zone.send("DELETE", "shop/wide/manifests/1").fails(403, "DENIED");

        // A client that finds its manifest with HEAD would not push it to the other web servers.
        zone.put("shop/wide", "2", manifest).is(201);
        ci.send("HEAD", "shop/wide/manifests/2").is(404);
        ci.get("shop/wide/manifests/2").is(200);
    }

    @Test
    void anInvalidManifestIsRefusedWithItsErrorCode() {
        byte[] valid = ci.image("shop/invalid", "layer");
        byte[] missing = json("{'schemaVersion':2,'config':" + descriptor(EMPTY, json("absent")) + "}");
        byte[] wrongSize = json(new String(valid, StandardCharsets.UTF_8).replace("\"size\":5", "\"size\":6"));

        assertThat(ci.put("shop/invalid", "1", missing).fails(400, "MANIFEST_BLOB_UNKNOWN"))
                .contains(ABSENT);
        ci.put("shop/invalid", "1", index("", valid)).fails(400, "MANIFEST_BLOB_UNKNOWN");
        ci.put("shop/invalid", "1", wrongSize).fails(400, "MANIFEST_INVALID");
        ci.put("shop/invalid", "1", json("{'schemaVersion':1}")).fails(400, "MANIFEST_INVALID");
        for (String text : List.of("", "no JSON", "[]", "{'schemaVersion':2}")) {
            ci.send("PUT", "shop/invalid/manifests/1", json(text)).fails(400, "MANIFEST_INVALID");
        }
        ci.send("PUT", "shop/invalid/manifests/1", valid, "Content-Type", ManifestTypes.OCI_INDEX)
                .fails(400, "MANIFEST_INVALID");
        for (String tag : List.of(".hidden", "x".repeat(129), "_digest-" + "0".repeat(64))) {
            ci.put("shop/invalid", tag, valid).fails(400, "MANIFEST_INVALID");
        }
        ci.put("shop/invalid", ABSENT, valid).fails(400, "DIGEST_INVALID");
        ci.put("shop/Invalid", "1", valid).fails(400, "NAME_INVALID");
        ci.put("shop/_referrers", "1", valid).fails(400, "NAME_INVALID");
        ci.send("PUT", "shop/invalid/manifests/1", new byte[ManifestTypes.BYTES_MAX + 1])
                .fails(413, "SIZE_INVALID");
        ci.get("shop/invalid/tags/list").is(404);
    }

    @Test
    void aDockerManifestKeepsItsBytesAndTypeUpToTheSizeLimit() {
        String type = "application/vnd.docker.distribution.manifest.v2+json";
        String foreign = "{'digest':'%s','size':1,'urls':['https://layers.invalid/1']}".formatted(ABSENT);
        String text = "{ 'schemaVersion': 2, 'mediaType': '%s', 'config': %s, 'layers': [%s] }"
                .formatted(type, ci.blob("shop/blobs/manifests", EMPTY, json("{}")), foreign);
        byte[] manifest = json(text + " ".repeat(ManifestTypes.BYTES_MAX - text.length()));

        ci.send("PUT", "shop/blobs/manifests/manifests/1", manifest, "Content-Type", type + "; charset=utf-8")
                .is(201);
        assertServed(web, "shop/blobs/manifests/manifests/1", type, manifest);
    }

    @Test
    void manifestsPushedByDigestAreServedAndGoWithTheirIndex() throws IOException {
        byte[] amd = ci.image("shop/multi", "amd64", json("amd"));
        byte[] arm = ci.image("shop/multi", "arm64", json("arm"));
        assertCreated(ci.put("shop/multi", amd), amd);
        assertServed(web, "shop/multi/manifests/" + Sha256.prefixedHex(amd), ManifestTypes.OCI_MANIFEST, amd);
        assertThat(web.tags("shop/multi/tags/list")).isEmpty();
        await().untilAsserted(() -> assertThat(run("image", "status", "shop/multi@" + Sha256.prefixedHex(amd), "--json")
                        .at("/members/0/state")
                        .asText())
                .isEqualTo("READY"));

        ci.put("shop/multi", arm).is(201);
        byte[] index = index("", amd, arm);
        ci.put("shop/multi", "1", index).is(201);
        assertServed(web, "shop/multi/manifests/1", ManifestTypes.OCI_INDEX, index);

        run("image", "remove", "shop/multi@" + Sha256.prefixedHex(index), "--json");
        assertThat(run("image", "list", "shop/multi", "--json")).isEmpty();
        for (RegistryClient client : List.of(ci, web)) {
            client.get("shop/multi/manifests/1").is(404);
            client.get("shop/multi/manifests/" + Sha256.prefixedHex(arm)).is(404);
        }
    }

    @Test
    void tagsAreListedInOrderAndInPagesAndCanBeDeleted() {
        byte[] manifest = ci.image("shop/tags", "tagged");
        List.of("c", "a", "B").forEach(tag -> ci.put("shop/tags", tag, manifest).is(201));

        String list = "shop/tags/tags/list";
        for (RegistryClient client : List.of(reader, web)) {
            assertThat(client.get(list).json().path("name").asText()).isEqualTo("shop/tags");
            assertThat(client.tags(list)).containsExactly("a", "B", "c");
            assertThat(client.tags(list + "?n=2")).containsExactly("a", "B");
            assertThat(client.get(list + "?n=2").header("Link"))
                    .isEqualTo("</v2/" + list + "?n=2&last=B>; rel=\"next\"");
            assertThat(client.tags(list + "?n=2&last=B")).containsExactly("c");
            assertThat(client.tags(list + "?last=a")).containsExactly("B", "c");
            assertThat(client.tags(list + "?n=0")).isEmpty();
            assertThat(client.get(list + "?n=0").header("Link")).isEmpty();
            assertThat(client.get(list + "?n=3").header("Link")).isEmpty();
        }

        ci.send("DELETE", "shop/tags/manifests/B").is(202);
        assertThat(web.tags(list)).containsExactly("a", "c");
        ci.send("DELETE", "shop/tags/manifests/B").fails(404, "MANIFEST_UNKNOWN");
        ci.send("DELETE", "shop/tags/blobs/" + Sha256.prefixedHex(json("tagged")))
                .fails(405, "UNSUPPORTED");
        ci.blob("shop/tags", EMPTY, json("unused"));
        ci.send("DELETE", "shop/tags/blobs/" + Sha256.prefixedHex(json("unused")))
                .is(202);
        ci.send("DELETE", "shop/tags/blobs/" + Sha256.prefixedHex(json("unused")))
                .fails(404, "BLOB_UNKNOWN");
    }

    @Test
    void referrersAreDescribedAndFilteredHereAndOnTheMember() {
        String name = "shop/referrers";
        byte[] image = ci.image(name, "subject");
        byte[] sbom =
                ci.artifact(name, image, EMPTY, ",'artifactType':'application/spdx+json','annotations':{'a':'b'}");
        byte[] signature = ci.artifact(name, image, "application/signature", "");
        byte[] bundle = index(",'subject':" + descriptor(ManifestTypes.OCI_MANIFEST, image));

        // A referrer may precede its subject, and may have a tag.
        assertThat(ci.put(name, sbom).is(201).header("OCI-Subject")).isEqualTo(Sha256.prefixedHex(image));
        assertThat(ci.put(name, "1", image).is(201).header("OCI-Subject")).isEmpty();
        assertThat(ci.put(name, "signed", signature).is(201).header("OCI-Subject"))
                .isEqualTo(Sha256.prefixedHex(image));
        ci.put(name, bundle).is(201);

        for (RegistryClient client : List.of(reader, web)) {
            String path = name + "/referrers/" + Sha256.prefixedHex(image);
            Reply all = client.get(path).is(200);
            assertThat(all.header("Content-Type")).isEqualTo(ManifestTypes.OCI_INDEX);
            assertThat(all.header("OCI-Filters-Applied")).isEmpty();
            assertThat(all.json().path("schemaVersion").asInt()).isEqualTo(2);
            assertThat(all.json().path("manifests"))
                    .extracting(entry -> entry.toString().replace('"', '\''))
                    .containsExactlyInAnyOrder(
                            descriptor(ManifestTypes.OCI_MANIFEST, sbom)
                                    .replace("}", ",'artifactType':'application/spdx+json','annotations':{'a':'b'}}"),
                            descriptor(ManifestTypes.OCI_MANIFEST, signature)
                                    .replace("}", ",'artifactType':'application/signature'}"),
                            descriptor(ManifestTypes.OCI_INDEX, bundle));
            for (String filter :
                    List.of("?artifactType=application%2Fspdx%2Bjson", "?artifactType=application/spdx+json")) {
                assertThat(client.referrers(name, image, filter)).containsExactly(Sha256.prefixedHex(sbom));
                assertThat(client.get(path + filter).header("OCI-Filters-Applied"))
                        .isEqualTo("artifactType");
            }
            assertServed(client, name + "/manifests/" + Sha256.prefixedHex(sbom), ManifestTypes.OCI_MANIFEST, sbom);
            assertThat(client.referrers(name, json("absent"), "")).isEmpty();
            assertThat(client.referrers("shop/none", image, "")).isEmpty();
            client.get(name + "/referrers/sha256:12").fails(400, "DIGEST_INVALID");
            assertThat(client.tags(name + "/tags/list")).containsExactly("1", "signed");
        }

        ci.send("DELETE", name + "/manifests/" + Sha256.prefixedHex(signature)).is(202);
        assertThat(web.referrers(name, image, ""))
                .containsExactlyInAnyOrder(Sha256.prefixedHex(sbom), Sha256.prefixedHex(bundle));
    }

    @Test
    void aLongListOfReferrersHasPages() {
        String name = "shop/pages";
        byte[] subject = json("subject");
        List<byte[]> referrers = Stream.of("a", "b")
                .map(text -> ci.artifact(name, subject, EMPTY, ",'annotations':{'a':'" + text.repeat(600_000) + "'}"))
                .toList();
        referrers.forEach(referrer -> ci.put(name, referrer).is(201));

        Reply first = web.get(name + "/referrers/" + Sha256.prefixedHex(subject));
        Reply second = web.get(first.header("Link").replaceAll("<|>; rel=\"next\"", ""));
        assertThat(second.header("Link")).isEmpty();
        assertThat(Stream.of(first, second).flatMap(page -> page.json().findValuesAsText("digest").stream()))
                .containsExactlyInAnyOrderElementsOf(
                        referrers.stream().map(Sha256::prefixedHex).toList());
    }

    @Test
    void referrersAndFallbackTagsDoNotCountTowardsKeepAndExpireWithTheirSubject() throws IOException {
        String name = "shop/keep";
        Path archive = Files.write(
                root.resolve("keep.tar"),
                TestArchive.oci(List.of(name + ":1"), json("first")).tar());
        run("image", "push", archive.toString(), "--keep", "2", "--where", "role=web", "--json");
        byte[] first = ci.get(name + "/manifests/1").is(200).body();
        byte[] sbom = ci.artifact(name, first, EMPTY, "");
        String fallback = Sha256.prefixedHex(first).replace(':', '-');
        ci.put(name, sbom).is(201);
        ci.put(name, fallback, index("", sbom)).is(201);
        ci.put(name, fallback + ".sig", ci.image(name, "cosign")).is(201);

        ci.put(name, "2", ci.image(name, "second")).is(201);
        assertThat(web.tags(name + "/tags/list")).containsExactly("1", "2", fallback, fallback + ".sig");
        assertThat(web.referrers(name, first, "")).containsExactly(Sha256.prefixedHex(sbom));

        ci.put(name, "3", ci.image(name, "third")).is(201);
        for (RegistryClient client : List.of(ci, web)) {
            await().untilAsserted(
                            () -> assertThat(client.tags(name + "/tags/list")).containsExactly("2", "3"));
            await().untilAsserted(
                            () -> assertThat(client.referrers(name, first, "")).isEmpty());
        }
    }

    @Test
    void repeatedAndConcurrentPushesAllSucceedAndAgreeOnTheTag() throws IOException {
        String name = "shop/race";
        byte[] one = ci.image(name, "one");
        byte[] two = ci.image(name, "two");
        Stream.of(one, one, two, two)
                .map(manifest -> CompletableFuture.supplyAsync(
                        () -> ci.put(name, "latest", manifest), task -> new Thread(task).start()))
                .toList()
                .forEach(push -> push.join().is(201));

        assertThat(run("image", "list", name, "--json")).hasSize(2);
        assertThat(web.get(name + "/manifests/latest").is(200).body())
                .isEqualTo(ci.get(name + "/manifests/latest").body());
        for (byte[] manifest : List.of(one, two)) {
            ci.put(name, "latest", manifest).is(201);
            assertThat(web.get(name + "/manifests/latest").body()).isEqualTo(manifest);
        }
    }
}
