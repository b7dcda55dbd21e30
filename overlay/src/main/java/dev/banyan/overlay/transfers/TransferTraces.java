package dev.banyan.overlay.transfers;

import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.TransferTracer.Repairs;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This node's parts in the traces of one group's transfers. A transfer is traced if its source traces it; a member that does not passes on
 * what it was told. Any thread.
 */
final class TransferTraces {
    /** A part, which members that come late hear of after its end too. */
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
    /** Null while nobody traces here. */
    private volatile @Nullable TransferTracer tracer;

    TransferTraces(String node, String group) {
        this.node = node;
        this.group = group;
    }

    /** What begins from now on is traced so. */
    public void use(TransferTracer how) {
        tracer = how;
    }

    /** The application that calls now. */
    TransferTracer.Caller caller() {
        TransferTracer present = tracer;
        return present == null ? TransferTracer.Caller.NOBODY : present.caller();
    }

    /** This node sends something. The second call for a transfer does nothing. */
    void sends(TransferHeader header) {
        begin(header, Optional.empty());
    }

    /** This node takes part in a transfer of which a neighbour has told it, and of its own part if it has one; perhaps again. */
    public void receives(TransferHeader header, Optional<String> toldBy) {
        if (toldBy.isPresent()) {
            begin(header, toldBy);
        }
    }

    private void begin(TransferHeader header, Optional<String> toldBy) {
        TransferTracer present = tracer;
        if (present == null || !header.kind().sendsChunks()) {
            return;
        }
        TransferTracer.Beginning beginning = new TransferTracer.Beginning(
                node, group, header.id().toString(), header.source().name(), header.fileName(), header.bytesMin());
        synchronized (this) {
            parts.computeIfAbsent(header.id(), id -> new Own(present.begin(beginning, toldBy)));
        }
    }

    /** The message, which names this node's part if it announces a transfer in which it has one. */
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

    /** There are new figures. */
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
        // The first upstreams are no repair.
        boolean movedOn = before.upstreamChanges() > 0 && own.repairs.upstreamChanges() > before.upstreamChanges();
        if (movedOn || own.repairs.lateChunks() > before.lateChunks()) {
            own.part.repairs(own.repairs);
        }
    }

    /** It is known how the transfer ended here, or will never be. */
    synchronized void ended(TransferId id, TransferStatus status) {
        Own own = parts.get(id);
        if (own != null && !own.ended) {
            own.ended = true;
            own.part.end(status, own.repairs);
        }
    }

    /** What this node would send never began. Nothing if it did, and its end is known. */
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

    /** Nobody hears of the transfer from this node any more. */
    synchronized void forget(TransferId id) {
        parts.remove(id);
    }
}
