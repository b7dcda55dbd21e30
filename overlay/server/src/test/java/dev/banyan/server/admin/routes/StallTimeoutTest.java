package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class StallTimeoutTest {
    @Test
    void anUploadStallsOnlyWhileTheNodeWaitsForIt() {
        ActorSystem system = ActorSystem.create("stalled", ConfigFactory.defaultReference());
        try {
            List<ByteString> taken = new ArrayList<>();
            var ended = Source.from(Collections.nCopies(3, ByteString.fromString("part")))
                    .concat(Source.never())
                    .via(new StallTimeout(Duration.ofMillis(100)))
                    .initialDelay(Duration.ofMillis(400))
                    .runForeach(taken::add, system);

            assertThatThrownBy(ended.toCompletableFuture()::join).hasMessageContaining("has stalled");
            assertThat(taken).hasSize(3);
        } finally {
            system.terminate();
        }
    }
}
