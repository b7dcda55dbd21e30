package dev.banyan.bench.live.peers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@code nats-server} on a free port. It ends on {@link #close}, and however this process ends. */
final class NatsServer implements AutoCloseable {
    private static final String PROGRAM = "nats-server";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private final ChildProcess process;
    private final Path directory;

    private NatsServer(ChildProcess process, Path directory) {
        this.process = process;
        this.directory = directory;
    }

    /** Starts a server with a directory of its own, which is created if necessary. */
    static NatsServer start(Path directory, String host, boolean jetStream) throws IOException {
        Files.createDirectories(directory);
        Path program = Programs.find(PROGRAM).orElseThrow(() -> new IOException(PROGRAM + " is not on the PATH"));
        List<String> command = new ArrayList<>(
                List.of(program.toString(), "--addr=" + host, "--port=-1", "--ports_file_dir=" + directory));
        if (jetStream) {
            command.addAll(List.of("--jetstream", "--store_dir=" + directory));
        }
        return new NatsServer(
                new ChildProcess(
                        PROGRAM,
                        ChildProcess.tethered(command)
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .redirectError(ProcessBuilder.Redirect.INHERIT)),
                directory);
    }

    /** Waits until the server listens, and returns its URL. Throws a {@link BenchException} if it exits or the timeout expires. */
    String address(Duration timeout) {
        return process.await(
                "did not report its port",
                timeout,
                POLL_INTERVAL,
                () -> Optional.of(reportedAddress()).filter(address -> !address.isEmpty()));
    }

    private String reportedAddress() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".ports")).toList()) {
                JsonNode ports = new ObjectMapper().readTree(file.toFile());
                return ports.path("nats").path(0).asText();
            }
            return "";
        } catch (JsonProcessingException e) {
            return ""; // the file is still incomplete
        }
    }

    long cpuNanos() {
        return process.cpuNanos();
    }

    @Override
    public void close() {
        process.close();
    }
}
