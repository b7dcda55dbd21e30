package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.node.member.GroupMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who leaves in the very moment in which it has a file counts as one that has it. Each test has a chain of its own below "a". */
@Tag("long")
class LeaverResultTest {
    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory).startAll(List.of("a", "b", "c", "d"), s -> s.with("banyan.tree.fan-out", 1));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void whenReceived(Group group, Runnable action) {
        ((GroupMember) group).history().onNewOrChangedFile(file -> action.run());
    }

    /** Every other one goes out with its announcement. */
    private static Path file(String name, RepetitionInfo repetition) throws Exception {
        return nodes.file(name, repetition.getCurrentRepetition() % 2 == 0 ? 1_000 : 300_000);
    }

    @RepeatedTest(8)
    void everybodyLeavesTheGroupAsSoonAsItHasTheFile(RepetitionInfo repetition) throws Exception {
        String name = "leave-" + repetition.getCurrentRepetition();
        Nodes.Party party = nodes.party(name).receiveEverywhere();
        for (String receiver : List.of("b", "c", "d")) {
            whenReceived(party.at(receiver), party.at(receiver)::leave);
        }

        Path file = file(name, repetition);
        Nodes.assertVerified(party.at("a").send(file), "b", "c", "d");
        party.assertReceived(file, "b", "c", "d");
    }

    @RepeatedTest(4)
    void aNodeClosesAsSoonAsItHasTheFile(RepetitionInfo repetition) throws Exception {
        String name = "close-" + repetition.getCurrentRepetition();
        Nodes.Party party = nodes.party(name, "a", "b", "c").receiveEverywhere();
        Path target = Files.createDirectories(party.target(name));
        Overlay closing = nodes.start(name, s -> s.with("banyan.bulk.receive-directory", target.toString()));
        party.add(name);
        party.awaitTreeOf(4);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        whenReceived(
                party.at(name),
                () -> closed.completeAsync(() -> {
                    closing.close();
                    return null;
                }));

        Path file = file(name, repetition);
        Nodes.assertVerified(party.at("a").send(file), "b", "c", name);
        party.assertReceived(file, name);
        closed.get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void whoseSenderAndParentHasDiedLeavesAllTheSame() throws Exception {
        try (Nodes dying = new Nodes(directory).startAll(List.of("root", "left"), s -> s)) {
            Nodes.Party party = dying.party("died").receiveEverywhere();
            Nodes.assertVerified(party.at("root").send(dying.file("died.bin", 300_000)), "left");

            dying.node("root").crash();

            assertThat(party.at("left").leave()).succeedsWithin(SOON);
        }
    }
}
