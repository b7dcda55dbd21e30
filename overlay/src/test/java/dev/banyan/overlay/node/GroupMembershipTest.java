package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TreeSurvey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application can count on when nodes come to a group and leave it. */
@Tag("long")
class GroupMembershipTest {
    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        // So long that a node which waits for itself is noticed.
        nodes = new Nodes(directory)
                .startAll(List.of("a", "b", "c"), s -> s.with("banyan.close-timeout", Duration.ofMinutes(5)));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static <T> T join(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private static void receive(Group group, Path target) throws IOException {
        group.receiveInto(Files.createDirectories(target));
    }

    @Test
    void aFileThatIsSentWhenAllAreThereIsForAllOfThem() throws Exception {
        Group alone = join(nodes.node("a").join("together"));
        CompletionStage<Done> three = alone.awaitMembers(3, SOON);
        Group second = join(nodes.node("b").join("together"));
        join(second.awaitMembers(2, SOON));
        assertThat(three.toCompletableFuture()).isNotDone();

        join(nodes.node("c").join("together"));

        join(three);
        TransferResult result = join(second.send(nodes.file("all.bin", 1_000)).completion());
        assertThat(result.members()).extracting("member").containsExactly("a", "c");
    }

    @Test
    void whoWaitsForMembersInVainIsToldHowManyThereAre() throws Exception {
        Group group = join(nodes.node("a").join("lonely"));
        join(group.awaitMembers(1, SOON));
        assertThatThrownBy(() -> join(group.awaitMembers(2, Duration.ofMillis(100))))
                .hasCauseInstanceOf(OverlayException.class)
                .hasMessageContaining("timed out after 100 ms: group lonely has 1 of 2 members");
    }

    @Test
    void aGroupThatWasLeftIsJoinedAnew() throws Exception {
        Group stays = join(nodes.node("a").join("again"));
        Group left = join(nodes.node("b").join("again"));
        join(stays.awaitMembers(2, SOON));

        Group joined = join(left.leave().thenCompose(done -> nodes.node("b").join("again")));

        assertThat(joined).isNotSameAs(left);
        assertTakesPart(joined, stays);
    }

    @Test
    void aGroupThatIsBeingLeftIsJoinedAnewAfterwards() throws Exception {
        Group stays = join(nodes.node("a").join("at-once"));
        Group left = join(nodes.node("b").join("at-once"));
        join(stays.awaitMembers(2, SOON));

        left.leave();
        Group joined = join(nodes.node("b").join("at-once"));

        assertThat(joined).isNotSameAs(left);
        assertTakesPart(joined, stays);
    }

    private static void assertTakesPart(Group joined, Group other) throws Exception {
        join(joined.awaitMembers(2, SOON));
        Path target = directory.resolve(joined.name());
        receive(joined, target);
        Path file = nodes.file(joined.name() + ".bin", 200_000);
        Nodes.assertVerified(other.send(file), "b");
        assertThat(target.resolve(file.getFileName())).hasSameBinaryContentAs(file);
        await("a survey that knows b's new life").untilAsserted(() -> {
            TreeSurvey survey = join(other.survey());
            assertThat(survey.silent()).isEmpty();
            assertThat(survey.members()).extracting(TreeSurvey.Member::name).containsExactly("a", "b");
        });
    }

    @Test
    void whatWaitsForATransferMayCloseTheNode() throws Exception {
        nodes.start("closing", s -> s.with("banyan.close-timeout", Duration.ofMinutes(5)));
        receive(join(nodes.node("a").join("short")), directory.resolve("short"));
        Group group = join(nodes.node("closing").join("short"));
        join(group.awaitMembers(2, SOON));

        join(group.send(nodes.file("short.bin", 100_000))
                .completion()
                .thenRun(() -> nodes.node("closing").close()));

        assertThat(nodes.node("closing").ended().toCompletableFuture()).succeedsWithin(SOON);
    }
}
