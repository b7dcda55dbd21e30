package dev.banyan.bench.harness;

import com.sun.management.OperatingSystemMXBean;
import dev.banyan.server.cli.LogLevel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link Worker}'s main class. Stdin supplies a {@link Worker.Factory} and then the requests; halts at EOF. */
public final class WorkerMain {
    private static final OperatingSystemMXBean OS_BEAN =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private static final Logger LOG = LoggerFactory.getLogger(WorkerMain.class);

    private WorkerMain() {}

    public static void main(String[] args) {
        PrintStream responses = System.out;
        // Standard output carries the responses, so redirect all other output to standard error, the log.
        System.setOut(System.err);
        LogLevel.warn.apply();
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        // A separate thread reads the input, so that the worker halts at the end of the input even while a request
        // blocks.
        Parallel.startDaemon("requests", () -> {
            try {
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII))
                        .lines()
                        .forEach(requests::add);
            } finally {
                Runtime.getRuntime().halt(0);
            }
        });
        try {
            warmUpCodecs();
            Object target = ((Worker.Factory<?>) Wire.decode(requests.take())).create();
            while (true) {
                responses.println(respond(target, requests.take()));
                responses.flush();
            }
        } catch (Throwable e) {
            LOG.error("the worker failed", e);
        } finally {
            // The threads of the measured system must not keep the process alive.
            Runtime.getRuntime().halt(1);
        }
    }

    /** The first use of Java serialization and of Jackson takes CPU time, which must not be measured as the target's. */
    private static void warmUpCodecs() throws IOException, ClassNotFoundException {
        List<Object> sample = List.of(Path.of("."), Jvm.plain());
        Wire.decode(respond(sample, Wire.encode((Worker.Query<Object, Object>) _ -> sample)));
    }

    @SuppressWarnings("unchecked") // Worker accepts only queries for the type of its target
    private static String respond(Object target, String request) throws IOException {
        try {
            Object value = ((Worker.Query<Object, Object>) Wire.decode(request)).apply(target);
            long cpuNanos = OS_BEAN.getProcessCpuTime()
                    + (target instanceof Worker.WithChildren parent ? parent.childCpuNanos() : 0);
            long compileMillis = ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
            return Wire.encode(
                    new Reading<>(value, System.nanoTime(), cpuNanos, TimeUnit.MILLISECONDS.toNanos(compileMillis)));
        } catch (Exception | LinkageError e) {
            LOG.warn("a request failed", e);
            return Wire.encode(new Wire.Failure(Objects.requireNonNullElse(e.getMessage(), e.toString())));
        }
    }
}
