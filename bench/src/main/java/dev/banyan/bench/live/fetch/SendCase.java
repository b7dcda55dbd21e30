package dev.banyan.bench.live.fetch;

import dev.banyan.bench.distribute.CopyPart;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Reading;
import dev.banyan.bench.live.node.CommandMember;
import dev.banyan.bench.live.relay.SharedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Compares the CPU time of {@code banyan send} to one member with a socket copy that computes SHA-256 at both ends. */
record SendCase(Testbed testbed, Rounds rounds, long bytes) {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    /** The resolution of the operating system's CPU accounting. */
    private static final double TICK_SECONDS = 0.01;

    void run(boolean tls) throws IOException {
        Path file = testbed.randomFile(bytes);
        Path received = Files.createDirectory(testbed.path("received"));
        String security = tls ? tlsSettings() : "";
        CommandMember source = testbed.node("source", security);
        testbed.node("member", security + "bulk.receive-directory = \"" + received + '"');
        PartProcess sender = testbed.fleet().start("sender", CopyPart.class, List.of());
        PartProcess receiver = testbed.fleet().start("receiver", CopyPart.class, List.of());
        String name = tls ? "send with TLS" : "send";
        rounds.run(name, round -> {
            double baseline = socketCopy(sender, receiver, file);
            double before = testbed.cpuSeconds();
            testbed.time(source, "send", file, "--name", "file-" + round);
            rounds.record(name + " (CPU s)", testbed.cpuSeconds() - before, "plain socket copy with SHA-256", baseline);
            Path copy = received.resolve("file-" + round);
            Rounds.time("cmp", file, copy);
            // The member keeps the file open for late members, so deleting it would not free its memory.
            Files.write(copy, new byte[0]);
        });
    }

    private String tlsSettings() {
        return SharedCertificate.make(testbed.path(""), List.of("source", "member")).entrySet().stream()
                .map(setting -> setting.getKey().substring("banyan.".length()) + " = \"" + setting.getValue() + "\"\n")
                .collect(Collectors.joining());
    }

    private double socketCopy(PartProcess sender, PartProcess receiver, Path file) throws IOException {
        Path copy = testbed.path("copy");
        Reading listening = receiver.await(
                "listen",
                Map.<String, Object>of("address", "127.0.0.1", "path", copy.toString(), "bytes", bytes, "digest", true),
                TIMEOUT);
        Reading idle = sender.reading(TIMEOUT);
        sender.await(
                "send",
                Map.<String, Object>of(
                        "path", file.toString(), "targets", List.of(listening.details()), "digest", true),
                TIMEOUT);
        double seconds = receiver.await("received", Map.of(), TIMEOUT).cpuSecondsSince(listening)
                + sender.reading(TIMEOUT).cpuSecondsSince(idle);
        Rounds.verifyAndDelete(file, copy);
        return Math.max(TICK_SECONDS, seconds);
    }
}
