package dev.banyan.overlay.node.member;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Collects the responses to one query of {@link Surveys}. Responses normally arrive along the tree. Members that do not
 * respond that way are asked directly where possible, a bounded number at a time. Has no timers of its own. Any thread.
 *
 * @param <A> the type of a response
 */
final class SurveyRound<A> {
    /** Limits the concurrent direct requests, each of which may open a connection. */
    static final int IN_FLIGHT_MAX = 32;

    /** The responses by member name, and the sorted names of the expected members that did not respond. */
    record Result<A>(SortedMap<String, A> responses, List<String> silent) {}

    private final Function<NodeId, CompletionStage<A>> askDirectly;
    private final TreeSet<String> missing;
    /** The members that can be asked directly, and have not been queued for a direct request. */
    private final Map<String, NodeId> reachable = new HashMap<>();

    private final ArrayDeque<NodeId> queued = new ArrayDeque<>();
    private final SortedMap<String, A> responses = new TreeMap<>();
    private final CompletableFuture<Result<A>> result = new CompletableFuture<>();
    private int inFlight;
    private boolean treeQueryEnded;
    private boolean respondedDirectly;

    /**
     * @param expected the names of the members that should respond; others may respond too
     * @param reachable the expected members that {@code askDirectly} can reach
     * @param askDirectly must not block
     */
    SurveyRound(
            Collection<String> expected,
            Collection<NodeId> reachable,
            Function<NodeId, CompletionStage<A>> askDirectly) {
        this.missing = new TreeSet<>(expected);
        this.askDirectly = askDirectly;
        reachable.forEach(member -> this.reachable.put(member.name(), member));
    }

    /** Completes on the thread that delivers the last input, while that thread holds this object's lock. */
    CompletableFuture<Result<A>> result() {
        return result;
    }

    /** A member has responded along the tree. */
    synchronized void responded(String member, A response) {
        responses.put(member, response);
        missing.remove(member);
        sendQueuedAndEndIfDone();
    }

    /** A member has sent an empty or malformed response along the tree: asks it directly, if possible. */
    synchronized void declined(String member) {
        queue(member);
        sendQueuedAndEndIfDone();
    }

    /** Asks the missing members directly. Called when the tree query is slow or has not reached every member. */
    synchronized void askMissing() {
        missing.forEach(this::queue);
        sendQueuedAndEndIfDone();
    }

    /** No more responses will arrive along the tree. */
    synchronized void treeQueryEnded() {
        treeQueryEnded = true;
        askMissing();
    }

    /** Ends the round with the responses so far. */
    synchronized void end() {
        if (!result.isDone()) {
            result.complete(new Result<>(new TreeMap<>(responses), List.copyOf(missing)));
        }
    }

    private void queue(String name) {
        NodeId member = reachable.remove(name);
        if (member != null) {
            queued.add(member);
        }
    }

    private void sendQueuedAndEndIfDone() {
        while (!result.isDone() && inFlight < IN_FLIGHT_MAX && !queued.isEmpty()) {
            NodeId member = queued.remove();
            if (missing.contains(member.name())) {
                inFlight++;
                askDirectly.apply(member).whenComplete((response, failure) -> {
                    synchronized (this) {
                        inFlight--;
                        if (failure == null && missing.remove(member.name())) {
                            responses.put(member.name(), response);
                            respondedDirectly = true;
                        }
                        sendQueuedAndEndIfDone();
                    }
                });
            }
        }
        // Normally wait for the tree query, because members that this node does not know yet may respond. Do not wait
        // after a direct response: the tree probably cannot reach that member, so the query would time out.
        boolean complete = missing.isEmpty() && (treeQueryEnded || respondedDirectly);
        if (complete || (treeQueryEnded && inFlight == 0)) {
            end();
        }
    }
}
