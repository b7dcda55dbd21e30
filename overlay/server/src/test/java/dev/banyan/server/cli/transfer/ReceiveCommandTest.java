package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.Config;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.PartialFake;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.FakeSignals;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("long")
class ReceiveCommandTest {
    @TempDir
    private Path temporary;

    private final TestConsole recorded = new TestConsole();
    private final FakeOverlay node = new FakeOverlay();
    private final FakeSignals signals = new FakeSignals();

    @AfterEach
    void logAsBefore() {
        ((Logger) LoggerFactory.getLogger("org.apache.pekko")).setLevel(Level.WARN);
    }

    @Test
    void printsThePathOfTheFirstFileAndLeaves() {
        node.shows()
                .shows(status(State.RECEIVING, 100, ""))
                .shows(status(State.RECEIVING, 550, ""))
                .shows(status(State.COMPLETE, 1_000, ""));

        assertThat(run()).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo(directory().resolve("README.md") + "\n");
        assertThat(recorded.err())
                .contains(
                        "is joining group g through 10.0.0.7:7350",
                        "receiving README.md: 10 %",
                        "receiving README.md: 100 %");
        assertThat(node.closed).isTrue();
    }

    @Test
    void createsTheDirectoryAndSetsItBeforeItJoins() {
        node.shows(status(State.COMPLETE, 1_000, ""));
        run();

        assertThat(directory()).isDirectoryContaining("glob:**/README.md");
        Path staging = Path.of(node.settings().getString("banyan.bulk.receive-directory"));
        assertThat(staging.getParent()).isEqualTo(directory());
        assertThat(staging).as("gone again").doesNotExist();
    }

    @Test
    void jsonIsOneObject() {
        node.shows(status(State.COMPLETE, 1_000, ""));

        assertThat(run("--json")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out())
                .startsWith("{\"transfer\":\"node-1/17/1\",\"source\":\"node-1\",\"path\":\""
                        + directory().resolve("README.md") + "\",\"bytes\":1000,\"seconds\":")
                .hasLineCount(1);
    }

    @Test
    void theNodeIsAsTheOptionsSay() {
        node.shows(status(State.COMPLETE, 1_000, ""));
        run("--seed", "b:1", "--name", "me", "--cluster", "c", "--host", "10.0.0.9", "--set", "banyan.tree.fan-out=3");

        assertThat(node.settings().getStringList("banyan.seed-nodes")).containsExactly("10.0.0.7:7350", "b:1");
        assertThat(node.settings().getString("banyan.name")).isEqualTo("me");
        assertThat(node.settings().getString("banyan.cluster")).isEqualTo("c");
        assertThat(node.settings().getString("banyan.control.host")).isEqualTo("10.0.0.9");
        assertThat(node.settings().getString("banyan.link.host")).isEqualTo("10.0.0.9");
        assertThat(node.settings().getInt("banyan.tree.fan-out")).isEqualTo(3);
        assertThat(node.joined).containsExactly("g");
    }

    @Test
    void eachRunHasANameOfItsOwn() {
        node.shows(status(State.COMPLETE, 1_000, ""));
        run();

        assertThat(node.settings().getString("banyan.name"))
                .matches("receive-" + ProcessHandle.current().pid() + "-[0-9a-f]{1,4}");
    }

    @Test
    void aFileThatCannotBeStoredIsAFailureWithItsReason() {
        node.shows(status(State.FAILED, 500, "no space left on device"));

        assertThat(run()).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .contains("banyan: README.md from node-1 cannot be stored: no space left on device; send it again\n");
        assertThat(node.closed).isTrue();
    }

    @Test
    void aTransferThatEndsTooSoonIsAFailure() {
        node.shows(status(State.RECEIVING, 500, "")).shows(status(State.ENDED, 500, "cancelled"));

        assertThat(run()).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("node-1 ended the transfer of README.md", "cancelled");
    }

    @Test
    void transfersThatEndedBeforeItJoinedAreIgnored() {
        TransferStatus old = new TransferStatus(
                "node-1/17/0", "node-1", "old", 9, 0, 0, State.ENDED, 0, 0, 0, 0, 0, 0, Duration.ZERO, "");
        node.shows(old, status(State.COMPLETE, 1_000, ""));

        assertThat(run()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).endsWith("README.md\n");
    }

    @Test
    void takesTheNewestFileOnOffer() {
        node.shows(status("former", State.COMPLETE, 1_000, ""), status(State.COMPLETE, 1_000, ""));

        assertThat(run()).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).endsWith("README.md\n");
    }

    @Test
    void waitsForTheFileOfAName() throws IOException {
        Files.writeString(Files.createDirectories(directory()).resolve("README.md"), "earlier");
        TransferStatus other = status("other", State.COMPLETE, 1_000, "");
        node.shows(other).shows(status(State.COMPLETE, 1_000, ""), other);

        assertThat(run("--file", "README.md")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).endsWith("README.md\n");
    }

    @Test
    void anExistingFileIsKeptUnlessItIsNamed() throws IOException {
        Path own = Files.writeString(Files.createDirectories(directory()).resolve("README.md"), "mine");
        node.shows(status(State.COMPLETE, 1_000, ""));

        assertThat(run()).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("--file README.md");
        assertThat(own).hasContent("mine");
    }

    @Test
    void saysWhichFileNobodyHasSent() {
        node.shows(status(State.COMPLETE, 1_000, ""));

        assertThat(run("--file", "app-2.tar", "--timeout", "100ms")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("timed out after 100 ms (--timeout): app-2.tar was not sent to group g");
        assertThat(directory()).isEmptyDirectory();
    }

    @Test
    void aPathIsNoNameOfAFile() {
        assertThat(run("--file", "dir/README.md")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("--file must be a file name without a path, was 'dir/README.md'");
        assertThat(node.started).isEmpty();
    }

    @Test
    void aSignalMakesItLeaveAndTakeItsTracesAway() {
        node.shows(status(State.RECEIVING, 500, ""));
        node.whenLookedAt = () -> signals.send("SIGINT", 2);

        assertThat(run()).isEqualTo(128 + 2);
        assertThat(recorded.err())
                .contains(
                        "banyan: SIGINT: leaving gracefully; a second signal stops immediately\n",
                        "banyan: stopped by SIGINT before the file was received\n");
        assertThat(node.closed).isTrue();
        assertThat(directory()).isEmptyDirectory();
        assertThat(signals.halted()).isNull();
    }

    @Test
    void aSignalEndsTheWaitForAPlaceToo() {
        node.findsNoPlace = true;
        node.whenJoined = () -> signals.send("SIGTERM", 15);

        assertThat(run()).isEqualTo(128 + 15);
        assertThat(recorded.err()).contains("stopped by SIGTERM");
        assertThat(node.closed).isTrue();
    }

    @Test
    void saysThatNobodyHasSentAFileInTime() {
        node.shows();

        assertThat(run("--timeout", "100ms")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("timed out after 100 ms (--timeout): no file was sent to group g");
        assertThat(node.closed).isTrue();
    }

    @Test
    void failsIfNoClusterAdmitsTheNode() {
        node.takenIn = false;

        assertThat(run("--timeout", "100ms")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .contains("cannot join a cluster through [10.0.0.7:7350] (--seed)")
                .contains("it can reach this one at 127.0.0.1:4711 (--host)");
        assertThat(node.closed).isTrue();
    }

    @Test
    void anObstacleToJoiningFailsImmediately() {
        node.takenIn = false;
        node.obstacle = Optional.of("10.0.0.7:7350 speaks TLS and this node does not");

        assertThat(run("--timeout", "1h")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .contains("cannot join the cluster: 10.0.0.7:7350 speaks TLS and this node does not\n");
    }

    @Test
    void saysAtOnceThatTheOthersAreInAnotherGroup() {
        node.otherGroups = List.of("main");
        node.shows().shows().shows(status(State.COMPLETE, 1_000, ""));

        assertThat(run()).as("somebody may come to that group yet").isEqualTo(ExitCode.OK);
        assertThat(recorded.err())
                .containsOnlyOnce(
                        "group g has no other known member, and the other nodes are in main; check the group name");
    }

    @Test
    void saysThatThereWasNoPlaceInTime() {
        node.findsNoPlace = true;

        assertThat(run("--timeout", "100ms")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .contains("after 100 ms (--timeout): not attached to the tree of group g; check --seed");
        assertThat(node.closed).isTrue();
    }

    @Test
    void aNodeThatCannotStartIsOneLine() {
        node.cannotStart = true;

        assertThat(run()).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).isEqualTo("banyan: port in use\n");
    }

    @Test
    void aDirectoryThatCannotBeMadeIsNamed() throws IOException {
        Path file = Files.writeString(temporary.resolve("file"), "");

        assertThat(recorded.run(command(), "g", "--seed", "a:1", "--into", file + "/below"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).hasLineCount(1).contains("cannot create the directory " + file + "/below (--into)");
        assertThat(node.started).isEmpty();
    }

    @Test
    void anEmptyDirectoryNameIsRefused() {
        assertThat(recorded.run(command(), "g", "--seed", "a:1", "--into", "")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("--into is empty");
        assertThat(node.started).isEmpty();
    }

    @Test
    void seedAndDirectoryAreRequired() {
        assertThat(recorded.run(command(), "g")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("--into=DIR");
        assertThat(recorded.run(command(), "g", "--into", directory().toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("--seed=HOST:PORT", "--edge-seed=HOST:PORT");
    }

    private ReceiveCommand command() {
        return new ReceiveCommand(node::start, signals);
    }

    private Path directory() {
        return temporary.resolve("a/new/one");
    }

    private int run(String... arguments) {
        List<String> all = new ArrayList<>(List.of("g", "--into", directory().toString(), "--seed", "10.0.0.7:7350"));
        all.addAll(List.of(arguments));
        return recorded.run(command(), all.toArray(String[]::new));
    }

    private static TransferStatus status(State state, long verifiedBytes, String detail) {
        return status("README.md", state, verifiedBytes, detail);
    }

    private static TransferStatus status(String fileName, State state, long verifiedBytes, String detail) {
        return new TransferStatus(
                "node-1/17/" + (fileName.equals("README.md") ? 1 : 0),
                "node-1",
                fileName,
                1_000,
                verifiedBytes,
                0,
                state,
                0,
                0,
                0,
                0,
                0,
                0,
                Duration.ZERO,
                detail);
    }

    /** A node and its group, which shows one state of its transfers after the other; the last again and again. */
    static final class FakeOverlay {
        private final Deque<List<TransferStatus>> states = new ArrayDeque<>();
        private final List<OverlaySettings> started = new ArrayList<>();
        private final List<String> joined = new ArrayList<>();
        private Runnable whenLookedAt = () -> {};
        private Runnable whenJoined = () -> {};
        private boolean findsNoPlace;
        private boolean takenIn = true;
        private Optional<String> obstacle = Optional.empty();
        private List<String> otherGroups = List.of();
        private boolean cannotStart;
        private boolean closed;

        FakeOverlay shows(TransferStatus... state) {
            states.add(List.of(state));
            return this;
        }

        Overlay start(OverlaySettings settings) {
            if (cannotStart) {
                throw new OverlayException("port in use");
            }
            started.add(settings);
            try {
                Files.writeString(
                        Path.of(settings.config().getString("banyan.bulk.receive-directory"), "README.md"), "content");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return PartialFake.of(Overlay.class, this);
        }

        Config settings() {
            return started.get(0).config();
        }

        public String name() {
            return "g";
        }

        public List<TransferStatus> transfers() {
            whenLookedAt.run();
            return states.size() == 1 ? states.getFirst() : states.removeFirst();
        }

        public CompletionStage<Group> join(String group) {
            joined.add(group);
            whenJoined.run();
            return findsNoPlace
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(PartialFake.of(Group.class, this));
        }

        public void close() {
            closed = true;
        }

        public NodeLimits limits() {
            return NodeLimits.none();
        }

        public CompletionStage<ClusterView> cluster() {
            ClusterView.Member member = new ClusterView.Member("m", "m:1", "Up", true);
            List<ClusterView.Member> members = takenIn ? List.of(member, member) : List.of(member);
            ClusterView.State state = takenIn ? ClusterView.State.MEMBER : ClusterView.State.JOINING;
            return CompletableFuture.completedFuture(
                    new ClusterView(state, "", List.of("10.0.0.7:7350"), members, obstacle, otherGroups));
        }

        public String controlAddress() {
            return "127.0.0.1:4711";
        }
    }
}
