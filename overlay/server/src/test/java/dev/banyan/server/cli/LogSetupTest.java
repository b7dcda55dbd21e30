package dev.banyan.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSetupTest {
    private final LoggerContext loggers = new LoggerContext();

    @Test
    void writesLinesAsTheReleasedPatternDid() {
        PatternLayout released = new PatternLayout();
        released.setContext(loggers);
        released.setPattern("%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n%ex");
        released.start();
        Exception failure = new IOException("outer", new IllegalStateException("cause"));
        Object[] arguments = {7};

        assertThat(List.of(
                        new LoggingEvent("", loggers.getLogger("a.b.Node"), Level.INFO, "child {}", null, arguments),
                        new LoggingEvent("", loggers.getLogger("plain"), Level.ERROR, "failed {}", failure, arguments)))
                .allSatisfy(event ->
                        assertThat(new LogSetup.LineLayout().doLayout(event)).isEqualTo(released.doLayout(event)));
    }

    @Test
    void yieldsOnlyToAFileThatExists(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("logging.xml");
        System.setProperty(ClassicConstants.CONFIG_FILE_PROPERTY, file.toString());
        try {
            assertThat(new LogSetup().configure(loggers)).isEqualTo(ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY);
            assertThat(loggers.getLogger("ROOT").getLevel()).isEqualTo(Level.WARN);

            Files.writeString(file, "<configuration/>");
            LoggerContext replaced = new LoggerContext();
            assertThat(new LogSetup().configure(replaced)).isEqualTo(ExecutionStatus.INVOKE_NEXT_IF_ANY);
            assertThat(replaced.getLogger("org.apache.hc.client5.http.wire").isErrorEnabled())
                    .isFalse();
        } finally {
            System.clearProperty(ClassicConstants.CONFIG_FILE_PROPERTY);
        }
    }

    @Test
    void keepsTheHttpClientSilentAtEveryLevel() {
        new LogSetup().configure(loggers);
        loggers.getLogger("ROOT").setLevel(Level.TRACE);

        assertThat(List.of("org.apache.hc.client5.http.wire", "banyan.shaded.org.apache.hc.client5.http.impl"))
                .noneMatch(name -> loggers.getLogger(name).isErrorEnabled());
    }
}
