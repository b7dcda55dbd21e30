package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Links share a fluid model of one FIFO bottleneck. Without a limit, their windows fill a queue of one second. */
class DelayBackoffTest {
    private static final long MS = 1_000_000;
    private static final int STEP_MILLIS = 10;

    private final List<DelayBackoff> links = new ArrayList<>();
    private final List<Double> queueHistory = new ArrayList<>();
    private double bytesPerSecond = 625_000;
    private int feedbackMillis = 200;
    private double bufferSeconds = 1;
    private double foreignSeconds;
    private double loss;
    private double queuedBytes;

    private record Means(double utilisation, double queueMillis) {}

    private void start(int count) {
        Stream.generate(DelayBackoff::new).limit(count).forEach(links::add);
    }

    private Means run(int seconds) {
        int steps = seconds * 1000 / STEP_MILLIS;
        double utilisation = 0;
        double queueSeconds = 0;
        for (int i = 0; i < steps; i++) {
            utilisation += step();
            queueSeconds += queuedBytes / bytesPerSecond;
        }
        return new Means(utilisation / steps, 1000 * queueSeconds / steps);
    }

    private double step() {
        double capacity = bytesPerSecond * STEP_MILLIS / 1000;
        double offered = links.stream().mapToDouble(this::offered).sum();
        double carried = Math.min(capacity, queuedBytes + offered);
        queuedBytes = Math.min(bufferSeconds * bytesPerSecond, queuedBytes + offered - carried);
        queueHistory.add(queuedBytes / bytesPerSecond + foreignSeconds);
        for (int i = 0; i < links.size(); i++) {
            int ageMillis = feedbackMillis + i * feedbackMillis / links.size();
            double seen = queueHistory.get(Math.max(0, queueHistory.size() - 1 - ageMillis / STEP_MILLIS));
            long delivered = Math.round(carried * offered(links.get(i)) / offered);
            links.get(i)
                    .add(
                            MS * STEP_MILLIS * queueHistory.size(),
                            new DelayBackoff.Sample(
                                    STEP_MILLIS * MS,
                                    delivered,
                                    (long) (loss * delivered),
                                    (long) (1e9 * seen),
                                    ageMillis * MS,
                                    20 * MS));
        }
        return carried / capacity;
    }

    private double offered(DelayBackoff link) {
        return Math.min((double) link.bytesPerSecond(), 2 * bytesPerSecond) * STEP_MILLIS / 1000;
    }

    private static void assertFullWithAShortQueue(Means means) {
        assertThat(means.utilisation()).as("%s", means).isGreaterThan(0.95);
        assertThat(means.queueMillis()).as("%s", means).isLessThan(150);
    }

    @ParameterizedTest
    @CsvSource({"1, 5, 10", "1, 30, 400", "7, 1, 150", "7, 5, 1000", "7, 30, 150", "16, 100, 300"})
    void keepsThePathFullAndItsQueueShort(int count, int megabits, int feedback) {
        bytesPerSecond = megabits * 125_000;
        feedbackMillis = feedback;
        start(count);
        run(20);
        assertFullWithAShortQueue(run(100));
    }

    @Test
    void followsTheCapacityDownAndUp() {
        start(2);
        run(10);
        bytesPerSecond /= 4;
        run(5);
        assertFullWithAShortQueue(run(10));
        bytesPerSecond *= 4;
        run(3);
        assertFullWithAShortQueue(run(10));
    }

    @Test
    void neverLimitsALossyPathWithoutAQueue() {
        bufferSeconds = 0.005;
        loss = 0.2;
        start(1);
        assertThat(run(60).utilisation()).isEqualTo(1);
        assertThat(links.get(0).bytesPerSecond()).isEqualTo(DelayBackoff.UNLIMITED);
    }

    @Test
    void staysBelowAShallowBufferOnlyIfItOverflowsHeavily() {
        bufferSeconds = 0.05;
        start(3);
        assertThat(run(10).queueMillis()).isGreaterThan(49);
        loss = 0.3;
        run(5);
        assertThat(run(10).queueMillis()).isLessThan(40);
    }

    @Test
    void lossAtTheStartDoesNotLowerTheTargetOfADeepBuffer() {
        bufferSeconds = 0.125;
        loss = 0.3;
        start(3);
        run(3);
        loss = 0;
        assertThat(run(15).queueMillis()).isGreaterThan(45);
    }

    @Test
    void progressesBesideAQueueThatItDoesNotCause() {
        foreignSeconds = 0.5;
        start(1);
        assertThat(run(59).utilisation()).isGreaterThan(0.8);
        foreignSeconds = 0;
        run(6);
        assertFullWithAShortQueue(run(10));
    }

    @Test
    void emptiesTheQueueInEveryEpoch() {
        start(3);
        run(41);
        assertThat(queueHistory.subList(39_000 / STEP_MILLIS, queueHistory.size()))
                .contains(0.0);
    }
}
