package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.text.WarningBackoff;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs the messages that a node sends through relays, verifies those of other nodes, and counts rejections. A
 * signature covers the kind of the message, the cluster, the group and the author, so it cannot be replayed in another context. Signing
 * and verifying take up to 2 ms. Thread-safe.
 */
public final class MessageSignatures {
    /** The type of a signed message. The constants' names are part of the signed bytes and of the metrics. */
    public enum Kind {
        /** A state value or a label, or its removal. */
        STATE,
        /** A query. */
        QUERY,
        /** A response to a query. */
        RESPONSE,
        /** A member's report on a deployment. */
        REPORT,
        /** Messages of a topic. */
        TOPIC,
        /** A request to purge a durable topic, or a response of a store of durable topics. */
        STORE;

        /** The name in metrics and logs. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The result of a verification. */
    public enum Verdict {
        /** The author has signed the message. */
        VALID("its signature is valid"),
        /** The signature is malformed, is for other content, or is another node's. */
        FORGED("its signature is invalid; a member has forged or altered it"),
        /** The signature matches a certificate that no trusted CA has issued. */
        UNTRUSTED("it is signed with a certificate from a CA that this node does not trust"),
        /** The signature matches a certificate that has been revoked. */
        REVOKED("it is signed with a revoked certificate"),
        /** The signature matches a certificate that has expired. */
        EXPIRED("it is signed with an expired certificate; renew that, or check this node's clock");

        private final String reason;

        Verdict(String reason) {
            this.reason = reason;
        }

        /** The verdict as a clause for log messages. */
        public String reason() {
            return reason;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(MessageSignatures.class);
    private static final String FORMAT = "banyan message 1";

    private final String cluster;
    private final Optional<NodeTls> tls;
    private final Optional<NodeNames> deployers;
    private final Map<Kind, Long> rejections = new ConcurrentHashMap<>();
    private final Map<Kind, WarningBackoff> warnings = new EnumMap<>(Kind.class);

    /** @param deployers see {@link #deployers} */
    public MessageSignatures(String cluster, Optional<NodeTls> tls, Optional<NodeNames> deployers) {
        this.cluster = cluster;
        this.tls = tls;
        this.deployers = deployers;
    }

    /** Returns an instance for a node without certificates, which can neither sign nor verify. */
    public static MessageSignatures none() {
        return new MessageSignatures("", Optional.empty(), Optional.empty());
    }

    /** Whether this node has certificates, without which it can neither sign nor verify. */
    public boolean canSign() {
        return tls.isPresent();
    }

    /**
     * The nodes whose signature authorizes a topic purge or a query, unless the topic or the responder has its own list of nodes.
     * Empty if such requests need no signature.
     */
    public Optional<NodeNames> deployers() {
        return deployers;
    }

    /** The node's credentials and trust. Call only if {@link #canSign}. */
    public NodeTls tls() {
        return tls.orElseThrow();
    }

    /** Signs content of this node, whose name is {@code author}. Call only if {@link #canSign}. */
    public Proof sign(Kind kind, String group, String author, byte[] content) {
        return tls().signer().sign(bytesToSign(kind, group, author, content));
    }

    /** Checks that {@code author} signed with a trusted, unexpired certificate. Call only if {@link #canSign}. */
    public Verdict verify(Kind kind, String group, String author, byte[] content, Proof proof) {
        return verify(kind, group, author, content, proof, Instant.now());
    }

    /** As {@link #verify(Kind, String, String, byte[], Proof)}, but checks the certificate's expiry at the time {@code at}. */
    public Verdict verify(Kind kind, String group, String author, byte[] content, Proof proof, Instant at) {
        PeerTrust trust = tls().trust();
        if (!CertificateNames.of(proof.signer()).contains(author)
                || !proof.isSignatureOf(bytesToSign(kind, group, author, content))) {
            return Verdict.FORGED;
        }
        if (!trust.isAnchored(proof.chain())) {
            return Verdict.UNTRUSTED;
        }
        if (!trust.revocationsCovering(proof.signer()).isEmpty()) {
            return Verdict.REVOKED;
        }
        return proof.expiry().isBefore(at) ? Verdict.EXPIRED : Verdict.VALID;
    }

    private byte[] bytesToSign(Kind kind, String group, String author, byte[] content) {
        return new FieldWriter()
                .text(FORMAT)
                .text(kind.label())
                .text(cluster)
                .text(group)
                .text(author)
                .bytes(content)
                .toBytes();
    }

    /**
     * Counts rejected messages, and logs them at a limited rate.
     *
     * @param what describes the messages in the log, such as "a value of web-1"
     */
    public void recordRejections(Kind kind, int count, String what, String reason) {
        rejections.merge(kind, (long) count, Long::sum);
        boolean isDue;
        synchronized (warnings) {
            isDue = warnings.computeIfAbsent(kind, _ -> new WarningBackoff()).shouldLog(System.nanoTime());
        }
        if (isDue) {
            LOG.warn("rejected {}: {}", what, reason);
        }
    }

    /** The number of messages of a kind that this node has rejected since it started. */
    public long rejections(Kind kind) {
        return rejections.getOrDefault(kind, 0L);
    }
}
