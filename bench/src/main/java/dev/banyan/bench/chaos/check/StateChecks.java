package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.Responded;
import dev.banyan.bench.chaos.history.Observation.Table;
import dev.banyan.bench.chaos.history.Operation.Asked;
import dev.banyan.bench.chaos.history.Operation.Put;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the {@link Promise}s about replicated state tables (S1, S2) and queries (Q1, and L1 for the last query). */
final class StateChecks {
    private final History history;
    private final Findings findings;
    private final Map<Long, Event<Put>> putsByValue = new HashMap<>();

    StateChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        history.all(Put.class).forEach(put -> putsByValue.put(put.fact().value(), put));
    }

    void run() {
        history.byNode(Table.class).values().forEach(this::checkMonotonic);
        for (String writer : history.nodes()) {
            history.last(
                            Put.class,
                            put -> put.node().equals(writer)
                                    && put.fact().result().succeeded())
                    .filter(put -> !history.stopped(writer, put.start(), Long.MAX_VALUE))
                    .ifPresent(this::checkConvergence);
        }
        checkQueries();
    }

    private void checkMonotonic(List<Event<Table>> reads) {
        Map<String, Event<Table>> lastReadByWriter = new HashMap<>();
        for (Event<Table> read : reads) {
            read.fact().values().forEach((member, value) -> {
                Event<Put> put = putsByValue.get(value);
                Event<Table> before = lastReadByWriter.put(member, read);
                boolean written = put != null && put.node().equals(member);
                findings.always(
                        Promise.S1,
                        written
                                && (before == null
                                        || !isOlder(
                                                value, before.fact().values().getOrDefault(member, value))
                                        || history.stopped(read.node(), before.start(), read.end())),
                        () -> read.node() + " has " + (written ? "returned to the older" : "the unwritten") + " value "
                                + value + " of " + member,
                        before == null ? read : before,
                        read);
            });
        }
    }

    /** Whether {@code value} surely took effect before {@code other}. A put that did not succeed may apply later. */
    private boolean isOlder(long value, long other) {
        Event<Put> put = putsByValue.get(value);
        return value < other && (put == null || put.fact().result().succeeded());
    }

    private void checkConvergence(Event<Put> put) {
        for (String reader : history.nodes()) {
            Optional<Event<Table>> read =
                    history.last(Table.class, event -> event.node().equals(reader));
            findings.eventually(
                    Promise.S2,
                    read.map(event -> event.fact().values().get(put.node()))
                            .filter(value -> !isOlder(value, put.fact().value()))
                            .isPresent(),
                    () -> reader + " lacks the newest value of " + put.node(),
                    put,
                    read.isPresent() ? read.get() : put);
        }
    }

    private void checkQueries() {
        for (Event<Asked> query : history.all(Asked.class)) {
            Asked asked = query.fact();
            asked.answers()
                    .forEach((member, answer) -> findings.always(
                            Promise.Q1,
                            answer.equals(member + " " + asked.question())
                                    && !asked.withoutAnswer().contains(member),
                            () -> "the response of " + member + " to " + asked.question() + " is wrong",
                            query));
            int membersInResult = asked.answers().size() + asked.withoutAnswer().size();
            if (asked.result().succeeded()) {
                findings.always(
                        Promise.Q1,
                        membersInResult >= asked.members(),
                        () -> "the result of " + asked.question() + " names " + membersInResult + " of "
                                + asked.members() + " members",
                        query);
            }
        }
        history.byNode(Responded.class).forEach((node, runs) -> {
            Map<String, Event<Responded>> seen = new HashMap<>();
            for (Event<Responded> run : runs) {
                Event<Responded> before = seen.put(run.fact().question(), run);
                findings.always(
                        Promise.Q1,
                        before == null || history.stopped(node, before.start(), run.end()),
                        () -> "the responder on " + node + " ran twice for "
                                + run.fact().question(),
                        before == null ? run : before,
                        run);
            }
        });
        history.last(Asked.class, _ -> true)
                .ifPresent(query -> findings.eventually(
                        Promise.L1,
                        query.fact().answers().keySet().containsAll(history.nodes()),
                        () -> "not all members respond to a query after the faults",
                        query));
    }
}
