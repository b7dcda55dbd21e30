package dev.banyan.bench.live.fetch;

import dev.banyan.bench.distribute.SocketCopy;
import dev.banyan.bench.harness.Certificates;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.StandaloneNode;
import dev.banyan.bench.harness.Worker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Measures the CPU time of {@code banyan send} with one recipient. The baseline is a socket copy with SHA-256 at both ends. */
record SendCase(Testbed testbed, Rounds rounds, long bytes) {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    /** The resolution of the operating system's CPU accounting. */
    private static final double TICK_SECONDS = 0.01;

    void run(boolean tls) throws IOException {
        Path file = testbed.writeRandomFile(bytes);
        Path received = Files.createDirectory(testbed.path("received"));
        Certificates authority = new Certificates(testbed.path("certificates"));
        Function<String, Map<String, Object>> tlsSettings = node -> tls ? authority.issue(node) : Map.of();
        StandaloneNode source = testbed.startNode("source", tlsSettings.apply("source"));
        Map<String, Object> settings = new TreeMap<>(tlsSettings.apply("member"));
        settings.put("banyan.bulk.receive-directory", received.toString());
        testbed.startNode("member", settings);
        Worker<SocketCopy> sender = testbed.harness().startWorker("sender", Jvm.tuned(), SocketCopy::new);
        Worker<SocketCopy> receiver = testbed.harness().startWorker("receiver", Jvm.tuned(), SocketCopy::new);
        String name = tls ? "send with TLS" : "send";
        rounds.run(name, round -> {
            double baseline = measureSocketCopyCpuSeconds(sender, receiver, file);
            double before = testbed.cpuSeconds();
            testbed.timeCommand(source, "send", file, "--name", "file-" + round);
            rounds.recordUnlessWarmUp(
                    name + " (CPU s)", testbed.cpuSeconds() - before, "plain socket copy with SHA-256", baseline);
            Path copy = received.resolve("file-" + round);
            Rounds.timeCommand("cmp", file, copy);
            // Truncate the copy: the member keeps it open to serve late joiners, so deleting it would not free its
            // storage.
            Files.write(copy, new byte[0]);
        });
    }

    private double measureSocketCopyCpuSeconds(Worker<SocketCopy> sender, Worker<SocketCopy> receiver, Path file)
            throws IOException {
        Path copy = testbed.path("copy");
        SocketCopy.Expected expected = new SocketCopy.Expected(copy, bytes, true);
        Reading<InetSocketAddress> receiverBefore =
                receiver.measure(host -> host.listen("127.0.0.1", expected, null), TIMEOUT);
        Reading<?> senderBefore = sender.reading();
        sender.call(host -> host.send(file, List.of(receiverBefore.value()), true));
        double seconds =
                receiver.measure(host -> host.awaitFile("copy"), TIMEOUT).cpuSecondsSince(receiverBefore)
                        + sender.reading().cpuSecondsSince(senderBefore);
        Rounds.verifyAndDelete(file, copy);
        return Math.max(TICK_SECONDS, seconds);
    }
}
