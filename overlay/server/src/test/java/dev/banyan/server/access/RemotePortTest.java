package dev.banyan.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.Main;
import dev.banyan.server.access.RemoteCluster.Response;
import dev.banyan.server.access.RemoteSamples.Outsider;
import dev.banyan.server.access.RemoteSamples.Sample;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
class RemotePortTest {
    private static final String ALL_VERBS = "--can=deploy,remove,push,send";
    private static final String WEB = "--where=role=web";
    private static final byte[] CONTENT = "content".getBytes(StandardCharsets.UTF_8);

    @TempDir
    static Path root;

    private static RemoteCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new RemoteCluster(root);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static byte[] image(String... names) throws IOException {
        return TestArchive.oci(List.of(names), CONTENT).tar();
    }

    private static JsonNode log(String grant) {
        return RemoteCluster.parse(cluster.run("access", "log", "--json", "--limit=0", "--grant", grant)
                        .out())
                .get("entries");
    }

    @Test
    void everyRouteRefusesWhatIsOutsideItsGrant() throws IOException {
        String both = "--environments=live,preview";
        String owner = cluster.grant("owner", "--names=shop*", both, WEB, ALL_VERBS);
        Map<Outsider, String> outsiders = Map.of(
                Outsider.NAME, cluster.grant("other-name", "--names=blog*", both, WEB, ALL_VERBS),
                Outsider.ENVIRONMENT,
                        cluster.grant("other-stage", "--names=shop*", "--environments=preview", WEB, ALL_VERBS),
                Outsider.SELECTOR, cluster.grant("other-members", "--names=shop*", both, "--where=role=db", ALL_VERBS),
                Outsider.VERB, cluster.grant("reader", "--names=shop*", both, WEB, "--can=read"));
        Map<String, String> invalid = Map.of(
                "no token", "",
                "an expired token", cluster.grant("expired", "--names=*", "--all-members", ALL_VERBS, "--ttl=1ms"),
                "a removed token", cluster.grant("removed", "--names=*", "--all-members", ALL_VERBS),
                "a replaced token", cluster.grant("replaced", "--names=*", "--all-members", ALL_VERBS));
        cluster.run("access", "remove", "removed");
        cluster.grant("replaced", "--names=*", "--all-members", ALL_VERBS, "--replace");
        List<Sample> samples = new RemoteSamples(cluster, owner).all;

        assertThat(cluster.call(owner, "GET /unknown", "").json().get("routes"))
                .as("the routes of the node; each needs a sample in RemoteSamples")
                .extracting(JsonNode::asText)
                .containsExactlyInAnyOrderElementsOf(
                        samples.stream().map(sample -> sample.route).distinct().toList());
        List<Sample> guarded = samples.stream().filter(sample -> !sample.isOpen).toList();
        SoftAssertions softly = new SoftAssertions();
        for (Sample sample : guarded) {
            invalid.forEach(
                    (what, token) -> softly.assertThat(call(token, sample).status())
                            .as("%s with %s", sample.request, what)
                            .isEqualTo(401));
            for (Outsider outsider : Outsider.values()) {
                if (!sample.admitted.containsKey(outsider)) {
                    Response response = call(outsiders.get(outsider), sample);
                    softly.assertThat(response.status())
                            .as("%s for another %s: %s", sample.request, outsider, response.body())
                            .isEqualTo(sample.misled.contains(outsider) ? 404 : 403);
                }
            }
        }
        guarded.forEach(sample -> checkAdmitted(softly, sample, owner, outsiders));
        softly.assertAll();
    }

    /** Proves that the sample was refused because of the grant, and not because it is malformed. */
    private static void checkAdmitted(
            SoftAssertions softly, Sample sample, String owner, Map<Outsider, String> others) {
        Response own = call(owner, sample);
        softly.assertThat(own.status())
                .as("%s for its owner: %s", sample.request, own.body())
                .isNotIn(401, 403, 500);
        if (!sample.misled.isEmpty()) {
            softly.assertThat(own.status())
                    .as("%s for its owner: %s", sample.request, own.body())
                    .isNotEqualTo(404);
        }
        sample.admitted.forEach((outsider, hidden) -> {
            Response response = call(others.get(outsider), sample);
            String what = sample.request + " for another " + outsider + ": " + response.body();
            softly.assertThat(response.status()).as(what).isNotIn(401, 403, 500);
            hidden.ifPresent(text -> {
                softly.assertThat(own.body()).as(sample.request).contains(text);
                softly.assertThat(response.body()).as(what).doesNotContain(text);
            });
        });
    }

    private static Response call(String token, Sample sample) {
        return cluster.call(token, sample.request, sample.body);
    }

    @Test
    void aRemovedDeploymentHidesItsActionsFromANarrowerGrantAndAnEmptyExpectationIsRefused() throws IOException {
        String narrow = cluster.grant("narrower", "--names=gone*", "--where=role=other", ALL_VERBS);
        String wide = cluster.grant("wider", "--names=gone*", WEB, ALL_VERBS);
        cluster.deploy("gone", "live", "1");
        String path = "/v1/deployments/gone/";

        assertThat(cluster.call(wide, "POST " + path + "remove?environment=live&expect=", "")
                        .status())
                .isEqualTo(400);
        cluster.run("deployment", "remove", "gone", "--environment", "live");

        assertThat(cluster.call(narrow, "GET " + path + "actions?environment=live", "")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void anEnvironmentCannotBeReachedIndirectly() throws IOException {
        String token = cluster.grant("tester", "--names=wiki*", "--environments=test", WEB, ALL_VERBS);
        cluster.deploy("wiki", "live", "1");
        String generation = RemoteCluster.parse(
                        cluster.run("deployment", "status", "wiki", "--json").out())
                .findValue("generation")
                .get("id")
                .asText();

        for (String request : List.of(
                "GET /v1/deployments/wiki",
                "GET /v1/deployments/wiki?generation=" + generation,
                "GET /v1/deployments/wiki?environment=%20LIVE",
                "GET /v1/deployments/wiki/history",
                "GET /v1/deployments/wiki%2Flive",
                "POST /v1/deployments/wiki/remove",
                "POST /v1/deployments/wiki%2Flive/remove")) {
            assertThat(cluster.call(token, request, "").status()).as(request).isEqualTo(403);
        }
        assertThat(cluster.call(token, "POST /v1/deployments/wiki/promote?environment=test", "{\"from\":\"live\"}")
                        .body())
                .contains("does not include the environment 'live'");
        assertThat(cluster.call(token, "GET /v1/deployments/wiki-2?environment=test", "")
                        .body())
                .doesNotContain("live", "shop");
    }

    @Test
    void noRouteTakesAPathOrAUrl() throws IOException {
        String token = cluster.grant("everything", "--names=*", "--all-members", ALL_VERBS);
        String file = "{\"name\":\"local\",\"file\":\"" + Files.writeString(root.resolve("local"), "local") + "\"}";

        for (String path : List.of("/v1/deploy", "/v1/send")) {
            Response response = cluster.call(token, "POST " + path, file);
            assertThat(response.status()).as(path).isEqualTo(400);
            assertThat(response.body()).as(path).contains("unknown field");
        }
        for (String path : List.of("/v1/fetch", "/v1/preload", "/v1/reload", "/v1/leave")) {
            assertThat(cluster.call(token, "POST " + path, file).status())
                    .as(path)
                    .isEqualTo(404);
        }
        assertThat(cluster.call(token, "PUT /v1/send?name=local", file).status())
                .isEqualTo(405);
    }

    @Test
    void anArchiveWithAForeignRepositoryRecordsNothing() throws IOException {
        String token = cluster.grant("pusher", "--names=team/*", WEB, "--can=push");

        assertThat(cluster.upload(token, "/v1/images/push")
                        .finish(image("team/app:1", "foreign:1"))
                        .path("error")
                        .asText())
                .contains("does not include the name 'foreign'");
        assertThat(cluster.run("image", "list").out()).doesNotContain("team/app", "foreign");
        assertThat(cluster.upload(token, "/v1/images/push")
                        .finish(image("team/app:1"))
                        .at("/pushed/images/0/selector")
                        .asText())
                .isEqualTo("role=web");
        await().untilAsserted(() -> assertThat(log("pusher"))
                .extracting(entry ->
                        entry.get("action").asText() + " " + entry.get("result").asText())
                .containsExactly("create grant ok", "push refused", "push ok"));
    }

    @Test
    void aPushOverAWebSocketInheritsItsSelector() throws IOException {
        String token = cluster.grant("heir", "--names=heir", "--all-members", "--can=push");
        cluster.upload(token, "/v1/images/push?where=role%3Dweb").finish(image("heir:1"));

        assertThat(cluster.upload(token, "/v1/images/push")
                        .finish(image("heir:2"))
                        .at("/pushed/images/0/selector")
                        .asText())
                .isEqualTo("role=web");
    }

    @Test
    void aSendReachesOnlyTheNamesAndMembersOfItsGrant() {
        String token = cluster.grant("sender", "--names=notes*", WEB, "--can=send");

        cluster.upload(token, "/v1/send?name=notes.txt").finish(CONTENT);

        await().untilAsserted(() -> assertThat(cluster.received("notes.txt")).hasBinaryContent(CONTENT));
        for (String query : List.of("name=notes.versions", "name=notes.shared", "name=notes&to=server-1,issuer")) {
            assertThat(cluster.call(token, "GET /v1/send?" + query, "").status())
                    .as(query)
                    .isEqualTo(403);
        }
    }

    private static Run remote(String token, String... arguments) {
        RecordedConsole job = RecordedConsole.with(Map.of(AccessToken.VARIABLE, token));
        return new Run(Main.run(job.console(), arguments), job.out(), job.err());
    }

    /** Begins an upload of zeros whose digests are wrong, unless it is empty. */
    private static Response beginSend(String token, String name, int chunks) {
        return cluster.call(
                token,
                "POST /v1/uploads",
                "{\"purpose\":\"send\",\"names\":[\"%s\"],\"bytes\":%d,\"chunks\":\"%s\"}"
                        .formatted(
                                name, chunks * 16 * 1024, Base64.getEncoder().encodeToString(new byte[chunks * 40])));
    }

    private static Response sendEmpty(String token, String name, String options, String key) {
        String id = beginSend(token, name, 0).json().get("id").asText();
        return cluster.call(
                token,
                "POST /v1/send",
                "{\"allow\":[\"empty\"],\"upload\":\"" + id + "\"" + options + "}",
                "Idempotency-Key",
                key);
    }

    @Test
    void aRequestKeyDoesNotConfirmAnotherRequest() throws IOException {
        String token = cluster.grant("keyed", "--names=keyed*", WEB, ALL_VERBS);
        cluster.deploy("keyed", "default", "1");
        cluster.deploy("keyed", "default", "2");
        String rollback = "POST /v1/deployments/keyed/rollback";

        JsonNode first = sendEmpty(token, "keyed.a", "", "a").json().get("id");
        assertThat(sendEmpty(token, "keyed.a", "", "a").json().get("id")).isEqualTo(first);
        assertThat(sendEmpty(token, "keyed.c", ",\"dryRun\":true", "c").status())
                .isEqualTo(202);
        assertThat(cluster.call(token, rollback, "{}", "Idempotency-Key", "a").status())
                .isEqualTo(202);

        assertThat(List.of(
                        sendEmpty(token, "keyed.b", "", "a"),
                        sendEmpty(token, "keyed.c", "", "c"),
                        cluster.call(token, rollback, "{\"version\":\"0123abcd\"}", "Idempotency-Key", "a")))
                .extracting(Response::status)
                .containsOnly(422);
    }

    @Test
    void aFileThatWasSentToOtherMembersIsNotSearchedForChunks() throws IOException {
        String anywhere = cluster.grant("anywhere", "--names=keys", "--all-members", "--can=send");
        String database = cluster.grant("database", "--names=keys", "--where=role=db", "--can=send");
        String file =
                Files.writeString(root.resolve("keys"), "k".repeat(1_100_000)).toString();
        cluster.run("send", file, "--where", "role=web");

        await().untilAsserted(() ->
                assertThat(remote(anywhere, "send", file, "--dry-run").err()).contains("of which the node had"));
        assertThat(remote(database, "send", file, "--dry-run").err())
                .contains("uploaded")
                .doesNotContain("of which the node had");
    }

    @Test
    void aRollbackDoesNotFetchAVersionFromOtherMembers() throws IOException {
        String token = cluster.grant("undo", "--names=vault", "--where=role=deployer", "--can=rollback");
        Path directory = Files.createDirectories(root.resolve("vault"));
        Files.write(directory.resolve("key"), CONTENT);
        cluster.run("send", directory.toString(), "--where", "role=web");
        String version = RemoteCluster.parse(
                        cluster.run("release", "list", "vault", "--json").out())
                .findValue("version")
                .asText();

        Response response =
                cluster.call(token, "POST /v1/releases/vault/rollback", "{\"version\":\"" + version + "\"}");

        assertThat(response.body()).contains("no member of the grant has");
    }

    @Test
    void aPromotionFromOtherMembersNeedsAGrantThatNamesItsEnvironments() throws IOException {
        String[] terms = {"--names=books", "--where=role=db", "--can=deploy", "--environments=live,copy"};
        String named = cluster.grant("promoter", terms);
        String unnamed = cluster.grant("stranger", terms[0], terms[1], terms[2]);
        cluster.deploy("books", "live", "1");
        String request = "POST /v1/deployments/books/promote?environment=copy";

        assertThat(cluster.call(unnamed, request, "{\"from\":\"live\"}").status())
                .isEqualTo(403);
        assertThat(cluster.call(named, request, "{\"from\":\"live\"}").body()).contains("role=db");
    }

    /** Pushes an image with one blob by digest, and returns the response to its manifest. */
    private static Response pushByDigest(String token, String repository, String blob) {
        String digest = Sha256.PREFIX + Sha256.hex(blob);
        String manifest = ("{'schemaVersion':2,'mediaType':'application/vnd.oci.image.manifest.v1+json','layers':[],"
                        + "'config':{'mediaType':'application/example','digest':'%s','size':%d}}")
                .formatted(digest, blob.length())
                .replace('\'', '"');
        cluster.call(token, "POST /v2/" + repository + "/blobs/uploads/?digest=" + digest, blob);
        return cluster.call(token, "PUT /v2/" + repository + "/manifests/sha256:" + Sha256.hex(manifest), manifest);
    }

    @Test
    void aHiddenTagDoesNotRemoveTheImageOfOtherMembers() {
        String owner = cluster.grant("untagged", "--names=untagged", WEB, "--can=push");
        String other = cluster.grant("cleaner", "--names=untagged", "--where=role=db", "--can=remove");
        String digest = pushByDigest(owner, "untagged", "{}")
                .whole()
                .headers()
                .firstValue("Docker-Content-Digest")
                .orElseThrow();

        cluster.call(
                other,
                "POST /v1/images/remove",
                "{\"image\":\"untagged:" + digest.replace("sha256:", "_digest-") + "\"}");

        assertThat(cluster.call(owner, "GET /v1/images", "").body()).contains(digest);
    }

    @Test
    void aFullDiskDoesNotNameItsContent() throws IOException {
        String token = cluster.grant("large", "--names=large*", WEB, ALL_VERBS);
        cluster.deploy("resident", "default", "1");
        String file =
                Files.writeString(root.resolve("large"), "x".repeat(1_900_000)).toString();
        List<Response> uploads = Stream.of("a", "b", "c", "d", "e", "f", "g")
                .map(name -> beginSend(token, "large." + name, 128))
                .toList();
        uploads.forEach(upload -> cluster.call(
                token, "DELETE /v1/uploads/" + upload.json().path("id").asText(), ""));

        Run sent = remote(token, "send", file);

        assertThat(List.of(uploads.get(6).body(), sent.out() + sent.err()))
                .allSatisfy(text -> assertThat(text).contains("disk full").doesNotContain("Banyan uses"));
    }

    @Test
    void theUploadLimitAppliesToWebSockets() throws IOException {
        String token = cluster.grant("endless", "--names=endless", WEB, ALL_VERBS);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(image("endless:1"));
            out.write(new byte[3 << 20]);
        }

        for (String path : List.of("/v1/send?name=endless", "/v1/images/push")) {
            RemoteCluster.Upload upload = cluster.upload(token, path);
            upload.socket()
                    .sendBinary(ByteBuffer.wrap(Arrays.copyOf(image("endless:1"), 1 << 20)), true)
                    .join();
            upload.socket().sendBinary(ByteBuffer.allocate(1 << 20), true).join();
            upload.socket().sendBinary(ByteBuffer.allocate(1), true).join();
            await().until(upload.result()::isDone);
            assertThat(upload.result().join()).contains("banyan.remote.upload-limit");
        }
        assertThat(cluster.upload(token, "/v1/images/push")
                        .finish(packed.toByteArray())
                        .toString())
                .contains("unpacks to more");
    }

    @Test
    void oneGrantCannotOccupyAllOperations() {
        String greedy = cluster.grant("greedy", "--names=held*", WEB, "--can=send,push");
        String modest = cluster.grant("modest", "--names=held*", WEB, "--can=send");
        List<RemoteCluster.Upload> open = Stream.generate(() -> cluster.upload(greedy, "/v1/images/push"))
                .limit(16)
                .toList();

        await().untilAsserted(() ->
                assertThat(sendEmpty(greedy, "held.a", "", "").status()).isEqualTo(429));
        assertThat(sendEmpty(modest, "held.b", "", "").status()).isEqualTo(202);

        open.forEach(upload -> upload.socket().abort());
        await().untilAsserted(() ->
                assertThat(sendEmpty(greedy, "held.a", "", "").status()).isEqualTo(202));
    }

    @Test
    void aHostedIssuerNeedsAClaimThatOtherCustomersCannotHave() {
        List<String> terms = List.of("access", "create", "hosted", "--replace", "--names=a", "--can=read", WEB);
        Function<String, Run> create = options -> cluster.attempt(
                Stream.concat(terms.stream(), Stream.of(options.split(" "))).toArray(String[]::new));

        Stream.of(
                        "--issuer=github --claim=ref=refs/heads/main",
                        "--issuer=github --claim=repository=*/shop",
                        "--issuer=github --claim=repository=acme/shop --claim=repository=acme*",
                        "--issuer=github --claim=sub=repo:*:ref:refs/heads/main",
                        "--issuer=github --claim=sub=environment:live",
                        "--issuer=gitlab --claim=environment=live")
                .forEach(options -> create.apply(options).fails("identifies your project"));
        Stream.of(
                        "--issuer=github --claim=repository=acme/* --claim=ref=*",
                        "--issuer=github --claim=sub=repo:acme/shop:*",
                        "--issuer=gitlab --claim=project_id=42")
                .forEach(options -> create.apply(options).succeeds());
    }

    @Test
    void removingAGrantEndsItsOpenUpload() {
        String token = cluster.grant("leaked", "--names=slow", WEB, "--can=send");
        RemoteCluster.Upload upload = cluster.upload(token, "/v1/send?name=slow");
        upload.socket().sendBinary(ByteBuffer.wrap(CONTENT), true).join();

        cluster.run("access", "remove", "leaked");

        await().until(upload.result()::isCompletedExceptionally);
        await().untilAsserted(() -> assertThat(log("leaked"))
                .extracting(entry ->
                        entry.get("action").asText() + " " + entry.get("result").asText())
                .containsExactlyInAnyOrder("create grant ok", "remove grant ok", "send refused"));
        assertThat(cluster.received("slow")).doesNotExist();
    }

    @Test
    void repeatingCreateChangesNothing() throws IOException {
        String token = cluster.grant("once", "--names=a", WEB, "--can=read");

        cluster.attempt("access", "create", "once", "--names=*", "--all-members", ALL_VERBS)
                .fails("already exists");

        assertThat(cluster.call(token, "GET /v1/access", "").json().get("names"))
                .hasToString("[\"a\"]");
        assertThat(Files.readString(cluster.directory().path().resolve("grants/once.json")))
                .doesNotContain(AccessToken.parse(token).secret().orElseThrow());
    }

    @Test
    void createRefusesTermsThatAreWiderThanIntended() {
        cluster.attempt("access", "create", "x", "--names=a", "--can=read").fails("--all-members");
        cluster.attempt("access", "create", "x", "--names=a", "--can=all", WEB).fails("unknown verb 'all'");
        cluster.attempt("access", "create", "../x", "--names=a", "--can=read", WEB)
                .fails("the name of a grant");
        cluster.attempt("access", "create", "x", "--names=a", "--can=read", WEB, "--issuer=github", "--claim=sub=*")
                .fails("needs a claim");
        cluster.attempt("access", "create", "x", "--names=a", "--can=read", WEB, "--claim=sub=a")
                .fails("need --issuer");
    }

    @Test
    void theHistoryAndTheLogNameTheSubjectAndJobOfAnIdToken() throws Exception {
        cluster.deploy("api", "default", "1");
        try (TestIssuer issuer = new TestIssuer()) {
            String token = cluster.grant(
                    "actions",
                    "--names=api",
                    WEB,
                    "--can=remove",
                    "--issuer",
                    issuer.url(),
                    "--claim=repository=acme/*");
            String login = "{\"grant\":\"actions\",\"jwt\":\"%s\"}";
            String valid = TestIssuer.sign(issuer.claims(Instant.now()), TestIssuer.FIRST);
            String foreign = TestIssuer.sign(issuer.claims(Instant.now()).audience("other"), TestIssuer.FIRST);

            assertThat(cluster.call(token, "GET /v1/access", "").status()).isEqualTo(401);
            assertThat(cluster.call("", "POST /v1/sessions", login.formatted(foreign))
                            .status())
                    .isEqualTo(401);
            String session = cluster.call("", "POST /v1/sessions", login.formatted(valid))
                    .json()
                    .get("token")
                    .asText();
            cluster.call(session, "POST /v1/deployments/api/remove", "", "Banyan-Job", "forged");
            JsonNode generation = cluster.call(session, "GET /v1/deployments/api/history", "")
                    .json()
                    .at("/generations/0");

            String subject = "actions:repo:acme/shop:ref:refs/heads/main (alice)";
            String job = "https://127.0.0.1/acme/shop/actions/runs/42";
            assertThat(generation.get("subject").asText()).isEqualTo(subject);
            assertThat(generation.get("job").asText()).isEqualTo(job);
            await().untilAsserted(() -> assertThat(
                            cluster.run("access", "log", "--grant=actions").out())
                    .contains("ok login by " + subject, "ok remove api by " + subject, job)
                    .doesNotContain(valid, foreign, session));
        }
    }

    @Test
    void aConsoleSessionNeedsItsCookieKeyAndOriginAndEndsWithItsGrant() {
        String token = cluster.grant("person", "--names=site", WEB, "--can=deploy");
        String path = cluster.call(token, "POST /v1/console", "{\"readOnly\":true}")
                .json()
                .get("path")
                .asText();
        String code = "{\"code\":\"" + path.substring(path.indexOf('#') + 1) + "\"}";
        Response login = cluster.call("", "POST /console/session", code);
        String cookie = login.whole().headers().firstValue("Set-Cookie").orElseThrow();
        String[] proof = {
            "Cookie",
            cookie.split(";", 2)[0],
            "Banyan-Console",
            login.json().get("key").asText()
        };
        List<String> crossSite = new ArrayList<>(List.of(proof));
        crossSite.addAll(List.of("Origin", "https://other.example"));

        assertThat(cookie).startsWith("__Host-").contains("Secure", "HttpOnly", "SameSite=Strict");
        assertThat(cluster.call("", "POST /console/session", code).status()).isEqualTo(401);
        assertThat(cluster.call("", "GET /v1/members", "", proof).body()).contains("server-1");
        assertThat(cluster.call("", "GET /v1/members", "", proof[0], proof[1]).status())
                .isEqualTo(401);
        assertThat(cluster.call("", "GET /v1/members", "", proof[2], proof[3]).status())
                .isEqualTo(401);
        assertThat(cluster.call("", "GET /v1/members", "", crossSite.toArray(String[]::new))
                        .status())
                .isEqualTo(401);
        assertThat(cluster.call("", "POST /v1/deployments/site/pause", "", proof)
                        .status())
                .isEqualTo(403);
        assertThat(cluster.call("", "POST /v1/console", "{}", proof).status()).isEqualTo(403);
        cluster.run("access", "remove", "person");
        assertThat(cluster.call("", "GET /v1/members", "", proof).status()).isEqualTo(401);
    }

    @Test
    void aPasswordWorksOnlyForTheRegistry() {
        String token = cluster.grant("docker", "--names=a", WEB, "--can=push");
        String basic = "Basic " + Base64.getEncoder().encodeToString(("any:" + token).getBytes(StandardCharsets.UTF_8));

        assertThat(cluster.call("", "GET /v2/", "").whole().headers().firstValue("WWW-Authenticate"))
                .isEqualTo(Optional.of("Basic realm=\"banyan\""));
        assertThat(cluster.call("", "GET /v2/", "", "Authorization", basic).status())
                .isNotEqualTo(401);
        assertThat(cluster.call("", "GET /v1/access", "", "Authorization", basic)
                        .status())
                .isEqualTo(401);
    }

    @Test
    void theCommandLineExchangesAnIdTokenForASession() throws Exception {
        try (TestIssuer issuer = new TestIssuer()) {
            String token = cluster.grant(
                    "gitlab", "--names=cli", WEB, "--can=read", "--issuer", issuer.url(), "--claim=repository=acme/*");
            String valid = TestIssuer.sign(issuer.claims(Instant.now()), TestIssuer.FIRST);
            String foreign = TestIssuer.sign(issuer.claims(Instant.now()).audience("other"), TestIssuer.FIRST);
            RecordedConsole job = RecordedConsole.with(Map.of(AccessToken.VARIABLE, token, "BANYAN_ID_TOKEN", valid));
            RecordedConsole other =
                    RecordedConsole.with(Map.of(AccessToken.VARIABLE, token, "BANYAN_ID_TOKEN", foreign));

            assertThat(Main.run(job.console(), "login", "--print"))
                    .as(job.err())
                    .isZero();
            assertThat(Main.run(other.console(), "member", "list")).isOne();

            assertThat(cluster.call(job.out().strip(), "GET /v1/access", "").status())
                    .isEqualTo(200);
            assertThat(other.err()).contains("rejected the token").doesNotContain(foreign);
        }
    }
}
