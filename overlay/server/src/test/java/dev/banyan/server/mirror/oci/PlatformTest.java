package dev.banyan.server.mirror.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlatformTest {
    @ParameterizedTest
    @CsvSource({
        "linux/arm64/v8, linux/arm64",
        "Linux/aarch64/8, linux/arm64",
        "linux/arm64/v9.0, linux/arm64/v9",
        "linux/arm64/v8.2, linux/arm64/v8.2",
        "x86_64, linux/amd64",
        "linux/amd64/v1, linux/amd64",
        "linux/arm, linux/arm/v7",
        "linux/armel, linux/arm/v6",
        "linux/i386, linux/386",
        "windows(10.0.17763)/amd64, windows(10.0.17763)/amd64"
    })
    void normalizesAliasesAndDefaultVariants(String text, String normalized) {
        assertThat(Platform.parse(text)).hasToString(normalized);
    }

    @ParameterizedTest
    @CsvSource({
        "linux/amd64, linux/amd64/v3 linux/amd64, linux/amd64",
        "linux/amd64, linux/amd64/v3 linux/amd64/v2, linux/amd64/v2",
        "linux/amd64/v3, linux/amd64 linux/amd64/v2 linux/amd64/v4, linux/amd64/v2",
        "linux/arm/v7, linux/arm/v5 linux/arm/v6 linux/arm64, linux/arm/v6",
        "linux/arm/v6, linux/arm/v7 windows/arm/v6, none",
        "linux/ppc64le/power10, linux/ppc64le linux/ppc64le/power9, linux/ppc64le/power9",
        "windows(10.0.2)/amd64, windows(10.0.20.1)/amd64 windows(10.0.2.7)/amd64, windows(10.0.2.7)/amd64"
    })
    void prefersTheLatestVariantThatTheMachineRuns(String machine, String offered, String best) {
        Platform wanted = Platform.parse(machine);

        assertThat(Stream.of(offered.split(" "))
                        .map(Platform::parse)
                        .filter(image -> wanted.distanceTo(image).isPresent())
                        .min(Comparator.comparingInt(
                                image -> wanted.distanceTo(image).orElseThrow()))
                        .map(Platform::toString)
                        .orElse("none"))
                .isEqualTo(best);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "linux/", "linux/arm/v7/x", "linux/*"})
    void rejectsMalformedText(String text) {
        assertThatThrownBy(() -> Platform.parse(text)).hasMessageContaining("not a valid platform");
    }
}
