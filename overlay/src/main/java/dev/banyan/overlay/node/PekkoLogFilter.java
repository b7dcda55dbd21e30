package dev.banyan.overlay.node;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.apache.pekko.stream.Materializer;
import org.slf4j.LoggerFactory;

/**
 * Suppresses Pekko's warnings about individual control connections, unless debug logging is on. Pekko's stream {@code
 * Materializer} warns of each connection that a peer refuses or resets, even when that peer leaves gracefully. Banyan's
 * own log and membership view already show which nodes are missing. {@code InboundHandshake} warns of each probe for an
 * address that this node does not advertise, which is normal when a seed is a host name.
 */
public final class PekkoLogFilter extends Slf4jLoggingFilter {
    /** Called by Pekko by reflection; see {@code pekko.logging-filter}. */
    public PekkoLogFilter(ActorSystem.Settings settings, EventStream events) {
        super(settings, events);
    }

    @Override
    public boolean isWarningEnabled(Class<?> logClass, String logSource) {
        boolean isRoutine = logClass == Materializer.class
                || logClass.getName().startsWith("org.apache.pekko.remote.artery.InboundHandshake");
        return super.isWarningEnabled(logClass, logSource)
                && (!isRoutine || LoggerFactory.getLogger(logClass).isDebugEnabled());
    }
}
