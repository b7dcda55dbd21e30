package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.PlanPiece;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.state.core.StateMessage;
import java.util.ArrayDeque;
import java.util.Collection;

/**
 * The send queue of a tree link, for transfer announcements, plans and query responses. A new neighbour is sent the announcements and plans
 * of all retained transfers. In a large group, that is more than a link may buffer, and would delay the root's heartbeats on a slow link.
 *
 * <ul>
 *   <li>Announcements wait while the link is not writable. Other messages, except for responses and plans, wait only
 *   behind an announcement, which preserves the order: a
 *       neighbour knows a transfer before anything refers to it, and knows all transfers on offer when the first state message arrives.
 *   <li>Responses to queries may overfill the link a little, so that topic traffic does not delay a query. Beyond that
 *   they wait, because the
 *       responses of a whole subtree arrive at once.
 *   <li>Plans go last, the most recent one first, since it most likely belongs to a running transfer. The unsent parts of a plan are dropped when a newer
 *       plan replaces it or the transfer ends.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class TreeBacklog {
    /** The link to which the backlog writes. */
    public interface Wire {
        /** Whether the link has room. After false, the host calls {@link TreeBacklog#resume} when it has room again. */
        boolean isWritable();

        /** Writes a message, whether or not the link has room. */
        void write(TransferMessage message);

        /** Writes a message, whether or not the link has room. */
        void write(StateMessage message);
    }

    /** The limit of the ordered queue. Beyond it, messages are written even to a full link, and the link's own limit disconnects a peer that does not read. */
    static final int MESSAGES_MAX = 16_384;

    /** The limit on queued plans. Beyond it, the oldest is dropped; transfers also work without a plan. */
    static final int PLANS_MAX = 512;

    /** The limit on queued parts per plan; enough for 100,000 members. A member whose route is dropped requests it. */
    private static final int PLAN_PARTS_MAX = 16_384;

    /** How many bytes of responses may be written to a link that is already full. A quarter of what the link tolerates by default. */
    static final int RESPONSE_OVERFILL_BYTES = 512 << 10;

    /** The limit on queued responses, each of at most one frame. Beyond it, the oldest is dropped, and the querying member asks again. */
    static final int RESPONSES_MAX = 2048;

    private final Wire wire;
    private final ArrayDeque<Runnable> orderedWrites = new ArrayDeque<>(0);
    /** The unsent parts of one plan per transfer, the most recent plan first. No element is empty. */
    private final ArrayDeque<ArrayDeque<PlanPiece>> plans = new ArrayDeque<>(0);

    private final ArrayDeque<StateMessage.Answers> responses = new ArrayDeque<>(0);
    private long overfillBytes;

    public TreeBacklog(Wire wire) {
        this.wire = wire;
    }

    /** Writes or queues a message. */
    public void send(TransferMessage message) {
        if (message instanceof PlanPiece part) {
            queue(part);
            resume();
            return;
        }
        if (message instanceof TransferMessage.Ended ended) {
            plans.removeIf(parts -> parts.element().id().equals(ended.id()));
        }
        boolean mayWait =
                message instanceof TransferMessage.Announce || message instanceof TransferMessage.RecipientsNamed;
        if (orderedWrites.isEmpty() && (!mayWait || wire.isWritable())) {
            wire.write(message);
        } else {
            queue(() -> wire.write(message));
        }
    }

    /** Writes a message, or queues it behind waiting announcements. A response may also wait for room on the link. */
    public void send(StateMessage message) {
        if (message instanceof StateMessage.Answers answers && !tryAdmitResponse(answers)) {
            responses.add(answers);
            if (responses.size() > RESPONSES_MAX) {
                responses.remove();
            }
        } else if (orderedWrites.isEmpty()) {
            wire.write(message);
        } else {
            queue(() -> wire.write(message));
        }
    }

    private boolean tryAdmitResponse(StateMessage.Answers message) {
        if (!responses.isEmpty() || !orderedWrites.isEmpty()) {
            return false;
        }
        overfillBytes = wire.isWritable()
                ? 0
                : overfillBytes
                        + message.answers().stream()
                                .mapToLong(StateMessage.Answer::wireBytes)
                                .sum();
        return overfillBytes <= RESPONSE_OVERFILL_BYTES;
    }

    private void queue(Runnable write) {
        orderedWrites.add(write);
        if (orderedWrites.size() > MESSAGES_MAX) {
            orderedWrites.remove().run();
        }
    }

    private void queue(PlanPiece part) {
        for (ArrayDeque<PlanPiece> parts : plans) {
            PlanPiece queued = parts.element();
            if (queued.id().equals(part.id())) {
                int order = part.version().compareTo(queued.version());
                if (order == 0 && parts.size() < PLAN_PARTS_MAX && !isQueued(part, parts)) {
                    parts.add(part);
                }
                if (order <= 0) {
                    return;
                }
                plans.remove(parts);
                break;
            }
        }
        ArrayDeque<PlanPiece> parts = new ArrayDeque<>();
        parts.add(part);
        plans.addFirst(parts);
        if (plans.size() > PLANS_MAX) {
            plans.removeLast();
        }
    }

    private static boolean isQueued(PlanPiece piece, Collection<PlanPiece> queued) {
        return piece instanceof TransferMessage.Plan part
                && queued.stream()
                        .anyMatch(
                                other -> other instanceof TransferMessage.Plan known && known.first() == part.first());
    }

    /** Whether nothing is waiting. */
    public boolean isEmpty() {
        return orderedWrites.isEmpty() && responses.isEmpty() && plans.isEmpty();
    }

    /** Writes waiting messages while the link has room. */
    public void resume() {
        while (!isEmpty() && wire.isWritable()) {
            writeNext();
        }
    }

    /** Writes the next waiting message, if there is one, whether or not the link has room. */
    public void writeNext() {
        if (!orderedWrites.isEmpty()) {
            orderedWrites.remove().run();
        } else if (!responses.isEmpty()) {
            wire.write(responses.remove());
        } else if (!plans.isEmpty()) {
            ArrayDeque<PlanPiece> parts = plans.element();
            PlanPiece part = parts.remove();
            if (parts.isEmpty()) {
                plans.remove();
            }
            wire.write((TransferMessage) part);
        }
    }

    /** Discards the queued plans and responses, and writes everything else. Called before an orderly close of the link. */
    public void flush() {
        plans.clear();
        responses.clear();
        while (!orderedWrites.isEmpty()) {
            writeNext();
        }
    }
}
