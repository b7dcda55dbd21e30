package dev.banyan.overlay.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.membership.core.SeedList;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeedLookupTest {
    private static SeedLookup lookup(Supplier<List<String>> discovery) {
        return new SeedLookup(new SeedLookup.Sources(
                "n", List.of("127.0.0.9:1"), Optional.of(discovery), "127.0.0.1", true, _ -> Optional.empty()));
    }

    /** Waits for a running lookup, and then for a new one. */
    private static SeedList lookUpAgain(SeedLookup lookup) {
        lookup.refresh(Duration.ZERO).join();
        lookup.refresh(Duration.ZERO).join();
        return lookup.current();
    }

    @Test
    void suppliedSeedsFollowTheConfiguredOnesAndTheirNamesAreResolved() {
        assertThat(lookUpAgain(lookup(() -> List.of("localhost:2", "127.0.0.9:1"))))
                .isEqualTo(new SeedList(
                        List.of(
                                new SeedList.Seed("127.0.0.9:1", List.of()),
                                new SeedList.Seed("localhost:2", List.of("127.0.0.1:2"))),
                        false));
    }

    @Test
    void invalidSeedsAreIgnored() {
        AtomicReference<List<String>> registry = new AtomicReference<>(List.of("no port"));
        SeedLookup lookup = lookup(registry::get);
        assertThat(lookUpAgain(lookup).awaitsDiscovery()).isTrue();

        registry.set(List.of("127.0.0.2:1", "127.0.0.3:null"));
        SeedList valid = lookUpAgain(lookup);
        registry.set(List.of("no port"));

        assertThat(valid).isEqualTo(SeedList.of(List.of("127.0.0.9:1", "127.0.0.2:1"), false));
        assertThat(lookUpAgain(lookup)).isEqualTo(valid);
    }

    @Test
    void aSlowSupplierBlocksNoCallerAndIsNotCalledAgain() {
        CompletableFuture<List<String>> response = new CompletableFuture<>();
        SeedLookup lookup = lookup(response::join);
        CompletableFuture<Void> first = lookup.refresh(Duration.ZERO);

        assertThat(lookup.refresh(Duration.ZERO)).isSameAs(first).isNotDone();
        response.complete(List.of());
        first.join();
        assertThat(lookup.refresh(Duration.ofHours(1))).isSameAs(first);
    }

    @Test
    void aSupplierThatHangsIsCalledAgainAfterTheTimeout() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<List<String>> hung = new CompletableFuture<>();
        SeedLookup lookup = lookup(() -> entered.complete(null) ? hung.join() : List.of("127.0.0.2:1"));
        entered.join();

        lookup.refresh(Duration.ZERO, System.nanoTime() + Duration.ofSeconds(30).toNanos())
                .join();

        assertThat(lookup.current().listed()).contains("127.0.0.2:1");
        hung.complete(List.of());
    }

    @Test
    void keepsTheLowestOfTooManySeeds() {
        List<String> many = IntStream.range(0, 2000)
                .mapToObj(i -> "127.0.0.2:" + (2999 - i))
                .toList();

        assertThat(lookUpAgain(lookup(() -> many)).listed()).hasSize(1 + 1024).contains("127.0.0.2:1000");
    }

    @Test
    void aNameIsLeftToTheProxy() {
        SeedLookup lookup = new SeedLookup(new SeedLookup.Sources(
                "n", List.of("localhost:2"), Optional.empty(), "127.0.0.1", false, _ -> Optional.empty()));

        assertThat(lookUpAgain(lookup)).isEqualTo(SeedList.of(List.of("localhost:2"), false));
    }
}
