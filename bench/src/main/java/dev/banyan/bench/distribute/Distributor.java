package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.BenchException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The running processes of one measured system, which distribute one file from host 0. Failures throw a {@link BenchException}. */
interface Distributor {
    /** Starts the transfer, and returns the {@link System#nanoTime} at which it started. */
    long send(Path file);

    /** Returns the path of a recipient's copy; empty until the system reports it as complete. Does not block. */
    Optional<Path> completedCopy(int host);

    /** Returns the share of the received payload, 0 to 1, that the recipients already had; empty if it is unknown. */
    default Optional<Double> duplicateShare() {
        return Optional.empty();
    }

    /** Returns a distributor that uses a measured system's worker processes, which must have been started. */
    static Distributor of(Crew<?> crew) {
        List<CompletableFuture<Path>> copies = new ArrayList<>();
        return new Distributor() {
            @Override
            public long send(Path file) {
                long startNanos = crew.send(file);
                String name = String.valueOf(file.getFileName());
                for (int host = 1; host < crew.hosts.size(); host++) {
                    Path copy = crew.directory(host).resolve(name);
                    copies.add(crew.hosts
                            .get(host)
                            .submit(recipient -> recipient.awaitFile(name))
                            .thenApply(_ -> copy));
                }
                return startNanos;
            }

            @Override
            public Optional<Path> completedCopy(int host) {
                return Optional.of(copies.get(host - 1))
                        .filter(CompletableFuture::isDone)
                        .map(copy -> Await.result(copy, "the transfer", Duration.ZERO));
            }
        };
    }
}
