package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.net.security.MessageSignatures;

/**
 * The reason for rejecting a signed batch of messages.
 *
 * @param mayBeForged whether somebody other than the publisher may have made the signature, in which case the real signature can still follow
 */
record Refusal(String reason, boolean mayBeForged) {
    static Refusal of(String reason) {
        return new Refusal(reason, false);
    }

    static Refusal of(MessageSignatures.Verdict verdict) {
        return new Refusal(verdict.reason(), verdict != MessageSignatures.Verdict.REVOKED);
    }
}
