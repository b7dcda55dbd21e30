package dev.banyan.overlay.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.GatheredAnswers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RetentionTest {
    /** The member {@code slow} retains five versions, and needs ten seconds to say so. */
    private static Map<String, Integer> answers(int ofFastMember) {
        return Retention.<Integer>patiently(
                        timeout -> CompletableFuture.completedFuture(
                                timeout.compareTo(Duration.ofSeconds(10)) < 0
                                        ? new GatheredAnswers<>(
                                                new TreeMap<>(Map.of("fast", ofFastMember)), List.of(), List.of("slow"))
                                        : new GatheredAnswers<>(
                                                new TreeMap<>(Map.of("fast", ofFastMember, "slow", 5)),
                                                List.of(),
                                                List.of())),
                        count -> count >= 0)
                .toCompletableFuture()
                .join()
                .byMember();
    }

    @Test
    void aSlowMemberIsAwaitedOnlyIfNoOtherKnowsTheDirectory() {
        assertThat(answers(-1)).containsEntry("slow", 5);
        assertThat(answers(5)).containsOnlyKeys("fast");
    }
}
