package dev.banyan.server.cli.deploy;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands on one running cluster. Each test has a deployment of its own. */
@Tag("long")
class DeployCommandTest {
    private static final List<String> WEB = List.of("web-1", "web-2", "web-3", "web-4");

    @TempDir
    static Path root;

    private static DeployCluster cluster;
    private static GroupMember first;

    @BeforeAll
    static void start() throws IOException {
        cluster = new DeployCluster(root);
        cluster.addDeployer();
        first = (GroupMember) cluster.add(WEB.get(0));
        for (String member : WEB.subList(1, WEB.size())) {
            cluster.add(member);
        }
        cluster.add("locked", "banyan.labels.role=db", "banyan.deploy.from=[]");
        cluster.awaitMembers(DeployCluster.ISSUER, 7);
        cluster.awaitMembers("ci", 7);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void assertRunning(String name, String version) {
        WEB.forEach(member ->
                assertThat(cluster.received(member, name + "/version")).hasContent(version));
    }

    private static void awaitState(String name, String state) {
        await(name + " is " + state)
                .until(() ->
                        cluster.status(name).at("/generation/state").asText().equals(state));
    }

    @Test
    @Tag("smoke")
    void aFailedCanaryIsRolledBackWithItsHookAndNoOtherMemberSwitches() throws IOException {
        assertThat(cluster.deploy(cluster.build("shop", "1"), "--canary", "1", "--batch", "50%")
                        .succeeds()
                        .out())
                .containsSubsequence(
                        "wave 1: activating 1 member",
                        "wave 2: activating 2 members",
                        "wave 3: activating 1 member",
                        "succeeded; 4 current");

        Run bad = cluster.deploy(
                cluster.build("shop", "2", "hook", "echo starting; echo no such table; exit 3"),
                "--canary",
                "1",
                "--batch",
                "2",
                "--json");

        bad.fails(
                "failed on web-1: the hook failed with exit code 3: starting | no such table; rolled back to version");
        assertThat(DeployCluster.json(bad).at("/counts/CURRENT").asInt()).isEqualTo(4);
        assertRunning("shop", "1");
        assertThat(cluster.hookRuns("web-1", "shop")).containsExactly("1", "2", "1");
        assertThat(cluster.hookRuns("web-2", "shop")).containsExactly("1");
        cluster.run("rollback", "shop").fails("has already been rolled back");
        assertThat(cluster.received(DeployCluster.ISSUER, "shop")).doesNotExist();
    }

    @Test
    void deployStatusPointsToTheDeploymentsCommand() {
        cluster.run("deploy", "status").fails("'banyan deployment list' shows the existing deployments");
    }

    @Test
    void aDeploymentReportsWhatItsMembersHaveSaved() throws IOException {
        byte[] library = new byte[2_000_000];
        new Random(3).nextBytes(library);
        Path older = cluster.build("thrifty", "1");
        Files.write(older.resolve("library"), library);
        cluster.deploy(older).succeeds();
        Path newer = cluster.build("thrifty", "2");
        Files.write(newer.resolve("library"), library);

        assertThat(cluster.deploy(newer).succeeds().err()).containsPattern("saved [0-9.]+ MB by (reuse|patches)");
        JsonNode savings = cluster.status("thrifty").path("savings");
        assertThat(savings.path("reuseBytes").asLong()
                        + savings.path("patchBytes").asLong())
                .isGreaterThan(3L * library.length);
    }

    @Test
    void aRollbackSkipsFailedAndRepeatedDeployments() throws IOException {
        cluster.deploy(cluster.build("api", "1")).succeeds();
        Path second = cluster.build("api", "2");
        cluster.deploy(second, "--batch", "1%").succeeds();
        cluster.deploy(cluster.build("api", "bad", "hook", "exit 1"), "--batch", "100%")
                .fails("rolled back");
        cluster.deploy(second, "--batch", "2", "--message", "again\n\nwith <b>ü")
                .succeeds();
        String secondId = cluster.status("api").at("/generation/version").asText();

        cluster.nodes.at("ci", "rollback", "api").succeeds();

        assertRunning("api", "1");
        assertThat(cluster.hookRuns("web-4", "api")).containsExactly("1", "2", "bad", "2", "1");
        cluster.run("rollback", "api").fails("no earlier stable version");
        JsonNode history = DeployCluster.json(cluster.run("deployment", "history", "api", "--json"))
                .path("generations");
        assertThat(history.findValuesAsText("state"))
                .containsExactly("ROLLED_BACK", "SUCCEEDED", "ROLLED_BACK", "SUCCEEDED", "SUCCEEDED");
        assertThat(history.at("/1/message").asText()).isEqualTo("again with <b>ü");
        cluster.run("rollback", "api", "--version-id", history.at("/2/version").asText())
                .fails("no stable version");
        assertThat(cluster.run("rollback", "api", "--version-id", secondId.substring(0, 8), "--wait", "1")
                        .succeeds()
                        .err())
                .contains("--wait 1 waits for all of its members");
        assertRunning("api", "2");
    }

    @Test
    void aHeldRolloutKeepsItsNameUntilItIsPromotedOrSuperseded() throws IOException {
        cluster.deploy(cluster.build("held", "1")).succeeds();
        cluster.deploy(cluster.build("held", "2"), "--canary", "1", "--promote", "manual", "--detach")
                .succeeds();
        awaitState("held", "AWAITING_PROMOTION");
        assertThat(cluster.status("held").at("/counts/STAGED").asInt()).isEqualTo(3);

        cluster.deployAt("ci", cluster.build("held", "3")).fails("is still being rolled out by issuer");
        cluster.deployAt(
                        "ci",
                        cluster.build("held", "3"),
                        "--supersede",
                        "--canary",
                        "1",
                        "--promote",
                        "manual",
                        "--timeout",
                        "1ms")
                .fails("the rollout continues");
        await().until(() -> cluster.hookRuns("web-1", "held").size() == 3);
        awaitState("held", "AWAITING_PROMOTION");
        cluster.run("deployment", "resume", "held").succeeds();

        assertThat(cluster.hookRuns("web-1", "held")).containsExactly("1", "2", "3");
        assertThat(cluster.hookRuns("web-2", "held")).containsExactly("1", "3");
        assertThat(cluster.run("deployment", "history", "held").out())
                .containsPattern("2 +deploy +\\w+ +superseded +issuer");
    }

    @Test
    void aRollbackThatTimesOutContinues() throws IOException {
        Path gate = Files.createFile(root.resolve("slow-gate"));
        cluster.deploy(cluster.build("slow", "1", "hook", "until [ -e " + gate + " ]; do sleep 0.1; done"))
                .succeeds();
        cluster.deploy(cluster.build("slow", "2")).succeeds();
        Files.delete(gate);

        cluster.run("rollback", "slow", "--timeout", "1ms")
                .fails("and the rollback continues; 'banyan deployment status slow");

        Files.createFile(gate);
        awaitState("slow", "ROLLED_BACK");
        assertRunning("slow", "1");
    }

    @Test
    void aFailedHealthCheckPausesAndResumeTriesAgain() throws IOException {
        Path database = root.resolve("database");
        cluster.deploy(cluster.build("paused", "1")).succeeds();
        Path build = cluster.build("paused", "2", "check", "[ -e " + database + " ] || { echo no database; exit 7; }");

        cluster.deploy(build, "--batch", "1", "--on-failure", "pause", "--health-timeout", "1s")
                .fails("web-1: the health check failed with exit code 7: no database");

        assertThat(cluster.received("web-1", "paused/version")).hasContent("2");
        assertThat(cluster.received("web-2", "paused/version")).hasContent("1");
        Files.createFile(database);
        cluster.run("deployment", "resume", "paused").succeeds();
        assertRunning("paused", "2");
    }

    @Test
    void aFailedFirstDeploymentStaysAndDoesNotBlockTheNext() throws IOException {
        cluster.deploy(cluster.build("first", "1", "hook", "exit 1"), "--canary", "1")
                .fails("no earlier deployment");
        assertThat(cluster.received("web-1", "first/version")).hasContent("1");
        assertThat(cluster.received("web-2", "first")).doesNotExist();

        Run tolerant = cluster.deploy(
                        cluster.build("first", "2", "hook", "[ $1 != web-1 ]"), "--canary", "1", "--max-failures", "1")
                .succeeds();

        assertThat(tolerant.out()).contains("wave 2: activating 1 member", "3 current, 1 failed");
    }

    @Test
    void aMemberThatCannotStoreTheVersionStopsTheRolloutBeforeAnyHookRuns() throws IOException {
        Files.createDirectories(cluster.received("web-3", "blocked"));

        cluster.deploy(cluster.build("blocked", "1"), "--canary", "1").fails("is not managed by Banyan");

        WEB.forEach(member -> assertThat(cluster.hookRuns(member, "blocked")).isEmpty());
    }

    @Test
    void aSentDirectoryIsAdoptedAndThenProtectedUntilTheDeploymentIsRemoved() throws IOException {
        Path build = cluster.build("sent", "1");
        cluster.run("send", build.toString(), "--where", "role=web").succeeds();
        Path copy = cluster.received("web-1", "sent").toRealPath();
        assertThat(cluster.deploy(build, "--dry-run").succeeds().out())
                .contains("to 4 members, of which 0 must download it");

        cluster.deploy(build).succeeds();

        assertThat(cluster.received("web-1", "sent").toRealPath()).isEqualTo(copy);
        Path next = cluster.build("sent", "2");
        Run refused = cluster.run("send", next.toString(), "--where", "role=web");
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.out()).contains("sent follows a deployment; use 'banyan deploy'");
        cluster.deploy(next).succeeds();
        assertThat(cluster.run("rollback", "sent", "--to", "web-1").out()).contains("follows a deployment");
        cluster.run("deployment", "remove", "sent").succeeds();
        await().until(() -> cluster.run("send", next.toString(), "--where", "role=web", "--dry-run")
                        .exitCode()
                == 0);
        assertRunning("sent", "2");
        cluster.run("rollback", "sent", "--where", "role=web");
        assertRunning("sent", "1");

        cluster.run("deployment", "remove", "sent", "--delete-files").succeeds();
        await().until(() -> WEB.stream().noneMatch(member -> Files.exists(cluster.received(member, "sent.versions"))));
    }

    @Test
    void sharedPathsOutliveVersionsAndStartWithWhatWasThere() throws IOException {
        cluster.deploy(cluster.build("site", "1", "web/uploads/logo", "logo")).succeeds();
        Files.writeString(cluster.received("web-1", "site/web/uploads/photo"), "photo");
        Path mount = Files.createDirectories(root.resolve("mount"));
        Files.createSymbolicLink(
                Files.createDirectories(cluster.received("web-1", "site.shared"))
                        .resolve("media"),
                mount);
        String shared = "./web/uploads/, var/log,config.yml,.env,media";

        cluster.deploy(
                        cluster.build("site", "2", "web/uploads/logo", "logo", "config.yml", "default"),
                        "--shared",
                        shared)
                .succeeds();
        Files.writeString(cluster.received("web-1", "site/var/log/app.log"), "line");
        Files.writeString(cluster.received("web-1", "site/config.yml"), "edited");
        Files.writeString(cluster.received("web-1", "site/.env"), "secret");
        Files.writeString(cluster.received("web-1", "site/media/film"), "film");
        cluster.run("deployment", "status", "site", "--verify").succeeds();
        cluster.deploy(cluster.build("site", "3", "config.yml", "default"), "--shared", shared)
                .succeeds();

        Map.of(
                        "web/uploads/photo",
                        "photo",
                        "web/uploads/logo",
                        "logo",
                        "var/log/app.log",
                        "line",
                        "config.yml",
                        "edited",
                        ".env",
                        "secret")
                .forEach((path, text) ->
                        assertThat(cluster.received("web-1", "site/" + path)).hasContent(text));
        assertThat(mount.resolve("film")).exists();
        cluster.run("deployment", "remove", "site", "--delete-files").succeeds();
        await().until(() -> !Files.exists(cluster.received("web-1", "site.versions")));
        await().until(() -> !Files.exists(cluster.received(DeployCluster.ISSUER, "site.versions")));
        assertThat(cluster.received("web-1", "site.shared/web/uploads/photo")).exists();
        assertThat(mount.resolve("film")).exists();
    }

    @Test
    void dataThatIsWrittenWhileAPathIsNotSharedIsCarriedOver() throws IOException {
        Path original = cluster.build("blog", "1", "web/index", "index", "web/data/sample", "sample");
        cluster.deploy(original).succeeds();
        Path database = Files.writeString(cluster.received("web-1", "blog/web/data/db"), "monday");
        Files.setLastModifiedTime(database, FileTime.from(Instant.now().minusSeconds(60)));
        cluster.deploy(cluster.build("blog", "2"), "--shared", "web/data").succeeds();
        cluster.deploy(original, "--unshare", "web/data").succeeds();
        Files.writeString(database, "tuesday");
        Files.writeString(database.resolveSibling("upload"), "upload");
        Files.delete(cluster.received("web-1", "blog.shared/web/data/sample"));

        cluster.deploy(cluster.build("blog", "3", "web/index", "index"), "--shared", "web/data")
                .succeeds();

        assertThat(database).hasContent("tuesday");
        assertThat(database.resolveSibling("upload")).hasContent("upload");
        assertThat(database.resolveSibling("sample")).doesNotExist();
        assertThat(cluster.received("web-1", "blog.shared/.replaced/web/data/db")
                        .toFile()
                        .listFiles())
                .singleElement()
                .satisfies(saved -> assertThat(saved).hasContent("monday"));

        cluster.deploy(cluster.build("blog", "4"), "--shared", "web").succeeds();

        assertThat(cluster.received("web-1", "blog/web/index")).hasContent("index");
        assertThat(database).hasContent("tuesday");
    }

    @Test
    void aSentDirectoryIsNotUsedAsSharedStorage() throws IOException {
        cluster.run(
                        "send",
                        cluster.build("planted.shared", "1", ".env", "foreign").toString(),
                        "--include",
                        ".env",
                        "--to",
                        "web-2")
                .succeeds();

        cluster.deploy(cluster.build("planted", "1", ".env", "signed"), "--shared", ".env", "--include", ".env")
                .fails("it is a directory that was sent");

        assertThat(cluster.received("web-2", "planted")).doesNotExist();
    }

    @Test
    void aSendThatStartedBeforeTheFirstDeploymentDoesNotReplaceIt() throws IOException {
        Path slow = cluster.build("raced", "sent");
        byte[] data = new byte[3_000_000];
        new Random(2).nextBytes(data);
        Files.write(slow.resolve("data"), data);
        CompletableFuture<Run> send = CompletableFuture.supplyAsync(
                () -> cluster.nodes.at("ci", "send", slow.toString(), "--to", "web-1", "--limit", "4mbit"));
        await().until(() -> first.transfers().stream()
                .anyMatch(transfer -> transfer.fileName().equals("raced")));

        cluster.deploy(cluster.build("raced", "deployed")).succeeds();

        assertThat(send).succeedsWithin(SOON);
        assertRunning("raced", "deployed");
    }

    @Test
    void driftIsReportedAndRepairedOnlyOnRequest() throws IOException {
        cluster.deploy(cluster.build("drift", "1", "app.conf", "right"), "--batch", "2")
                .succeeds();
        Path file = cluster.received("web-2", "drift/app.conf");
        FileTime modified = Files.getLastModifiedTime(file);
        Files.setLastModifiedTime(Files.writeString(file, "wrong"), modified);
        Files.delete(cluster.received("web-3", "drift"));

        cluster.run("deployment", "status", "drift", "--verify").fails("drift is not intact on web-2, web-3");
        assertThat(file).hasContent("wrong");
        assertThat(first.deploymentService().summary())
                .filteredOn(one -> one.name().equals("drift"))
                .singleElement()
                .matches(one -> !one.behind());
        cluster.run("deployment", "status", "drift", "--repair").succeeds();

        assertThat(file).hasContent("right");
        assertRunning("drift", "1");
        assertThat(cluster.hookRuns("web-1", "drift")).containsExactly("1");
        assertThat(cluster.hookRuns("web-2", "drift")).containsExactly("1", "1");
    }

    @Test
    void aWarningAboutThePreviousVersionDoesNotFailAVerification() throws IOException {
        cluster.deploy(cluster.build("warned", "1")).succeeds();
        Files.writeString(cluster.received("web-2", "warned/upload.txt"), "written by the application");
        assertThat(cluster.deploy(cluster.build("warned", "2")).succeeds().err())
                .contains("upload.txt");

        assertThat(cluster.run("deployment", "status", "warned", "--verify")
                        .succeeds()
                        .out())
                .contains("web-2: files written outside the shared paths");
    }

    @Test
    void failedDeploymentsDoNotPruneTheStableVersion() throws IOException {
        cluster.deploy(cluster.build("pruned", "1"), "--keep-versions", "0").succeeds();
        Path stable = cluster.received("web-1", "pruned").toRealPath();
        for (String version : List.of("2", "3")) {
            cluster.deploy(
                            cluster.build("pruned", version, "hook", "exit 1"),
                            "--keep-versions",
                            "0",
                            "--on-failure",
                            "pause",
                            "--supersede")
                    .fails("the hook failed");
        }

        cluster.run("rollback", "pruned").succeeds();

        assertRunning("pruned", "1");
        assertThat(cluster.received("web-1", "pruned").toRealPath()).isEqualTo(stable);
    }

    @Test
    void aFailedDeploymentDoesNotChangeTheTargets() throws IOException {
        first.relabel(new TreeMap<>(Map.of("role", "web", "zone", "a")));
        cluster.deploy(cluster.build("zoned", "1"), "--where", "role=web,zone!=a")
                .succeeds();

        cluster.deploy(cluster.build("zoned", "wide", "hook", "exit 1"), "--canary", "1")
                .fails("but incomplete on web-1");

        assertThat(cluster.hookRuns("web-1", "zoned"))
                .as("the canary, which only the wider selector matches")
                .containsExactly("wide");
        Run narrow = cluster.deploy(cluster.build("zoned", "narrow", "hook", "exit 1"), "--where", "zone=a");
        narrow.fails("no longer selected, and keeping the version that is running there: web-2, web-3, web-4");
        assertThat(cluster.status("zoned").at("/generation/selector").asText()).isEqualTo("role=web,zone!=a");
        WEB.subList(1, 4)
                .forEach(member ->
                        assertThat(cluster.received(member, "zoned/version")).hasContent("1"));
        assertThat(cluster.hookRuns("web-1", "zoned")).doesNotContain("1");

        cluster.deploy(cluster.build("small", "1"), "--where", "zone=a").succeeds();
        cluster.deploy(cluster.build("small", "2", "hook", "exit 1"), "--canary", "1")
                .fails("rolled back");
        assertThat(cluster.received("web-2", "small")).doesNotExist();
        assertThat(cluster.status("small").at("/counts/CURRENT").asInt()).isOne();
    }

    @Test
    void aRollbackReplacesAModifiedCopy() throws IOException {
        cluster.deploy(cluster.build("edited", "1")).succeeds();
        Path old = cluster.received("web-1", "edited/version").toRealPath();
        cluster.deploy(cluster.build("edited", "2")).succeeds();
        Files.writeString(old, "edited\n");

        cluster.run("rollback", "edited").succeeds();

        assertThat(cluster.hookRuns("web-1", "edited")).containsExactly("1", "2", "1");
    }

    @Test
    void aPathThatCannotBeSharedStopsTheRolloutBeforeAnySwitch() throws IOException {
        Path build = cluster.build("linked", "1");
        cluster.deploy(build).succeeds();
        Files.createSymbolicLink(
                cluster.received("web-1", "linked/data"), Files.createDirectories(root.resolve("disk")));

        cluster.deploy(build, "--shared", "version/x").fails("version is a link or a file in this version");
        cluster.deploy(cluster.build("linked", "2"), "--shared", "data").fails("the running version links it to");

        WEB.forEach(member -> assertThat(cluster.hookRuns(member, "linked")).containsExactly("1"));
    }

    @Test
    void afterAFailedFirstDeploymentASentVersionRunsAndCanBeRolledBackWhereItWasSent() throws IOException {
        cluster.run("send", cluster.build("mixed", "1").toString(), "--where", "role=web")
                .succeeds();
        cluster.deploy(cluster.build("mixed", "bad", "hook", "exit 1")).fails("no earlier deployment");
        await().until(() -> cluster.status("mixed").at("/counts/UNCHANGED").asInt() == 4);
        cluster.deploy(cluster.build("mixed", "2")).succeeds();
        cluster.run("deployment", "remove", "mixed").succeeds();
        await().until(() -> !Files.exists(cluster.received(DeployCluster.ISSUER, "mixed.versions")));
        Path next = cluster.build("mixed", "3");
        await().until(() ->
                cluster.run("send", next.toString(), "--where", "role=web").exitCode() == 0);

        cluster.run("rollback", "mixed").succeeds();

        assertRunning("mixed", "2");
        assertThat(cluster.received("locked", "mixed")).doesNotExist();
        assertThat(cluster.received(DeployCluster.ISSUER, "mixed")).doesNotExist();
    }

    @Test
    void aSingleFileIsDeployedAsAFile() throws IOException {
        Path jar = Files.writeString(root.resolve("app 1.0.jar"), "one");
        cluster.deploy(jar, "--name", "my app.jar").succeeds();
        cluster.deploy(Files.writeString(jar, "two"), "--name", "my app.jar").succeeds();
        assertThat(cluster.received("web-1", "my app.jar")).isRegularFile().hasContent("two");

        cluster.run("rollback", "my app.jar").succeeds();

        assertThat(cluster.received("web-1", "my app.jar")).hasContent("one");
    }

    @Test
    void aMemberWhoseLabelsChangeDownloadsADelta() throws IOException {
        byte[] data = new byte[2_000_000];
        new Random(1).nextBytes(data);
        Map<String, String> labels = Map.of("role", "web", "tier", "gold");
        first.relabel(new TreeMap<>(labels));
        Path one = cluster.build("tier", "1");
        Files.write(one.resolve("data"), data);
        cluster.deploy(one, "--where", "role=web").succeeds();
        first.relabel(new TreeMap<>(Map.of("role", "web", "tier", "none")));
        Path two = cluster.build("tier", "2");
        Files.write(two.resolve("data"), data);
        cluster.deploy(two, "--where", "role=web,tier!=none").succeeds();
        assertThat(cluster.hookRuns("web-1", "tier")).containsExactly("1");

        first.relabel(new TreeMap<>(labels));

        await().until(() -> cluster.hookRuns("web-1", "tier").equals(List.of("1", "2")));
        assertThat(first.transfers())
                .filteredOn(transfer -> transfer.fileName().startsWith("tier@"))
                .last()
                .matches(transfer -> transfer.bytesReceived() < data.length / 10);
    }

    @Test
    void mistakesAreRefusedBeforeAnythingChanges() throws IOException {
        Path build = cluster.build("never", "1");
        cluster.deploy(build, "--where", "role=db")
                .fails("locked refused the command for never: banyan.deploy.from does not name issuer");
        cluster.deploy(build, "--where", "role=wbe").fails("no member matches role=wbe");
        cluster.deploy(build, "--exclude", "*").fails("it is empty");
        cluster.deploy(build.resolve("missing")).fails("does not exist");
        cluster.deploy(build, "--name", "../x").fails("plain name");
        cluster.deploy(build, "--batch", "0").fails("must be 1 to 1024, was 0");
        cluster.deploy(build, "--shared", "../etc").fails("must be relative and inside");
        cluster.deploy(build, "--shared", "storage,storage/app").fails("storage contains storage/app");
        cluster.deploy(build, "--promote", "manual").fails("add --canary");
        cluster.run("deployment", "status", "never").fails("there is no deployment named never");
        assertThatThrownBy(() -> first.deployments()
                        .deploy(build, "never", DeployOptions.defaults())
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OverlayException.class)
                .hasMessageContaining("banyan.deploy.from does not name web-1");
    }
}
