package dev.banyan.overlay.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnsignedMembersTest {
    @ParameterizedTest
    @CsvSource({"0.2.0, true", "0.2.0-SNAPSHOT, true", "0.3.0, false", "0.20.0, false", "1.0.2, false", ", false"})
    void onlyAKnownEarlierReleaseCannotSign(String version, boolean cannotSign) {
        assertThat(new UnsignedMembers().cannotSign("web", Optional.ofNullable(version)))
                .isEqualTo(cannotSign);
    }
}
