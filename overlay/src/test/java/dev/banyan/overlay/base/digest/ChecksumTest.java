package dev.banyan.overlay.base.digest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ChecksumTest {
    @Test
    void aDamagedLabelIsNotReturnedAsPartOfTheValue() throws IOException {
        byte[] value = {'{', '}'};
        byte[] stored = Checksum.append(value);
        stored[value.length + 1] ^= 1;

        assertThat(Checksum.verifyAndStrip(stored)).isEqualTo(value);
    }
}
