package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.topic.store.StoreMessage.Challenge;
import dev.banyan.overlay.topic.store.StoreMessage.SignedResponse;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signs the responses of this node's store on request, and verifies those of other stores. A signature covers the
 * caller's nonce and request, the response, the store's announced ID and topic patterns, and its {@linkplain
 * StoreClock#trustedTime trusted time}.
 *
 * @param self supplies the ID and topic patterns that this node's store has announced
 * @param clock the clock of this node's store; null if it has no store
 */
record ResponseSignatures(
        StoreHost host,
        Supplier<Optional<KnownStore>> self,
        @Nullable StoreClock clock) {
    private static final String FORMAT = "response 1";
    private static final int NONCE_BYTES = 16;

    /** Created at the first use, because seeding it takes time. */
    private static final class Nonces {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /** Wraps a request, so that the store signs its response. */
    static Challenge challenge(StoreMessage request) {
        byte[] nonce = new byte[NONCE_BYTES];
        Nonces.RANDOM.nextBytes(nonce);
        return new Challenge(nonce, StoreCalls.Envelope.encodeNested(request));
    }

    /** Signs a response if the request is a challenge and this node can sign; otherwise returns it unchanged. */
    StoreMessage sign(@Nullable StoreMessage request, StoreMessage response) {
        if (!(request instanceof Challenge challenge
                && challenge.isValid()
                && host.signatures().canSign())) {
            return response;
        }
        SignedResponse unsigned = new SignedResponse(
                StoreCalls.Envelope.encodeNested(response),
                self.get().map(ResponseSignatures::announcementOf).orElse(""),
                clock == null ? 0 : clock.trustedTime(),
                new byte[0]);
        Proof proof = host.signatures().sign(Kind.STORE, host.group(), host.node(), signedContent(challenge, unsigned));
        return new SignedResponse(unsigned.response(), unsigned.store(), unsigned.clock(), proof.encode());
    }

    /** Returns the reason for rejecting a response, and counts it; empty if the response is authentic. */
    Optional<String> rejection(KnownStore store, Challenge challenge, @Nullable StoreMessage response) {
        Optional<String> reason = Optional.of("it is not signed, which " + ListedStores.SETTING + " requires");
        if (response instanceof SignedResponse signed && signed.isValid()) {
            reason = rejection(host, store.node(), signedContent(challenge, signed), signed.proof(), host.millis());
        }
        reason.ifPresent(
                text -> host.signatures().recordRejections(Kind.STORE, 1, "a response of store " + store.node(), text));
        return reason;
    }

    /** Returns the reason for rejecting an author's signature; empty if it is valid, with a certificate valid at {@code atMillis}. */
    static Optional<String> rejection(StoreHost host, String author, byte[] content, byte[] proof, long atMillis) {
        MessageSignatures.Verdict verdict;
        try {
            verdict = host.signatures()
                    .verify(
                            Kind.STORE,
                            host.group(),
                            author,
                            content,
                            Proof.decode(proof),
                            Instant.ofEpochMilli(atMillis));
        } catch (IllegalArgumentException malformed) {
            verdict = MessageSignatures.Verdict.FORGED;
        }
        return verdict == MessageSignatures.Verdict.VALID ? Optional.empty() : Optional.of(verdict.reason());
    }

    /**
     * Unwraps a response that has no {@link #rejection}, and advances this store's clock to the signed time. Returns a
     * failure if the signed ID or patterns are not the announced ones, and null if the content is malformed.
     */
    @Nullable
    StoreMessage unwrap(KnownStore store, SignedResponse signed) {
        if (clock != null) {
            // One clock orders all topics, so limit how far a store listed for only some topics can advance it.
            if (host.settings().patternKeys().stream()
                    .allMatch(key -> host.permissions().stores().permits(key, store.node()))) {
                clock.observeTrusted(signed.clock());
            } else {
                clock.observe(signed.clock(), host.permissions().clockSkew());
            }
        }
        return signed.store().equals(announcementOf(store))
                ? StoreCalls.Envelope.decodeNested(signed.response())
                : new StoreMessage.Failed("it differs from its announcement");
    }

    private static String announcementOf(KnownStore store) {
        return store.id() + " " + String.join(" ", store.patterns());
    }

    private static byte[] signedContent(Challenge challenge, SignedResponse response) {
        return new FieldWriter()
                .text(FORMAT)
                .bytes(challenge.nonce())
                .bytes(Sha256.create().digest(challenge.request()))
                .bytes(Sha256.create().digest(response.response()))
                .text(response.store())
                .number(response.clock())
                .toBytes();
    }
}
