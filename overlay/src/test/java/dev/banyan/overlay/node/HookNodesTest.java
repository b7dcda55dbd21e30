package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.HookResult;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.TransferResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hooks of real nodes: what the sender hears of them. Each test has a group of its own: a chain below "a". */
@Tag("long")
class HookNodesTest {
    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory);
        for (String name : List.of("a", "b", "c")) {
            nodes.start(name, settings -> withHook(settings, name).with("banyan.tree.fan-out", 1));
        }
    }

    /** Deploys what has arrived, unless that says how to fail. */
    private static String script(Path log) {
        return "echo \"$BANYAN_SOURCE $BANYAN_NAME\" >> %s; [ -d \"$BANYAN_PATH\" ] || . \"$BANYAN_PATH\""
                .formatted(log);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static OverlaySettings withHook(OverlaySettings settings, String name) {
        return settings.with(
                        "banyan.state-directory",
                        directory.resolve("state-" + name).toString())
                .with("banyan.security.insecure", true)
                .with("banyan.receive.hook", List.of("/bin/sh", "-c", script(log(name))))
                .with("banyan.receive.hook-from", List.of("a"));
    }

    private static Path log(String name) {
        return directory.resolve(name + ".log");
    }

    private static long runs(String name, String what) throws IOException {
        return Files.exists(log(name))
                ? Files.readAllLines(log(name)).stream().filter(what::equals).count()
                : 0;
    }

    private static TransferResult result(Transfer transfer) throws Exception {
        return transfer.completion().toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void theSenderHearsWhereTheHookHasWorked() throws Exception {
        Nodes.Party party = nodes.party("deploy").receiveEverywhere();
        Path file = Files.writeString(
                directory.resolve("app.sh"),
                "case $BANYAN_PATH in *-c/*) echo begin; echo no such service; exit 4;; esac");
        Transfer transfer = party.at("a").send(file);
        TransferResult result = result(transfer);
        assertThat(result.verified()).isEqualTo(2);
        assertThat(result.hookFailures())
                .containsExactly(new MemberResult(
                        "c",
                        MemberResult.Outcome.VERIFIED,
                        "",
                        Optional.of(new HookResult(
                                HookResult.State.FAILED, OptionalInt.of(4), List.of("begin", "no such service"))),
                        OptionalLong.empty()));
        assertThat(transfer.progressNow().hooks().worked()).isEqualTo(1);
        assertThat(party.at("c").transfers().get(0).hook().orElseThrow().state())
                .isEqualTo(HookResult.State.FAILED);
        assertThat(runs("b", "a app.sh")).isEqualTo(1);

        assertThat(result(party.at("a").send(file)).hookFailures()).hasSize(1);
        assertThat(runs("b", "a app.sh"))
                .as("it has worked there for this content")
                .isEqualTo(1);
        assertThat(runs("c", "a app.sh")).isEqualTo(2);
    }

    @Test
    void aSendThatMayNotStartTheHookFailsUnlessThatIsAllowed() throws Exception {
        Nodes.Party party = nodes.party("others").receiveEverywhere();
        Path file = Files.writeString(directory.resolve("of-b"), "exit 1");
        Map<String, MemberResult> results = Nodes.results(party.at("b").send(file));
        assertThat(results).containsOnlyKeys("a", "c");
        HookResult skipped = new HookResult(
                HookResult.State.FAILED,
                OptionalInt.empty(),
                List.of("not run: banyan.receive.hook-from does not name b"));
        assertThat(results.values())
                .allSatisfy(member -> assertThat(member.hook()).contains(skipped));
        assertThat(result(party.at("b").send(file)).succeeded())
                .as("a repetition")
                .isFalse();
        Path app = Files.createDirectories(directory.resolve("app-of-b"));
        Files.writeString(app.resolve("version"), "1");
        assertThat(result(party.at("b").send(app)).hookFailures()).hasSize(2);

        SendOptions allowing = SendOptions.defaults().allowing(SendOptions.Allow.SKIPPED_HOOK);
        assertThat(result(party.at("b").send(file, allowing)).succeeded()).isTrue();
        assertThat(runs("c", "b of-b")).isZero();
    }

    @Test
    void theHookRunsForADirectoryAndWhenMembersGoBackAlsoWhereTheOrderIsGiven() throws Exception {
        Nodes.Party party = nodes.party("rollback").receiveEverywhere();
        Path app = Files.createDirectories(directory.resolve("rollback-source").resolve("app"));
        for (String version : List.of("1", "2")) {
            Files.writeString(app.resolve("version"), version);
            assertThat(result(party.at("a").send(app)).hookFailures()).isEmpty();
        }
        assertThat(runs("c", "a app")).isEqualTo(2);
        TransferResult back = result(party.at("a")
                .rollback("app", Optional.empty(), SendOptions.defaults())
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS));
        assertThat(back.hookFailures()).isEmpty();
        assertThat(back.members()).hasSize(2).allMatch(member -> member.hook().isPresent());
        assertThat(runs("c", "a app")).isEqualTo(3);
        assertThat(party.target("c").resolve("app").resolve("version")).hasContent("1");
    }

    @Test
    void aRollbackThatDoesNotStartTheHookSaysSo() throws Exception {
        Nodes.Party party = nodes.party("unhooked", "a", "b", "c").receiveEverywhere();
        Path site = Files.createDirectories(directory.resolve("unhooked-source").resolve("site"));
        for (String version : List.of("1", "2")) {
            Files.writeString(site.resolve("version"), version);
            result(party.at("a").send(site));
        }

        TransferResult back = result(party.at("b")
                .rollback("site", Optional.empty(), SendOptions.defaults())
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS));

        assertThat(back.hookFailures()).extracting(MemberResult::member).containsExactly("b", "c");
        assertThat(back.hookFailures().get(0).hook().orElseThrow().output())
                .containsExactly("not run: banyan.receive.hook-from does not name b");
    }

    /** Whether the other hook has worked. */
    private static boolean runningAlone(TransferProgress.Hooks hooks) {
        return hooks.running() == 1 && hooks.worked() == 1;
    }

    @Test
    void aHookThatANodeTookWithItRunsWhenTheNodeIsBack() throws Exception {
        Nodes.Party party = nodes.party("restart", "a", "b").receiveEverywhere();
        Path go = directory.resolve("go");
        Path target = Files.createDirectories(party.target("d"));
        Overlay dying =
                nodes.start("d", s -> withHook(s, "d").with("banyan.bulk.receive-directory", target.toString()));
        party.add("d");
        party.awaitTreeOf(3);
        Path file = Files.writeString(
                directory.resolve("slow"), "case $BANYAN_PATH in *-d/*) [ -e " + go + " ] || sleep 600;; esac");
        Transfer transfer = party.at("a").send(file);
        await("the hook runs").until(() -> runs("d", "a slow") == 1);
        await("the sender knows")
                .until(() -> runningAlone(transfer.progressNow().hooks()));
        dying.crash();
        assertThat(result(transfer).hookFailures())
                .singleElement()
                .satisfies(member ->
                        assertThat(member.hook().orElseThrow().output().get(0)).contains("while its hook was running"));
        Files.createFile(go);
        nodes.start("d", s -> withHook(s, "d").with("banyan.bulk.receive-directory", target.toString()));
        await("it has run again").until(() -> runs("d", "a slow") == 2);
    }
}
