package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.daemon.StandaloneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogType;

/** The console of a node that has one neighbour. */
@Tag("long")
class ConsolePageTest {
    private static final String ODD_NAME = "<script>document.title='x'<b>.txt";
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path directory;

    private static StandaloneNode node;
    private static Overlay other;
    private static ChromeDriver browser;
    private static String admin;
    private static String token;

    @BeforeAll
    static void openTheConsole() throws Exception {
        assumeTrue(Browser.isInstalled(), "needs chromium and chromium-driver");
        Path config = Files.writeString(directory.resolve("node.conf"), """
                banyan {
                  name = a
                  light = on
                  labels.site = eu
                  state-directory = "%s"
                  bulk.receive-directory = "%s"
                  bulk.spool.directory = "%s"
                }
                """.formatted(
                        directory.resolve("state"),
                        directory.resolve("received"),
                        Files.createDirectory(directory.resolve("spool"))));
        node = StandaloneNode.start(NodeConfig.load(config, List.of()));
        admin = "http://"
                + Files.readString(directory.resolve("state/admin.address")).strip();
        token = Files.readString(directory.resolve("state/admin.token")).strip();
        other = Overlay.start(OverlaySettings.load()
                .withName("b")
                .with("banyan.labels.site", "<i>us")
                .with(
                        "banyan.bulk.receive-directory",
                        Files.createDirectory(directory.resolve("b")).toString())
                .withSeeds(
                        List.of(ask("GET", "/v1/status").get("controlAddress").textValue())));
        other.join("main");
        await().until(() -> ask("GET", "/v1/tree").get("nodes").size() == 2);
        browser = Browser.start(Files.createDirectory(directory.resolve("profile")));
        browser.get(admin + "/");
        assertThat(browser.getCurrentUrl()).isEqualTo(admin + "/console");
        browser.get(admin + ask("POST", "/v1/console").get("path").textValue());
    }

    @AfterAll
    static void close() {
        if (browser != null) {
            browser.quit();
        }
        if (other != null) {
            other.close();
        }
        if (node != null) {
            node.close();
        }
    }

    private static JsonNode ask(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(admin + path))
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return JSON.readTree(HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body());
    }

    private static String text(String selector) {
        List<WebElement> found = browser.findElements(By.cssSelector(selector));
        return found.isEmpty() ? "" : found.get(0).getText();
    }

    /** Reads in one step, because the page redraws while it runs. */
    private static List<String> texts(String selector) {
        Object found = browser.executeScript(
                "return [...document.querySelectorAll(arguments[0])].map(element => element.textContent)", selector);
        return ((List<?>) found).stream().map(Object::toString).toList();
    }

    /** One after the other in one page, as an operator works: a browser takes seconds to start. */
    @Test
    void showsTheGroupSendsAFileAndTellsWhyANodeIsWhereItIs() throws Exception {
        ConsolePage page = new ConsolePage(browser);
        page.click("Transfers");
        await().until(() -> texts(".site text").equals(List.of("<i>us · 1 member", "eu · 1 member")));
        assertThat(texts(".wire.across title")).containsExactly("member a to member b");
        browser.findElement(By.xpath("//button[.='Show the tree']")).click();
        await().until(() ->
                browser.findElements(By.cssSelector(".member .name")).size() == 2);
        assertThat(browser.getCurrentUrl()).as("the code is gone").isEqualTo(admin + "/console#/transfers");

        Path file = Files.write(directory.resolve(ODD_NAME), new byte[300_000]);
        browser.findElement(By.cssSelector("input[type=file]")).sendKeys(file.toString());
        page.confirm("Send");
        await().until(() -> text(".transfers .state").startsWith("complete"));
        JsonNode transfer = ask("GET", "/v1/transfers").get("transfers").get(0);
        assertThat(text(".transfers .name"))
                .isEqualTo(ODD_NAME)
                .isEqualTo(transfer.get("fileName").textValue());
        assertThat(text(".transfers .size"))
                .isEqualTo(Format.bytes(transfer.get("fileBytes").longValue()));
        assertThat(text(".transfers .state")).endsWith("1 of 1 member");

        browser.findElements(By.cssSelector(".member .name")).stream()
                .filter(name -> name.getText().equals("b"))
                .forEach(WebElement::click);
        await().until(() -> text(".reason").startsWith("because "));
        JsonNode change = ask("GET", "/v1/members/b/why").get("change");
        assertThat(text(".lead")).startsWith("has been a child of a since ");
        assertThat(text(".reason")).endsWith(change.get("detail").textValue());

        browser.navigate().refresh();
        await("the session goes on").until(() -> text("#node").equals("a"));
        page.awaitText(".lead", "has been a child of a");
        assertThat(browser.getTitle()).isEqualTo("a · Banyan");
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                .as("what the browser complains of")
                .isEmpty();
    }
}
