package dev.banyan.bench.live.peers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@code nats-server} on a free port. It ends with {@link #close}, and with this process in whatever way that ends. */
final class NatsServer implements AutoCloseable {
    private static final String PROGRAM = "nats-server";
    private static final Duration LOOK_EVERY = Duration.ofMillis(5);
    private final ChildProcess process;
    private final Path directory;

    private NatsServer(ChildProcess process, Path directory) {
        this.process = process;
        this.directory = directory;
    }

    /**
     * Starts it.
     *
     * @param directory of this server alone, where it tells its port; made if it is missing
     */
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

    /**
     * Waits until it listens.
     *
     * @return what clients connect to
     * @throws BenchException if it ends, or does not listen in time
     */
    String address(Duration patience) throws IOException {
        return process.await(
                "did not report its port",
                patience,
                LOOK_EVERY,
                () -> Optional.of(toldAddress()).filter(address -> !address.isEmpty()));
    }

    private String toldAddress() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".ports")).toList()) {
                JsonNode ports = new ObjectMapper().readTree(file.toFile());
                return ports.path("nats").path(0).asText();
            }
            return "";
        } catch (JsonProcessingException e) {
            return ""; // it is writing
        }
    }

    /** Processor time that it has taken. */
    long cpuNanos() {
        return process.cpuTime().map(Duration::toNanos).orElse(0L);
    }

    @Override
    public void close() {
        process.close();
    }
}
