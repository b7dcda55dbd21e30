package dev.banyan.testkit.example;

import static dev.banyan.overlay.TopicCodec.text;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.testkit.BanyanCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PricesTest {
    @RegisterExtension
    final BanyanCluster cluster = BanyanCluster.of("a", "b", "c");

    @Test
    void aPriceArrivesAfterTheRootHasDied() throws Exception {
        CompletableFuture<String> received = new CompletableFuture<>();
        cluster.group("c")
                .topic("prices", text())
                .onMessage(
                        SubscribeOptions.latest(),
                        message -> received.complete(message.value()),
                        gap -> received.complete("missed " + gap))
                .waitUntilReady(Duration.ofMinutes(1));
        cluster.kill("a");
        cluster.awaitConvergence();
        cluster.group("b").topic("prices", text()).publish("42");
        assertEquals("42", received.get(1, MINUTES));
    }
}
