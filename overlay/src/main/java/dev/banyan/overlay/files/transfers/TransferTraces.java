package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.TransferTracer.Repairs;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends this node's spans in the distributed traces of a group's transfers. A transfer is traced if its source traces it;
 * a member without a tracer forwards the context that it received. Any thread.
 */
final class TransferTraces {
    /** A span. It is retained after its end, because announcements to late members need its context. */
    private static final class Span {
        final TransferTracer.Part part;
        final Optional<String> context;
        boolean hasReceivedBytes;
        boolean ended;
        Repairs repairs = Repairs.NONE;

        Span(TransferTracer.Part part) {
            this.part = part;
            this.context = part.context();
        }
    }

    private final String node;
    private final String group;
    private final Map<TransferId, Span> spans = new HashMap<>();
    /** Null while tracing is off. */
    private volatile @Nullable TransferTracer tracer;

    TransferTraces(String node, String group) {
        this.node = node;
        this.group = group;
    }

    void setTracer(TransferTracer replacement) {
        tracer = replacement;
    }

    TransferTracer.Caller captureCaller() {
        TransferTracer activeTracer = tracer;
        return activeTracer == null ? TransferTracer.Caller.NOBODY : activeTracer.caller();
    }

    /** Starts the span of an outgoing transfer, unless it has one. */
    void startSendSpan(TransferHeader header) {
        startSpan(header, Optional.empty());
    }

    /** Starts the span of an incoming transfer, if its announcement carried a trace context and the transfer has no span yet. */
    void startReceiveSpan(TransferHeader header, Optional<String> parentContext) {
        if (parentContext.isPresent()) {
            startSpan(header, parentContext);
        }
    }

    private void startSpan(TransferHeader header, Optional<String> parentContext) {
        TransferTracer activeTracer = tracer;
        if (activeTracer == null || !header.kind().sendsChunks()) {
            return;
        }
        TransferTracer.Beginning beginning = new TransferTracer.Beginning(
                node, group, header.id().toString(), header.source().name(), header.fileName(), header.bytesMin());
        synchronized (this) {
            spans.computeIfAbsent(header.id(), _ -> new Span(activeTracer.begin(beginning, parentContext)));
        }
    }

    /** Adds this node's trace context to an announcement of a traced transfer. */
    TransferMessage withTraceContext(TransferMessage message) {
        if (tracer == null || !(message instanceof TransferMessage.Announce announce)) {
            return message;
        }
        Span span;
        synchronized (this) {
            span = spans.get(announce.header().id());
        }
        return span == null ? message : announce.withTrace(span.context);
    }

    /** Adds events to the span for the first received byte, and for repairs: late chunks and changes of upstream. */
    synchronized void recordProgress(TransferId id, TransferSnapshot snapshot) {
        Span span = spans.get(id);
        if (span == null || span.ended) {
            return;
        }
        if (!span.hasReceivedBytes && snapshot.stats().receivedBytes() > 0) {
            span.hasReceivedBytes = true;
            span.part.receives();
        }
        Repairs before = span.repairs;
        span.repairs = new Repairs(
                snapshot.stats().requestedChunks(),
                snapshot.stats().expiredRequests(),
                snapshot.stats().upstreamChanges());
        // The first choice of upstreams is not a repair.
        boolean hasNewUpstream =
                before.upstreamChanges() > 0 && span.repairs.upstreamChanges() > before.upstreamChanges();
        if (hasNewUpstream || span.repairs.lateChunks() > before.lateChunks()) {
            span.part.repairs(span.repairs);
        }
    }

    synchronized void endSpan(TransferId id, TransferStatus status) {
        Span span = spans.get(id);
        if (span != null && !span.ended) {
            span.ended = true;
            span.part.end(status, span.repairs);
        }
    }

    /** Ends the span of a send that never started; does nothing if the span has ended. */
    synchronized void endRefusedSendSpan(TransferHeader header, String reason) {
        Span span = spans.get(header.id());
        if (span != null && !span.ended) {
            TransferEntry unstarted = TransferEntry.begun(header, false, Optional.empty());
            endSpan(header.id(), unstarted.failed(reason).asEnded(reason).status());
            forget(header.id());
        }
    }

    /** Discards the span of a transfer that this node no longer announces. */
    synchronized void forget(TransferId id) {
        spans.remove(id);
    }
}
