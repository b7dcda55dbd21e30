package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.HookRan;
import dev.banyan.bench.chaos.history.Observation.Read;
import dev.banyan.bench.chaos.history.Operation.Write;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks two {@link Promise}s: a hook runs for the newest version (H1), and never after a later version (H2). */
final class HookChecks {
    private final History history;
    private final Findings findings;
    private final WriteOrder writeOrder;

    HookChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        writeOrder = new WriteOrder(history);
    }

    void run() {
        Map<String, List<Event<HookRan>>> runs = history.byNode(HookRan.class);
        Map<String, List<Event<Read>>> reads = history.byNode(Read.class);
        for (String node : history.nodes()) {
            Map<String, Event<HookRan>> lastRuns = checkOrder(runs.getOrDefault(node, List.of()));
            Map<String, Event<Read>> lastReads = new LinkedHashMap<>();
            reads.getOrDefault(node, List.of())
                    .forEach(read -> lastReads.put(read.fact().name(), read));
            lastReads.forEach((name, read) -> checkLastRunMatchesRead(read, Optional.ofNullable(lastRuns.get(name))));
        }
    }

    /** Checks the order of one node's hook runs (H2), and returns the last run for each file or directory name. */
    private Map<String, Event<HookRan>> checkOrder(List<Event<HookRan>> runs) {
        Map<String, Event<HookRan>> last = new HashMap<>();
        for (Event<HookRan> run : runs) {
            HookRan hook = run.fact();
            Event<HookRan> previousRun = last.put(hook.name(), run);
            if (previousRun != null
                    && writeOrder.findWrite(hook.name(), hook.version()).isPresent()) {
                findings.always(
                        Promise.H2,
                        !writeOrder.precedes(
                                hook.name(), hook.version(), previousRun.fact().version()),
                        () -> "the hook on " + run.node() + " ran for " + hook.name() + " v" + hook.version()
                                + " after a later version",
                        previousRun,
                        run);
            }
        }
        return last;
    }

    private void checkLastRunMatchesRead(Event<Read> read, Optional<Event<HookRan>> lastRun) {
        int version = read.fact().copy().version();
        Optional<Event<Write>> write = writeOrder.findWrite(read.fact().name(), version);
        // Skip a node that may have no record of the pending hook, because of corruption or a full disk. Such a node
        // reports the hook as failed, and the operator must send the file again.
        if (write.isEmpty()
                || history.corrupted(read.node(), "state/hooks/", write.get().start(), read.end())
                || (!write.get().fact().result().succeeded()
                        && history.hadFault(
                                FaultKind.DISK_FULL, read.node(), write.get().start(), read.end()))) {
            return;
        }
        findings.eventually(
                Promise.H1,
                lastRun.isPresent() && lastRun.get().fact().version() == version,
                () -> read.node() + " has " + read.fact().name() + " v" + version + ", but its hook has not run for it",
                write.get(),
                read);
    }
}
