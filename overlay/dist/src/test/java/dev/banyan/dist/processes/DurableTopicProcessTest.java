package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.Main;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes, of which n1 and n2 store the topic, are killed while the commands publish to it. */
@Tag("extended")
class DurableTopicProcessTest {
    private static final int MESSAGES = 100_000;
    private static final int ROUND = 14_000;
    private static final String PADDING = " " + "x".repeat(200);
    private static final Duration STEP = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path directory;

    private final List<Process> commands = new ArrayList<>();
    private final Set<String> acknowledged = new HashSet<>();
    private ProcessFleet fleet;
    private int round;

    @AfterEach
    void stop() {
        commands.forEach(Process::destroyForcibly);
        fleet.close();
    }

    @Test
    void aSubscriberThatWasAwayGetsEveryAcknowledgedMessage() throws Exception {
        fleet = ProcessFleet.withEdges(directory, 5, "");
        for (String store : List.of("n1", "n2")) {
            Files.writeString(
                    fleet.node(store).config, "banyan.topic.durable = [\"orders.>\"]", StandardOpenOption.APPEND);
        }
        start(fleet.all());
        publish(100, List.of());
        Set<String> received = replay();

        for (NodeProcess victim : fleet.all()) {
            publish(ROUND, List.of(victim));
        }
        publish(ROUND, fleet.all());
        publish(MESSAGES - acknowledged.size(), List.of());
        for (NodeProcess node : fleet.all()) {
            node.kill();
        }
        Files.move(directory.resolve("n1/state/topics"), directory.resolve("erased"));
        start(fleet.all());
        assertThat(topics()).containsPattern("billing +n5 +orders.eu +away +\\d{5,}");
        received.addAll(replay());

        assertThat(acknowledged.size()).isEqualTo(MESSAGES);
        assertThat(acknowledged.stream()
                        .filter(value -> !received.contains(value))
                        .limit(10))
                .isEmpty();
        await("the erased store refills")
                .atMost(STEP)
                .untilAsserted(() -> assertThat(topics())
                        .containsPattern("orders.eu +n1 +" + received.size())
                        .containsPattern("orders.eu +n2 +" + received.size()));
        System.out.println(topics());
    }

    private void start(List<NodeProcess> nodes) throws IOException {
        for (NodeProcess node : nodes) {
            node.start();
        }
        nodes.forEach(node -> node.awaitTreeOf(fleet.all().size()));
    }

    private String topics() {
        RecordedConsole console = RecordedConsole.piped();
        assertThat(Main.run(
                        console.console(),
                        "topic",
                        "list",
                        "--node",
                        fleet.node("n4").config.toString()))
                .as(console.err())
                .isZero();
        return console.out();
    }

    private Process start(String node, String words, Path input, Path output) throws IOException {
        ProcessBuilder builder = CommandProcess.of(words.split(" "));
        builder.command().addAll(List.of("--node", fleet.node(node).config.toString()));
        Process process = builder.redirectInput(input.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands.add(process);
        return process;
    }

    /** Kills the victims after the first acknowledgement, and starts them again. */
    private void publish(int count, List<NodeProcess> victims) throws Exception {
        String prefix = ++round + "-";
        Path input = Files.write(
                directory.resolve("input"),
                IntStream.rangeClosed(1, count)
                        .mapToObj(number -> prefix + number + PADDING)
                        .toList());
        Path output = directory.resolve("receipts");
        Process publisher = start("n3", "publish orders.eu --ack stored --copies 2 --json", input, output);
        await("the first acknowledgement")
                .atMost(STEP)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> Files.size(output) > 0);
        for (NodeProcess victim : victims) {
            victim.kill();
        }
        start(victims);
        assertThat(publisher.waitFor(STEP.toSeconds(), TimeUnit.SECONDS)).isTrue();
        for (String line : Files.readAllLines(output)) {
            acknowledged.add(prefix + JSON.readTree(line).get("number").asLong());
        }
        System.out.printf(
                "round %d: exit code %d, %d acknowledged so far%n", round, publisher.exitValue(), acknowledged.size());
    }

    /** Returns the messages up to the end of the replay, and checks the order of each publisher. */
    private Set<String> replay() throws Exception {
        Path output = directory.resolve("messages");
        Process subscriber = start(
                "n5",
                "subscribe orders.eu --durable billing --from earliest --allow-gaps --json",
                directory.resolve("input"),
                output);
        await("the end of the replay")
                .atMost(STEP)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Files.readString(output).contains('"' + TopicLine.REPLAYED + '"'));
        subscriber.destroyForcibly().waitFor();
        Set<String> values = new HashSet<>();
        Map<String, Long> numbers = new HashMap<>();
        for (String text : Files.readAllLines(output)) {
            JsonNode line = JSON.readTree(text);
            if (line.path("type").asText().equals(TopicLine.MESSAGE)) {
                long number = line.get("number").asLong();
                Long previous = numbers.put(line.get("publisher").asText(), number);
                assertThat(number).isGreaterThan(previous == null ? 0 : previous);
                values.add(line.get("value").asText().replace(PADDING, ""));
            } else if (line.path("type").asText().equals(TopicLine.GAP)) {
                // The erased store causes a notice, because the other one has not run without interruption.
                assertThat(line.path("cause").asText()).as(text).isEqualTo(TopicLine.INTERRUPTED);
            }
        }
        return values;
    }
}
