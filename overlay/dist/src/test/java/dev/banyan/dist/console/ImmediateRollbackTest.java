package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The speed of {@code rollback --now}. */
@Tag("long")
@Tag("measured")
@EnabledOnOs(OS.LINUX)
class ImmediateRollbackTest {
    private static final int MEMBERS = 20;
    private static final int PROCESSES_PER_HOOK = 5;

    /** Starts a plain child, one that ignores SIGTERM, one without the environment, and an orphan. On every other member, all ignore SIGTERM. */
    private static final String HANGING_HOOK = """
            exec >>"$PIDS"
            [ $((MEMBER % 2)) = 0 ] || trap '' TERM
            sleep 300 & echo $!
            (trap '' TERM; exec sleep 300) & echo $!
            env -i sleep 300 & echo $!
            (setsid sleep 300 & echo $!)
            echo $$
            wait
            """;

    @TempDir
    Path directory;

    private List<ProcessHandle> hanging = List.of();

    @AfterEach
    void killSurvivors() {
        hanging.forEach(ProcessHandle::destroyForcibly);
    }

    private Path build(String version, String hook) throws IOException {
        Path build = Files.createDirectories(directory.resolve(version));
        Files.writeString(build.resolve("version"), version);
        Files.writeString(build.resolve("hook"), hook);
        return build;
    }

    /** A zombie counts as alive, but has no command. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    @Test
    void switchesTwentyMembersWithinFiveSecondsAndEndsTheirHangingHooks() throws IOException {
        Path pids = Files.createFile(directory.resolve("pids"));
        Path runs = directory.resolve("runs");
        try (DeployFleet fleet = new DeployFleet(directory, MEMBERS)) {
            fleet.deploy(build("good", "echo $BANYAN_ROLLBACK >>" + runs), "--min-healthy 0s")
                    .assertSucceeded();
            // All members are canaries, and an ordinary rollback would proceed in batches.
            fleet.deploy(
                            build("bad", "PIDS=" + pids + "\n" + HANGING_HOOK),
                            "--min-healthy 0s --detach --batch 2 --canary " + MEMBERS)
                    .assertSucceeded();
            hanging =
                    await()
                            .until(() -> Files.readAllLines(pids), all -> all.size() == MEMBERS * PROCESSES_PER_HOOK)
                            .stream()
                            .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                            .toList();
            assertThat(hanging).allMatch(ImmediateRollbackTest::isRunning);
            assertThat(fleet.versions()).containsOnly("bad");
            double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();

            long startNanos = System.nanoTime();
            fleet.run("rollback", "shop", "--now").assertSucceeded();
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);

            System.out.println("rollback --now took " + elapsed.toMillis() + " ms at a load average of " + load);
            assertThat(fleet.versions()).containsOnly("good");
            assertThat(Files.readAllLines(runs)).filteredOn("true"::equals).hasSize(MEMBERS);
            assertThat(hanging).noneMatch(ImmediateRollbackTest::isRunning);
            assertThat(elapsed).isLessThan(Duration.ofSeconds(5));
        }
    }
}
