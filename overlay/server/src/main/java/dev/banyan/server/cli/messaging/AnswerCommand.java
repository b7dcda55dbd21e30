package dev.banyan.server.cli.messaging;

import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.server.admin.json.QuestionLine;
import dev.banyan.server.admin.request.QueryBodies.AnswerRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.LineStream;
import dev.banyan.server.cli.client.UrlText;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan answer}: responds to queries by running a program. */
@Command(
        name = "answer",
        description = {
            "Respond to queries by running a program.",
            "Runs COMMAND once for each query on TOPIC, until interrupted. The program runs without a"
                    + " shell. It reads the query on stdin, and its stdout is the response. If it fails, 'banyan"
                    + " ask' shows the cause.",
            "A response is limited to banyan.state.value-limit (16 KiB by default), and never exceeds 32 KiB."
        },
        footer = {
            "banyan answer uptime -- uptime",
            "banyan answer restart --from 'ops-*' -- systemctl restart app",
            "banyan answer free --within 2s -- sh -c 'df -h /var | tail -1'"
        })
public final class AnswerCommand extends AdminCommand implements Runnable {
    /** Bounds what is read from the program. The node also enforces {@code banyan.state.value-limit}. */
    private static final int RESPONSE_BYTES_MAX = 32 * 1024;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The query topic.")
    private String topic = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, after '--'.")
    private List<String> command = List.of();

    @Option(
            names = "--within",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = DurationConverter.class,
            description = "Kill the program if it runs longer than this (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    // The node, not picocli, splits the value at commas. Picocli would turn the value "," into an empty list, which
    // would select the default.
    @Option(
            names = "--from",
            paramLabel = "NODES",
            description = "Run the program only for queries that these nodes have signed: names or patterns such as"
                    + " 'ops-*', separated by commas; '*' for all members. Default: this node and its deployers, or all"
                    + " members if it has no certificates, or has your own and no banyan.deploy.from.")
    private List<String> permittedAskers = List.of();

    @Override
    public void run() {
        requireProgram();
        AdminClient client = node.client();
        String from = permittedAskers.isEmpty() ? "" : "?from=" + UrlText.encoded(String.join(",", permittedAskers));
        LineStream queries = client.openLines("/v1/questions/" + UrlText.segment(topic) + from, "the query stream");
        console.notice("responding to queries on " + topic);
        queries.forEach(line -> {
            respond(client, Json.read(line, QuestionLine.class));
            return true;
        });
        throw new CommandFailedException("the node has stopped; run this command again when it is back");
    }

    /** @throws CommandFailedException if there is no such program */
    private void requireProgram() {
        String name = command.getFirst();
        if (Programs.find(name).isEmpty()) {
            throw new CommandFailedException("cannot run " + name + ": not found or not executable");
        }
    }

    private void respond(AdminClient client, QuestionLine query) {
        try {
            Optional<String> response = Optional.of(runProgram(query.question()));
            client.post("/v1/answers", new AnswerRequest(query.id(), response, Optional.empty()));
        } catch (CommandFailedException failure) {
            console.notice("cannot respond: " + failure.getMessage());
            try {
                Optional<String> cause = Optional.of(String.valueOf(failure.getMessage()));
                client.post("/v1/answers", new AnswerRequest(query.id(), Optional.empty(), cause));
            } catch (CommandFailedException e) {
                console.notice("cannot report the failure to the querying member: " + e.getMessage());
            }
        }
    }

    /** @throws CommandFailedException if the program produces no usable response */
    private String runProgram(String query) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        String name = command.getFirst();
        Process program;
        try {
            program = Programs.builder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            throw new CommandFailedException("cannot run " + name + ": " + e.getMessage(), e);
        }
        try {
            CompletableFuture<byte[]> output = new CompletableFuture<>();
            Thread.ofPlatform().name("answer").daemon().start(() -> readStdout(program, output));
            Thread.ofPlatform().name("answer").daemon().start(() -> writeStdin(program, query));
            byte[] response = output.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (response.length > RESPONSE_BYTES_MAX) {
                throw new CommandFailedException(
                        "the response is too long: " + name + " printed more than " + RESPONSE_BYTES_MAX
                                + " bytes; shorten it to that, or to banyan.state.value-limit (16 KiB by default) if that is lower");
            }
            if (!program.waitFor(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            if (program.exitValue() != 0) {
                throw new CommandFailedException(name + " exited with code " + program.exitValue());
            }
            String text = new String(response, StandardCharsets.UTF_8);
            return text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
        } catch (TimeoutException e) {
            throw new CommandFailedException(
                    name + " took longer than " + Durations.format(timeout) + " (answer --within)", e);
        } catch (ExecutionException e) {
            throw new CommandFailedException("cannot read the output of " + name + ": " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("the responder was interrupted", e);
        } finally {
            // Kill the program's descendants too, because they could keep its stdout open.
            program.descendants().forEach(ProcessHandle::destroyForcibly);
            program.destroyForcibly();
        }
    }

    private static void readStdout(Process program, CompletableFuture<byte[]> output) {
        try (InputStream stdout = program.getInputStream()) {
            output.complete(stdout.readNBytes(RESPONSE_BYTES_MAX + 1));
        } catch (IOException e) {
            output.completeExceptionally(e);
        }
    }

    private static void writeStdin(Process program, String query) {
        try (OutputStream stdin = program.getOutputStream()) {
            stdin.write(query.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // The program has exited or closed its stdin. It is not required to read the query.
        }
    }
}
