package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.TransferTracer.Repairs;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This node's spans in the traces of a group's transfers. A transfer is traced if its source traces it; a member without a tracer
 * forwards the context that it received. Any thread.
 */
final class TransferTraces {
    /** A span. It is retained after its end, for members that join late. */
    private static final class Own {
        final TransferTracer.Part part;
        final Optional<String> context;
        boolean receives;
        boolean ended;
        Repairs repairs = Repairs.NONE;

        Own(TransferTracer.Part part) {
            this.part = part;
            this.context = part.context();
        }
    }

    private final String node;
    private final String group;
    private final Map<TransferId, Own> parts = new HashMap<>();
    /** Null while tracing is off. */
    private volatile @Nullable TransferTracer tracer;

    TransferTraces(String node, String group) {
        this.node = node;
        this.group = group;
    }

    /** Traces the transfers that start from now on. */
    void use(TransferTracer how) {
        tracer = how;
    }

    /** The trace context of the calling thread. */
    TransferTracer.Caller caller() {
        TransferTracer present = tracer;
        return present == null ? TransferTracer.Caller.NOBODY : present.caller();
    }

    /** Starts the span of an outgoing transfer, unless it has one. */
    void sends(TransferHeader header) {
        begin(header, Optional.empty());
    }

    /** Starts the span of an incoming transfer, if its announcement carried a trace context and it has none yet. */
    void receives(TransferHeader header, Optional<String> parentContext) {
        if (parentContext.isPresent()) {
            begin(header, parentContext);
        }
    }

    private void begin(TransferHeader header, Optional<String> parentContext) {
        TransferTracer present = tracer;
        if (present == null || !header.kind().sendsChunks()) {
            return;
        }
        TransferTracer.Beginning beginning = new TransferTracer.Beginning(
                node, group, header.id().toString(), header.source().name(), header.fileName(), header.bytesMin());
        synchronized (this) {
            parts.computeIfAbsent(header.id(), id -> new Own(present.begin(beginning, parentContext)));
        }
    }

    /** Adds this node's trace context to an announcement of a traced transfer. */
    TransferMessage traced(TransferMessage message) {
        if (tracer == null || !(message instanceof TransferMessage.Announce announce)) {
            return message;
        }
        Own own;
        synchronized (this) {
            own = parts.get(announce.header().id());
        }
        return own == null ? message : announce.tracedAs(own.context);
    }

    /** Records the first received byte and repairs. */
    synchronized void advanced(TransferId id, TransferSnapshot now) {
        Own own = parts.get(id);
        if (own == null || own.ended) {
            return;
        }
        if (!own.receives && now.stats().receivedBytes() > 0) {
            own.receives = true;
            own.part.receives();
        }
        Repairs before = own.repairs;
        own.repairs = new Repairs(
                now.stats().requestedChunks(),
                now.stats().expiredRequests(),
                now.stats().upstreamChanges());
        // The first choice of upstreams is not a repair.
        boolean movedOn = before.upstreamChanges() > 0 && own.repairs.upstreamChanges() > before.upstreamChanges();
        if (movedOn || own.repairs.lateChunks() > before.lateChunks()) {
            own.part.repairs(own.repairs);
        }
    }

    /** Ends the span. */
    synchronized void ended(TransferId id, TransferStatus status) {
        Own own = parts.get(id);
        if (own != null && !own.ended) {
            own.ended = true;
            own.part.end(status, own.repairs);
        }
    }

    /** Ends the span of a send that never started; does nothing if the span has ended. */
    synchronized void refused(TransferHeader header, String reason) {
        Own own = parts.get(header.id());
        if (own != null && !own.ended) {
            ended(header.id(), failed(header, reason));
            forget(header.id());
        }
    }

    private static TransferStatus failed(TransferHeader header, String reason) {
        return new TransferStatus(
                header.id().toString(),
                header.source().name(),
                header.fileName(),
                header.bytesMin(),
                0,
                0,
                TransferStatus.State.ENDED,
                0,
                0,
                0,
                0,
                0,
                0,
                Duration.ZERO,
                reason,
                Optional.of(TransferStatus.Outcome.FAILED),
                Optional.empty(),
                header.kind().isDirectory(),
                false,
                Optional.empty());
    }

    /** The transfer is no longer announced by this node. */
    synchronized void forget(TransferId id) {
        parts.remove(id);
    }
}
