package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Repository;
import dev.banyan.server.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the guide as it prints them. Node.js must find the package {@code eventsource} through {@code NODE_PATH}. */
@Tag("long")
class HttpTopicsGuideTest {
    private static final String AWKWARD = "one\n\ndata: two\r\nid: 3\revent: four";

    @TempDir
    Path directory;

    private final Map<String, String> environment = new HashMap<>(Map.of("no_proxy", "*"));
    private final List<Process> processes = new ArrayList<>();

    private record Client(Process process, Path output) {
        List<String> lines() throws IOException {
            String text = Files.readString(output);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        }

        /** The values of one field, from all events that have it. */
        List<String> values(String field) throws IOException {
            return lines().stream()
                    .map(line -> line.replaceFirst("^data: ", ""))
                    .filter(line -> line.startsWith("{"))
                    .flatMap(line -> AdminNode.json(line).findValuesAsText(field).stream())
                    .toList();
        }

        String result() throws Exception {
            assertThat(process.onExit()).succeedsWithin(SOON);
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        }
    }

    @AfterEach
    void stopClients() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static String example(String heading) throws IOException {
        String guide = Files.readString(Repository.ROOT.resolve("overlay/docs/guides/topics-http.md"));
        return Pattern.compile("(?s)## " + heading + "\n.*?```\\w+\n(.*?)```")
                .matcher(guide)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private Client start(String... command) throws IOException {
        Path output = directory.resolve("output-" + processes.size());
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(directory.resolve("errors-" + processes.size()).toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        processes.add(process);
        return new Client(process, output);
    }

    private Client shell(String heading) throws IOException {
        return start("bash", "-c", example(heading));
    }

    @Test
    void curlPythonAndNodeSubscribeAndResumeAfterTheirNodeRestarts() throws Exception {
        environment.put(
                "TOKEN",
                start("bash", "-c", example("Create a token") + "echo $TOKEN")
                        .result()
                        .strip());
        try (TopicNode a = new TopicNode(directory, "a", "");
                TopicNode b = new TopicNode(
                        directory, "b", "seed-nodes = [\"" + a.client().status().controlAddress() + "\"]")) {
            await().until(() -> a.client().tree().nodes().size() == 2);
            environment.put("URL", b.url);
            Client curl = shell("Subscribe with curl");
            Client python = start("python3", "-c", example("Python"));
            Client node = start("node", "-e", example("Node.js"));
            for (Client client : List.of(curl, python, node)) {
                await().untilAsserted(() -> assertThat(client.values("type")).contains("ready"));
            }

            environment.put("URL", a.url);
            assertThat(shell("Publish with curl").result())
                    .contains("\"published\":1")
                    .isEqualTo(shell("Publish with curl").result());
            assertThat(shell("Publish a batch").result()).contains("\"published\":2");
            start("python3", "-c", example("Python"), AWKWARD).result();
            for (Client client : List.of(curl, python, node)) {
                await().untilAsserted(() ->
                        assertThat(client.values("value")).containsExactly("order 17", "order 18", AWKWARD));
                assertThat(client.values("region")).containsExactly("north", "south");
                assertThat(client.values("base64")).containsExactly("/w==");
            }

            b.close();
            curl.result();
            start("python3", "-c", example("Python"), "posted").result();
            a.run(ExitCode.OK, "publish orders.eu command");
            b.start();

            environment.put("URL", b.url);
            curl.lines().stream()
                    .filter(line -> line.startsWith("id: "))
                    .forEach(line -> environment.put("LAST_ID", line.substring("id: ".length())));
            Client resumed = shell("Subscribe with curl");
            await().untilAsserted(
                            () -> assertThat(resumed.values("value")).containsExactlyInAnyOrder("posted", "command"));
            for (Client client : List.of(python, node)) {
                await().untilAsserted(() -> assertThat(client.values("value"))
                        .containsExactlyInAnyOrder("order 17", "order 18", AWKWARD, "posted", "command"));
                assertThat(client.values("cause")).contains("INTERRUPTED");
            }
        }
    }
}
