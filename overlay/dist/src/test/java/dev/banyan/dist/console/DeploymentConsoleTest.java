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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    private ConsolePage page;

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
        page = new ConsolePage(browser);
        page.open(fleet.run("console", "--no-browser").out(), "Deployments");
    }

    private void command(String title, String label) {
        page.controlOf(title, label).click();
        page.confirm(label);
    }

    /** Waits for a state, and compares the page with the command's JSON. */
    private void assertShown(DeployFleet fleet, String state) {
        await().untilAsserted(() -> {
            JsonNode report =
                    fleet.run("deployment", "status", "shop", "--json").json();
            assertThat(report.at("/generation/state").asText()).isEqualTo(state);
            assertThat(texts(".state")).containsExactly(word(state));
            assertThat(texts(".desired").getFirst())
                    .endsWith(report.path("conditions").properties().stream()
                            .map(count -> count.getValue() + " " + count.getKey())
                            .collect(Collectors.joining(", ")));
            assertThat(texts(".waves li")).hasSize(report.path("wave").asInt());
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
                    .map(wave -> wave.replaceAll("web-\\d+", "m"))
                    .containsExactly(
                            "wave 1 (canary): m",
                            "wave 2: m, m, m, m, m",
                            "wave 3: m, m, m, m, m",
                            "wave 4: m, m, m, m, m",
                            "wave 5: m, m, m, m");

            DeployFleet.Run bad = fleet.deploy(build("bad", "echo migrating; echo '<b>no such table'; exit 1"), WAVES);
            assertThat(bad.exitCode()).isOne();
            assertThat(bad.err()).contains("exit code 1: migrating | <b>no such table");
            assertThat(directory.resolve("bad.log")).hasContent("start\nend");
            assertAllRun(fleet, "good");
            assertShown(fleet, "ROLLED_BACK");
            assertThat(texts(".problems pre")).containsExactly("migrating\n<b>no such table");
            page.screenshot("deployment.png");

            assertThat(fleet.deploy(build("next", "true"), WAVES + " --interval 1h --detach")
                            .exitCode())
                    .isZero();
            assertShown(fleet, "ROLLING_OUT");
            command("shop", "Pause");
            assertShown(fleet, "PAUSED");
            command("shop", "Resume");
            assertShown(fleet, "ROLLING_OUT");
            command("shop", "Roll back");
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

            page.awaitText(".deployments", "shop succeeded", "shop (live) succeeded", "1 current, 1 unhealthy");
            assertThat(texts(".problems pre")).containsExactly("connection refused");
            page.controlOf("shop (live)", "History").click();
            await().until(() -> texts(".history li").size() == 2);
            assertThat(texts(".history li")).allMatch(line -> line.endsWith("stage=live"));
            page.screenshot("environments.png");
            Files.delete(outage);
            page.awaitText(".desired", "2 current");
            command("shop (live)", "Roll back now");
            awaitTexts(".state", "succeeded", "rolled back");
            assertThat(fleet.versions()).containsExactly("2", "1", "1");
            await().until(() -> texts(".history li").get(0).startsWith("3: rollback to "));

            command("shop", "Roll back");
            awaitTexts(".state", "rolled back", "rolled back");
            assertThat(fleet.versions()).containsOnly("1");
            assertThat(directory.resolve("2.drained")).hasContent("1");

            await("a finished rollback cannot be repeated")
                    .until(() -> texts("button").isEmpty());
            assertThat(page.log()).isEmpty();

            fleet.deploy(checkedBuild("3"), "--min-healthy 0s --environment live")
                    .assertSucceeded();
            // The page withdraws the actions of a running rollout when it learns of the end.
            awaitTexts(".state", "rolled back", "succeeded");
            page.controlOf("shop (live)", "Roll back").click();
            fleet.deploy(checkedBuild("4"), "--min-healthy 0s --environment live")
                    .assertSucceeded();
            page.confirm("Roll back");
            page.awaitText("#results", "has changed since it was displayed");
            assertThat(fleet.versions()).containsExactly("1", "4", "4");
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
            command("shop (test)", "Retry migration");
            page.awaitText("#results", "refused late");

            command("shop (test)", "Retry migration");
            await().until(() -> Files.readAllLines(runs).size() == 2);
            page.awaitText("#results", "Resumed version");
            await().until(() -> fleet.run("deployment", "status", "shop").out().contains("is unknown"));
            browser.navigate().refresh();
            command("shop (test)", "Skip migration");

            awaitTexts(".state", "succeeded");
            assertThat(fleet.versions()).containsExactly("1");
            assertThat(runs).hasContent("ran\nran");
            assertThat(browser.manage().logs().get(LogType.BROWSER).getAll()).isEmpty();
        }
    }
}
