package dev.banyan.server.admin.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

class PekkoBodyTest {
    @Test
    void aStalledBodyEndsItsRequestAndItsConnection() {
        ActorSystem system = ActorSystem.create("stalled", ConfigFactory.defaultReference());
        try {
            PekkoBody body = new PekkoBody(
                    HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, 10, Source.never()),
                    Materializer.matFromSystem(system),
                    Duration.ofMillis(10));

            assertThatThrownBy(body::next)
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.status()).isEqualTo(408));
            assertThat(body.isUnfinished()).isTrue();
        } finally {
            system.terminate();
        }
    }

    @Test
    void aResponseWaitsForASlowReader() throws Exception {
        ActorSystem system = ActorSystem.create("slow", ConfigFactory.defaultReference());
        try {
            Materializer materializer = Materializer.matFromSystem(system);
            PekkoExchange exchange = new PekkoExchange(HttpRequest.create(), materializer, Duration.ofMillis(100));
            exchange.responseHeaders().set("Content-Type", "application/octet-stream");
            exchange.respond(200, 100);
            var read = exchange.response()
                    .toCompletableFuture()
                    .join()
                    .entity()
                    .getDataBytes()
                    .initialDelay(Duration.ofMillis(500))
                    .runFold(0, (sum, part) -> sum + part.size(), materializer);
            for (int i = 0; i < 100; i++) {
                exchange.write(new byte[1], 1);
            }
            exchange.finish();

            assertThat(read.toCompletableFuture().join()).isEqualTo(100);
        } finally {
            system.terminate();
        }
    }
}
