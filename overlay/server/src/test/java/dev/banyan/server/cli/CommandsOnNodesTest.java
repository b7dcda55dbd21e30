package dev.banyan.server.cli;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.cli.download.GetCommand;
import dev.banyan.server.cli.download.PreloadCommand;
import dev.banyan.server.cli.messaging.PublishCommand;
import dev.banyan.server.cli.messaging.SubscribeCommand;
import dev.banyan.server.cli.transfer.SendCommand;
import dev.banyan.server.daemon.NodeProcess;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that move bytes, with two real nodes. */
@Tag("long")
class CommandsOnNodesTest {
    /** A thread for each: the common pool has a single one on two processors, and what is run here waits for each other. */
    private static final Executor THREADS = task -> new Thread(task).start();

    @TempDir
    static Path directory;

    private static final List<String> LEVELS = new CopyOnWriteArrayList<>();

    private final FakeSignals signals = new FakeSignals();
    private static StandaloneNode first;
    private static StandaloneNode second;

    @BeforeAll
    static void startNodes() throws Exception {
        Files.createDirectory(received());
        Files.createDirectory(spool());
        first = start("a", "labels.zone = north");
        second = start(
                "b",
                "seed-nodes = [\""
                        + AdminClient.of(NodeAddress.find(config("a"), List.of()))
                                .status()
                                .controlAddress() + "\"]\n  labels.zone = south\n  bulk.receive-directory = \""
                        + received() + '"');
        await().until(() -> {
            AdminClient client = AdminClient.of(NodeAddress.find(config("b"), List.of()));
            return "a".equals(client.status().place().parent())
                    || client.tree().nodes().size() == 2;
        });
    }

    @AfterAll
    static void stopNodes() {
        second.close();
        first.close();
    }

    private static Path received() {
        return directory.resolve("received");
    }

    private static Path spool() {
        return directory.resolve("spool");
    }

    private static Path config(String name) {
        return directory.resolve(name + ".conf");
    }

    private static StandaloneNode start(String name, String more) throws IOException {
        Files.writeString(config(name), """
                banyan {
                  name = %s
                  light = on
                  link.threads = 1
                  live { window = 1 MiB, slow-grace = 1m }
                  membership.settle = 1m
                  # Nobody is taken for lost because the machine is busy.
                  link.liveness { suspect-after = 1m, dead-after = 2m }
                  tree.attach { beacon-timeout = 1m, improve-minimum = 1m }
                  state-directory = "%s"
                  bulk.spool { directory = "%s", limit = 1 MiB }
                  %s
                }
                """.formatted(name, directory.resolve(name), spool(), more));
        return StandaloneNode.start(settings(name), new NodeProcess() {
            @Override
            public OverlaySettings readSettings() {
                return CommandsOnNodesTest.settings(name);
            }

            @Override
            public void setLogLevel(String level) {
                LEVELS.add(level);
            }
        });
    }

    private static OverlaySettings settings(String name) {
        return NodeConfig.load(config(name), List.of());
    }

    @Test
    void changedSettingsHoldWhileTheNodeRunsAndLabelsReachTheOthers() throws IOException {
        String before = Files.readString(config("b"));
        TestConsole console = new TestConsole();
        try {
            Files.writeString(config("b"), before + """
                    banyan { labels { role = web }, link.up-limit = 1tbit, log-level = warn, tree.fan-out = 7 }
                    """);
            assertThat(console.run("reload", "--node", config("b").toString()))
                    .as(console.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(console.out().lines())
                    .containsExactly(
                            "applied: banyan.labels.role = web",
                            "applied: banyan.link.up-limit = 1tbit (was 0)",
                            "applied: banyan.log-level = warn (was info)",
                            "restart required: banyan.tree.fan-out = 7 (currently 4)");
            assertThat(LEVELS).containsExactly("warn");
            AdminClient other = AdminClient.of(NodeAddress.find(config("a"), List.of()));
            await().until(() -> other.members().stream()
                    .anyMatch(member -> "web".equals(member.labels().get("role"))));
            assertThat(AdminClient.of(NodeAddress.find(config("b"), List.of()))
                            .get("/v1/limits", LimitsReport.class)
                            .upBitsPerSecond())
                    .isEqualTo(1_000_000_000_000L);

            Files.writeString(config("b"), before + "\nbanyan { labels { role = db }, link.max-connections = none }\n");
            assertThat(console.run("reload", "--node", config("b").toString())).isEqualTo(ExitCode.FAILED);
            assertThat(console.err()).contains("nothing was changed", "banyan.link.max-connections", "none");
        } finally {
            Files.writeString(config("b"), before);
            console.run("reload", "--node", config("b").toString());
        }
        assertThat(console.out()).contains("applied: banyan.labels.role = unset (was web)");
    }

    private static void awaitLabels() {
        AdminClient client = AdminClient.of(NodeAddress.find(config("a"), List.of()));
        await().until(() -> client.members().stream()
                .anyMatch(member -> "south".equals(member.labels().get("zone"))));
    }

    @Test
    void aSubscriberGetsWhatIsPublishedToItsLabelOrNameAndNothingElse() {
        awaitLabels();
        TestConsole reader = new TestConsole();
        CompletableFuture<Integer> reading =
                CompletableFuture.supplyAsync(() -> subscribe(reader, "zones", "--count", "2"), THREADS);
        await().until(() -> reader.err().contains("subscribed to zones"));

        for (String to : List.of("zone=north", "zone=south", "a", "a,b")) {
            TestConsole writer = new TestConsole();
            assertThat(publish(writer, "for " + to + "\n", "zones", "--ack", "all", "--to", to))
                    .as(writer.err())
                    .isEqualTo(to.equals("zone=south") ? ExitCode.OK : ExitCode.FAILED);
        }

        assertThat(reading.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.OK);
        assertThat(reader.out().lines()).containsExactlyInAnyOrder("for zone=south", "for a,b");
    }

    @Test
    void aSubscriberGetsOnlyMessagesWhoseSelectorItMatches() {
        awaitLabels();
        TestConsole reader = new TestConsole();
        CompletableFuture<Integer> reading =
                CompletableFuture.supplyAsync(() -> subscribe(reader, "selected", "--count", "1"), THREADS);
        await().until(() -> reader.err().contains("subscribed to selected"));
        TestConsole writer = new TestConsole();
        for (String where : List.of("zone!=south", "zone=south,rack!=1")) {
            assertThat(publish(writer, where + "\n", "selected", "--ack", "all", "--where", where))
                    .as(writer.err())
                    .isEqualTo(where.equals("zone!=south") ? ExitCode.FAILED : ExitCode.OK);
        }
        assertThat(reading.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.OK);
        assertThat(reader.out()).isEqualTo("zone=south,rack!=1\n");
        assertThat(writer.err())
                .contains(
                        "selected 1 member: a",
                        "0 members, but by no subscriber on a",
                        "selected 1 member: b",
                        "no member has a label named 'rack'");
    }

    @Test
    void aSendNamesItsChoiceAndNeverWidensAnEmptyOneToAll() throws IOException {
        awaitLabels();
        String file = Files.writeString(directory.resolve("targeted"), "x").toString();
        String node = config("a").toString();
        TestConsole console = new TestConsole();
        assertThat(console.run("send", file, "--node", node, "--where", "zone=east"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.run("send", file, "--node", node, "--where", "zone=north"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.run("send", file, "--node", node, "--where", "")).isEqualTo(ExitCode.USAGE);
        assertThat(console.run("send", file, "--node", node, "--to", ",")).isEqualTo(ExitCode.USAGE);
        assertThat(received().resolve("targeted")).doesNotExist();
        assertThat(console.run("send", file, "--node", node, "--where", "zone!=east"))
                .isEqualTo(ExitCode.OK);
        assertThat(console.err())
                .contains(
                        "no member matches zone=east",
                        "only a matches",
                        "skipped a: it matches",
                        "selected 1 member: b");
    }

    @Test
    @Tag("smoke")
    void aDirectoryAndAFileArriveUnderTheGivenName() throws IOException {
        Path dist = Files.createDirectory(directory.resolve("dist"));
        Path file = Files.writeString(dist.resolve("version"), "good");
        assertThat(send(new TestConsole(), "", dist.toString(), "--name", "renamed"))
                .isEqualTo(ExitCode.OK);
        assertThat(send(new TestConsole(), "", file.toString(), "--name", "renamed.txt"))
                .isEqualTo(ExitCode.OK);
        assertThat(received().resolve("renamed/version")).hasContent("good");
        assertThat(received().resolve("renamed.txt")).hasContent("good");
        assertThat(received().resolve("dist")).doesNotExist();
    }

    @Test
    void aMessageCanBeGivenAsAnArgument() {
        TestConsole reader = new TestConsole();
        CompletableFuture<Integer> reading =
                CompletableFuture.supplyAsync(() -> subscribe(reader, "typed", "--count", "1"), THREADS);
        await().until(() -> reader.err().contains("subscribed to typed"));
        assertThat(publish(new TestConsole(), "unread\n", "typed", "hello", "--ack", "all"))
                .isEqualTo(ExitCode.OK);
        assertThat(reading.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.OK);
        assertThat(reader.out()).isEqualTo("hello\n");
    }

    @Test
    void twoLabelsInToMeanEitherAndTheCommandSaysSo() throws IOException {
        String before = Files.readString(config("a"));
        TestConsole console = new TestConsole();
        awaitLabels();
        try {
            Files.writeString(config("a"), before + "banyan.labels.tier = 1\n");
            console.run("reload", "--node", config("a").toString());
            await().until(() -> {
                console.run(
                        "ask",
                        "any",
                        "--to",
                        "zone=south,tier=1",
                        "--node",
                        config("a").toString());
                return console.err().contains("selected 2 members: b, a");
            });
            assertThat(console.err()).contains("any of these labels", "--where");
        } finally {
            Files.writeString(config("a"), before);
            console.run("reload", "--node", config("a").toString());
        }
    }

    @Test
    void publishingToAnUnknownNameOrLabelFails() {
        TestConsole writer = new TestConsole();
        assertThat(publish(writer, "lost\n", "zones", "--to", "zone=east")).isEqualTo(ExitCode.FAILED);
        assertThat(publish(writer, "lost\n", "zones", "--to", "b,bb")).isEqualTo(ExitCode.FAILED);
        assertThat(writer.err()).contains("no member has the label zone=east", "no member is named bb");
    }

    @Test
    void getAlsoPreloadsTheMembersWithALabel() throws IOException {
        awaitLabels();
        byte[] content = new byte[700_000];
        new Random(3).nextBytes(content);
        Path file = directory.resolve("labelled.bin");
        try (WebServer server = new WebServer().file("/labelled.bin", content, "\"1\"")) {
            String url = server.uri("/labelled.bin").toString();
            TestConsole here = new TestConsole();
            assertThat(here.run(with(new String[] {"get", url, "-o", file.toString(), "--to", "zone=south"}, "a")))
                    .as(here.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(file).hasBinaryContent(content);
            assertThat(here.out()).contains("1 of 1 verified");

            TestConsole there = new TestConsole();
            there.run(with(new String[] {"get", url, "-o", file.toString(), "--json"}, "b"));
            assertThat(there.out()).contains("\"from\":\"STORE\"");
            assertThat(server.sentBytes()).isEqualTo(content.length);
        }
    }

    private static int publish(TestConsole console, String stdin, String... arguments) {
        return console.run(
                new PublishCommand(new ByteArrayInputStream(stdin.getBytes(StandardCharsets.UTF_8))),
                with(arguments, "a"));
    }

    private int send(TestConsole console, String stdin, String... arguments) {
        return console.run(
                new SendCommand(new ByteArrayInputStream(stdin.getBytes(StandardCharsets.UTF_8)), signals),
                with(arguments, "a"));
    }

    private static int subscribe(TestConsole console, String... arguments) {
        return console.run(new SubscribeCommand(), with(arguments, "b"));
    }

    private static String[] with(String[] arguments, String node) {
        return Stream.concat(
                        Arrays.stream(arguments),
                        Stream.of("--node", config(node).toString()))
                .toArray(String[]::new);
    }

    private static String lines(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> "line \u00e9 " + i + "\n")
                .collect(Collectors.joining());
    }

    @Test
    @Tag("smoke")
    void linesOfOneNodeArePrintedAtTheOtherInOrderAndReceiptsSayWhoHasThem() {
        TestConsole reader = new TestConsole();
        CompletableFuture<Integer> reading = CompletableFuture.supplyAsync(
                () -> subscribe(reader, "my/news", "--from", "earliest", "--count", "500"), THREADS);
        await().until(() -> reader.err().contains("subscribed to my/news"));
        TestConsole writer = new TestConsole();
        assertThat(publish(writer, lines(500), "my/news", "--ack", "all"))
                .as(writer.err())
                .isEqualTo(ExitCode.OK);
        assertThat(reading.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.OK);
        assertThat(reader.out()).isEqualTo(lines(500));
        assertThat(writer.out().lines())
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 500)
                        .mapToObj(i -> i + ": acknowledged by 1 member")
                        .toList());
        assertThat(writer.err()).isEqualTo("banyan: published 500 messages on my/news\n");
    }

    /** The same line for ever. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // the test reads only a few thousand lines
    private static final class EndlessLines extends InputStream {
        private static final String LINE = "and so on\n";
        private int at;

        @Override
        public int read() {
            return LINE.charAt(at++ % LINE.length());
        }
    }

    @Test
    void publishingFailsWhenTheNodeLeaves() throws IOException {
        StandaloneNode leaving = start("c", "");
        TestConsole reader = new TestConsole();
        var _ = CompletableFuture.supplyAsync(
                () -> reader.run("subscribe", "news", "--slow=demote", "--node=" + config("c")), THREADS);
        await().until(() -> reader.err().contains("subscribed to news"));
        TestConsole writer = new TestConsole();
        CompletableFuture<Integer> writing = CompletableFuture.supplyAsync(
                () -> writer.run(
                        new PublishCommand(new EndlessLines()), with(new String[] {"news", "--ack", "all"}, "c")),
                THREADS);
        await().until(() -> writer.out().lines().count() > 1000);

        leaving.close();

        assertThat(writing.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.FAILED);
        assertThat(writer.err()).contains("has stopped: this node is leaving the group");
    }

    @Test
    void fewerMessagesThanWereAskedForAreAFailure() throws IOException {
        StandaloneNode leaving = start("d", "");
        TestConsole reader = new TestConsole();
        CompletableFuture<Integer> reading = CompletableFuture.supplyAsync(
                () -> reader.run(new SubscribeCommand(), with(new String[] {"news", "--count", "3"}, "d")), THREADS);
        await().until(() -> reader.err().contains("subscribed to news"));
        TestConsole writer = new TestConsole();
        assertThat(writer.run(
                        new PublishCommand(new ByteArrayInputStream(new byte[] {'x', '\n'})),
                        with(new String[] {"news"}, "d")))
                .as(writer.err())
                .isEqualTo(ExitCode.OK);
        await().until(() -> !reader.out().isEmpty());

        leaving.close();

        assertThat(reading.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.FAILED);
        assertThat(reader.err())
                .contains(
                        "banyan: the subscription ended because the node is leaving its group; received 1 of 3 messages (--count)");
    }

    @Test
    void aFileIsOneMessageAndWhatIsTooLongIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("two-lines"), "one\ntwo");
        TestConsole reader = new TestConsole();
        CompletableFuture<Integer> reading = CompletableFuture.supplyAsync(
                () -> subscribe(reader, "files", "--from", "1", "--json", "--count", "1"), THREADS);
        await().until(() -> reader.err().contains("{\"type\":\"ready\"}"));
        TestConsole writer = new TestConsole();
        assertThat(publish(writer, "", "files", "--file", file.toString()))
                .as(writer.err())
                .isEqualTo(ExitCode.OK);
        assertThat(reading.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.OK);
        assertThat(reader.out()).hasLineCount(1).contains("\"number\":1", "\"value\":\"one\\ntwo\"");

        TestConsole tooLong = new TestConsole();
        assertThat(publish(tooLong, "x".repeat(300_000), "files")).isEqualTo(ExitCode.FAILED);
        assertThat(tooLong.err()).hasLineCount(1).contains("262144", "banyan.live.window");
    }

    @Test
    void whatIsPipedInArrivesAsAFileAndLeavesNothingBehind() {
        TestConsole sender = new TestConsole();
        assertThat(send(sender, lines(50_000), "-", "--name", "lines.txt"))
                .as(sender.err())
                .isEqualTo(ExitCode.OK);
        assertThat(sender.out()).startsWith("lines.txt: 1 of 1 verified in ");
        assertThat(received().resolve("lines.txt"))
                .content(StandardCharsets.UTF_8)
                .isEqualTo(lines(50_000));
        assertThat(spool()).isEmptyDirectory();
    }

    @Test
    void whatIsPipedInBeyondTheLimitOfTheSpoolIsNotSent() {
        TestConsole sender = new TestConsole();
        assertThat(send(sender, "x".repeat(3 << 20), "-", "--name", "long")).isEqualTo(ExitCode.FAILED);
        assertThat(sender.err()).hasLineCount(1).contains("exceeds 1048576 bytes (banyan.bulk.spool.limit)");
        assertThat(spool()).isEmptyDirectory();
    }

    @Test
    void aFetchShowsHowFarItIsAndCanBeCancelled() throws IOException {
        CompletableFuture<Void> rest = new CompletableFuture<Void>().orTimeout(SOON.toSeconds(), TimeUnit.SECONDS);
        AtomicInteger parts = new AtomicInteger();
        try (WebServer server = new WebServer().file("/slow", new byte[3_000_000], "\"1\"")) {
            server.eachPart(() -> {
                if (parts.incrementAndGet() == 100) {
                    rest.join();
                }
            });
            String[] arguments = {
                server.uri("/slow").toString(), "-o", directory.resolve("slow").toString()
            };
            TestConsole getting = new TestConsole();
            CompletableFuture<Integer> got =
                    CompletableFuture.supplyAsync(() -> getting.run(new GetCommand(), with(arguments, "a")), THREADS);
            AdminClient client = AdminClient.of(NodeAddress.find(config("a"), List.of()));
            Optional<TransferReport> fetch = await("some of it is there")
                    .until(
                            () -> client.transfers().list().stream()
                                    .filter(t -> t.fileName().equals("slow") && t.verifiedBytes() > 1_000_000)
                                    .findFirst(),
                            Optional::isPresent);
            client.transfers().cancel(fetch.orElseThrow().id());

            assertThat(got.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(ExitCode.FAILED);
            assertThat(getting.err()).contains("cancelled by an operator on a");
            rest.complete(null);
        }
    }

    @Test
    void whatIsPreloadedAtOneNodeIsAtTheOther() throws IOException {
        byte[] content = lines(20_000).getBytes(StandardCharsets.UTF_8);
        try (WebServer server = new WebServer().file("/dist/lines", content, "\"1\"")) {
            String url = server.uri("/dist/lines").toString();
            TestConsole preloading = new TestConsole();
            assertThat(preloading.run(new PreloadCommand(), with(new String[] {url}, "a")))
                    .as(preloading.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(preloading.out()).startsWith("lines: 1 of 1 verified in ");

            Path file = directory.resolve("got");
            TestConsole getting = new TestConsole();
            assertThat(getting.run(new GetCommand(), with(new String[] {url, "-o", file.toString(), "--json"}, "b")))
                    .as(getting.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(file).hasBinaryContent(content);
            assertThat(getting.out()).contains("\"from\":\"STORE\"");
            assertThat(server.sentBytes()).isEqualTo(content.length);

            await().until(() -> {
                TreeReport tree =
                        AdminClient.of(NodeAddress.find(config("a"), List.of())).tree();
                return tree.nodes().size() + tree.silent().size() == 2;
            });
            TestConsole toMore = new TestConsole();
            assertThat(toMore.run(new PreloadCommand(), with(new String[] {url, "--to", "5"}, "a")))
                    .isEqualTo(ExitCode.FAILED);
            assertThat(toMore.err()).contains("5 were required");
        }
    }

    /** As it is where nobody has opened it for the process. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // the first read fails
    private static final class ClosedStdin extends InputStream {
        @Override
        public int read() throws IOException {
            throw new IOException("Bad file descriptor");
        }
    }

    @Test
    void aClosedStdinIsNoEmptyFileAndNoMessage() {
        TestConsole sender = new TestConsole();
        assertThat(sender.run(
                        new SendCommand(new ClosedStdin(), signals), with(new String[] {"-", "--name", "closed"}, "a")))
                .isEqualTo(ExitCode.FAILED);
        assertThat(sender.err())
                .hasLineCount(1)
                .contains("the transfer failed: cannot read stdin (Bad file descriptor)");
        TestConsole writer = new TestConsole();
        assertThat(writer.run(new PublishCommand(new ClosedStdin()), with(new String[] {"closed"}, "a")))
                .isEqualTo(ExitCode.FAILED);
        assertThat(writer.err()).hasLineCount(1).contains("cannot read stdin (Bad file descriptor)");
    }

    @Test
    void anInterruptedSendPrintsHowToCancelTheTransfer() throws IOException {
        byte[] incompressible = new byte[1 << 20];
        new Random(7).nextBytes(incompressible);
        Path file = Files.write(directory.resolve("slow.bin"), incompressible);
        TestConsole sender = new TestConsole();
        CompletableFuture<Integer> sending =
                CompletableFuture.supplyAsync(() -> send(sender, "", file.toString(), "--limit", "64kbit"), THREADS);
        await().until(signals::redirected);

        signals.send("SIGINT", 2);

        assertThat(sending.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join()).isEqualTo(130);
        Matcher told = Pattern.compile(
                        "banyan: the transfer continues; 'banyan transfer cancel (\\S+) --node (\\S+)' stops it\n")
                .matcher(sender.err());
        assertThat(told.find()).as(sender.err()).isTrue();
        assertThat(told.group(2)).isEqualTo(config("a").toString());
        assertThat(AdminClient.of(NodeAddress.find(config("a"), List.of()))
                        .transfers()
                        .cancel(told.group(1))
                        .fileName())
                .isEqualTo("slow.bin");
    }

    @Test
    void resendingUnchangedContentReportsThatNoDataWasSent() throws IOException {
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("twice.bin"), content);
        TestConsole first = new TestConsole();
        assertThat(send(first, "", file.toString())).as(first.err()).isEqualTo(ExitCode.OK);
        assertThat(first.err()).doesNotContain("already");
        TestConsole again = new TestConsole();
        assertThat(send(again, "", file.toString())).as(again.err()).isEqualTo(ExitCode.OK);
        assertThat(again.err()).endsWith("banyan: no data was sent: the recipients already had this content\n");
    }

    @Test
    void stdinWithoutANameAndANameWithAPathAreWrongUsage() {
        assertUsage("sending stdin requires a name", "-");
        assertUsage("--name must be a file name without a path", "README.md", "--name", "../a");
        for (String wrong : List.of("../a", "/a", "a/", "a/b", "..", ".", " ", "a\0")) {
            assertUsage("--name must be a file name without a path", "-", "--name", wrong);
        }
    }

    private void assertUsage(String reason, String... arguments) {
        TestConsole sender = new TestConsole();
        assertThat(send(sender, "x", arguments)).isEqualTo(ExitCode.USAGE);
        assertThat(sender.err()).contains(reason);
    }

    @Test
    void noLinesAreNoMessages() {
        TestConsole writer = new TestConsole();
        assertThat(publish(writer, "", "empty")).as(writer.err()).isEqualTo(ExitCode.OK);
        assertThat(writer.err()).isEqualTo("banyan: published 0 messages on empty\n");
    }

    @Test
    void aTopicThatIsNoneIsRefused() {
        TestConsole writer = new TestConsole();
        assertThat(publish(writer, "x\n", " ")).isEqualTo(ExitCode.FAILED);
        assertThat(writer.err()).hasLineCount(1).contains("' '");
        TestConsole reader = new TestConsole();
        assertThat(subscribe(reader, " ")).isEqualTo(ExitCode.FAILED);
        assertThat(reader.err()).hasLineCount(1).contains("' '");
    }

    @Test
    void optionsOutOfRangeAreWrongUsage() {
        TestConsole reader = new TestConsole();
        assertThat(subscribe(reader, "news", "--from", "0")).isEqualTo(ExitCode.USAGE);
        assertThat(subscribe(reader, "news", "--count", "0")).isEqualTo(ExitCode.USAGE);
        assertThat(reader.err()).contains("--from must be latest", "--count must be 1 or more");
    }
}
