package dev.banyan.overlay.files.transfers;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.files.signing.SourcePolicy;
import dev.banyan.overlay.files.signing.SourceSettings;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A group without a core, whose event loop is the test's thread. */
public final class FakeGroup implements GroupContext {
    public static final NodeId SELF = new NodeId("a", 17, "127.0.0.1:1");
    private static final Section BANYAN = Section.at(ConfigFactory.load(), "banyan");

    private final GroupHost host = new GroupHost(
            SELF,
            "127.0.0.1:2",
            null,
            null,
            GroupSettings.from(BANYAN),
            null,
            new AtomicInteger(),
            reason -> {},
            () -> false,
            () -> false,
            () -> false,
            System::nanoTime,
            () -> false,
            MessageSignatures.none());
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    /** The wiring of transfers in this group. */
    public TransferWiring wiring(TransferFactory factory) {
        return new TransferWiring(
                this,
                factory,
                SendSettings.from(BANYAN.section("bulk"), 4),
                new AtomicLong(),
                new TransferHistory("a", "g", host.settings(), System::nanoTime),
                new SourcePolicy(
                        new SourceSettings(new NodeNames(List.of("*")), List.of(), Duration.ZERO),
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        InstantSource.system()),
                List::of);
    }

    /** Waits for the next task and returns it without running it. */
    public Runnable nextTask() throws InterruptedException {
        return Objects.requireNonNull(tasks.poll(30, TimeUnit.SECONDS), "no task was submitted");
    }

    /** Runs the tasks that are waiting. */
    public void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    /** Ends the session without running the tasks that are waiting. */
    public void end() {
        ended.complete(LEFT);
    }

    @Override
    public String name() {
        return "g";
    }

    @Override
    public GroupHost host() {
        return host;
    }

    @Override
    public boolean runOnLoop(Runnable task) {
        return tasks.add(task);
    }

    /** Time does not pass here. */
    @Override
    public void runOnLoop(Duration delay, Runnable task) {}

    @Override
    public void enqueue(Runnable command) {
        tasks.add(command);
    }

    @Override
    public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> query) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        tasks.add(() -> query.accept(answer));
        return answer;
    }

    /** There is no core to receive it. */
    @Override
    public void tellCore(CoreInput input) {}

    @Override
    public GroupCore core() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOver() {
        return ended.isDone();
    }

    @Override
    public CompletionStage<String> ended() {
        return ended;
    }
}
