package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogType;

/** Deployments, followed and controlled in the console. */
@Tag("long")
class DeploymentConsoleTest {
    private static final int MEMBERS = 20;
    private static final int DATA_BYTES = 2_000_000;
    private static final String WAVES = "--canary 1 --batch 25% --min-healthy 0s";

    @TempDir
    Path directory;

    private ChromeDriver browser;

    @AfterEach
    void quit() {
        if (browser != null) {
            browser.quit();
        }
    }

    private Path build(String version, String end) throws IOException {
        Path build = Files.createDirectories(directory.resolve(version));
        byte[] data = new byte[DATA_BYTES];
        new Random(version.hashCode()).nextBytes(data);
        Files.write(build.resolve("data"), data);
        Files.writeString(build.resolve("version"), version);
        Files.writeString(
                build.resolve("hook"),
                "echo start >>%1$s; sleep 0.3; echo end >>%1$s; %2$s"
                        .formatted(directory.resolve(version + ".log"), end));
        return build;
    }

    private int mostHooksAtOnce(String version) throws IOException {
        int running = 0;
        int most = 0;
        for (String event : Files.readAllLines(directory.resolve(version + ".log"))) {
            running += event.equals("start") ? 1 : -1;
            most = Math.max(most, running);
        }
        return most;
    }

    private List<String> texts(String selector) {
        Object found = browser.executeScript(
                "return [...document.querySelectorAll(arguments[0])].map(element => element.textContent)",
                ".deployments " + selector);
        return ((List<?>) found).stream().map(Object::toString).toList();
    }

    private void awaitTexts(String selector, String... expected) {
        await().untilAsserted(() -> assertThat(texts(selector)).containsExactly(expected));
    }

    private void open(DeployFleet fleet) throws IOException {
        browser = Browser.start(Files.createDirectory(directory.resolve("profile")));
        browser.get(fleet.run("console", "--no-browser").out().strip());
        click("Deployments");
    }

    private void screenshot(String name) throws IOException {
        Files.write(
                Files.createDirectories(Path.of("target/console")).resolve(name),
                browser.getScreenshotAs(OutputType.BYTES));
    }

    private void click(String label) {
        clickWithin("", label);
    }

    private void clickIn(String environment, String... labels) {
        for (String label : labels) {
            clickWithin("//li[h2/span[.='" + environment + "']]", label);
        }
    }

    private void clickWithin(String parent, String label) {
        By button = By.xpath(
                parent + "//*[self::button or self::summary][.='" + label + "' and not(@hidden or @disabled)]");
        await(label).until(() -> !browser.findElements(button).isEmpty());
        browser.findElement(button).click();
    }

    /** Waits for a state, and compares the page with the command's JSON. */
    private void assertShown(DeployFleet fleet, String state) {
        await().untilAsserted(() -> {
            JsonNode report =
                    fleet.run("deployment", "status", "shop", "--json").json();
            assertThat(report.at("/generation/state").asText()).isEqualTo(state);
            assertThat(texts(".state")).containsExactly(word(state));
            assertThat(texts(".counts b"))
                    .isEqualTo(report.path("counts").properties().stream()
                            .filter(count -> count.getValue().asInt() > 0)
                            .map(count -> count.getValue() + " " + word(count.getKey()))
                            .toList());
            assertThat(texts(".waves li"))
                    .isEqualTo(IntStream.range(0, report.path("wave").asInt())
                            .mapToObj(wave -> "wave " + (wave + 1) + ": "
                                    + report.path("waveSizes").get(wave))
                            .toList());
        });
    }

    private static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static void assertAllRun(DeployFleet fleet, String version) {
        IntStream.rangeClosed(1, MEMBERS)
                .forEach(member -> assertThat(fleet.received(member).resolve("shop/version"))
                        .hasContent(version));
    }

    @Test
    void theConsoleShowsAndControlsRolloutsThatStayWithinTheirWaves() throws IOException {
        assumeTrue(Browser.isInstalled(), "needs chromium and chromium-driver");
        try (DeployFleet fleet = new DeployFleet(directory, MEMBERS)) {
            open(fleet);

            DeployFleet.Run good = fleet.deploy(build("good", "true"), WAVES);
            assertThat(good.exitCode()).as(good.toString()).isZero();
            assertThat(mostHooksAtOnce("good")).isBetween(2, 5);
            double copies = fleet.run("status", "--json")
                            .json()
                            .at("/traffic/bulkBytesSent")
                            .asDouble()
                    / DATA_BYTES;
            assertThat(copies).as("copies from the source").isBetween(1.0, 1.2);
            assertShown(fleet, "SUCCEEDED");
            assertThat(texts(".waves li"))
                    .containsExactly("wave 1: 1", "wave 2: 5", "wave 3: 5", "wave 4: 5", "wave 5: 4");

            DeployFleet.Run bad = fleet.deploy(build("bad", "echo migrating; echo '<b>no such table'; exit 1"), WAVES);
            assertThat(bad.exitCode()).isOne();
            assertThat(bad.err()).contains("exit code 1: migrating | <b>no such table");
            assertThat(directory.resolve("bad.log")).hasContent("start\nend");
            assertAllRun(fleet, "good");
            assertShown(fleet, "ROLLED_BACK");
            assertThat(texts(".problems pre")).containsExactly("migrating\n<b>no such table");
            screenshot("deployment.png");

            assertThat(fleet.deploy(build("next", "true"), WAVES + " --interval 1h --detach")
                            .exitCode())
                    .isZero();
            assertShown(fleet, "ROLLING_OUT");
            click("Pause");
            assertShown(fleet, "PAUSED");
            click("Resume");
            assertShown(fleet, "ROLLING_OUT");
            click("Roll back");
            click("Roll back all members?");
            assertShown(fleet, "ROLLED_BACK");
            assertAllRun(fleet, "good");
            assertThat(browser.manage().logs().get(LogType.BROWSER).getAll()).isEmpty();
            System.out.println(
                    "at most " + mostHooksAtOnce("good") + " hooks at once; the source sent " + copies + " copies");
        }
    }

    /** A version that is unhealthy on member N while the file {@code down-N} exists, and logs its drains. */
    private Path checkedBuild(String version) throws IOException {
        Path build = build(version, "true");
        Files.writeString(
                build.resolve("check"),
                "[ ! -e %s/down-$MEMBER ] || { echo 'connection refused'; exit 7; }".formatted(directory));
        Files.writeString(build.resolve("before-switch"), "echo $MEMBER >>%s/%s.drained".formatted(directory, version));
        return build;
    }

    @Test
    @Tag("extended")
    void theConsoleShowsEnvironmentsAndUnhealthyMembersAndActsOnOneEnvironment() throws IOException {
        assumeTrue(Browser.isInstalled(), "needs chromium and chromium-driver");
        try (DeployFleet fleet = new DeployFleet(directory, 3, "before-switch")) {
            for (String version : List.of("1", "2")) {
                Path build = checkedBuild(version);
                fleet.deploy(build, "--min-healthy 0s --environment default --where stage=test")
                        .assertSucceeded();
                fleet.deploy(build, "--min-healthy 0s --environment live --where stage=live")
                        .assertSucceeded();
            }
            Path outage = Files.createFile(directory.resolve("down-3"));
            open(fleet);

            awaitTexts(".environment", "default", "live");
            awaitTexts(".counts li", "1 current web-1", "1 unhealthy web-3", "1 current web-2");
            assertThat(texts(".health")).containsExactly("", "1 unhealthy");
            assertThat(texts(".problems pre")).containsExactly("connection refused");
            clickIn("live", "History");
            await().until(() -> texts(".history li").size() == 2);
            assertThat(texts(".history li")).allMatch(line -> line.endsWith("stage=live"));
            screenshot("environments.png");
            Files.delete(outage);
            awaitTexts(".counts b", "1 current", "2 current");

            clickIn("live", "Roll back now", "Roll back all members of live at once, without draining?");
            awaitTexts(".state", "succeeded", "rolled back");
            assertThat(fleet.versions()).containsExactly("2", "1", "1");
            await().until(() -> texts(".history li").get(0).startsWith("3: rollback to "));

            clickIn("default", "Roll back", "Roll back all members?");
            awaitTexts(".state", "rolled back", "rolled back");
            assertThat(fleet.versions()).containsOnly("1");
            assertThat(directory.resolve("2.drained")).hasContent("1");

            await("a finished rollback cannot be repeated")
                    .until(() -> texts("button[name=rollback]:not([hidden])").isEmpty());

            fleet.deploy(checkedBuild("3"), "--min-healthy 0s --environment live")
                    .assertSucceeded();
            clickIn("live", "Roll back");
            assertThat(texts("[data-sure]")).containsExactly("Roll back all members of live?");
            fleet.deploy(checkedBuild("4"), "--min-healthy 0s --environment live")
                    .assertSucceeded();
            await("the question lapses").until(() -> texts("[data-sure]").isEmpty());
            assertThat(browser.manage().logs().get(LogType.BROWSER).getAll()).isEmpty();
        }
    }

    @Test
    void theConsoleRetriesOrSkipsAMigrationWhoseOutcomeIsUnknown() throws IOException {
        assumeTrue(Browser.isInstalled(), "needs chromium and chromium-driver");
        try (DeployFleet fleet = new DeployFleet(directory, 1, "before-rollout")) {
            Path build = build("1", "true");
            Path runs = directory.resolve("migrations");
            Files.writeString(build.resolve("before-rollout"), "echo ran >>" + runs + "; kill -KILL $$");
            fleet.deploy(build, "--min-healthy 0s --environment test --where stage=test --detach")
                    .assertSucceeded();
            open(fleet);
            awaitTexts(".cause", "the outcome of the migration on web-1 is unknown");

            // The next command gets the response of one that fails after several seconds.
            browser.executeScript("""
                    const real = fetch;
                    fetch = async (path, options) => {
                        if (options.method !== "POST") return real(path, options);
                        fetch = real;
                        return new Response('{"error": "refused late"}', { status: 202 });
                    };""");
            click("Resume");
            await().until(() ->
                    browser.findElement(By.tagName("body")).getText().contains("refused late"));

            clickIn("test", "Retry migration", "Run the migration again?");
            await().until(() ->
                    Files.readAllLines(runs).size() == 2 && texts(":disabled").isEmpty());
            clickIn("test", "Skip migration", "Continue without running it?");

            awaitTexts(".state", "succeeded");
            assertThat(fleet.versions()).containsExactly("1");
            assertThat(runs).hasContent("ran\nran");
            assertThat(browser.manage().logs().get(LogType.BROWSER).getAll()).isEmpty();
        }
    }
}
