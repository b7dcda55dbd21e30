package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.dist.console.Browser;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogType;

/** Chromium watches 16 processes while a file is sent and two of them are killed. It leaves pictures in {@code target/console}. */
@Tag("long")
@Tag("extended")
@EnabledIf(value = "dev.banyan.dist.console.Browser#isInstalled", disabledReason = "needs chromium and chromium-driver")
class ConsoleUnderFaultsTest {
    private static final int NODES = 16;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Round trips and progress change all the time, so the page is compared with the very reports that it was given last. */
    private static final String KEEP_REPORTS = """
            const ask = window.fetch;
            window.reports = {};
            window.fetch = async (path, options) => {
                const response = await ask(path, options);
                reports[path] = await response.clone().json();
                return response;
            };
            """;

    private static final String READ_PAGE = """
            const text = (element, selector) => element.querySelector(selector)?.textContent ?? "";
            const rows = (selector, read) => Object.fromEntries([...document.querySelectorAll(selector)].map((row) => [text(row, ".name"), read(row)]));
            return JSON.stringify({
                reports,
                facts: text(document, "#facts"),
                size: text(document, ".file .size"),
                state: text(document, ".file .state"),
                tree: rows(".member", (row) => ({ level: Number(row.ariaLevel), rtt: text(row, ".rtt") })),
                members: rows(".members li", (row) => ({ bytes: row.querySelector("progress").value, state: text(row, ".state") })),
            });
            """;

    @TempDir
    Path directory;

    @Test
    void thePageShowsWhatTheReportsSayBeforeWhileAndAfterTwoNodesDieInATransfer() throws Exception {
        try (ProcessFleet fleet = ProcessFleet.withEdges(directory, NODES, "link.threads = 1")) {
            NodeProcess source = fleet.startAll().node("n1");
            ChromeDriver browser = Browser.start(Files.createDirectory(directory.resolve("profile")));
            try {
                browser.get(source.console());
                await().until(() ->
                        !browser.findElements(By.linkText("Transfers")).isEmpty());
                browser.findElement(By.linkText("Transfers")).click();
                browser.executeScript(KEEP_REPORTS);
                show(browser, "before", page -> assertTree(page, NODES));

                Path file = fleet.randomFile("release.tar", 20_000_000);
                String transfer = source.sendAt("500kbit", file);
                await().until(() -> !browser.findElements(By.className("file")).isEmpty());
                browser.findElement(By.className("file")).click();
                ProcessFleet.Interior relay = fleet.interior(source);
                ProcessFleet.awaitPart(relay.node(), file, 0.05);
                NodeProcess child = relay.children().get(0);
                relay.node().kill();
                child.kill();
                show(browser, "during", page -> {
                    assertTree(page, NODES - 2);
                    assertTransfer(page, transfer, 0);
                });

                source.hurry(transfer);
                fleet.without(source, relay.node(), child).forEach(node -> ProcessFleet.awaitFile(node, file));
                show(browser, "after", page -> {
                    assertTree(page, NODES - 2);
                    assertTransfer(page, transfer, NODES - 3);
                    assertThat(page.path("state").asText()).startsWith("partial");
                    assertThat(page.path("reports").path(transfer + "/members").path("members"))
                            .isEqualTo(source.get(transfer + "/members").path("members"));
                });
                assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                        .as("what the browser complains of")
                        .isEmpty();
            } finally {
                browser.quit();
            }
        }
    }

    /** Waits until the page passes the check, and takes a picture. */
    private static void show(ChromeDriver browser, String moment, Consumer<JsonNode> check) throws IOException {
        await(moment)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> check.accept(JSON.readTree((String) browser.executeScript(READ_PAGE))));
        Path pictures = Files.createDirectories(Path.of("target", "console"));
        Files.write(pictures.resolve(moment + ".png"), browser.getScreenshotAs(OutputType.BYTES));
    }

    private static void assertTree(JsonNode page, int members) {
        JsonNode report = page.path("reports").path("/v1/tree");
        assertThat(report.path("nodes")).hasSize(members);
        assertThat(page.path("tree")).hasSize(members);
        assertThat(page.path("facts").asText())
                .contains(" " + (members + report.path("silent").size()) + " members");
        for (JsonNode node : report.path("nodes")) {
            JsonNode shown = page.path("tree").path(node.path("name").asText());
            assertThat(shown.path("level").asInt()).isEqualTo(node.path("depth").asInt() + 1);
            assertThat(shown.path("rtt").asText())
                    .endsWith(
                            node.path("parent").isNull()
                                    ? ""
                                    : Format.millis(node.path("rttMillis").asDouble()));
        }
    }

    private static void assertTransfer(JsonNode page, String path, int verified) {
        JsonNode report = page.path("reports").path(path + "/members");
        long fileBytes = report.at("/transfer/fileBytes").asLong();
        assertThat(report.at("/transfer/receivers/verified").asInt()).isEqualTo(verified);
        assertThat(page.path("size").asText()).isEqualTo(Format.bytes(fileBytes));
        assertThat(page.path("state").asText()).contains(verified + " of " + (NODES - 1) + " members");
        assertThat(page.path("members")).hasSize(NODES - 1);
        for (JsonNode member : report.path("members")) {
            JsonNode shown = page.path("members").path(member.path("member").asText());
            long bytes = member.path("verifiedBytes").asLong();
            assertThat(shown.path("bytes").asLong()).isEqualTo(bytes);
            assertThat(shown.path("state").asText())
                    .startsWith(
                            switch (member.path("state").asText()) {
                                case "WAITING" -> "waiting";
                                case "RECEIVING" -> Format.progress(bytes, fileBytes);
                                case "VERIFIED" -> "verified";
                                default -> "unreachable";
                            });
        }
    }
}
