package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.OverlayException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Thrown when a subscription that has no gap listener has missed messages, or may have. */
final class MissedMessagesException extends OverlayException {
    private static final Logger LOG = LoggerFactory.getLogger(MissedMessagesException.class);
    private static final long serialVersionUID = 1;

    private final boolean isPermanent;

    /** Logs a warning if the gap is known to spare all messages acknowledged as stored, and otherwise throws. */
    static void throwOrWarn(String topic, Delivery.Gap<?> gap) {
        if (!gap.sparesStoredMessages()) {
            throw new MissedMessagesException(topic, gap);
        }
        LOG.warn(
                "no store recorded topic {} for a time; messages without a stored acknowledgement may be missing",
                topic);
    }

    private MissedMessagesException(String topic, Delivery.Gap<?> gap) {
        super(Reason.MESSAGES_MISSED, "a subscription to topic " + topic
                + (gap.marksInterruption()
                        ? " was interrupted, and may have missed messages"
                        : " missed messages " + gap.from() + " to " + gap.to() + " of publisher " + gap.publisher()
                                + " (" + gap.reason() + ")")
                + "; to continue after a gap, give onMessage a gap listener or an error handler"
                + (gap.reason() == Delivery.Gap.Reason.SLOW ? ", or prevent it with SlowPolicy.BLOCK" : ""));
        this.isPermanent = gap.reason() != Delivery.Gap.Reason.UNDECODABLE;
    }

    /** False if a later subscription with another codec could still read the messages. */
    boolean isPermanent() {
        return isPermanent;
    }
}
