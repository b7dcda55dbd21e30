package dev.banyan.bench.live;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.banyan.tree.config.Durations;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A part in its process, as the benchmark sees it. Any thread. */
public final class PartProcess {
    private static final Logger LOG = LoggerFactory.getLogger(PartProcess.class);

    private final ChildProcess process;
    private final Map<Long, CompletableFuture<Reading>> asked = new ConcurrentHashMap<>();
    private final AtomicLong orders = new AtomicLong();

    PartProcess(ChildProcess process) {
        this.process = process;
        Thread reader = new Thread(this::readAnswers, "answers-" + process.name());
        reader.setDaemon(true);
        reader.start();
    }

    /** Its name among the parts of the benchmark. */
    public String name() {
        return process.name();
    }

    /** Whether its process runs, or is frozen. */
    public boolean alive() {
        return process.isAlive();
    }

    /** The number the operating system gave its process. */
    public long pid() {
        return process.pid();
    }

    /** Gives an order; completes with what the part answers, exceptionally with a {@link BenchException}. */
    public CompletableFuture<Reading> ask(String order, Object details) {
        long number = orders.incrementAndGet();
        CompletableFuture<Reading> answer = new CompletableFuture<>();
        asked.put(number, answer);
        byte[] line =
                (Wire.line(new Wire.Order(number, order, Wire.tree(details))) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            write(line);
        } catch (IOException e) {
            asked.remove(number);
            answer.completeExceptionally(gone());
        }
        if (!process.isAlive()) {
            failAll();
        }
        return answer;
    }

    /** Gives an order and waits for the answer. */
    public Reading await(String order, Object details, Duration patience) {
        return join(ask(order, details), name() + ": " + order, patience);
    }

    /** Where the process stands; whatever part it is. */
    public Reading reading(Duration patience) {
        return await(PartMain.READING, Wire.object(), patience);
    }

    private synchronized void write(byte[] line) throws IOException {
        OutputStream stream = process.stdin();
        stream.write(line);
        stream.flush();
    }

    /**
     * Waits for an answer.
     *
     * @param what is waited for, for the message if it does not come
     */
    public static <T> T join(CompletableFuture<T> answer, String what, Duration patience) {
        try {
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new BenchException(what + " timed out after " + Durations.text(patience), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        } catch (ExecutionException | CompletionException e) {
            throw e.getCause() instanceof BenchException known
                    ? new BenchException(String.valueOf(known.getMessage()), e)
                    : new BenchException(what + " failed: " + e.getCause(), e);
        }
    }

    private void readAnswers() {
        try (BufferedReader answers =
                new BufferedReader(new InputStreamReader(process.stdout(), StandardCharsets.UTF_8))) {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                answerIn(line).ifPresent(this::answered);
            }
        } catch (IOException e) {
            return; // the process is being killed
        } finally {
            failAll();
        }
    }

    /** The JVM and its agents, such as a profiler, write to standard output too. */
    private Optional<Wire.Answer> answerIn(String line) {
        try {
            return Optional.ofNullable(Wire.read(line, Wire.Answer.class));
        } catch (JsonProcessingException e) {
            LOG.debug("{} printed: {}", name(), line);
            return Optional.empty();
        }
    }

    private void answered(Wire.Answer answer) {
        CompletableFuture<Reading> waiting = asked.remove(answer.number());
        if (waiting == null) {
            return;
        }
        if (answer.problem() == null) {
            waiting.complete(new Reading(answer.details(), answer.atNanos(), answer.cpuNanos(), answer.compileNanos()));
        } else {
            waiting.completeExceptionally(new BenchException(name() + ": " + answer.problem() + process.logExcerpt()));
        }
    }

    private void failAll() {
        asked.values().forEach(answer -> answer.completeExceptionally(gone()));
        asked.clear();
    }

    private BenchException gone() {
        return new BenchException(name() + " exited unexpectedly" + process.logExcerpt());
    }

    /** Returns the process that runs the part. */
    public ChildProcess process() {
        return process;
    }

    /** Kills the process and its descendants, as a crash would. */
    public void kill() {
        process.kill();
    }

    /** Pauses the process with SIGSTOP. Throws a {@link BenchException} if it has exited. */
    public void freeze() {
        process.requireAlive();
        process.signal("STOP");
    }

    /** Resumes the process with SIGCONT. Throws a {@link BenchException} if it has exited. */
    public void thaw() {
        process.requireAlive();
        process.signal("CONT");
    }
}
