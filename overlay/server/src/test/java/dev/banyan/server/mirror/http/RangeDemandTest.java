package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.mirror.common.ByteRange;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RangeDemandTest {
    private final RangeDemand demand = new RangeDemand();

    private RangeDemand.FileRequests file(String client, long nowNanos) {
        return demand.of(client, "key", 1600, nowNanos);
    }

    @Test
    void rangesInAnyOrderAreADownloadOnceTheyCoverTheStart() {
        file("a", 0).add(new ByteRange(60, 1600));
        file("a", 0).add(new ByteRange(0, 55));
        file("a", 0).add(new ByteRange(0, 55));
        assertThat(file("a", 0).wantsWholeFile()).isFalse();

        file("a", 0).add(new ByteRange(55, 60));
        assertThat(file("a", 0).wantsWholeFile()).isTrue();
        assertThat(file("b", 0).wantsWholeFile()).isFalse();
    }

    @Test
    void forgetsIdleFilesAndTheOldestOfTooMany() {
        file("a", 0).add(new ByteRange(0, 1600));
        file("b", 0).add(new ByteRange(0, 1600));
        assertThat(file("a", RangeDemand.IDLE_MAX.toNanos() + 1).wantsWholeFile())
                .isFalse();

        IntStream.range(0, RangeDemand.FILES_MAX).forEach(index -> file("client " + index, 0));
        assertThat(file("b", 0).wantsWholeFile()).isFalse();
    }
}
