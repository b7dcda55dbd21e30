package dev.banyan.bench.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A child JVM that holds one object, its target, and runs lambdas on it, one at a time and in the order of submission. Thread-safe.
 *
 * <p>A lambda may capture and return only what {@link Wire} can encode: serializable values, records and paths. It must
 * therefore use local variables, since a field would capture {@code this}. The blocking methods throw a {@link
 * BenchException} if the lambda throws, the worker exits or the timeout expires.
 *
 * @param <T> the type of the target
 */
public final class Worker<T> {
    /** The default timeout of a request. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

    /** Creates the target inside the worker. If it throws, the worker logs the exception and exits. */
    public interface Factory<T> extends Serializable {
        T create() throws Exception;
    }

    /** A request with a result. */
    public interface Query<T, R> extends Serializable {
        R apply(T target) throws Exception;
    }

    /** A request without a result. */
    public interface Command<T> extends Serializable {
        void apply(T target) throws Exception;

        default Query<T, Boolean> asQuery() {
            return target -> {
                apply(target);
                return true;
            };
        }
    }

    /** A target that starts processes, whose CPU time counts as the worker's. */
    public interface WithChildren {
        long childCpuNanos();
    }

    private final ChildProcess process;
    private final Queue<CompletableFuture<Reading<?>>> pending = new ConcurrentLinkedQueue<>();

    /** Writes in the background, since a large request that fills the pipe would block until the JVM has started. */
    private final Executor writer = Parallel.serialExecutor("requests");

    private volatile boolean exited;

    Worker(ChildProcess process, Factory<T> factory) {
        this.process = process;
        write(encode(factory));
        Parallel.startDaemon("responses-" + name(), this::readResponses);
    }

    public String name() {
        return process.name();
    }

    public ChildProcess process() {
        return process;
    }

    /** Sends a request without waiting for its result. */
    @SuppressWarnings("unchecked") // the worker responds with the result of this query
    public synchronized <R> CompletableFuture<Reading<R>> submit(Query<? super T, R> query) {
        String line = encode(query);
        CompletableFuture<Reading<?>> response = new CompletableFuture<>();
        pending.add(response);
        write(line);
        if (exited) {
            failPending();
        }
        return response.thenApply(reading -> (Reading<R>) reading);
    }

    /** Returns the result of a request together with the worker's times. */
    public <R> Reading<R> measure(Query<? super T, R> query, Duration timeout) {
        return Await.result(submit(query), "a request to " + name(), timeout);
    }

    /** Returns the worker's monotonic, CPU and compilation times, by sending an empty request. */
    public Reading<Boolean> reading() {
        return measure(_ -> true, TIMEOUT);
    }

    public <R> R call(Query<? super T, R> query) {
        return this.<R>measure(query, TIMEOUT).value();
    }

    public void run(Command<? super T> command) {
        call(command.asQuery());
    }

    /** Sends a request to all workers at once, and returns the responses in the order of the workers. */
    public static <T, R> List<Reading<R>> measureAll(
            List<? extends Worker<? extends T>> workers, Query<T, R> query, Duration timeout) {
        List<CompletableFuture<Reading<R>>> responses =
                workers.stream().map(worker -> worker.<R>submit(query)).toList();
        return IntStream.range(0, workers.size())
                .mapToObj(i -> Await.result(
                        responses.get(i), "a request to " + workers.get(i).name(), timeout))
                .toList();
    }

    /** Like {@link #measureAll}, but returns only the results. */
    public static <T, R> List<R> callAll(List<? extends Worker<? extends T>> workers, Query<T, R> query) {
        return measureAll(workers, query, TIMEOUT).stream().map(Reading::value).toList();
    }

    public static <T> void runAll(List<? extends Worker<? extends T>> workers, Command<T> command) {
        callAll(workers, command.asQuery());
    }

    private String encode(Serializable request) {
        try {
            return Wire.encode(request);
        } catch (IOException e) {
            throw new IllegalArgumentException("the request captures a value that cannot be sent to " + name(), e);
        }
    }

    private void write(String line) {
        writer.execute(() -> {
            try {
                process.stdin().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
                process.stdin().flush();
            } catch (IOException e) {
                // The worker has exited, and readResponses fails the pending requests.
            }
        });
    }

    private void readResponses() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.stdout(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(Wire.PREFIX)) {
                    completeOldest(Wire.decode(line));
                } else {
                    LOG.debug("{} printed: {}", name(), line);
                }
            }
        } catch (IOException | ClassNotFoundException e) {
            LOG.debug("cannot read from {}", name(), e); // expected while it is being killed
        } finally {
            exited = true;
            failPending();
        }
    }

    private void completeOldest(Object response) {
        if (response instanceof Wire.Failure failure) {
            pending.remove()
                    .completeExceptionally(
                            new BenchException(name() + ": " + failure.message() + process.logExcerpt()));
        } else {
            pending.remove().complete((Reading<?>) response);
        }
    }

    private synchronized void failPending() {
        while (!pending.isEmpty()) {
            pending.remove()
                    .completeExceptionally(new BenchException(name() + " exited unexpectedly" + process.logExcerpt()));
        }
    }
}
