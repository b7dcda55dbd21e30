package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.messaging.PublishCommand;
import dev.banyan.server.cli.messaging.SubscribeCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that follow a node either miss nothing or fail. */
@Tag("long")
class SubscribeLossTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private TopicNode node;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("topic-tokens.conf"), "");
        node = new TopicNode(
                directory,
                "a",
                "topic.durable = [orders], live { window = 256 KiB, frozen-window = 256 KiB, replay = 0 }");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static CompletableFuture<Integer> inBackground(Supplier<Integer> command) {
        return CompletableFuture.supplyAsync(command, task -> new Thread(task).start());
    }

    private CompletableFuture<Integer> follow(TestConsole console, String command) {
        return inBackground(() -> console.run((command + " --node=" + node.config).split(" ", -1)));
    }

    @Test
    void aRestartFailsEveryCommandButADurableSubscriptionWhichResumes() {
        node.run(ExitCode.OK, "state put load 1");
        TestConsole durable = new TestConsole();
        TestConsole plain = new TestConsole();
        TestConsole watch = new TestConsole();
        var durableExit = follow(durable, "subscribe orders --durable billing --count 1");
        var plainExit = follow(plain, "subscribe news");
        var watchExit = follow(watch, "state watch load");
        await().until(() -> durable.err().contains("subscribed")
                && plain.err().contains("subscribed")
                && watch.out().contains("a: 1"));

        node.close();
        node.start();
        node.run(ExitCode.OK, "publish orders after");

        assertThat(plainExit).succeedsWithin(WAIT).isEqualTo(ExitCode.FAILED);
        assertThat(watchExit).succeedsWithin(WAIT).isEqualTo(ExitCode.FAILED);
        assertThat(durableExit).succeedsWithin(WAIT).as(durable.err()).isEqualTo(ExitCode.OK);
        assertThat(durable.out()).isEqualTo("after\n");
    }

    @Test
    void aReaderThatPausesTooLongFailsTheCommand() {
        CompletableFuture<Boolean> published = new CompletableFuture<>();
        OutputStream paused = new OutputStream() {
            @Override
            public void write(int value) {
                published.join();
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                published.join();
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console =
                new Console(paused, err, new Console.TerminalFeatures(false, false, 80, false, StandardCharsets.UTF_8));
        TestConsole reader = new TestConsole();
        var exit = inBackground(() -> reader.run(console, new SubscribeCommand(), "logs", "--node=" + node.config));
        await().until(() -> err.toString(StandardCharsets.UTF_8).contains("subscribed"));

        // More than the socket buffers hold.
        byte[] lines = ("x".repeat(20_000) + "\n").repeat(2000).getBytes(StandardCharsets.UTF_8);
        TestConsole writer = new TestConsole();
        int publishExit =
                writer.run(new PublishCommand(new ByteArrayInputStream(lines)), "logs", "--node=" + node.config);
        published.complete(true);

        assertThat(publishExit).isEqualTo(ExitCode.OK);
        assertThat(exit).succeedsWithin(WAIT).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("are missing (SLOW)");
    }

    @Test
    void anEmptyMessageOrValueNeedsAnOption(@TempDir Path directory) throws IOException {
        String file = " --file " + Files.createFile(directory.resolve("empty"));
        node.run(ExitCode.OK, "state put config v1");
        List<String> commands =
                List.of("publish orders ", "publish orders" + file, "state put config ", "state put config" + file);

        commands.forEach(
                command -> assertThat(node.run(ExitCode.FAILED, command).err()).contains("--allow-empty"));

        assertThat(node.run(ExitCode.OK, "state get config a").out()).isEqualTo("v1\n");
        commands.forEach(command -> node.run(ExitCode.OK, command + " --allow-empty"));
        assertThat(node.run(ExitCode.OK, "state get config a").out()).isEqualTo("\n");
    }

    @Test
    void theGapsOfADurableNameFailOneRun() {
        node.run(ExitCode.OK, "publish orders first");
        node.run(ExitCode.OK, "subscribe orders --durable billing --from earliest --count 1");
        node.run(ExitCode.OK, "publish orders purged");
        node.run(ExitCode.OK, "publish orders purged");
        node.run(ExitCode.OK, "topic purge orders");
        node.run(ExitCode.OK, "publish orders kept");

        TestConsole failed = node.run(ExitCode.FAILED, "subscribe orders --durable billing --count 1");

        assertThat(failed.err()).contains("are missing (RELEASED)", "--allow-gaps");
        assertThat(node.run(ExitCode.OK, "subscribe orders --durable billing --count 1")
                        .out())
                .isEqualTo("kept\n");
    }
}
