package dev.banyan.overlay.group.membership;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reference that outlives its actor. While the node's ActorSystem is being replaced, it buffers messages in order for
 * the next actor. Thread-safe.
 */
public final class ReplaceableActorRef<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplaceableActorRef.class);

    private final String name;
    private final int bufferedMax;
    private final Deque<T> buffered = new ArrayDeque<>();
    private @Nullable ActorRef<T> actor;
    private long dropped;
    private boolean closed;

    /** Creates a reference without an actor. Messages that overflow the buffer are dropped, and the loss is logged with {@code name}. */
    public ReplaceableActorRef(String name, int bufferedMax) {
        this.name = name;
        this.bufferedMax = bufferedMax;
    }

    /** Sends a message to the actor, or buffers it for the next one. */
    public synchronized void tell(T message) {
        ActorRef<T> to = actor;
        if (to != null) {
            to.tell(message);
        } else if (!closed && buffered.size() < bufferedMax) {
            buffered.add(message);
        } else if (!closed) {
            dropped++;
        }
    }

    /** Sends the buffered messages and all later ones to this actor. */
    public synchronized void deliverTo(ActorRef<T> next) {
        if (closed) {
            return;
        }
        buffered.forEach(next::tell);
        buffered.clear();
        actor = next;
        if (dropped > 0) {
            LOG.error(
                    "{}: {} messages were lost while the control plane was rebuilt (banyan.membership.rebuild-mail)",
                    name,
                    dropped);
            dropped = 0;
        }
    }

    /** Detaches the current actor and returns it. All earlier messages are in its mailbox; later ones are buffered. */
    public synchronized ActorRef<T> startBuffering() {
        ActorRef<T> former = Objects.requireNonNull(actor, name + " has no current actor");
        actor = null;
        return former;
    }

    /** Discards the buffered messages and all later ones. */
    public synchronized void close() {
        closed = true;
        actor = null;
        buffered.clear();
    }
}
