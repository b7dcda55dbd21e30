package dev.banyan.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.harness.MessageCheck;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.RandomFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks by which the phases pass or fail. */
class VerificationTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    private static NodeSample root(String name, String... roster) {
        return new NodeSample(
                name,
                new NodeHandle.Position(true, name, roster.length, List.of(roster)),
                NodeHandle.Sockets.NONE,
                0,
                "");
    }

    private static NodeSample below(String root, String name) {
        return new NodeSample(name, new NodeHandle.Position(true, root, 0, null), NodeHandle.Sockets.NONE, 0, "");
    }

    private static Optional<String> lack(NodeSample... samples) {
        return Snapshot.of(List.of(samples)).oneTreeProblem(ALL);
    }

    @Test
    void nodesAreOneTreeWhenAllFollowARootThatKnowsThemAll() {
        assertThat(lack(root("a", "b", "c"), below("a", "b"), below("a", "c"))).isEmpty();
    }

    @Test
    void aNodeThatHasNotStartedIsNamed() {
        assertThat(lack(root("a", "b", "c"), below("a", "b")))
                .contains("2 started, 2 of 3 attached; roots: a (2); not attached: c");
    }

    @Test
    void twoRootsAreNotOneTree() {
        assertThat(lack(root("a"), root("b", "c"), below("b", "c")))
                .contains("3 started, 3 of 3 attached; roots: b (2), a (1)");
    }

    @Test
    void aDeadRootDoesNotCount() {
        assertThat(lack(below("x", "a"), below("x", "b"), below("x", "c")))
                .contains("all still follow the former root x");
    }

    @Test
    void aDeadMemberInTheRosterDoesNotReplaceALiveOne() {
        assertThat(lack(root("a", "b", "x"), below("a", "b"), below("a", "c")).orElseThrow())
                .endsWith("missing: c; unexpected: x");
    }

    @ParameterizedTest
    @CsvSource({"1, received '1' after message 1", "3, received '3' after message 1"})
    void aRepeatedOrSkippedMessageFailsTheTopic(int second, String violation) {
        MessageCheck check = new MessageCheck();
        check.received(MessageCheck.message(1));
        check.received(MessageCheck.message(second));
        IntStream.rangeClosed(2, MessageCheck.MESSAGES)
                .mapToObj(MessageCheck::message)
                .forEach(check::received);
        Snapshot snapshot = Snapshot.of(List.of(new NodeSample(
                "b", NodeHandle.Position.UNKNOWN, NodeHandle.Sockets.NONE, check.count(), check.violation())));

        assertThatThrownBy(() -> FeaturePhases.missingMessages(snapshot, List.of("b")))
                .hasMessage("b " + violation);
    }

    @Test
    void aCopyThatDiffersFailsTheTransfer(@TempDir Path directory) throws IOException {
        Path original = Files.writeString(directory.resolve("original"), "abcd");
        Path copy = Files.writeString(directory.resolve("copy"), "abXd");

        RandomFile.requireIdentical(original, original);
        assertThatThrownBy(() -> RandomFile.requireIdentical(original, copy))
                .hasMessage(copy + " differs from the original at byte 2");
    }

    @Test
    void aMachineThatIsTooSmallIsRefusedWithTheResourceThatItLacks() {
        Capacity needed = new Capacity(10, 10, 10);

        needed.requireWithin(needed);
        assertThatThrownBy(() -> needed.requireWithin(new Capacity(9, 10, 10))).hasMessageContaining("of memory");
        assertThatThrownBy(() -> needed.requireWithin(new Capacity(10, 9, 10))).hasMessageContaining("of disk space");
        assertThatThrownBy(() -> needed.requireWithin(new Capacity(10, 10, 9))).hasMessageContaining("ulimit -n");
    }
}
