package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes and emergencies of operators, on one running cluster. Each test has a deployment of its own. */
@Tag("long")
class DeploySafetyTest {
    private static final List<String> LIVE = List.of("live-1", "live-2");

    @TempDir
    static Path root;

    private static DeployCluster cluster;
    private static GroupMember spare;

    @BeforeAll
    static void start() throws IOException {
        cluster = new DeployCluster(root);
        Files.writeString(root.resolve("lifecycle.sh"), """
    echo "$1 $(cat "$BANYAN_PATH/version") $BANYAN_ENVIRONMENT $BANYAN_ROLLBACK ${BANYAN_PREVIOUS_DIGEST:+previous}" >>"%1$s/$2.$BANYAN_NAME-steps.log"
    [ ! -e "%1$s/$BANYAN_NAME.$1" ] || . "%1$s/$BANYAN_NAME.$1"
    """.formatted(root));
        add("test-1", "test");
        add("live-1", "live");
        add("live-2", "live");
        spare = add("spare", "none");
        cluster.awaitMembers(DeployCluster.ISSUER, 5);
    }

    private static GroupMember add(String member, String stage) throws IOException {
        Stream<String> hooks = Stream.of("before-rollout", "before-switch", "after-healthy")
                .map(hook -> "banyan.receive.%1$s=[\"/bin/sh\", \"%2$s\", \"%1$s\", \"%3$s\"]"
                        .formatted(hook, root.resolve("lifecycle.sh"), member));
        return (GroupMember) cluster.add(
                member,
                Stream.concat(hooks, Stream.of("banyan.labels.stage=" + stage)).toArray(String[]::new));
    }

    @AfterEach
    void restoreLabels() {
        relabel("none", "none");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void relabel(String stage, String pool) {
        spare.relabel(new TreeMap<>(Map.of("role", "web", "stage", stage, "pool", pool)));
    }

    private static Run deploy(String name, String version, String stage, String... options) throws IOException {
        return cluster.deploy(
                cluster.build(name, version),
                Stream.concat(Stream.of("--where", "stage=" + stage), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void assertRuns(String name, String test, String live) {
        assertThat(cluster.received("test-1", name + "/version")).hasContent(test);
        LIVE.forEach(member ->
                assertThat(cluster.received(member, name + "/version")).hasContent(live));
    }

    @Test
    void aFailedDeploymentReturnsMembersToTheirOwnVersionAndNotToThatOfAnotherStage() throws IOException {
        deploy("stages", "live-1", "live").succeeds();
        assertThat(deploy("stages", "test-2", "test").succeeds().err())
                .contains("newly selected: test-1", "running there: live-1, live-2", "--environment");

        cluster.deploy(cluster.build("stages", "bad", "hook", "exit 1"), "--where", "stage=live")
                .fails("rolled back");

        assertRuns("stages", "test-2", "live-1");
    }

    @Test
    void anExclusionByALabelThatNoMemberHasIsPointedOut() throws IOException {
        Run run = cluster.deploy(cluster.build("misspelt", "1"), "--where", "role=web,stge!=live", "--dry-run");

        assertThat(run.succeeds().err()).contains("no member has a label named 'stge'");
    }

    @Test
    void aRollbackOfOneStageSkipsTheVersionsOfAnother() throws IOException {
        deploy("mixed", "1", "live").succeeds();
        deploy("mixed", "experiment", "test").succeeds();
        String experiment = cluster.status("mixed").at("/generation/version").asText();
        deploy("mixed", "2", "test").succeeds();
        deploy("mixed", "2", "live").succeeds();

        cluster.run("rollback", "mixed", "--version-id", experiment).fails("was deployed to stage=test");
        cluster.run("rollback", "mixed").succeeds();
        assertRuns("mixed", "2", "1");

        cluster.run("rollback", "mixed", "--where", "stage=test").succeeds();
        assertRuns("mixed", "experiment", "1");
        assertThat(cluster.run("deployment", "history", "mixed").out()).contains("stage=live", "stage=test");
    }

    @Test
    void membersThatAWiderSelectorHasAddedAreNamedAndGetNoOlderVersion() throws IOException {
        deploy("wide", "0", "test").succeeds();
        deploy("wide", "1", "test").succeeds();
        assertThat(cluster.deploy(cluster.build("wide", "2")).succeeds().err())
                .contains("newly selected: live-1, live-2, spare");

        cluster.run("rollback", "wide").fails("incomplete on live-1, live-2, spare");
        cluster.run("rollback", "wide").fails("continuing the unfinished rollback");

        assertRuns("wide", "1", "2");
    }

    @Test
    void environmentsHaveTheirOwnVersionsAndAPromotionNeedsNoBuild() throws IOException {
        deploy("shop", "1", "live", "--environment", "live", "--batch", "1").succeeds();
        deploy("shop", "2", "test", "--environment", "Test").succeeds();
        Files.delete(cluster.build("shop", "2").resolve("version"));
        relabel("live", "none");
        await().until(() -> cluster.hookRuns("spare", "shop").equals(List.of("1")));
        deploy("shop", "3", "live").fails("name one with --environment");
        cluster.run("rollback", "shop").fails("name one with --environment");
        cluster.run("deployment", "remove", "shop").fails("name one with --environment");

        assertThat(cluster.run("deployment", "promote", "shop", "--from", "test", "--to", "live", "--min-healthy", "0s")
                        .succeeds()
                        .out())
                .contains("wave 3: activating 1 member", "shop (live): succeeded");
        assertRuns("shop", "2", "2");
        assertThat(cluster.status("shop").path("deployments").findValuesAsText("environment"))
                .containsExactly("live", "test");

        cluster.run("rollback", "shop", "--environment", "live", "--now").succeeds();
        assertRuns("shop", "2", "1");

        cluster.deploy(cluster.build("shop", "bad", "hook", "exit 1"), "--where", "stage=test", "--environment", "test")
                .fails("rolled back");
        cluster.run("deployment", "promote", "shop", "--from", "test", "--to", "live")
                .fails("its last rollout has failed");
    }

    @Test
    void aRepairWithoutAnEnvironmentRepairsEachOne() throws IOException {
        deploy("mended", "1", "live").succeeds();
        deploy("mended", "2", "test", "--environment", "test").succeeds();
        Files.delete(cluster.received("live-1", "mended"));
        Files.delete(cluster.received("test-1", "mended"));

        cluster.run("deployment", "status", "mended", "--repair").succeeds();

        assertRuns("mended", "2", "1");
    }

    @Test
    void anOverlapIsRefusedOrReportedWithoutASwitch() throws IOException {
        relabel("none", "beta");
        cluster.deploy(cluster.build("twice", "beta"), "--where", "pool=beta", "--environment", "beta")
                .succeeds();
        deploy("twice", "1", "live", "--environment", "live").succeeds();
        cluster.deploy(cluster.build("twice", "2"), "--environment", "all", "--max-failures", "9")
                .fails("overlaps with the environment");

        relabel("live", "beta");

        await().untilAsserted(() -> assertThat(
                        cluster.run("deployment", "status", "twice").out())
                .contains("spare: its labels match the environments beta and live"));
        deploy("twice", "2", "live", "--environment", "live", "--max-failures", "1")
                .succeeds();
        assertThat(cluster.hookRuns("spare", "twice")).containsExactly("beta");
    }

    @Test
    void theProjectFileSuppliesWhatIsNotTyped() throws IOException {
        String project = Files.writeString(cluster.build("filed", "1").resolveSibling(ProjectFile.FILE_NAME), """
    name = filed, path = filed, min-healthy = 0s, shared = [logs]
    environments { test { where = "stage=test", shared = [cache] }, live { where = "stage=live", batch = 50% } }
    """)
                .toString();

        cluster.run("deploy", "--project", project).fails("defines the environments live, test");
        cluster.run("deploy", "--project", project, "--environment", "test").succeeds();
        assertThat(cluster.run("deploy", "--project", project, "--environment", "live", "--batch", "2", "--dry-run")
                        .out())
                .contains("wave 1: live-1, live-2");
        assertThat(cluster.run("deployment", "promote", "--project", project, "--from", "test", "--to", "live")
                        .succeeds()
                        .out())
                .contains("wave 2");

        assertRuns("filed", "1", "1");
        assertThat(cluster.received("live-1", "filed/logs")).isSymbolicLink();
        List.of("filed/logs", "filed/cache")
                .forEach(path -> assertThat(cluster.received("test-1", path)).isSymbolicLink());
    }

    @Test
    void aRollbackSkipsARebuildWithTheSameBytes() throws IOException {
        deploy("rerun", "1", "test").succeeds();
        deploy("rerun", "2", "test").succeeds();
        deploy("rerun", "2", "test").succeeds();

        cluster.run("rollback", "rerun").succeeds();

        assertThat(cluster.hookRuns("test-1", "rerun")).containsExactly("1", "2", "2", "1");
    }

    @Test
    void aRollbackToAVersionThatNobodyHasChangesNothing() throws IOException {
        deploy("gone", "1", "test").succeeds();
        String oldest = cluster.status("gone").at("/generation/version").asText();
        deploy("gone", "2", "test").succeeds();
        deploy("gone", "3", "test").succeeds();
        for (String member : List.of(DeployCluster.ISSUER, "test-1")) {
            RecursiveDelete.delete(cluster.received(member, "gone.versions/1"));
        }

        cluster.run("rollback", "gone", "--version-id", oldest).fails("no member that responds has version");

        assertThat(cluster.status("gone").at("/generation/number").asInt()).isEqualTo(3);
    }

    @Test
    void aPathStaysSharedUntilItIsUnshared() throws IOException {
        Path upload = cluster.received("test-1", "data/uploads/photo");
        deploy("data", "1", "test").succeeds();
        deploy("data", "2", "test", "--shared", "uploads").succeeds();
        Files.writeString(upload, "photo");

        cluster.run("rollback", "data").succeeds();
        assertThat(upload).exists();
        cluster.deploy(
                        cluster.build("data", "worse", "hook", "exit 1"),
                        "--where",
                        "stage=test",
                        "--unshare",
                        "uploads")
                .fails("rolled back");
        assertThat(upload).exists();
        cluster.run("deployment", "remove", "data").succeeds();
        assertThat(deploy("data", "3", "test").succeeds().err()).contains("still shared");
        assertThat(upload).exists();
        cluster.deploy(cluster.build("data", "bad", "hook", "exit 1"), "--where", "stage=test", "--unshare", "uploads")
                .fails("rolled back");
        deploy("data", "4", "test").succeeds();
        assertThat(upload).exists();

        deploy("data", "5", "test", "--unshare", "uploads/").succeeds();
        assertThat(upload).doesNotExist();
        assertThat(cluster.received("test-1", "data.shared/uploads/photo")).exists();
    }

    @Test
    void sharingAPathForTheFirstTimeWarnsOfWritesDuringTheSwitch() throws IOException {
        deploy("warn", "1", "test").succeeds();

        assertThat(deploy("warn", "2", "test", "--shared", "uploads", "--dry-run")
                        .succeeds()
                        .err())
                .contains("newly shared: uploads");
        assertThat(deploy("warn", "2", "test", "--shared", "uploads").succeeds().err())
                .contains("newly shared: uploads", "warn.versions", "warn.shared");
        assertThat(deploy("warn", "3", "test", "--shared", "uploads/")
                        .succeeds()
                        .err())
                .doesNotContain("newly shared");
    }

    private static List<String> steps(String member, String name) {
        return cluster.hookRuns(member, name + "-steps").stream()
                .map(String::strip)
                .toList();
    }

    @Test
    void lifecycleHooksRunInOrderAndAFailedDrainLeavesTheOldVersionInService() throws IOException {
        deploy("steps", "1", "live").succeeds();
        deploy("steps", "2", "live").succeeds();
        Files.writeString(root.resolve("steps.before-switch"), "exit 4");
        deploy("steps", "3", "live", "--canary", "1").fails("the before-switch hook failed with exit code 4");
        cluster.run(
                        "rollback",
                        "steps",
                        "--version-id",
                        DeployCluster.json(cluster.run("deployment", "history", "steps", "--json"))
                                .at("/generations/2/version")
                                .asText())
                .succeeds();

        assertThat(cluster.hookRuns("live-1", "steps")).containsExactly("1", "2", "1");
        assertThat(steps("live-1", "steps"))
                .containsExactly(
                        "before-rollout 1 default false",
                        "before-switch  default false",
                        "after-healthy 1 default false",
                        "before-rollout 2 default false previous",
                        "before-switch 1 default false previous",
                        "after-healthy 2 default false previous",
                        "before-rollout 3 default false previous",
                        "before-switch 2 default false previous",
                        "after-healthy 2 default false previous",
                        "before-switch 2 default true previous",
                        "after-healthy 1 default true previous");
        assertThat(steps("live-2", "steps")).noneMatch(step -> step.startsWith("before-rollout"));
    }

    @Test
    void aMigrationChangesTheDataInUseWhenAPathIsSharedForTheFirstTime() throws IOException {
        deploy("table", "1", "test").succeeds();
        Path database = Files.writeString(cluster.received("test-1", "table/app.db"), "rows\n");
        Files.writeString(root.resolve("table.before-rollout"), "echo migrated >>$BANYAN_PATH/app.db");
        Files.writeString(root.resolve("table.before-switch"), "echo written >>$BANYAN_PATH/app.db");

        deploy("table", "2", "test", "--shared", "app.db").succeeds();

        assertThat(database).hasContent("rows\nmigrated\nwritten");
        assertThat(database.toRealPath())
                .isEqualTo(cluster.received("test-1", "table.shared/app.db").toRealPath());
    }

    @Test
    void aMigrationThatIsKilledPausesTheRolloutUntilTheOperatorDecides() throws IOException {
        Files.writeString(root.resolve("schema.before-rollout"), "kill -9 $$");
        deploy("schema", "1", "live", "--detach").succeeds();
        await().until(() ->
                cluster.status("schema").path("reason").asText().contains("migration on live-1 is unknown"));
        cluster.run("deployment", "resume", "schema").fails("--migration retry or --migration skip");
        assertThat(cluster.hookRuns("live-1", "schema")).isEmpty();

        cluster.run("deployment", "resume", "schema", "--migration", "skip").succeeds();

        assertThat(steps("live-1", "schema")).containsOnlyOnce("before-rollout 1 default false");
    }

    @Test
    void aMemberThatBecomesUnhealthyAfterTheRolloutIsShownAndLeftAlone() throws IOException {
        Path down = root.resolve("down");
        cluster.deploy(cluster.build("late", "1", "check", "[ ! -e " + down + " ]"), "--where", "stage=test")
                .succeeds();

        Files.createFile(down);
        cluster.run("deployment", "status", "late", "--verify").fails("late is unhealthy on test-1");
        assertThat(cluster.run("deployment", "status", "late").out()).containsPattern("unhealthy +1: test-1");
        Files.delete(down);
        cluster.run("deployment", "status", "late", "--verify").succeeds();

        assertThat(cluster.hookRuns("test-1", "late")).containsExactly("1");
    }

    @Test
    void revokedMembersStopBeingTargets() throws IOException {
        List<String> retired = List.of("old-1", "old-2");
        relabel("old", "none");
        for (String member : retired) {
            add(member, "old");
        }
        cluster.awaitMembers(DeployCluster.ISSUER, 7);
        deploy("retired", "1", "old").succeeds();
        retired.forEach(cluster.nodes::stop);
        retired.forEach(member -> cluster.run("revoke", member).succeeds());

        assertThat(deploy("retired", "2", "old").succeeds().out()).endsWith("succeeded; 1 current\n");
    }
}
