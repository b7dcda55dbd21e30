package dev.banyan.overlay.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.live.core.StreamId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GapLogTest {
    @Test
    void aFloodOfGapsIsCountedAndLoggedAtALimitedRate() {
        List<String> warnings = new ArrayList<>();
        AtomicLong now = new AtomicLong();
        GapLog log = new GapLog(now::get, warnings::add);
        PublisherId publisher = Publishers.idOf(new StreamId("news", FakeStreams.NODE, 4));

        for (int number = 1; number <= 1000; number++) {
            log.report("news", new Delivery.Gap<>(publisher, number, number, Delivery.Gap.Reason.UNDECODABLE));
        }
        now.set(Duration.ofMinutes(1).toNanos());
        log.report("news", new Delivery.Gap<>(publisher, 1001, 1005, Delivery.Gap.Reason.SLOW));

        assertThat(warnings).hasSize(11);
        assertThat(warnings.get(0)).contains("topic news", "messages 1 to 1", "UNDECODABLE");
        assertThat(warnings.get(9)).contains("further gaps are only counted");
        assertThat(warnings.get(10)).contains("messages 1001 to 1005", "1005 in total");
    }
}
