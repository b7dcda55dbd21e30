package dev.banyan.testkit.example;

import static dev.banyan.overlay.TopicCodec.text;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Publisher;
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
        CompletableFuture<Delivery<String>> received = new CompletableFuture<>();
        cluster.group("c").topic("prices", text()).listen(SubscribeOptions.latest(), received::complete);
        cluster.kill("a");
        Publisher<String> prices = cluster.group("b").topic("prices", text()).publisher();
        prices.awaitSubscribers(1, Duration.ofMinutes(1)).thenRun(() -> prices.publish("42"));
        assertEquals("42", ((Delivery.Message<String>) received.get(1, MINUTES)).value());
    }
}
