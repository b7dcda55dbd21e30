package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.event.BusLogging;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pekko HTTP's log for admin connections. Pekko logs an error whenever a response body fails, but failing the body is the
 * only way to abort a response that has begun. This log therefore reports expected causes at INFO level.
 */
final class ConnectionLog extends BusLogging {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    ConnectionLog(ActorSystem system) {
        super(system.eventStream(), system.name(), AdminServer.class, ((ExtendedActorSystem) system).logFilter());
    }

    @Override
    public void notifyError(Throwable failure, String message) {
        Throwable cause = ErrorResponses.unwrap(failure);
        if (cause instanceof OverlayException || ErrorResponses.isShutdown(cause)) {
            LOG.info("aborting a response: {}", cause.getMessage());
        } else {
            super.notifyError(failure, message);
        }
    }
}
