package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link DnsDiscoveryProbe} in a JVM of its own, which resolves names from a file. With
 * {@code -Dbanyan.discovery.rounds=20}, it runs that many rounds and allows each step only 10 s, which needs an idle machine.
 */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
class DnsDiscoveryTest {
    private static final String ROUNDS = "banyan.discovery.rounds";

    @TempDir
    Path directory;

    @Test
    void instancesWithOneNameFormOneGroupAndLoseNothingSilentlyWhenTheyAreReplaced() throws Exception {
        int rounds = Integer.getInteger(ROUNDS, 1);
        Duration stepLimit = Duration.ofSeconds(System.getProperty(ROUNDS) == null ? 90 : 10);
        Path output = directory.resolve("output");
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        // Each instance of a real service starts with an empty cache, whereas these share one.
                        "-Dsun.net.inetaddr.ttl=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DnsDiscoveryProbe.class.getName(),
                        String.valueOf(FreePorts.next()),
                        String.valueOf(rounds),
                        stepLimit.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean hasEnded;
        try {
            hasEnded = java.waitFor(5L * rounds, TimeUnit.MINUTES);
        } finally {
            java.destroyForcibly();
        }
        String log = Files.readString(output);
        log.lines().filter(line -> line.startsWith("round ")).forEach(System.out::println);
        assertThat(hasEnded && java.exitValue() == 0).as(log).isTrue();
    }
}
