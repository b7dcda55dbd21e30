package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Headers;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.TopicToken;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class TopicAccessTest {
    private static TopicAccess token(String name) {
        return new TopicAccess(
                new TopicToken(name, AdminToken.of("0123456789abcdef0123"), List.of(), List.of(), false, List.of()));
    }

    @Test
    void tokensLeaveRoomForEachOtherAndForTheAdmin() {
        SharedBudget budget = new SharedBudget(8);
        for (String name : List.of("a", "b", "c")) {
            assertThat(budget.hasRoom(token(name), 2)).isTrue();
            budget.take(token(name), 2);
            assertThat(budget.hasRoom(token(name), 1)).isFalse();
        }
        assertThat(budget.hasRoom(token("d"), 1)).isFalse();
        assertThat(budget.hasRoom(TopicAccess.ADMIN, 2)).isTrue();

        budget.release(token("a"), 1);
        assertThat(budget.hasRoom(token("a"), 1)).isTrue();
    }

    @Test
    void revocationFailsAWaitAndPreventsPublishing() {
        TopicAccess access = token("a");
        CompletionStage<String> wait = access.unlessRevoked(new CompletableFuture<String>());
        access.revoke();

        assertThat(wait).isCompletedExceptionally();
        PublishQueue queue = new PublishQueue(message -> new CompletableFuture<>(), 100, 0, Runnable::run);
        assertThat(queue.add(access, List.of(new PostedMessage(ByteString.fromString("m"), Headers.NONE))))
                .isCompletedExceptionally();
    }
}
