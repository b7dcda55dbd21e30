package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** The open {@link DurableSession} of each durable subscription, and recently ended sessions for late acknowledgements. Thread-safe. */
final class DurableSessions {
    static final int ENDED_MAX = 128;

    /** Keeps a client that reconnects in a loop from displacing the sessions of other names. */
    static final int ENDED_PER_NAME_MAX = 4;

    private record Ended(String name, DurableSession session) {}

    private final Map<String, DurableSession> openByName = new HashMap<>();

    /** The oldest first. */
    private final Deque<Ended> ended = new ArrayDeque<>();

    synchronized Optional<DurableSession> current(String name, String topic) {
        return Optional.ofNullable(openByName.get(name))
                .filter(session -> session.topic().equals(topic));
    }

    /** Returns a new session, which holds the durable name until it ends. Throws if another session holds it. */
    synchronized DurableSession open(String name, String topic) {
        DurableSession owner = openByName.get(name);
        if (owner != null && !owner.hasEnded()) {
            String message = "the durable name " + name + " is in use by a subscription to " + owner.topic();
            throw owner.topic().equals(topic)
                    ? new RefusedException(StatusCodes.SERVICE_UNAVAILABLE, message + "; retry later")
                    : new OverlayException(message);
        }
        DurableSession session = new DurableSession(topic);
        openByName.put(name, session);
        session.ended().thenRun(() -> retire(name, session));
        return session;
    }

    private synchronized void retire(String name, DurableSession session) {
        openByName.remove(name, session);
        if (!session.hasSentLines()) {
            return;
        }
        ended.add(new Ended(name, session));
        List<Ended> endedOfName = endedOf(name).toList();
        if (endedOfName.size() > ENDED_PER_NAME_MAX) {
            ended.remove(endedOfName.getFirst());
        } else if (ended.size() > ENDED_MAX) {
            ended.remove();
        }
    }

    private Stream<Ended> endedOf(String name) {
        return ended.stream().filter(entry -> entry.name().equals(name));
    }

    /** Returns the open or recently ended session that issued the {@code ack} value. */
    synchronized Optional<DurableSession> find(String name, String topic, String ack) {
        return Stream.concat(
                        Stream.ofNullable(openByName.get(name)), endedOf(name).map(Ended::session))
                .filter(session -> session.topic().equals(topic) && session.hasOwnPrefix(ack))
                .findFirst();
    }
}
