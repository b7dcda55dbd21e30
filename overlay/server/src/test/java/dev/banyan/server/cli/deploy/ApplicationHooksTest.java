package dev.banyan.server.cli.deploy;

import static dev.banyan.server.cli.deploy.DeployCluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All tests deploy different applications to the same members, whose configuration never changes. */
@Tag("long")
class ApplicationHooksTest {
    private static final int MIRROR = FreePorts.next();
    private static final String OPT_IN = "banyan.deploy.application-hooks=[\"app-*\"]";

    @TempDir
    static Path root;

    private static DeployCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new DeployCluster(root);
        cluster.nodes.join(cluster.nodes.token(), "web").succeeds();
        cluster.nodes.start("web", "banyan.labels.role=web", "banyan.mirror.port=" + MIRROR, OPT_IN);
        cluster.add("legacy", "banyan.labels.role=legacy");
        cluster.awaitMembers(DeployCluster.ISSUER, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** A script of two lines that appends a line to the application's log. */
    private static String log(String line) {
        return "\"\"\"set -u\r\n\techo " + line + " >>" + root + "/$BANYAN_NAME.log \"\"\"";
    }

    private static List<String> logged(String name) throws IOException {
        Path log = root.resolve(name + ".log");
        return Files.exists(log) ? Files.readAllLines(log) : List.of();
    }

    private static Run deploy(Path build, String name, String project, String... options) throws IOException {
        Path file =
                Files.writeString(Files.createTempFile(root, "project", ".conf"), "name = " + name + "\n" + project);
        return cluster.deploy(
                build,
                Stream.concat(Stream.of("--name", name, "--project", file.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String version(String name) {
        return cluster.status(name).at("/generation/version").asText();
    }

    private static Run push(String name, String content, String... options) throws IOException {
        Path file = Files.write(
                Files.createTempFile(root, "image", ".tar"),
                TestArchive.oci(List.of(name), TestArchive.json(content)).tar());
        return cluster.run(Stream.concat(
                        Stream.of("image", "push", file.toString(), "--json", "--where", "role=web"),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static String digest(Run push) {
        return json(push.succeeds()).at("/images/0/digest").asText();
    }

    @Test
    void aVersionRunsItsOwnHooksInItsDirectoryAndARollbackRunsTheEarlierOnes() throws IOException {
        Path build = cluster.build("app-a", "1");
        deploy(build, "app-a", "hooks.activate = " + log("old $(cat version) $BANYAN_ROLLBACK"))
                .succeeds();
        String first = version("app-a");

        deploy(
                        build,
                        "app-a",
                        "hooks { before-rollout = %s, before-switch = %s, activate = %s, health-check = [test, -e, version], after-healthy = %s }"
                                .formatted(log("migrate"), log("drain"), log("new"), log("return")))
                .succeeds();
        assertThat(version("app-a")).isNotEqualTo(first);
        cluster.run("rollback", "app-a").succeeds();

        assertThat(version("app-a")).isEqualTo(first);
        assertThat(logged("app-a")).containsExactly("old 1 false", "migrate", "drain", "new", "return", "old 1 true");
    }

    @Test
    void aMemberThatAFailedVersionHasDrainedReturnsToService() throws IOException {
        Path build = cluster.build("app-drain", "1");
        deploy(build, "app-drain", "hooks.activate = " + log("old")).succeeds();

        Run failed = deploy(
                build,
                "app-drain",
                "hooks { before-switch = %s, activate = \"exit 1\", after-healthy = %s }"
                        .formatted(log("drain"), log("return")));

        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(logged("app-drain")).containsExactly("old", "drain", "old", "return");
    }

    @Test
    void aRollbackThatWouldRestartNothingMustNameItsVersion() throws IOException {
        deploy(cluster.build("app-plain", "1"), "app-plain", "").succeeds();
        String first = version("app-plain");
        deploy(cluster.build("app-plain", "2"), "app-plain", "hooks.activate = true")
                .succeeds();

        cluster.run("rollback", "app-plain").fails("has no activate hook");
        cluster.run("rollback", "app-plain", "--version-id", first).succeeds();

        assertThat(cluster.received("web", "app-plain/version")).hasContent("1");
    }

    @Test
    void aMemberThatDoesNotApplyOwnersFailsTheDeployment() throws IOException {
        Run run = deploy(cluster.build("app-owner", "1"), "app-owner", "", "--owner");

        assertThat(run.exitCode()).isOne();
        assertThat(cluster.received("web", "app-owner")).doesNotExist();
        assertThat(run.out() + run.err()).contains("banyan.bulk.receive-owners");
    }

    @Test
    void aVersionThatChangesOnlyAHookReplacesAModifiedCopy() throws IOException {
        Path build = cluster.build("app-i", "1");
        deploy(build, "app-i", "hooks.activate = \"echo 9 >version\"").succeeds();

        deploy(build, "app-i", "hooks.activate = " + log("$(cat version)"), "--batch", "1")
                .succeeds();

        assertThat(logged("app-i")).containsExactly("1");
    }

    @Test
    void aSingleFileKeepsItsHooksWithoutTheProjectFileUntilTheyAreRemoved() throws IOException {
        Path jar = Files.writeString(root.resolve("b.jar"), "1");
        deploy(jar, "app-b", "hooks.activate = " + log("$(cat b.jar)")).succeeds();

        Run forgetful =
                cluster.deploy(Files.writeString(jar, "2"), "--name", "app-b").succeeds();
        Run removing = cluster.deploy(Files.writeString(jar, "3"), "--name", "app-b", "--no-hooks")
                .succeeds();

        assertThat(forgetful.err()).contains("keeping the hooks of the running version (activate)");
        assertThat(removing.err()).contains("drops the hooks activate");
        assertThat(logged("app-b")).containsExactly("1", "2");
    }

    @Test
    void theServiceLogAccompaniesAFailedHealthCheckAndIsReadOnce() throws IOException {
        Run run = deploy(
                cluster.build("app-c", "1", "logs", "seq 1000; echo BindException; echo read >>" + root + "/app-c.log"),
                "app-c",
                "hooks { health-check = \"echo refused; exit 7\", failure-output = [sh, logs] }",
                "--health-timeout",
                "0s");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out())
                .contains("exit code 7", "refused", "991", "BindException")
                .doesNotContain("    900\n");
        assertThat(cluster.run("deployment", "status", "app-c").out()).contains("web: 991", "web: BindException");
        assertThat(logged("app-c")).containsExactly("read");
    }

    @Test
    void aMemberThatHasNotOptedInRefusesHooksEvenIfItHasItsOwn() throws IOException {
        Path build = cluster.build("other", "1");
        String hooks = "hooks { activate = " + log("ran") + ", health-check = false }";

        deploy(build, "other", hooks).fails("banyan.deploy.application-hooks does not match its name on web");
        deploy(build, "other", hooks, "--where", "role=legacy").fails("--no-hooks");
        assertThat(cluster.hookRuns("legacy", "other")).isEmpty();

        deploy(build, "other", hooks, "--where", "role=legacy", "--no-hooks").succeeds();
        assertThat(cluster.hookRuns("legacy", "other")).containsExactly("1");
        assertThat(logged("other")).isEmpty();
    }

    @Test
    void aMemberThatJoinsLaterDoesNotSubstituteItsOwnHooks() throws IOException {
        deploy(
                        cluster.build("later", "1"),
                        "later",
                        "hooks.activate = true",
                        "--where",
                        "role=later",
                        "--min-reachable",
                        "0",
                        "--detach")
                .succeeds();

        cluster.add("later", "banyan.labels.role=later");

        await().untilAsserted(() ->
                assertThat(cluster.status("later").toString()).contains("the version has hooks (activate)"));
        assertThat(cluster.received("later", "later")).doesNotExist();
    }

    @Test
    void aMemberThatNoLongerOptsInCanStillReturnToAVersionWithHooks() throws IOException {
        cluster.add("former", "banyan.labels.role=former", OPT_IN);
        await().until(() -> cluster.run("member", "list").out().contains("role=former"));
        deploy(cluster.build("app-former", "1"), "app-former", "hooks.activate = true", "--where", "role=former")
                .succeeds();
        cluster.nodes.stop("former");
        cluster.start("former", "banyan.labels.role=former");
        await().untilAsserted(() ->
                cluster.run("deployment", "status", "app-former", "--verify").succeeds());

        cluster.deploy(cluster.build("app-former", "bad", "hook", "exit 1"), "--where", "role=former", "--no-hooks")
                .fails("rolled back");

        assertThat(cluster.hookRuns("former", "app-former")).containsExactly("bad", "1");
    }

    @Test
    void aPromotionCarriesTheHooksToAMemberThatJoinsLater() throws IOException {
        deploy(
                        cluster.build("app-d", "1"),
                        "app-d",
                        "hooks.activate = " + log("$BANYAN_ENVIRONMENT"),
                        "--environment",
                        "test")
                .succeeds();
        cluster.run(
                        "deployment",
                        "promote",
                        "app-d",
                        "--from",
                        "test",
                        "--to",
                        "live",
                        "--where",
                        "role=late",
                        "--min-reachable",
                        "0",
                        "--detach")
                .succeeds();

        cluster.add("late", "banyan.labels.role=late", OPT_IN);

        await().untilAsserted(() -> assertThat(logged("app-d")).containsExactly("test", "live"));
        assertThat(cluster.hookRuns("late", "app-d")).isEmpty();
    }

    @Test
    void anImageIsPassedByDigestAndOutlivesItsTagWhileAVersionNeedsIt() throws IOException {
        String needed = digest(push("team/e:main", "first", "--keep", "1"));
        deploy(
                        cluster.build("app-e", "1"),
                        "app-e",
                        "images = [\"team/e:main\"], hooks.activate = " + log("$BANYAN_IMAGE $BANYAN_IMAGE_E"))
                .succeeds();
        String moved = digest(push("team/e:main", "second"));
        push("team/e:other", "third").succeeds();

        Run removal = cluster.run("image", "remove", "team/e@" + needed);

        String reference = "localhost:" + MIRROR + "/team/e@" + needed;
        assertThat(logged("app-e")).containsExactly(reference + " " + reference);
        assertThat(removal.exitCode()).isEqualTo(1);
        assertThat(removal.err()).contains("version of app-e needs team/e:main");
        assertThat(cluster.run("image", "list", "--json").out()).contains(needed, moved);
        cluster.run("deployment", "status", "app-e", "--verify").succeeds();

        assertThat(cluster.deploy(cluster.build("app-e", "2")).succeeds().err()).contains("keeping the images", needed);
        cluster.deploy(cluster.build("app-e", "3"), "--image", "team/e:main").succeeds();
        cluster.run("rollback", "app-e").succeeds();
        assertThat(logged("app-e"))
                .map(line -> line.substring(line.lastIndexOf('@') + 1))
                .containsExactly(needed, needed, moved, needed);
    }

    @Test
    void verificationNoticesALostImage() throws IOException {
        push("lost:1", "content").succeeds();
        deploy(cluster.build("app-f", "1"), "app-f", "", "--image", "docker.io/library/lost:1")
                .succeeds();
        for (String node : List.of(DeployCluster.ISSUER, "web")) {
            try (Stream<Path> files = Files.find(
                    cluster.received(node, ""),
                    9,
                    (path, facts) ->
                            facts.isRegularFile() && path.toString().matches(".*banyan-image-lost-.*/blobs/.*"))) {
                for (Path blob : files.toList()) {
                    Files.delete(blob);
                }
            }
        }

        Run verified = cluster.run("deployment", "status", "app-f", "--verify");

        assertThat(verified.exitCode()).isEqualTo(1);
        assertThat(verified.err()).contains("web", "the image lost@sha256:", "is missing");
    }

    @Test
    void anImageThatTheTargetsLackIsRefusedBeforeAnythingIsRecorded() throws IOException {
        push("g:1", "content").succeeds();
        Path build = cluster.build("app-g", "1");

        assertThat(cluster.deploy(build, "--image", "g:2").err()).contains("g:2 has not been pushed");
        assertThat(cluster.deploy(build, "--image", "g:1", "--where", "role=legacy")
                        .err())
                .contains("g:1 has not been pushed to legacy");
        assertThat(cluster.run("deployment", "list").out()).doesNotContain("app-g");
    }

    @Test
    void aChangedFileThatASharedPathHidesIsNamedWithoutItsContent() throws IOException {
        Run first = cluster.deploy(
                cluster.build("h", "1", ".env", "old-secret", "conf/same", "template"),
                "--shared",
                ".env,conf",
                "--include",
                ".env");
        Files.writeString(cluster.received("web", "h.shared/conf/same"), "filled in");

        Run second = cluster.deploy(
                cluster.build("h", "2", ".env", "new-secret", "conf/same", "template", "conf/added", "x"),
                "--include",
                ".env");

        assertThat(first.succeeds().err()).doesNotContain("no effect");
        assertThat(second.succeeds().err())
                .contains("on web, this version's changes to .env, conf/added have no effect");
        assertThat(second.out() + second.err()).doesNotContain("secret");
    }
}
