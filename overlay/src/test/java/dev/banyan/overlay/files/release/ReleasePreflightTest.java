package dev.banyan.overlay.files.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.GatheredAnswers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReleasePreflightTest {
    /** The member {@code slow} has one version, and needs ten seconds to say so. */
    private static Map<String, List<String>> answers(List<String> ofFastMember) {
        return ReleasePreflight.<String>queryWithRetry(timeout -> CompletableFuture.completedFuture(
                        timeout.compareTo(Duration.ofSeconds(10)) < 0
                                ? new GatheredAnswers<>(
                                        new TreeMap<>(Map.of("fast", ofFastMember)), List.of(), List.of("slow"))
                                : new GatheredAnswers<>(
                                        new TreeMap<>(Map.of("fast", ofFastMember, "slow", List.of("v1"))),
                                        List.of(),
                                        List.of())))
                .toCompletableFuture()
                .join()
                .byMember();
    }

    @Test
    void aSlowMemberIsAwaitedOnlyIfNoOtherKnowsTheDirectory() {
        assertThat(answers(List.of())).containsEntry("slow", List.of("v1"));
        assertThat(answers(List.of("v1"))).containsOnlyKeys("fast");
    }
}
