package dev.banyan.overlay.engine.bulk.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RollingSumTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 15, 64, 1000, 16_384})
    void theSumOfAMovedWindowIsThatOfItsBytes(int window) {
        byte[] bytes = new byte[window + 600];
        new Random(window).nextBytes(bytes);
        RollingSum sums = new RollingSum(window);
        int sum = sums.of(bytes, 0);
        for (int from = 1; from + window <= bytes.length; from++) {
            sum = sums.roll(sum, bytes[from - 1], bytes[from + window - 1]);
            CRC32C crc = new CRC32C();
            crc.update(bytes, from, window);
            assertThat(sum).isEqualTo(sums.ofCrc((int) crc.getValue())).isEqualTo(sums.of(bytes, from));
        }
    }
}
