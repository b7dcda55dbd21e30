package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CongestionChoiceTest {
    private static final long MS = 1_000_000;

    private final List<String> requested = new ArrayList<>();
    private long nowNanos;

    private CongestionChoice open(String algorithm, int rttMillis, boolean allowed) {
        return new CongestionChoice(Optional.of(algorithm), name -> requested.add(name) && allowed, rttMillis * MS);
    }

    private void losePackets(CongestionChoice link, int queueMillis) {
        for (int i = 0; i < 5; i++) {
            nowNanos += 500 * MS;
            link.recordSample(nowNanos, 20 * MS, queueMillis * MS, true);
        }
    }

    @Test
    void aLongPathRequestsBbrAtOnce() {
        open("bbr", 150, true);
        assertThat(requested).containsExactly("bbr");
    }

    @Test
    void anotherAlgorithmAppliesToEveryPath() {
        open("reno", 1, true);
        assertThat(requested).containsExactly("reno");
    }

    @Test
    void aShortPathRequestsBbrOnlyAfterLossWithoutAQueue() {
        CongestionChoice link = open("bbr", 20, true);
        losePackets(link, 50);
        assertThat(requested).isEmpty();
        losePackets(link, 0);
        assertThat(requested).containsExactly("bbr");
        assertThat(link.isLossLimited()).isFalse();
    }

    @Test
    void lossLimitsALinkWhoseKernelRefusesBbr() {
        CongestionChoice link = open("bbr", 20, false);
        losePackets(link, 0);
        assertThat(requested).containsExactly("bbr");
        assertThat(link.isLossLimited()).isTrue();
    }
}
