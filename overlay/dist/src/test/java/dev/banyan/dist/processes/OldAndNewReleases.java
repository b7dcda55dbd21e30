package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The releases and rollbacks of a rolling upgrade, in the order of the methods. */
final class OldAndNewReleases {
    private static final int UNFINISHED_BYTES = 19_000_000;

    private final ProcessFleet fleet;
    private final Path directory;
    /** Runs the former build until the end of the upgrade. */
    private final NodeProcess last;
    /** Is among the first to get this build. */
    private final NodeProcess first;

    private String unfinished = "";
    private String formerId = "";

    OldAndNewReleases(ProcessFleet fleet, Path directory, NodeProcess last, NodeProcess first) {
        this.fleet = fleet;
        this.directory = directory;
        this.last = last;
        this.first = first;
    }

    /** A hook that logs the version of a directory beside it. For the directory "gated" it waits until the gate exists or the test is over. */
    static String hookSettings(Path directory, int nodes) throws IOException {
        Path script = Files.writeString(directory.resolve("hook.sh"), """
                [ -d "$BANYAN_PATH" ] || exit 0
                while [ "$BANYAN_NAME" = gated ] && [ -e "$0" ] && [ ! -e '%s' ]; do sleep 0.2; done
                cat "$BANYAN_PATH/version" >>"$BANYAN_PATH.log"
                """.formatted(directory.resolve("gate")));
        List<String> names =
                IntStream.rangeClosed(1, nodes).mapToObj(n -> "n" + n).toList();
        return "security.insecure = on, receive.hook = [\"/bin/sh\", \"" + script + "\"], receive.hook-from = " + names;
    }

    /** Leaves two versions, a hook that has not ended, and an unfinished directory on every other node. */
    void storeWithTheFormerBuild(String crawling) throws IOException {
        release(last, "1");
        release(last, "2");
        last.send(build("gated", "1"));
        Path large = build("large", "1");
        Files.move(fleet.randomFile("data", UNFINISHED_BYTES), large.resolve("data"));
        unfinished = last.sendAt(crawling, large);
        for (NodeProcess node : fleet.without(last)) {
            await().until(() -> Files.exists(node.received("gated")));
            ProcessFleet.awaitPart(node, large, Double.MIN_VALUE);
        }
    }

    void assertThatWhatWasStoredIsWhole() throws IOException {
        Path large = directory.resolve("large");
        first.awaitTransfer(
                "what the former build stored",
                large,
                t -> t.path("resumedBytes").asLong() > 0);
        last.hurry(unfinished);
        Files.createFile(directory.resolve("gate"));
        for (NodeProcess node : fleet.without(last)) {
            ProcessFleet.awaitFile(node, node.received("large/data"), large.resolve("data"));
            await("the hook that was interrupted").until(() -> Files.exists(node.received("gated.log")));
            assertThat(node.received("app.log")).as("hooks that had ended").hasContent("1\n2");
            assertThat(Files.readSymbolicLink(node.received("app"))).isEqualTo(Path.of("app.versions/2/files"));
        }
    }

    void releaseAndRollBackFromTheFormerBuild() throws IOException {
        rollBack(last, "{}", "1", fleet.without(last));
        release(last, "3");
        assertThat(first.received("app.log")).hasContent("1\n2\n1\n3");
    }

    /** The sender never received version 4, so it downloads it to follow its own rollback. */
    void releaseAndRollBackFromThisBuild() throws IOException {
        release(first, "4");
        release(first, "5");
        formerId = currentIds(last, List.of(last)).get(0);
        String version =
                rollBack(first, "{}", "4", fleet.all()).path("rollbackVersion").asText();
        assertThat(currentIds(first, List.of(fleet.node("n1"), first, last))).containsOnly(version);
    }

    void rollForwardByAnIdOfTheFormerBuild() throws IOException {
        rollBack(last, "{\"version\":\"" + formerId + "\"}", "5", fleet.all());
    }

    private Path build(String name, String version) throws IOException {
        Path build = Files.createDirectories(directory.resolve(name));
        Files.writeString(build.resolve("version"), version + "\n");
        return build;
    }

    private void release(NodeProcess sender, String version) throws IOException {
        awaitVersion(sender, sender.send(build("app", version)), version, fleet.without(sender));
    }

    private JsonNode rollBack(NodeProcess sender, String order, String version, List<NodeProcess> members)
            throws IOException {
        HttpResponse<String> answer = sender.post("/v1/releases/app/rollback", order);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        JsonNode begun = new ObjectMapper().readTree(answer.body());
        awaitVersion(sender, begun, version, members);
        return begun;
    }

    private static void awaitVersion(NodeProcess sender, JsonNode begun, String version, List<NodeProcess> members) {
        String path = "/v1/transfers/" + begun.path("id").asText();
        JsonNode report = await(sender.name + " has switched all to " + version)
                .until(() -> sender.get(path), sent -> sent.path("done").asBoolean());
        assertThat(List.of(report.path("members"), report.path("verified"), report.at("/hooks/worked")))
                .as(report.toString())
                .allMatch(count -> count.asInt() == members.size());
        members.forEach(node -> assertThat(node.received("app/version")).hasContent(version));
    }

    private static List<String> currentIds(NodeProcess asked, List<NodeProcess> members) {
        List<String> ids = new ArrayList<>();
        for (JsonNode version : asked.get("/v1/releases?name=app").path("versions")) {
            String member = version.path("member").asText();
            if (version.path("present").asBoolean() && members.stream().anyMatch(node -> node.name.equals(member))) {
                ids.add(version.path("version").asText());
            }
        }
        assertThat(ids).hasSameSizeAs(members);
        return ids;
    }

    /** While a node of the former build runs. */
    void deployToBothBuilds() throws IOException {
        assertThat(finished(deploy("mixed", "1")).path("succeeded").asBoolean()).isTrue();
        fleet.without(first)
                .forEach(node -> assertThat(node.received("mixed/version")).hasContent("1"));
    }

    /** A deployment adopts a directory of the former build, returns to it after a failure, and leaves it to rollbacks when it is removed. */
    void deployOverWhatTheFormerBuildStored() throws IOException {
        Path stored = first.received("gated").toRealPath();
        Path bad = Files.createDirectories(directory.resolve("bad"));
        Files.writeString(bad.resolve("no-version"), "so the hook fails");
        assertThat(finished(deploy(bad, "gated")).at("/generation/state").asText())
                .isEqualTo("FAILED");
        assertThat(first.received("gated").toRealPath()).isEqualTo(stored);

        assertThat(finished(deploy(directory.resolve("gated"), "gated"))
                        .path("succeeded")
                        .asBoolean())
                .isTrue();
        assertThat(first.received("gated").toRealPath()).isEqualTo(stored);

        assertThat(finished(deploy("app", "6")).path("succeeded").asBoolean()).isTrue();
        last.post("/v1/deployments/app/remove", "");
        for (var node : fleet.all()) {
            await().until(() -> node.get("/v1/deployments/app")
                    .at("/generation/state")
                    .asText()
                    .equals("REMOVED"));
        }
        rollBack(last, "{}", "5", fleet.all());
        assertThat(first.received("app.versions/1/files/version")).hasContent("1");
    }

    private HttpResponse<String> deploy(String name, String version) throws IOException {
        return deploy(build(name, version), name);
    }

    private HttpResponse<String> deploy(Path build, String name) throws IOException {
        return first.post("/v1/deploy", "{\"file\": \"%s\", \"name\": \"%s\"}".formatted(build, name));
    }

    private JsonNode finished(HttpResponse<String> started) throws IOException {
        assertThat(started.statusCode()).as(started.body()).isEqualTo(202);
        String path = "/v1/deployments/"
                + new ObjectMapper().readTree(started.body()).path("name").asText();
        return await().until(
                        () -> first.get(path), report -> report.path("finished").asBoolean());
    }
}
