package dev.banyan.overlay.base.storage;

import dev.banyan.overlay.base.platform.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a system utility on many files. Callers have a fallback, so a missing or failing utility is not an error. Blocking. */
final class SystemCommand {
    private static final Logger LOG = LoggerFactory.getLogger(SystemCommand.class);

    /** The batch size, which keeps a command line below the operating system's length limit. */
    private static final int OPERANDS_MAX = 200;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private SystemCommand() {}

    /** Runs a command without a time limit, and returns whether it has exited with 0. */
    static boolean succeeds(List<String> command) {
        try {
            return Programs.builder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    == 0;
        } catch (IOException e) {
            LOG.debug("cannot run {}", command.getFirst(), e);
            return false;
        }
    }

    /** Runs the command once for each batch of operands, in {@code directory} if given, and returns the lines of its standard output. */
    static List<String> run(List<String> command, List<String> operands, Optional<Path> directory) {
        List<String> lines = new ArrayList<>();
        try {
            for (int from = 0; from < operands.size(); from += OPERANDS_MAX) {
                List<String> commandLine = new ArrayList<>(command);
                commandLine.addAll(operands.subList(from, Math.min(operands.size(), from + OPERANDS_MAX)));
                Process process = Programs.builder(commandLine)
                        .directory(directory.map(Path::toFile).orElse(null))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                var _ = process.onExit()
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> process.destroyForcibly());
                process.getOutputStream().close();
                try (InputStream out = process.getInputStream()) {
                    new String(out.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .forEach(lines::add);
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot run {}", command.getFirst(), e);
        }
        return lines;
    }
}
