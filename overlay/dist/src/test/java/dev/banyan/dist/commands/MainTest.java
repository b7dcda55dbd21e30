package dev.banyan.dist.commands;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.server.Main;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.tree.config.Section;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class MainTest {
    private static final String ESCAPE = "\u001b[";

    private final RecordedConsole recorded = RecordedConsole.piped();

    @AfterEach
    void logAsBefore() {
        LogLevel.warn.apply();
    }

    @Test
    void helpGoesToStdoutAndIsNoFailure() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).startsWith("Usage: banyan ").contains("version", "--log-level", "Exit codes:");
        assertThat(recorded.err()).isEmpty();
    }

    @Test
    void anUnknownOptionIsWrongUsageAndNamesTheLikelyOne() {
        assertThat(run("version", "--jsn")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err())
                .isEqualTo("banyan: Unknown option: '--jsn'. Did you mean '--json'? See 'banyan version --help'.\n");
        assertThat(recorded.out()).isEmpty();
    }

    @Test
    void anUnknownCommandIsWrongUsageAndNamesTheLikelyOne() {
        assertThat(run("versoin")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).hasLineCount(1).contains("'versoin'", "Did you mean 'version'?", "'banyan --help'");
    }

    @Test
    void noCommandIsWrongUsage() {
        assertThat(run()).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).isEqualTo("banyan: no command given. See 'banyan --help'.\n");
    }

    @Test
    void aWrongValueIsWrongUsageAndNamesTheRightOnes() {
        assertThat(run("--log-level", "loud", "version")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).hasLineCount(1).contains("--log-level", "'loud'", "off, error, warn, info");
    }

    @Test
    void aFailureIsOneLineWithTheMessageForTheUser() {
        assertThat(runFailing(new CommandFailedException("no space left in /tmp;\n free 3 GB")))
                .isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).isEqualTo("banyan: no space left in /tmp; free 3 GB\n");
        assertThat(recorded.out()).isEmpty();
    }

    @Test
    void aWrongSettingIsOneLineWithItsKey() {
        ConfigException error =
                Section.at(ConfigFactory.parseString("a { b = 0 }"), "a").invalid("b", "must be positive");

        assertThat(runFailing(error)).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).hasLineCount(1).contains("a.b", "must be positive");
    }

    @Test
    void aFaultOfTheProgramNamesItsTypeAndWhereTheTraceIs() {
        assertThat(runFailing(new IllegalStateException("two roots"))).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .isEqualTo("banyan: java.lang.IllegalStateException: two roots (--verbose shows the stack trace)\n");
    }

    @Test
    void aPartThatIsMissingEndsTheCommandWithOneLine() {
        Error missing = new NoClassDefFoundError("io/netty/Channel");
        missing.initCause(new ClassNotFoundException("io.netty.Channel"));

        assertThat(runFailing(missing)).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).hasLineCount(1).contains("cannot be loaded", "io.netty.Channel", "ulimit -n");
    }

    @Test
    void theFirstCauseOfAFaultIsTold() {
        runFailing(new IllegalStateException("no event loop", new IOException("Too many open files")));

        assertThat(recorded.err())
                .startsWith(
                        "banyan: java.lang.IllegalStateException: no event loop: java.io.IOException: Too many open files");
    }

    @Test
    void whatBeginsWithAnAtSignIsATopicAndNoFileOfArguments(@TempDir Path directory) throws IOException {
        Path arguments = Files.writeString(directory.resolve("arguments"), "--json");

        assertThat(run("version", "@" + arguments)).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).contains("'@" + arguments + "'");
    }

    @Test
    @Tag("long")
    void aReaderThatHasEnoughIsNoFault() throws Exception {
        // The pipe is closed long before the JVM has started.
        Process help = process("--help").start();
        help.getInputStream().close();

        assertThat(help.waitFor()).isEqualTo(ExitCode.OK);
        assertThat(help.errorReader().lines()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("long")
    void aFullDiskIsAFault() throws Exception {
        Process help = process("--help").redirectOutput(new File("/dev/full")).start();

        assertThat(help.waitFor()).isEqualTo(ExitCode.FAILED);
        assertThat(help.errorReader().lines()).containsExactly("banyan: cannot write the result to stdout");
    }

    private static ProcessBuilder process(String argument) {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                argument);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--verbose", "--log-level=debug", "--log-level=trace"})
    void theStackTraceIsShownOnDemand(String option) {
        assertThat(runFailing(new IllegalStateException("two roots"), option)).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .startsWith("banyan: java.lang.IllegalStateException: two roots\n")
                .contains("\tat " + MainTest.class.getName());
    }

    @ParameterizedTest
    @CsvSource({"off,OFF", "error,ERROR", "warn,WARN", "info,INFO", "debug,DEBUG", "trace,TRACE", "INFO,INFO"})
    void theLogLevelIsThatOfTheOption(String option, String level) {
        assertThat(run("version", "--log-level", option)).isEqualTo(ExitCode.OK);
        assertThat(rootLogger().getLevel()).isEqualTo(Level.valueOf(level));
    }

    @Test
    void onlyWarningsAreLoggedWithoutTheOption() {
        LogLevel.trace.apply();
        run("version");
        assertThat(rootLogger().getLevel()).isEqualTo(Level.WARN);
    }

    @Test
    void helpIsColouredOnlyWhereSomebodyWatchesAndWantsIt() {
        RecordedConsole coloured = RecordedConsole.watched(true);
        RecordedConsole plain = RecordedConsole.watched(false);
        Main.run(coloured.console(), "--help");
        Main.run(plain.console(), "--help");
        run("--help");

        assertThat(coloured.out()).contains(ESCAPE);
        assertThat(plain.out()).doesNotContain(ESCAPE);
        assertThat(recorded.out()).doesNotContain(ESCAPE);
    }

    private int run(String... arguments) {
        return Main.run(recorded.console(), arguments);
    }

    /** A command below the real root that throws {@code error}. */
    private int runFailing(Throwable error, String... options) {
        Main main = new Main();
        CommandLine commandLine = Main.commandLine(recorded.console(), main);
        commandLine.addSubcommand(new FailingCommand(error));
        String[] arguments = new String[options.length + 1];
        System.arraycopy(options, 0, arguments, 0, options.length);
        arguments[options.length] = "fail";
        return main.run(recorded.console(), commandLine, arguments);
    }

    private static Logger rootLogger() {
        return (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }

    @Command(name = "fail")
    private record FailingCommand(Throwable error) implements Callable<Integer> {
        @Override
        public Integer call() throws Exception {
            if (error instanceof Error fatal) {
                throw fatal;
            }
            throw (Exception) error;
        }
    }

    @Test
    void namesEachCommandAsItsClassDoes() {
        Main.groups()
                .forEach(group -> group.commands()
                        .forEach((name, type) -> assertThat(
                                        type.getAnnotation(Command.class).name())
                                .isEqualTo(name)));
    }
}
