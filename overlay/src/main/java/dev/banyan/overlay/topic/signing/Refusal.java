package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.net.security.MessageSignatures;

/**
 * The reason for rejecting a signed batch of messages.
 *
 * @param mayBeForged whether the signature might not be the publisher's, in which case the publisher's real signature
 *     can still arrive
 */
record Refusal(String reason, boolean mayBeForged) {
    static Refusal of(String reason) {
        return new Refusal(reason, false);
    }

    static Refusal of(MessageSignatures.Verdict verdict) {
        return new Refusal(verdict.reason(), verdict != MessageSignatures.Verdict.REVOKED);
    }
}
