package dev.banyan.server.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The issuer and {@code ci} push to {@code web} and {@code db}, which have a mirror. Only {@code web} follows {@code ci}. */
@Tag("long")
class ImagePushTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final byte[] BASE = TestArchive.json("base".repeat(100_000));
    private static final int WEB = FreePorts.next();
    private static final int DB = FreePorts.next();

    @TempDir
    static Path root;

    private static TokenCluster nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new TokenCluster(root).init("--deploy-from", "issuer,ci");
        for (String name : List.of("ci", "web", "db")) {
            nodes.join(nodes.token("--name", name), name).succeeds();
        }
        startCi();
        startWeb();
        nodes.start("db", "banyan.labels.role=db", "banyan.mirror.port=" + DB, "banyan.deploy.from=[issuer]");
        awaitMembers();
    }

    private static void startCi() {
        nodes.start("ci", "banyan.labels.role=ci", "banyan.bulk.receive-directory=\"\"");
    }

    private static void startWeb() {
        String program = "[\"/usr/bin/touch\", \"" + root.resolve("ran") + "\"]";
        nodes.start(
                "web",
                "banyan.labels.role=web",
                "banyan.mirror.port=" + WEB,
                "banyan.mirror.pushed-names=[\"registry.invalid/team\"]",
                "banyan.receive.hook-from=[ci]",
                "banyan.receive.hook=" + program,
                "banyan.receive.health-check=" + program);
    }

    private static void awaitMembers() {
        for (String name : List.of("issuer", "ci")) {
            await().untilAsserted(() -> assertThat(json(nodes.at(name, "member", "list", "--json")))
                    .filteredOn(member -> member.path("labelsKnown").asBoolean())
                    .hasSize(4));
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
        assertThat(root.resolve("ran"))
                .as("the trace of a hook or health check")
                .doesNotExist();
        assertThat(nodes.directory("issuer").resolve("state/image-uploads")).isEmptyDirectory();
    }

    private static JsonNode json(Run run) throws IOException {
        return new ObjectMapper().readTree(run.succeeds().out());
    }

    private static String digest(Run run) throws IOException {
        return json(run).at("/images/0/digest").asText();
    }

    private static Run push(String node, String names, String content, String... options) throws IOException {
        TestArchive archive = TestArchive.oci(List.of(names.split(",", -1)), BASE, TestArchive.json(content));
        return push(node, Files.write(Files.createTempFile(root, "image", ".tar"), archive.tar()), options);
    }

    private static Run push(String node, Path file, String... options) {
        return nodes.at(
                node,
                Stream.concat(
                                Stream.of("image", "push", file.toString(), "--json", "--timeout", "3m"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static HttpResponse<byte[]> get(int port, String path, String... range) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v2/" + path));
        Stream.of(range).forEach(value -> request.header("Range", value));
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    /** The digest of a manifest, or the status of the error. */
    private static String resolve(int port, String repository, String reference) throws Exception {
        HttpResponse<byte[]> response = get(port, repository + "/manifests/" + reference);
        return response.statusCode() == 200
                ? Sha256.prefixedHex(response.body())
                : String.valueOf(response.statusCode());
    }

    private static List<Path> stored(String repository) throws IOException {
        try (Stream<Path> names = Files.list(nodes.directory("web").resolve("received"))) {
            return names.filter(path -> path.getFileName().toString().startsWith("banyan-image-" + repository + "-"))
                    .sorted()
                    .toList();
        }
    }

    private static Path baseLayer(String repository) throws IOException {
        return stored(repository)
                .get(0)
                .resolve("blobs/sha256/" + Sha256.hex(BASE))
                .toRealPath();
    }

    @Test
    void aTagMovesAndItsEarlierImageStaysByDigestUntilItExpires() throws Exception {
        String first = digest(push("issuer", "shop", "1", "--keep", "2"));
        Path firstBase = baseLayer("shop");
        String second = digest(push("issuer", "shop", "2"));
        assertThat(resolve(DB, "shop", "latest")).isEqualTo(second);
        assertThat(resolve(DB, "shop", first)).isEqualTo(first);
        assertThat(baseLayer("shop")).isNotEqualTo(firstBase);
        assertThat(Files.isSameFile(firstBase, baseLayer("shop"))).isTrue();
        assertThat(get(WEB, "shop/blobs/" + Sha256.prefixedHex(BASE), "bytes=1-3")
                        .body())
                .asString()
                .isEqualTo("ase");
        assertThat(get(WEB, "unpushed/blobs/" + Sha256.prefixedHex(BASE)).statusCode())
                .isEqualTo(404);
        assertThat(nodes.at("web", "image", "list", "shop").succeeds().out()).contains("(was latest)");
        assertThat(nodes.at("web", "image", "status", "shop").succeeds().out()).contains("2 ready: db, web");

        assertThat(json(push("issuer", "shop:3", "3")).at("/expired/0/digest").asText())
                .isEqualTo(first);
        assertThat(resolve(WEB, "shop", first)).isEqualTo("404");

        nodes.at("ci", "image", "remove", "shop").fails("does not name ci on db");
        nodes.at("issuer", "image", "remove", "shop", "--all-tags").succeeds();
        assertThat(resolve(WEB, "shop", "3")).isEqualTo("404");
        await().until(() -> stored("shop").isEmpty());
    }

    @Test
    void aTagIsAlwaysServedWhileItsOnlyKeptImageIsReplaced() throws Exception {
        String first = digest(push("issuer", "single", "1", "--keep", "1"));
        FutureTask<Run> next = new FutureTask<>(() -> push("issuer", "single", "2".repeat(8 << 20)));
        Set<String> answers = new HashSet<>();

        new Thread(next).start();
        do {
            answers.add(resolve(WEB, "single", "latest"));
        } while (!next.isDone());

        String second = digest(next.get());
        assertThat(answers).isSubsetOf(first, second);
        assertThat(resolve(WEB, "single", "latest")).isEqualTo(second);
        assertThat(resolve(WEB, "single", first)).isEqualTo("404");
    }

    @Test
    void concurrentPushesOfOneRepositoryKeepAllTagsAndSelectors() throws Exception {
        FutureTask<Run> other = new FutureTask<>(() -> push("ci", "api:a,api:latest", "a", "--where", "role=web"));
        new Thread(other).start();
        String forDb = digest(push("issuer", "api:b,api:latest", "b", "--where", "role=db"));
        String forWeb = digest(other.get());
        assertThat(resolve(WEB, "api", "latest")).isEqualTo(forWeb);
        assertThat(resolve(DB, "api", "latest")).isEqualTo(forDb);
        assertThat(get(WEB, "api/tags/list").body()).asString().contains("[\"a\",\"latest\"]");

        nodes.at("issuer", "image", "remove", "api:a").succeeds();
        assertThat(resolve(WEB, "api", "a")).isEqualTo("404");
    }

    @Test
    void saysWhichSettingAMemberLacksAndChangesNothing() throws Exception {
        push("ci", "refused", "1").fails("db (banyan.deploy.from does not name ci");
        push("issuer", "refused", "1", "--where", "role=ci").fails("ci (banyan.bulk.receive-directory is not set");
        push("ci", "refused", "1", "--where", "role!=db").fails("issuer (banyan.mirror.port is not set");
        push("issuer", "refused", "1", "--where", "role=none").fails("matches role=none");
        push("issuer", Files.createFile(root.resolve("empty.tar"))).fails("it is empty");
        assertThat(json(nodes.at("issuer", "image", "list", "refused", "--json")))
                .isEmpty();

        String digest = digest(push("ci", "refused", "1", "--max-failures", "1"));
        assertThat(resolve(WEB, "refused", "latest")).isEqualTo(digest);
        assertThat(resolve(DB, "refused", digest)).isEqualTo("404");
    }

    @Test
    void replacesTheImageOfARegistryOnlyWhereTheMemberHasOptedIn() throws Exception {
        String digest = digest(push("issuer", "registry.invalid/team/app:1,registry.invalid/teams/app:1", "1"));
        assertThat(resolve(WEB, "team/app", "1?ns=registry.invalid")).isEqualTo(digest);
        assertThat(resolve(WEB, "teams/app", "1?ns=registry.invalid")).isEqualTo("404");
        assertThat(resolve(DB, "team/app", "1?ns=registry.invalid")).isEqualTo("404");
        assertThat(resolve(DB, "registry.invalid/team/app", "1")).isEqualTo(digest);
    }

    @Test
    void neitherASentDirectoryNorAModifiedLayerIsServed() throws Exception {
        String digest =
                digest(push("issuer", TestArchive.oci(List.of("safe"), BASE).writeDirectory(root.resolve("layout"))));
        Path alike = TestArchive.oci(List.of("safe"))
                .writeDirectory(root.resolve(stored("safe").get(0).getFileName()));
        assertThat(nodes.at("issuer", "send", alike.toString(), "--to", "web").exitCode())
                .isOne();
        nodes.at("issuer", "deploy", alike.toString()).fails("banyan image");
        assertThat(resolve(WEB, "safe", "latest")).isEqualTo(digest);

        Files.write(baseLayer("safe"), new byte[BASE.length]);
        String path = "safe/blobs/" + Sha256.prefixedHex(BASE);
        assertThatThrownBy(() -> get(WEB, path)).isInstanceOf(IOException.class);
        await().ignoreExceptions().until(() -> Arrays.equals(get(WEB, path).body(), BASE));
    }

    @Test
    @Tag("extended")
    void aRestartDuringARepairDoesNotSendTheTagBack() throws Exception {
        // The contents are unique, because the member could otherwise take the manifest from another test's image.
        String first = digest(push("ci", "repaired", "before the repair", "--where", "role=web"));
        String second = digest(push("ci", "repaired", "under repair", "--where", "role=web"));
        nodes.stop("ci");
        try {
            Path manifest = stored("repaired").get(0).resolve("blobs/" + second.replace(':', '/'));
            Files.write(manifest, new byte[(int) Files.size(manifest)]);
            assertThat(resolve(WEB, "repaired", "latest")).isEqualTo("503");
            // The member has recorded the damage once the earlier image is current.
            await().until(() -> Files.notExists(manifest));

            nodes.stop("web");
            startWeb();

            await().until(() -> resolve(WEB, "repaired", first).equals(first));
            assertThat(resolve(WEB, "repaired", "latest")).isEqualTo("503");
        } finally {
            startCi();
            awaitMembers();
        }
        await().until(() -> resolve(WEB, "repaired", "latest").equals(second));
    }

    @Test
    void tagsSurviveARestartAndAPusherThatHasLostItsState() throws Exception {
        String first = digest(push("ci", "fresh:1", "1", "--where", "role=web"));
        nodes.stop("ci");
        nodes.stop("web");
        RecursiveDelete.delete(nodes.directory("ci").resolve("state/records"));
        RecursiveDelete.delete(nodes.directory("ci").resolve("state/deployed"));
        startWeb();
        startCi();
        awaitMembers();
        String second = digest(push("ci", "fresh:2", "2", "--where", "role=web"));
        assertThat(resolve(WEB, "fresh", "1")).isEqualTo(first);
        assertThat(resolve(WEB, "fresh", "2")).isEqualTo(second);
    }

    @Test
    @Tag("extended")
    void servesMoreRepositoriesThanANodeHasRecords() throws Exception {
        String names = IntStream.range(0, 350)
                .mapToObj(index -> "many" + index % 70 + ":" + index)
                .collect(Collectors.joining(","));
        String digest = digest(push("issuer", names, "1"));
        for (int index = 0; index < 350; index++) {
            assertThat(resolve(WEB, "many" + index % 70, String.valueOf(index))).isEqualTo(digest);
        }
    }

    @Test
    void aMemberDeletesItsLastImageOfARepositoryThatOthersStillServe() throws Exception {
        push("issuer", "split:db", "1", "--where", "role=db").succeeds();
        push("issuer", "split:web", "2", "--where", "role=web").succeeds();
        assertThat(stored("split")).isNotEmpty();

        nodes.at("issuer", "image", "remove", "split:web").succeeds();

        await().until(() -> stored("split").isEmpty());
    }

    @Test
    void reportsThatARepeatedPushIsUnchanged() throws Exception {
        assertThat(push("issuer", "twice:1", "1").succeeds().err()).doesNotContain("unchanged");
        assertThat(push("issuer", "twice:1", "1").succeeds().err()).contains("twice:1 is unchanged");
        assertThat(push("issuer", "twice:1", "2").succeeds().err()).doesNotContain("unchanged");
        assertThat(push("issuer", "twice:1", "1").succeeds().err())
                .as("a reverted tag")
                .contains("twice:1 returns to an image that was pushed before")
                .doesNotContain("unchanged");
    }

    @Test
    void aPushWithoutASelectorDoesNotWidenItsTag() throws Exception {
        push("issuer", "wide:1", "1", "--where", "role=web").succeeds();
        assertThat(push("issuer", "wide:1", "experiment").succeeds().err()).contains("--where role=web");
        assertThat(nodes.at("issuer", "image", "status", "wide:1").succeeds().err())
                .contains("where role=web");

        push("issuer", "wide:2", "2", "--all-members").succeeds();
        push("issuer", "wide:1", "1").fails("wide:1 was last pushed to role=web");

        assertThat(push("issuer", "wide:1", "1", "--all-members").succeeds().err())
                .contains("wide:1 now targets all members", "--where role=web")
                .doesNotContain("unchanged");
    }

    @Test
    void aPushInheritsTheSelectorOfItsRepository() throws Exception {
        push("ci", "strict:1", "1", "--where", "role=web").succeeds();

        assertThat(json(push("ci", "strict:2", "2")).at("/images/0/selector").asText())
                .isEqualTo("role=web");
        assertThat(json(push("ci", "strict:3", "3", "--all-members", "--max-failures", "1"))
                        .at("/images/0/selector")
                        .asText())
                .isEmpty();
        push("ci", "strict-b:1", "1", "--where", "role=web").succeeds();
        push("ci", "strict:4,strict-b:2", "4").fails("different members");
    }

    @Test
    void statusByDigestSucceedsAfterTheTagHasMoved() throws Exception {
        String first = digest(push("issuer", "moved:1", "1"));
        push("issuer", "moved:1", "2", "--where", "role=web").succeeds();

        assertThat(resolve(WEB, "moved", first)).isEqualTo(first);
        assertThat(nodes.at("issuer", "image", "status", "moved@" + first)
                        .succeeds()
                        .out())
                .contains("2 ready: db, web");
    }

    @Test
    void statusNamesTheDigest() throws Exception {
        String digest = digest(push("issuer", "shown:1", "1"));
        assertThat(nodes.at("issuer", "image", "status", "shown:1").succeeds().err())
                .contains(digest);
    }

    private static byte[] noise(int seed) {
        byte[] layer = new byte[3 << 20];
        new Random(seed).nextBytes(layer);
        return layer;
    }

    private static Run pushLayers(String name, byte[]... layers) throws IOException {
        return push(
                "issuer",
                TestArchive.oci(List.of(name), layers).writeDirectory(root.resolve(name.replace(':', '-'))),
                "--where",
                "role=web");
    }

    @Test
    void repositoriesShareALayerOnTheWireAndOnDisk() throws Exception {
        byte[] layer = noise(2);
        String blob = "blobs/sha256/" + Sha256.hex(layer);
        pushLayers("cart:1", layer, TestArchive.json("cart")).succeeds();

        assertThat(json(pushLayers("orders:1", layer, TestArchive.json("orders")))
                        .at("/savings/reuseBytes")
                        .asLong())
                .isGreaterThan(layer.length * 9L / 10);
        assertThat(Files.isSameFile(
                        stored("cart").get(0).resolve(blob),
                        stored("orders").get(0).resolve(blob)))
                .isTrue();

        nodes.at("issuer", "image", "remove", "cart", "--all-tags").succeeds();
        await().until(() -> stored("cart").isEmpty());
        assertThat(get(WEB, "orders/blobs/" + Sha256.prefixedHex(layer)).body()).isEqualTo(layer);
        assertThat(get(WEB, "cart/blobs/" + Sha256.prefixedHex(layer)).body())
                .asString()
                .contains("NAME_UNKNOWN");
    }

    @Test
    void aDeletedLayerIsRepairedAndNeverReportedAsUnknown() throws Exception {
        byte[] layer = noise(3);
        pushLayers("healed:1", layer).succeeds();
        Files.delete(stored("healed").get(0).resolve("blobs/sha256/" + Sha256.hex(layer)));

        HttpResponse<byte[]> response = await().until(
                        () -> get(WEB, "healed/blobs/" + Sha256.prefixedHex(layer)), one -> one.statusCode() != 503);

        assertThat(response.body()).isEqualTo(layer);
    }

    @Test
    void listsTagsInPages() throws Exception {
        push("issuer", "paged:a,paged:b,paged:c", "1").succeeds();

        HttpResponse<byte[]> first = get(WEB, "paged/tags/list?n=2");
        HttpResponse<byte[]> second = get(WEB, "paged/tags/list?n=2&last=b");

        assertThat(first.body()).asString().contains("[\"a\",\"b\"]");
        assertThat(first.headers().firstValue("Link")).contains("</v2/paged/tags/list?n=2&last=b>; rel=\"next\"");
        assertThat(second.body()).asString().contains("[\"c\"]");
        assertThat(second.headers().firstValue("Link")).isEmpty();
        assertThat(get(WEB, "paged/tags/list?n=x").statusCode()).isEqualTo(400);
    }

    @Test
    void reportsTheBytesThatMembersSaved() throws Exception {
        byte[] layer = new byte[2 << 20];
        new Random(1).nextBytes(layer);
        Path first = TestArchive.oci(List.of("saved:1"), layer).writeDirectory(root.resolve("saved-1"));
        Path second = TestArchive.oci(List.of("saved:2", "saved:latest"), layer, TestArchive.json("2"))
                .writeDirectory(root.resolve("saved-2"));

        assertThat(nodes.at("issuer", "image", "push", first.toString())
                        .succeeds()
                        .err())
                .contains("no patch on 2 members");
        assertThat(json(push("issuer", second)).at("/savings/reuseBytes").asLong())
                .isBetween(layer.length + 1L, 2L * layer.length);
        assertThat(json(push("issuer", first, "--tag", "saved:stable"))
                        .at("/savings/notPatched")
                        .toString())
                .isEqualTo("{}");
    }

    @Test
    void aDamagedRecordDoesNotSendTheTagBack() throws Exception {
        String first = digest(push("issuer", "restored", "1", "--where", "role=web"));
        String second = digest(push("ci", "restored", "2", "--where", "role=web"));
        nodes.stop("web");
        RecordFiles files = RecordFiles.in(nodes.directory("web").resolve("state"));
        for (DurableRecord record : files.load()) {
            if (record.id().author().equals("ci")) {
                Files.write(files.write(record), new byte[100]);
            }
        }

        startWeb();

        assertThat(await().until(() -> resolve(WEB, "restored", "latest"), List.of(first, second)::contains))
                .isEqualTo(second);
        awaitMembers();
    }
}
