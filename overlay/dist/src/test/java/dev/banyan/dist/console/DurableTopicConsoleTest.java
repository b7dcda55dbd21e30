package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.dist.processes.NodeProcess;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogType;

@Tag("long")
class DurableTopicConsoleTest {
    @TempDir
    Path directory;

    private NodeProcess node;
    private ChromeDriver browser;

    @AfterEach
    void stop() {
        Optional.ofNullable(browser).ifPresent(ChromeDriver::quit);
        Optional.ofNullable(node).ifPresent(NodeProcess::end);
    }

    private String run(String command) {
        RecordedConsole console = RecordedConsole.piped();
        String[] words = Stream.concat(Stream.of(command.split(" ", -1)), Stream.of("--node", node.config.toString()))
                .toArray(String[]::new);
        assertThat(Main.run(console.console(), words)).as(console.err()).isZero();
        return console.out();
    }

    @Test
    void theConsoleAndTheCommandShowStoredCopiesAndTheLagOfAName() throws IOException {
        assumeTrue(Browser.isInstalled(), "needs chromium and chromium-driver");
        node = new NodeProcess(
                        "n1",
                        directory,
                        "banyan { name = n1, state-directory = \"%s\", topic.durable = [\"orders.>\"] }"
                                .formatted(directory.resolve("state")))
                .start();
        node.awaitTreeOf(1);
        List.of("1", "2", "3").forEach(value -> run("publish orders.<b>eu --ack stored " + value));
        run("subscribe orders.<b>eu --durable billing --from earliest --count 1");
        String[] rows = {"n1 orders.> online", "orders.<b>eu n1 3", "billing n1 orders.<b>eu away 2"};

        browser = Browser.start(Files.createDirectory(directory.resolve("profile")));
        browser.get(run("console --no-browser").strip());
        By topics = By.xpath("//button[.='Topics']");
        await().until(() -> !browser.findElements(topics).isEmpty());
        browser.findElement(topics).click();

        await().untilAsserted(() -> assertThat(
                        browser.findElement(By.tagName("body")).getText().replaceAll("\\s+", " "))
                .contains(rows));
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll()).isEmpty();
        assertThat(run("topic list").replaceAll("\\s+", " ")).contains(rows);
    }
}
