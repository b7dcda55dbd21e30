package dev.banyan.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Parallel;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.Wire;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The process of a run. It is separate from the command's so that it can live in the namespaces of the nodes' network. */
public final class ChaosPart implements Part {
    static final String START = "start";
    static final String STATUS = "status";

    /**
     * The answer to {@link #STATUS}.
     *
     * @param pids the processes of the nodes
     * @param outcome null until the run has ended
     */
    record Status(ChaosRun.Progress progress, List<Long> pids, ChaosBench.@Nullable Outcome outcome) {}

    private @Nullable ChaosRun run;
    private CompletableFuture<Void> thread = new CompletableFuture<>();
    private volatile ChaosBench.@Nullable Outcome outcome;

    /** Called by the process that hosts the part. */
    public ChaosPart() {}

    @Override
    public Object obey(String order, JsonNode details) throws IOException {
        return switch (order) {
            case START -> start(Wire.as(details, Assignment.class));
            case STATUS -> status(Objects.requireNonNull(run));
            default -> throw new IllegalArgumentException("unknown command " + order);
        };
    }

    private Object start(Assignment assignment) throws IOException {
        ChaosRun started = new ChaosRun(assignment);
        run = started;
        thread = Parallel.start("run", () -> outcome = started.run());
        return Map.of();
    }

    private Status status(ChaosRun started) {
        if (thread.isDone()) {
            Parallel.join(List.of(thread));
        }
        return new Status(started.progress(), started.pids(), outcome);
    }

    @Override
    public void close() {
        // The nodes and commands end with the process.
    }
}
