package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;

/**
 * The requests for peers' positions (probes) that a {@link ParentSearch} has in flight. The search stops waiting at a deadline, but
 * late responses are still used, because on an overloaded machine all responses may be late.
 */
final class Probes {
    private record Probe(NodeId node, long sentNanos) {}

    /** {@link #unanswered} holds at most this many times the maximum number of parallel probes. */
    private static final int REMEMBERED_BATCHES = 4;

    private final AttachContext context;
    private final CandidateTable table;
    private final Vivaldi vivaldi;
    /** The unanswered probes by sequence number, oldest first. */
    private final LinkedHashMap<Long, Probe> unanswered = new LinkedHashMap<>();

    /** The sequence numbers of the unanswered probes for which the search still waits. */
    private final LinkedHashSet<Long> awaited = new LinkedHashSet<>();

    private long sequence;
    private long deadlineNanos;

    Probes(AttachContext context, CandidateTable table, Vivaldi vivaldi) {
        this.context = context;
        this.table = table;
        this.vivaldi = vivaldi;
    }

    void send(NodeId node) {
        stopWaitingIfOverdue();
        if (awaited.isEmpty()) {
            deadlineNanos = 0;
        }
        unanswered.put(++sequence, new Probe(node, context.now()));
        awaited.add(sequence);
        if (unanswered.size() > REMEMBERED_BATCHES * AttachSettings.PARALLEL_PROBES_MAX) {
            unanswered.remove(unanswered.keySet().iterator().next());
        }
        deadlineNanos = Math.max(deadlineNanos, context.now() + context.extendedNanos(context.settings.probeTimeout()));
        context.send(
                node,
                new AttachMessage.ProbeRequest(
                        sequence, context.self.isBehindNat() ? context.self.site() : Optional.empty()));
    }

    /**
     * Restarts the timing of the unanswered probes to a peer. These probes had to wait for a connection to open, and
     * have only now been sent. Peers are matched by name, so a restart of the peer makes no difference.
     */
    void restartTiming(long nowNanos, NodeId peer) {
        unanswered.replaceAll(
                (_, probe) -> probe.node().name().equals(peer.name()) ? new Probe(probe.node(), nowNanos) : probe);
    }

    /** Returns the number of probes that the search is still waiting for. */
    int awaitedCount() {
        stopWaitingIfOverdue();
        return awaited.size();
    }

    boolean isWaiting() {
        return awaitedCount() > 0;
    }

    /** Limits the remaining wait to {@code nanos}. Called when this node is an orphan and a peer has room for it. */
    void limitWait(long nanos) {
        deadlineNanos = Math.min(deadlineNanos, context.now() + nanos);
    }

    long deadlineNanos() {
        return awaited.isEmpty() ? context.now() : deadlineNanos;
    }

    /** Records a response. Returns the peer if the probe is still in {@link #unanswered}, even if it is late. */
    Optional<NodeId> onReply(NodeId from, AttachMessage.ProbeReply reply) {
        Probe probe = unanswered.get(reply.sequence());
        if (probe == null || !probe.node().equals(from)) {
            table.recordPosition(from, reply.position());
            return Optional.empty();
        }
        unanswered.remove(reply.sequence());
        awaited.remove(reply.sequence());
        long rttNanos = Math.max(1, context.now() - probe.sentNanos());
        // A response indicates overload only if it misses its deadline by more than another {@code probeTimeout}. The
        // longest round trips on Earth exceed one timeout even without overload.
        if (rttNanos
                > context.settings.probeTimeout().toNanos() + context.extendedNanos(context.settings.probeTimeout())) {
            context.overload.add(context.now());
        }
        vivaldi.update(from, reply.position().coordinate(), rttNanos);
        table.recordResponse(from, rttNanos, reply.position());
        return Optional.of(from);
    }

    private void stopWaitingIfOverdue() {
        if (!awaited.isEmpty() && context.now() >= deadlineNanos) {
            awaited.clear();
        }
    }

    void clear() {
        unanswered.clear();
        awaited.clear();
    }
}
