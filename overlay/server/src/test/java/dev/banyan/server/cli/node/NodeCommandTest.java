package dev.banyan.server.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.FakeSignals;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.daemon.NodeProcess;
import dev.banyan.server.daemon.RunningNode;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(180)
class NodeCommandTest {
    /** A thread for each: the common pool has a single one on two processors, and what is run here waits for each other. */
    private static final Executor THREADS = task -> new Thread(task).start();

    private static final String SUMMARY = "node-1 listens";

    private final TestConsole recorded = new TestConsole();
    private final FakeRunner runner = new FakeRunner();
    private final FakeSignals signals = new FakeSignals();
    /** What is done when a node has had the time to start. */
    private final List<Runnable> late = new CopyOnWriteArrayList<>();

    @Test
    void aRightConfigurationIsOkAndNothingStarts() {
        assertThat(run("--config", "conf/a.conf", "--check")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("conf/a.conf: ok\n");
        assertThat(runner.calls).containsExactly("load conf/a.conf []", "check");
    }

    @Test
    void aWrongConfigurationIsOneLineAndWrongUsage() {
        runner.checkFault = new ConfigException.Generic("conf/a.conf: 3: banyan.tree.fan-out: must be a number");

        assertThat(run("--config", "conf/a.conf", "--check")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).isEqualTo("banyan: conf/a.conf: 3: banyan.tree.fan-out: must be a number\n");
        assertThat(recorded.out()).isEmpty();
    }

    @Test
    void aFaultThatMayPassIsAFailureAfterWhichSystemdRestarts() {
        runner.startFault = Section.at(ConfigFactory.empty(), "banyan").unavailable("control.host", "does not resolve");

        assertThat(run("--config", "conf/a.conf")).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void anEdgeSeedMakesTheNodeAnEdge() {
        run("--config", "conf/a.conf", "--check", "--edge-seed", "a:7360", "--edge-seed", "[fd00::7]:7360");

        assertThat(runner.calls)
                .first()
                .isEqualTo("load conf/a.conf [banyan.edge-seeds=[\"a:7360\",\"[fd00::7]:7360\"], banyan.role=edge]");
    }

    @Test
    void settingsOfTheCommandLineAreHandedOn() {
        run("--config", "conf/a.conf", "--check", "--set", "banyan.name=b", "--set", "banyan.light=on");

        assertThat(runner.calls).first().isEqualTo("load conf/a.conf [banyan.name=b, banyan.light=on]");
    }

    @Test
    void theDefaultConfigurationIsThatOfTheInstallation() {
        assertThat(run("--check")).isZero();
        assertThat(runner.calls).containsExactly("load " + NodeOptions.installedFile() + " []", "check");
    }

    @Test
    void aNodeThatCannotStartIsOneLineAndAFailure() {
        runner.startFault = new OverlayException("port 7351 is in use; choose another");

        assertThat(run("--config", "conf/a.conf")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).isEqualTo("banyan: port 7351 is in use; choose another\n");
    }

    @Test
    void aWrongSettingFoundAtTheStartIsWrongUsage() {
        runner.startFault = new ConfigException.Generic("banyan.name: must be a name");

        assertThat(run("--config", "conf/a.conf")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void saysWhoItIsAndEndsWhenTheNodeHasLeft() {
        CompletableFuture<Integer> exit = running();
        assertThat(recorded.out()).isEqualTo(SUMMARY + "\n");
        assertThat(exit).isNotDone();

        runner.ended.complete(Done.getInstance());

        assertThat(exit.join()).isEqualTo(ExitCode.OK);
        assertThat(runner.calls).doesNotContain("close");
        assertThat(recorded.err()).isEmpty();
    }

    @Test
    void aNodeThatEndsByAFaultIsAFailure() {
        CompletableFuture<Integer> exit = running();

        runner.ended.completeExceptionally(new OverlayException("its actors died"));

        assertThat(exit.join()).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).hasLineCount(1).contains("the node has stopped", "its actors died");
    }

    @Test
    void theFirstSignalMakesItLeaveGracefully() {
        CompletableFuture<Integer> exit = running();
        CompletableFuture<Void> handler = signal("SIGTERM", 15);
        await().until(() -> runner.calls.contains("close"));
        assertThat(exit).isNotDone();

        runner.mayClose.countDown();

        assertThat(exit.join()).isEqualTo(ExitCode.OK);
        handler.join();
        assertThat(recorded.err())
                .isEqualTo("banyan: SIGTERM: leaving gracefully; a second signal stops immediately\n");
        assertThat(signals.halted()).isNull();
    }

    @Test
    void theSecondSignalStopsItAtOnce() {
        CompletableFuture<Integer> exit = running();
        CompletableFuture<Void> first = signal("SIGHUP", 1);
        await().until(() -> runner.calls.contains("close"));

        signal("SIGINT", 2).join();

        assertThat(signals.halted()).isEqualTo(130);
        runner.mayClose.countDown();
        first.join();
        assertThat(exit.join()).isEqualTo(ExitCode.OK);
        assertThat(runner.calls).containsOnlyOnce("close");
    }

    @Test
    void aSignalWhileItStartsMakesItLeaveOnceItHasStarted() {
        runner.whileStarting = () -> signals.send("SIGINT", 2);
        runner.mayClose.countDown();

        assertThat(run("--config", "conf/a.conf")).isEqualTo(ExitCode.OK);
        assertThat(runner.calls).endsWith("start", "close");
        late.forEach(Runnable::run);
        assertThat(signals.halted()).isNull();
    }

    @Test
    void aSignalEndsAProcessWhoseNodeDoesNotStart() {
        runner.whileStarting = () -> {
            signals.send("SIGTERM", 15);
            late.forEach(Runnable::run);
        };
        runner.mayClose.countDown();
        run("--config", "conf/a.conf");

        assertThat(signals.halted()).isEqualTo(143);
    }

    @Test
    void aFaultWhileItLeavesDoesNotKeepItAlive() {
        CompletableFuture<Integer> exit = running();
        runner.closeFault = new IllegalStateException("no links");
        runner.mayClose.countDown();

        signal("SIGTERM", 15).join();

        assertThat(exit.join()).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("no links");
    }

    @Test
    void tellsWhatHappensButOfPekkoOnlyWhatNeedsAttention() {
        try {
            new NodeCommand(runner, signals, late::add).applyLogging();

            assertThat(level(org.slf4j.Logger.ROOT_LOGGER_NAME)).isEqualTo(Level.INFO);
            assertThat(level("org.apache.pekko.cluster.Cluster")).isEqualTo(Level.WARN);
        } finally {
            LogLevel.warn.apply();
        }
    }

    private static Level level(String logger) {
        return ((Logger) LoggerFactory.getLogger(logger)).getEffectiveLevel();
    }

    private int run(String... arguments) {
        return recorded.run(new NodeCommand(runner, signals, late::add), arguments);
    }

    /** The exit code of a command that has started its node. */
    private CompletableFuture<Integer> running() {
        CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(() -> run("--config", "conf/a.conf"), THREADS);
        await().until(() -> recorded.out().endsWith("\n"));
        return exit;
    }

    private CompletableFuture<Void> signal(String name, int number) {
        return CompletableFuture.runAsync(() -> signals.send(name, number), THREADS);
    }

    /** Its node closes when it may. */
    private static final class FakeRunner extends NodeRunner implements RunningNode {
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Done> ended = new CompletableFuture<>();
        private final CountDownLatch mayClose = new CountDownLatch(1);
        private RuntimeException checkFault;
        private RuntimeException startFault;
        private Runnable whileStarting = () -> {};
        private volatile RuntimeException closeFault;

        @Override
        public OverlaySettings load(Path config, List<String> overrides) {
            calls.add("load " + config + " " + overrides);
            return OverlaySettings.of(ConfigFactory.empty());
        }

        @Override
        public void check(OverlaySettings settings) {
            calls.add("check");
            fail(checkFault);
        }

        @Override
        public RunningNode start(OverlaySettings settings, NodeProcess process) {
            calls.add("start");
            whileStarting.run();
            fail(startFault);
            return this;
        }

        @Override
        public List<Executor> eventLoops() {
            return List.of();
        }

        @Override
        public Optional<String> healthProblem() {
            return Optional.empty();
        }

        @Override
        public String summary() {
            return SUMMARY;
        }

        @Override
        public CompletionStage<Done> ended() {
            return ended;
        }

        @Override
        public void stop() {
            calls.add("close");
            try {
                mayClose.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            fail(closeFault);
            ended.complete(Done.getInstance());
        }

        private static void fail(RuntimeException fault) {
            if (fault != null) {
                throw fault;
            }
        }
    }
}
