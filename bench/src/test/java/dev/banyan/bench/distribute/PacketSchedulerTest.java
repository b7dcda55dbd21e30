package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.sim.NetworkShape.Rates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PacketSchedulerTest {
    private static final long MILLI = 1_000_000;

    /** A packet of 1,000 bytes takes 1 ms up, 10 ms on the path, and 2 ms down. */
    private static PacketScheduler<Integer> threeHosts(double loss) {
        return new PacketScheduler<>(
                Collections.nCopies(3, new PacketScheduler.AccessLink(new Rates(8_000_000, 4_000_000), 5 * MILLI)),
                loss);
    }

    private static List<Integer> arrivalMillis(PacketScheduler<Integer> scheduler) {
        List<Integer> arrivals = new ArrayList<>();
        for (int millis = 0; !scheduler.isIdle(); millis++) {
            while (scheduler.poll(millis * MILLI) != null) {
                arrivals.add(millis);
            }
        }
        return arrivals;
    }

    @Test
    void receiversShareAnUplinkAndSendersShareADownlink() {
        PacketScheduler<Integer> scheduler = threeHosts(0);
        scheduler.send(0, 0, 1, 1000, 0);
        scheduler.send(0, 0, 2, 1000, 0);
        scheduler.send(0, 2, 1, 1000, 0);

        assertThat(arrivalMillis(scheduler)).containsExactly(13, 14, 15);
        assertThat(scheduler.sentBytes()).containsExactly(2000L, 0L, 1000L);
        assertThat(scheduler.receivedBytes()).containsExactly(0L, 2000L, 1000L);
    }

    @Test
    void aNewRateAppliesToLaterPackets() {
        PacketScheduler<Integer> scheduler = threeHosts(0);
        scheduler.send(0, 0, 1, 1000, 0);
        scheduler.setRates(0, new Rates(800_000, 800_000));
        scheduler.send(0, 0, 1, 1000, 0);

        assertThat(arrivalMillis(scheduler)).containsExactly(13, 23);
    }

    @Test
    void aFullQueueDropsPackets() {
        PacketScheduler<Integer> scheduler = threeHosts(0);
        IntStream.range(0, 100).forEach(i -> scheduler.send(0, 0, 1, 1000, i));

        assertThat(arrivalMillis(scheduler)).hasSize(51);
    }

    @Test
    void losesTheConfiguredShareOfPackets() {
        PacketScheduler<Integer> scheduler = threeHosts(0.1);
        IntStream.range(0, 1000).forEach(i -> scheduler.send(2 * MILLI * i, 0, 1, 1000, i));

        assertThat(arrivalMillis(scheduler)).hasSizeBetween(870, 930);
    }
}
