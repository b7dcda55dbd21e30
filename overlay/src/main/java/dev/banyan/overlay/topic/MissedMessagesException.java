package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;

/** Reports a gap to a subscription that has no gap listener. */
final class MissedMessagesException extends OverlayException {
    private static final long serialVersionUID = 1;

    private final boolean isWarning;

    MissedMessagesException(String topic, Delivery.Gap<?> gap) {
        super(
                Reason.MESSAGES_MISSED,
                "a subscription to topic " + topic + describe(gap)
                        + "; to handle gaps, give onMessage a gap listener or an error handler"
                        + (gap.reason() == Delivery.Gap.Reason.SLOW ? ", or prevent them with SlowPolicy.BLOCK" : ""));
        this.isWarning = gap.sparesStoredMessages()
                || (gap.marksInterruption() && !gap.publisher().equals(PublisherId.NONE));
    }

    /**
     * Whether the gap is only logged if nothing handles it. A publisher is lost in every crash and partition, also if it
     * was idle, so failing would let one instance end the subscriptions of all the others.
     */
    boolean isWarning() {
        return isWarning;
    }

    private static String describe(Delivery.Gap<?> gap) {
        if (gap.sparesStoredMessages()) {
            return " may have missed messages without a stored acknowledgement, because no store recorded it for a time";
        }
        if (!gap.marksInterruption()) {
            return " missed messages " + gap.from() + " to " + gap.to() + " of publisher " + gap.publisher() + " ("
                    + gap.reason() + ")";
        }
        return gap.publisher().equals(PublisherId.NONE)
                ? " was interrupted, and may have missed messages"
                : " may have missed the last messages of publisher " + gap.publisher() + ", which was lost";
    }
}
