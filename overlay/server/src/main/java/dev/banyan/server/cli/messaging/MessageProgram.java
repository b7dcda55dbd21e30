package dev.banyan.server.cli.messaging;

import dev.banyan.overlay.base.platform.CommandShell;
import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The shell command of {@code subscribe --exec}, which runs once for each message. Not thread-safe. */
final class MessageProgram {
    private static final long BACKOFF_MILLIS_MIN = 100;
    private static final long BACKOFF_MILLIS_MAX = 30_000;

    private static final Set<Integer> SIGNAL_EXIT_CODES =
            Set.of(ExitCode.ofSignal("SIGHUP"), ExitCode.ofSignal("SIGINT"), ExitCode.ofSignal("SIGTERM"));

    /** The command could not be started. This does not count as a delivery of the message. */
    static final class NotStarted extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotStarted(String cause) {
            super("cannot run the command of --exec: " + cause);
        }
    }

    /** The command exited with a non-zero code, or could not be run safely for this message. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final int exitCode;

        Failure(String message, int exitCode) {
            super(message);
            this.exitCode = exitCode;
        }

        /** Whether the exit code indicates that SIGHUP, SIGINT or SIGTERM has ended the command. */
        boolean wasSignalled() {
            return SIGNAL_EXIT_CODES.contains(exitCode);
        }
    }

    private final String command;
    private final CommandShell shell;
    private String lastMessageName = "";
    private long backoffMillis;

    MessageProgram(String command) {
        this(command, CommandShell.current());
    }

    MessageProgram(String command, CommandShell shell) {
        this.shell = shell;
        this.command = command;
    }

    /** Sleeps, with exponential back-off, if this message is a redelivery of the previous message. */
    void backOffIfRedelivered(TopicLine message) {
        String name = nameOf(message);
        backoffMillis = name.equals(lastMessageName)
                ? Math.clamp(2 * backoffMillis, BACKOFF_MILLIS_MIN, BACKOFF_MILLIS_MAX)
                : 0;
        lastMessageName = name;
        Waiting.pause(Duration.ofMillis(backoffMillis));
    }

    private static String nameOf(TopicLine message) {
        return "message " + message.number() + " of " + message.publisher();
    }

    /**
     * Runs the command with the message on its stdin.
     *
     * @throws Failure if the command fails on this message
     * @throws NotStarted if the command cannot be started
     */
    void run(TopicLine message, String topic) {
        Map<String, String> variables = Map.of(
                "BANYAN_MESSAGE_TOPIC", Objects.requireNonNullElse(message.topic(), topic),
                "BANYAN_MESSAGE_PUBLISHER", String.valueOf(message.publisher()),
                "BANYAN_MESSAGE_NUMBER", String.valueOf(message.number()));
        if (variables.values().stream().anyMatch(shell::risksInjection)) {
            throw new Failure(
                    "--exec rejects " + nameOf(message) + ", because cmd.exe could run a part of its topic or"
                            + " publisher as a command; use names without \" & | < > ^ % ! ( )",
                    1);
        }
        try {
            ProcessBuilder builder = Programs.builder(shell.command(command))
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().putAll(variables);
            Process program = builder.start();
            writeStdin(program, message);
            int exitCode = program.waitFor();
            if (shell.isStartFailure(exitCode)) {
                throw new NotStarted(
                        "the shell exited with code " + exitCode + "; check the program's path and permissions");
            }
            if (exitCode != 0) {
                throw new Failure(
                        "the command of --exec exited with code " + exitCode + " on " + nameOf(message), exitCode);
            }
        } catch (IOException e) {
            throw new NotStarted(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        }
    }

    private static void writeStdin(Process program, TopicLine message) {
        String text = message.value();
        try (OutputStream stdin = program.getOutputStream()) {
            stdin.write(
                    text != null
                            ? text.getBytes(StandardCharsets.UTF_8)
                            : Base64.getDecoder().decode(Objects.requireNonNullElse(message.base64(), "")));
        } catch (IOException e) {
            // The command is not required to read the message; only its exit code determines success.
        }
    }
}
