package dev.banyan.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressTextTest {
    private final ProgressText text = new ProgressText(Format::bytes);

    private String line(long done, long total, int width) {
        return text.line("sending", done, total, Duration.ofSeconds(10), "0 of 2 verified", width);
    }

    @Test
    void aWideTerminalShowsAllOfIt() {
        assertThat(line(50_000_000, 200_000_000, 110))
                .isEqualTo(
                        "sending 25 % [=======                      ]  50.0 MB of 200.0 MB  5.0 MB/s  30 s left  0 of 2 verified")
                .hasSizeLessThanOrEqualTo(110);
    }

    @Test
    void aNarrowOneLeavesOutWholePartsAndNeverCutsOne() {
        assertThat(line(50_000_000, 200_000_000, 59)).isEqualTo("sending 25 %  5.0 MB/s  30 s left  0 of 2 verified");
        assertThat(line(50_000_000, 200_000_000, 39)).isEqualTo("sending 25 %  0 of 2 verified");
        for (int width = 39; width < 120; width++) {
            assertThat(line(50_000_000, 200_000_000, width))
                    .hasSizeLessThanOrEqualTo(width)
                    .contains("0 of 2 verified");
        }
    }

    @Test
    void aSmallFileHasFiguresToo() {
        assertThat(text.line("receiving a", 18_000, 18_000, Duration.ofSeconds(1), "", 79))
                .isEqualTo("receiving a 100 % [===========================]  18.0 kB of 18.0 kB  18.0 kB/s");
        assertThat(text.line("receiving a", 0, 18_000, Duration.ZERO, "", 79))
                .startsWith("receiving a 0 % [ ")
                .endsWith("0 bytes of 18.0 kB");
        assertThat(text.line("receiving a", 0, 0, Duration.ZERO, "", 79)).startsWith("receiving a 100 %");
    }

    @Test
    void aLongNameIsShortenedInItsMiddle() {
        assertThat(text.line("receiving " + "x".repeat(80) + "-2024.tar", 1, 4, Duration.ofSeconds(1), "", 59))
                .startsWith("receiving xxx")
                .contains("x~x", "-2024.tar 25 %")
                .hasSizeLessThanOrEqualTo(59);
    }
}
