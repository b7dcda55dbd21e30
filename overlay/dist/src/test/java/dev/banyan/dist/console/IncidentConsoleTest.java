package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.dist.processes.NodeProcess;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.server.Main;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/**
 * The console while things go wrong. The deployer {@code issuer} is a process and the root; n2 to n4 have {@code role=web}. The tests
 * share the nodes and the browser, which take most of the time to start, so those that stop nodes come last.
 */
@Tag("long")
@Tag("extended")
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIf(
        value = "dev.banyan.dist.console.Browser#canTrustCertificates",
        disabledReason = "needs chromium, chromium-driver and libnss3-tools")
class IncidentConsoleTest {
    private static final int AFTER_THE_OTHERS = Order.DEFAULT + 1;
    private static final List<String> MEMBERS = List.of("n2", "n3", "n4");
    private static final String CANARY = "--where role=web --canary 1 --promote manual";
    private static final int REMOTE_PORT = FreePorts.next();

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static NodeProcess issuer;
    private static ChromeDriver browser;
    private static ConsolePage page;

    @BeforeAll
    static void start() throws Exception {
        nodes = new TokenCluster(root);
        Path config = Files.createDirectories(nodes.directory("issuer")).resolve("node.conf");
        Files.writeString(config, """
                banyan { link.port = %d, control.port = %d, tree.root-preference = 50, topic.durable = ["orders.>"] }
                banyan.remote { port = %d, addresses = ["127.0.0.1"] }
                """.formatted(FreePorts.next(), FreePorts.next(), REMOTE_PORT));
        TokenCluster.run(
                        "init",
                        "--name=issuer",
                        "--address=127.0.0.1",
                        "--deploy-from=issuer",
                        "--directory=" + config.getParent())
                .succeeds();
        issuer = new NodeProcess("issuer", config.getParent(), Files.readString(config));
        issuer.start().awaitTreeOf(1);
        for (String name : MEMBERS) {
            nodes.join(nodes.token("--name", name), name).succeeds();
            Files.writeString(
                    nodes.directory(name).resolve("node.conf"),
                    """

                    banyan { labels { role = web, host = %1$s }, mirror.port = %2$d }
                    banyan.receive.health-check = [/bin/sh, -c, "[ ! -e $BANYAN_PATH/fails-on-%1$s ]"]
                    """.formatted(name, FreePorts.next()),
                    StandardOpenOption.APPEND);
            nodes.start(name);
        }
        browser = Browser.startTrusting(Files.createDirectory(root.resolve("profile")), run("access ca"));
        page = new ConsolePage(browser);
        await().untilAsserted(() -> assertThat(run("member list")).contains("host=n2", "host=n3", "host=n4"));
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        nodes.close();
        issuer.end();
    }

    private static TokenCluster.Run attempt(String command) {
        return nodes.at("issuer", command.split(" ", -1));
    }

    private static String run(String command) {
        return attempt(command).succeeds().out().strip();
    }

    private static void open(String view) {
        page.open(run("console --no-browser"), view);
    }

    /** Returns the deploy command for a directory with these files, each of which contains its name. */
    private static String deployCommand(String name, String... files) throws IOException {
        Path build = Files.createTempDirectory(root, name);
        for (String file : files) {
            Files.writeString(build.resolve(file), file);
        }
        return "deploy " + build + " --name " + name + " --min-healthy 0s ";
    }

    private static String status(String name, String pointer) {
        return DeployFleet.runOn(issuer.config, "deployment", "status", name, "--json")
                .json()
                .at(pointer)
                .asText();
    }

    private static String newestVersion(String name) {
        return status(name, "/generation/version").substring(0, 12);
    }

    /** Starts a rollout, waits until its canary awaits promotion, and returns its version. */
    private static String holdCanary(String name, String file) throws IOException {
        run(deployCommand(name, file) + CANARY + " --supersede --detach");
        await().until(() -> status(name, "/generation/state").equals("AWAITING_PROMOTION"));
        return newestVersion(name);
    }

    private static Path randomFile(Path file, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return Files.write(file, content);
    }

    /** Runs a command on the remote port with a new grant. */
    private static String runWithGrant(String grant, String command) {
        String token = run("access create " + grant + " -q");
        RecordedConsole console = RecordedConsole.with(Map.of("BANYAN_TOKEN", token));
        assertThat(Main.run(console.console(), command.split(" ", -1)))
                .as(console.err())
                .isZero();
        return console.out();
    }

    private static void choose(Path... files) {
        page.control("Send a file");
        browser.findElement(By.cssSelector("input[type=file]"))
                .sendKeys(String.join("\n", Stream.of(files).map(Path::toString).toList()));
    }

    private static void press(CharSequence... keys) {
        new Actions(browser).sendKeys(keys).perform();
    }

    @Test
    void eachMembersOwnVersionIsShownAfterARollback() throws IOException {
        run(deployCommand("shop", "a1") + "--where role=web");
        String first = newestVersion("shop");
        run(deployCommand("shop", "a2") + "--where host=n2");
        String second = newestVersion("shop");
        assertThat(attempt(deployCommand("shop", "fails-on-n3") + "--where role=web --health-timeout 1s")
                        .exitCode())
                .isOne();

        open("Deployments");

        page.awaitText("main", "current on " + second + " n2", "current on " + first + " n3, n4");
        page.click("Overview");
        press("/", first);
        await().untilAsserted(
                        () -> assertThat(page.texts(".overview tbody th a")).containsExactly("n3", "n4"));
        browser.navigate().refresh();
        page.awaitText(".summary", "2 of 4 members");
        page.click("Events");
        page.awaitText("[aria-current]", "Events");
        page.click("Overview");
        page.awaitText(".summary", "2 of 4 members");
    }

    @Test
    void aPromotionIsRefusedIfAnotherVersionHasReplacedTheOneOnThePage() throws IOException {
        String seen = holdCanary("api", "b1");
        open("Deployments");
        page.controlOf("api", "Promote");
        browser.executeScript("""
                const real = fetch;
                fetch = (path, options) => (path === "/v1/deployments" ? new Promise(() => {}) : real(path, options));""");
        holdCanary("api", "b2");

        page.controlOf("api", "Promote").click();

        assertThat(page.confirm("Promote")).contains(seen, "api");
        page.awaitText("#results", "api has changed since it was displayed");
        assertThat(status("api", "/generation/state")).isEqualTo("AWAITING_PROMOTION");
    }

    @Test
    void theCanaryOfAFirstDeploymentCanBeRejectedButOnlyOnADeployer() throws IOException {
        String version = holdCanary("first", "c1");
        page.open(nodes.at("n2", "console", "--no-browser").out(), "Deployments");
        page.awaitText("main", "first canary awaits promotion", "No actions here");
        assertThat(page.texts(".deployments button")).isEmpty();
        open("Deployments");
        page.awaitText(".waves", "wave 1 (canary): n");

        page.controlOf("first", "Reject").click();

        assertThat(page.confirm("Reject")).isEqualTo("Reject version " + version + " of first?");
        page.awaitText("main", "first failed", "1 unchanged, running " + version, "2 unchanged, running no version");
        await().until(() -> page.texts("[data-key*='/first/'] button").isEmpty());
    }

    @Test
    void aDoubleClickOnlyAsksAndTheQuestionNamesBothVersions() throws IOException {
        run(deployCommand("site", "d1") + "--where role=web");
        String older = newestVersion("site");
        run(deployCommand("site", "d2").strip());
        String newer = newestVersion("site");
        open("Deployments");

        new Actions(browser).doubleClick(page.controlOf("site", "Roll back")).perform();

        assertThat(status("site", "/generation/action")).isEqualTo("deploy");
        assertThat(page.confirm("Roll back")).isEqualTo("Roll back site from " + newer + " to " + older + "?");
        page.awaitText("main", "site rolled back Desired version " + older);
        await().until(() -> page.texts("[data-key*='/site/'] button").isEmpty());
    }

    @Test
    void aDeploymentByAGrantNamesTheGrant() throws IOException {
        runWithGrant(
                "pipeline --names=docs --where=role=web --can=deploy",
                deployCommand("docs", "e1").strip());

        open("Deployments");

        page.awaitText("[data-key*='/docs/'] .about", "by pipeline");
        page.awaitText("[data-key*='/docs/'] .counts", "3 current");
        assertThat(page.texts("[data-key*='/docs/'] button"))
                .as("there is nothing to return to")
                .isEmpty();
    }

    @Test
    void aBrowserThatTrustsTheCaGetsTheConsoleOfANarrowGrant() throws IOException {
        run(deployCommand("cart", "f1") + "--where host=n2");
        String url = runWithGrant("narrow --names=cart --where=host=n2 --can=send", "console --no-browser");
        assertThat(url).startsWith("https://127.0.0.1:" + REMOTE_PORT);

        page.open(url, "Overview");

        page.awaitText(".overview tbody", "as desired " + newestVersion("cart") + " current");
        assertThat(page.texts(".overview th > :first-child")).containsExactly("Member", "Health", "cart", "n2");
        page.screenshot("remote.png");
        page.click("Transfers");
        choose(Files.writeString(root.resolve("other.txt"), "1"));
        page.confirm("Send");
        page.awaitText("#results", "other.txt was not sent: the grant 'narrow'");
    }

    @Test
    void aMemberBelowTheRootShowsTheTopicsOfTheWholeGroup() {
        try (var _ = nodes.group("n3").topic("news", TopicCodec.text()).listen(SubscribeOptions.latest(), _ -> {})) {
            List.of("1", "2")
                    .forEach(text -> nodes.at("n4", "publish", "news", text, "--min-members", "1")
                            .succeeds());

            page.open(nodes.at("n2", "console", "--no-browser").out(), "Topics");

            page.awaitText("main", "news 0 1 2");
            assertThat(nodes.at("n2", "topic", "list").out()).containsPattern("news +0 +1 +2");
        }
    }

    @Test
    void theConsoleAndTheCommandShowStoredCopiesAndTheLagOfAName() {
        List.of("1", "2", "3").forEach(value -> run("publish orders.<b>eu --ack stored " + value));
        run("subscribe orders.<b>eu --durable billing --from earliest --count 1");
        String[] rows = {"issuer orders.> online", "orders.<b>eu issuer 3", "billing issuer orders.<b>eu away 2"};

        open("Topics");

        page.awaitText("main", rows);
        assertThat(run("topic list").replaceAll("\\s+", " ")).contains(rows);
    }

    @Test
    void aReadOnlyLoginUrlMakesTheOpenPageAndOtherTabsReadOnly() {
        open("Limits");
        String first = browser.getWindowHandle();
        String address = browser.getCurrentUrl();
        browser.switchTo().newWindow(WindowType.TAB).get(address);
        try {
            page.awaitText("#facts", "group main");

            browser.get(run("console --no-browser --read-only"));

            page.awaitText("#facts", "read-only");
        } finally {
            browser.close();
            browser.switchTo().window(first);
        }
        page.awaitText("body", "read-only", "Another tab has signed in", "no limit");
        assertThat(page.texts("main button")).isEmpty();
    }

    @Test
    void thePageSaysThatItsOwnNodeGetsNoCopyOfAFile() throws IOException {
        open("Transfers");
        page.awaitText(".send", "to all other members");

        choose(Files.writeString(root.resolve("notes.txt"), "1"));

        assertThat(page.confirm("Send")).isEqualTo("Send notes.txt to all other members?");
        page.awaitText(".transfers", "complete, 3 of 3 members");
    }

    @Test
    void theResultOfEachFileStaysInAllViewsUntilItIsDismissed() throws IOException {
        open("Transfers");
        choose(Files.createFile(root.resolve("empty.txt")), Files.writeString(root.resolve("good.txt"), "1"));
        page.confirm("Send");
        page.awaitText("#results", "good.txt was uploaded");

        page.click("Events");

        assertThat(page.text("#results")).contains("empty.txt was not sent").doesNotContain("Exception");
        page.click("Dismiss");
        assertThat(page.texts("#results li")).hasSize(1);
    }

    @Test
    void aLimitNeedsAUnitAndItsRemovalAConfirmation() {
        open("Limits");
        page.control("Set limit");
        browser.findElement(By.name("crossSite")).sendKeys("40", Keys.ENTER);
        page.awaitText("#results", "'40' is not a rate");

        browser.findElement(By.name("crossSite")).sendKeys(" Mbit/s", Keys.ENTER);
        page.confirm("Set limit");

        page.awaitText("main", "Between sites 40.0 Mbit/s");
        assertThat(page.texts("#results .failure")).isEmpty();
        browser.findElement(By.name("crossSite")).sendKeys("0", Keys.ENTER);
        page.confirm("Remove limit");
        page.awaitText("main", "Between sites no limit");
    }

    @Test
    void theTransferOfADeploymentSaysHowToStopOrSlowIt() throws IOException {
        Path build = Files.createDirectory(root.resolve("large"));
        randomFile(build.resolve("data"), 4_000_000);
        run("limits --source 800kbit");
        try {
            run("deploy " + build + " --where role=web --min-healthy 0s --detach");
            String id = await().until(
                            () -> run("transfer list")
                                    .lines()
                                    .filter(line -> line.contains("large@"))
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow()
                    .split(" ", 2)[0];

            attempt("transfer cancel " + id).fails("to stop it, use 'banyan rollback'");

            open("Transfers");
            page.awaitText(".transfers", "version of large");
            browser.findElement(By.xpath("//button[contains(., 'version of large')]"))
                    .click();
            page.awaitText(".more", "roll the deployment back");
            assertThat(page.texts(".more button")).isEmpty();
        } finally {
            run("limits --source 0");
        }
        await().until(() -> status("large", "/finished").equals("true"));
    }

    @Test
    @Order(AFTER_THE_OTHERS)
    void thePageAndTheCommandAgreeOnTheProgressOfATransferThatHasLostAMember() throws IOException {
        String transfer = issuer.sendAt("16mbit", randomFile(root.resolve("slow.bin"), 30_000_000));
        open("Transfers");
        await().until(() -> issuer.get(transfer).path("verifiedBytes").asLong() > 15_000_000);
        issuer.post(transfer + "/limit", "{\"limit\": \"80kbit\"}");

        nodes.terminate("n4");

        await().until(() -> issuer.get(transfer).path("failed").asInt() == 1);
        await().untilAsserted(() -> assertThat(run("transfer list").replaceAll(" +", " "))
                .contains("slow.bin sending "
                        + page.texts(".file .state").getFirst().split(",", 2)[0]));
        browser.findElement(By.className("file")).click();
        new Actions(browser).doubleClick(page.control("Cancel transfer")).perform();
        assertThat(page.confirm("Cancel transfer")).contains("slow.bin");
        page.awaitText(".file", "cancelled");
    }

    @Test
    @Order(AFTER_THE_OTHERS + 1)
    void theImageCommandsListAStoppedMemberAsOffline() throws IOException {
        Path image = Files.write(
                root.resolve("app.tar"),
                TestArchive.docker(
                                List.of("app:1"),
                                new TestArchive()
                                        .file("greeting", TestArchive.json("hello"))
                                        .tar())
                        .tar());

        assertThat(List.of(run("image push " + image + " --where role=web"), run("image status app:1")))
                .allSatisfy(output -> assertThat(output).contains("2 ready: n2, n3", "1 offline: n4"));
    }

    @Test
    @Order(AFTER_THE_OTHERS + 2)
    void thePageShowsWhoHasAnImageAndListsTheMemberThatLacksItFirst() {
        open("Images");

        page.awaitText(".images", "app:1", "1 offline n4", "2 ready n2, n3");
        page.click("Overview");
        page.awaitText(".overview", "app:1");
        press("/", "offline");
        await().untilAsserted(
                        () -> assertThat(page.texts(".overview tbody th a")).containsExactly("n4"));
        page.click("Transfers");
        page.awaitText(".transfers", "image app", "2 members that requested it");
    }

    @Test
    @Order(AFTER_THE_OTHERS + 3)
    void storageShowsTheAgeOfItsFiguresAndAStoppedMember() {
        open("Storage");

        page.click("All members");

        page.awaitText("main", "n2", "n4 – – unreachable");
        assertThat(page.text("#age")).matches("Data from .*, \\d+ s old");
    }

    @Test
    @Order(AFTER_THE_OTHERS + 4)
    void everyViewIsReachedByKeyboardAndFitsEachWidth() throws IOException {
        run("state put mode a\n\tb");
        open("Overview");
        page.log();
        for (int width : List.of(390, 1280, 1920)) {
            browser.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of(
                            "width",
                            width,
                            "height",
                            width == 1920 ? 1080 : 800,
                            "deviceScaleFactor",
                            1,
                            "mobile",
                            false));
            browser.navigate().refresh();
            page.control("Sign out");
            press(Keys.TAB);
            for (String view : page.texts("#tabs a")) {
                press(Keys.TAB, Keys.ENTER);
                await().until(() -> page.text("[aria-current]").equals(view)
                        && page.text("#age").startsWith("Data from"));
                assertThat(browser.executeScript("""
                        return [document.body, ...document.querySelectorAll("main, #views")].every(e => e.scrollWidth <= e.clientWidth)"""))
                        .as(view + " fits into " + width + " px")
                        .isEqualTo(true);
                page.screenshot(view + "-" + width + ".png");
            }
        }
        browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        page.click("Tree");
        press("/", "nobody");
        page.awaitText("#found", "No member matches");
        press(Keys.ESCAPE, "N2", Keys.ENTER);
        await().until(() -> page.text(".member:focus").contains("n2"));
        press(Keys.HOME);
        page.awaitText("#views h2", "issuer");
        assertThat(page.log()).isEmpty();
    }

    @Test
    @Order(AFTER_THE_OTHERS + 5)
    void aFrozenNodeCausesAWarningThatEndsWhenItResponds() throws Exception {
        open("Events");
        page.awaitText("#facts", "group main");

        issuer.signal("STOP");
        try {
            page.awaitText("#trouble", "No contact with the node since");
        } finally {
            issuer.signal("CONT");
        }

        await().until(() -> page.texts("#trouble, .stale").isEmpty());
    }

    @Test
    @Order(AFTER_THE_OTHERS + 6)
    void aStoppedNodeCausesASteadyWarningOverDimmedData() throws Exception {
        open("Transfers");
        page.awaitText("#facts", "group main");

        issuer.kill();

        String warning = await().until(() -> page.text("#trouble"), text -> text.contains("since"));
        await().during(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(page.text("#trouble")).isEqualTo(warning));
        assertThat(browser.findElement(By.tagName("main")).getCssValue("opacity"))
                .isEqualTo("0.5");
        page.screenshot("silent.png");
    }
}
