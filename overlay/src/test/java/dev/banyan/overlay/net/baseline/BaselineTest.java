package dev.banyan.overlay.net.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaselineTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0.0.0, true",
        "5, 0.1.0, true",
        "5, 0.2.0, true",
        "5, 0.3.0, false",
        "5, 7.1, false",
        "6, 0.2.0, false"
    })
    void recognisesAMemberByItsProtocolAndRelease(int protocol, String release, boolean older) {
        assertThat(Baseline.isOlderMember(protocol, release)).isEqualTo(older);
    }
}
