package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates a list at both limits with the memory of a 512 MiB container. Only its last line is invalid, so nothing is downloaded. */
class LargeListTest {
    @TempDir
    Path directory;

    private Path list;

    @BeforeEach
    void writeList() throws IOException {
        // One character outside Latin-1 doubles the memory of the text.
        list = Files.writeString(
                directory.resolve("list"),
                IntStream.range(1, DownloadList.ENTRIES_MAX)
                        .mapToObj(number -> "http://127.0.0.1:1/img/" + (1_000_000 + number) + ".a\n")
                        .collect(Collectors.joining("", "# €\n", "invalid")));
    }

    @Test
    @Tag("long")
    void theListFitsIntoMemory() throws Exception {
        assertValidatedWithin(Duration.ofMinutes(2));
    }

    @Test
    @Tag("measured")
    void theValidationTakesAtMostTenSeconds() throws Exception {
        assertValidatedWithin(Duration.ofSeconds(10));
    }

    private void assertValidatedWithin(Duration limit) throws Exception {
        Path output = directory.resolve("output");
        Process get = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:MaxRAM=512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "dev.banyan.server.Main",
                        "get",
                        "-i",
                        list.toString(),
                        "--node",
                        directory + "/a.conf")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(get.waitFor(limit.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            get.destroyForcibly();
        }
        assertThat(output).content().contains("line " + (DownloadList.ENTRIES_MAX + 1) + ": expected a valid");
        assertThat(get.exitValue()).isEqualTo(ExitCode.USAGE);
    }
}
