package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.topic.signing.TopicRules;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Authorizes purges of this node's store. {@code banyan.topic.purge-from} lists the permitted authors by topic. If
 * deployers are configured, the default authors for other topics are the deployers, the listed stores and this node. A
 * purge carries its author's signature, so any node may deliver it. The signature covers the stamp, so replaying a
 * purge deletes nothing newer.
 */
record PurgeGate(StoreHost host, StoreClock clock) {
    private static final String FORMAT = "purge 1";
    private static final String SETTING = "banyan.topic.purge-from";
    private static final String STAMP_AHEAD =
            "its time is ahead of the store's clock; synchronize the clocks, and set banyan.topic.stores on the purging node";

    /**
     * Creates a purge with this node as its author. It is signed whenever possible, because the node does not know
     * whether the stores require a signature.
     */
    static Purge create(StoreHost host, String key, long stamp) {
        Purge purge = new Purge(key, stamp, host.node(), host.millis(), "");
        if (!host.signatures().canSign()) {
            return purge;
        }
        byte[] proof = host.signatures()
                .sign(Kind.STORE, host.group(), host.node(), signedContent(purge))
                .encode();
        return new Purge(
                key, stamp, purge.author(), purge.millis(), Base64.getEncoder().encodeToString(proof));
    }

    private static byte[] signedContent(Purge purge) {
        return new FieldWriter()
                .text(FORMAT)
                .text(purge.key())
                .number(purge.stamp())
                .number(purge.millis())
                .toBytes();
    }

    /** Applies the purges that are new and permitted. Returns the reason for each refusal, by key. Blocks. */
    Map<String, String> apply(StorePurges stored, List<Purge> purges) throws SQLException {
        Map<String, String> refused = new TreeMap<>();
        for (Purge purge : purges) {
            if (stored.isNew(purge)) {
                Optional<String> refusal = refusal(purge).or(() -> raiseClockAbove(purge));
                if (refusal.isEmpty()) {
                    stored.apply(List.of(purge));
                } else {
                    refused.put(purge.key(), refusal.get());
                }
            }
        }
        return refused;
    }

    /** Returns why a purge is not permitted, and records that rejection; empty if it is permitted. */
    private Optional<String> refusal(Purge purge) {
        TopicRules purgers = host.permissions().purgers();
        boolean usesDefaultAuthors = !purgers.restrictsAll(purge.key())
                && host.signatures().deployers().isPresent();
        if (!usesDefaultAuthors && !purgers.restricts(purge.key())) {
            return Optional.empty();
        }
        Optional<String> reason =
                purgers.permits(purge.key(), purge.author()) && (!usesDefaultAuthors || isPermittedByDefault(purge))
                        ? signatureRefusal(purge).or(() -> stampRefusal(purge))
                        : Optional.of("node " + purge.author() + " is not listed in " + SETTING
                                + (usesDefaultAuthors ? ", whose default is the deployers" : ""));
        reason.ifPresent(text -> host.signatures()
                .recordRejections(Kind.STORE, 1, "a purge of " + TopicFilter.display(purge.key()), text));
        return reason;
    }

    /** Whether the author is this node, a deployer or a listed store. Any member can announce itself as a store, so that is not enough. */
    private boolean isPermittedByDefault(Purge purge) {
        TopicRules stores = host.permissions().stores();
        return purge.author().equals(host.node())
                || host.signatures().deployers().orElseThrow().contains(purge.author())
                || (stores.restrictsAll(purge.key()) && stores.permits(purge.key(), purge.author()));
    }

    /**
     * Verifies the signature as of the request time or the stamp, whichever is later. A purge thus stays valid after
     * its author's certificate expires, but cannot delete messages stored after that expiry.
     */
    private Optional<String> signatureRefusal(Purge purge) {
        byte[] proof;
        try {
            proof = Base64.getDecoder().decode(purge.proof());
        } catch (IllegalArgumentException malformed) {
            proof = new byte[0];
        }
        return proof.length == 0
                ? Optional.of("it is not signed, which " + SETTING + " requires")
                : ResponseSignatures.rejection(
                        host,
                        purge.author(),
                        signedContent(purge),
                        proof,
                        Math.max(purge.millis(), stampedMillis(purge)));
    }

    /**
     * If the key's purgers or stores are restricted, refuses a stamp later than the request time plus the allowed clock
     * skew. The author obtains the stamp from the stores, and a malicious store could inflate it so that the purge
     * deletes later messages.
     */
    private Optional<String> stampRefusal(Purge purge) {
        boolean isRestricted = host.permissions().purgers().restricts(purge.key())
                || host.permissions().stores().restricts(purge.key());
        return isRestricted
                        && stampedMillis(purge) - host.permissions().clockSkew().toMillis() > purge.millis()
                ? Optional.of(STAMP_AHEAD)
                : Optional.empty();
    }

    /** The stamp as a time on this node's wall clock. */
    private long stampedMillis(Purge purge) {
        return TimeUnit.MICROSECONDS.toMillis(purge.stamp() - (clock.trustedTime() - clock.wallMicros()));
    }

    /** Raises the clock above the stamp; otherwise the purge would cover future messages. Returns a refusal if the stamp is too far ahead. */
    private Optional<String> raiseClockAbove(Purge purge) {
        boolean isStoredHere = KnownStore.anyPatternMatches(host.settings().patterns(), purge.key(), false);
        clock.observe(purge.stamp(), isStoredHere ? host.permissions().clockSkew() : Duration.ZERO);
        return purge.stamp() < clock.next() ? Optional.empty() : Optional.of(STAMP_AHEAD);
    }
}
