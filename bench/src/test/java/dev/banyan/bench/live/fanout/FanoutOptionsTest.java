package dev.banyan.bench.live.fanout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.options.Parsed;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FanoutOptionsTest {
    private static final Duration SHORT = Duration.ofSeconds(3);

    private static FanoutOptions options(String... arguments) {
        return Parsed.options(FanoutOptions.class, List.of(arguments));
    }

    @Test
    void thePublisherKeepsAWindowUnlessARateOrTheUserSaysOtherwise() {
        assertThat(options().pace()).isEqualTo(new Pace(0, 1000));
        assertThat(options("--window", "0").pace()).isEqualTo(new Pace(0, 0));
        assertThat(options("--rate", "500").pace()).isEqualTo(new Pace(500, 0));
        assertThat(options("--rate", "500", "--window", "20").pace()).isEqualTo(new Pace(500, 20));
    }

    @Test
    void waitsForCompilersOnlyWhenAsked() {
        assertThat(options().warmUps()).isEqualTo(new WarmUps(Duration.ZERO, Duration.ofSeconds(15), SHORT, 0));
        assertThat(options("--first-warm-up", "240").warmUps())
                .isEqualTo(new WarmUps(Duration.ofMinutes(4), SHORT, SHORT, 0));
    }

    @Test
    void theFirstWarmUpCanHaveItsOwnRate() {
        assertThat(options("--rate", "100", "--warm-up-rate", "20000").warmUps().ratePerSecond())
                .isEqualTo(20_000);
        assertThatThrownBy(() -> options("--warm-up-rate", "-1")).hasMessageContaining("--warm-up-rate");
    }

    @Test
    void aWarmUpIsATimeOrANumberOfSeconds() {
        assertThat(options("--warm-up", "2m").warmUps().first()).isEqualTo(Duration.ofMinutes(2));
        assertThat(options("--warm-up", "0.5").warmUps())
                .isEqualTo(new WarmUps(Duration.ZERO, Duration.ofMillis(500), Duration.ofMillis(500), 0));
        assertThatThrownBy(() -> options("--warm-up", "soon"))
                .hasMessageContaining("'soon' is not a duration such as 15s");
    }
}
