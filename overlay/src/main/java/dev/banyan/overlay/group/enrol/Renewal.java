package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.group.enrol.EnrolRequest.Purpose;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecretFiles.Content;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a node's certificate at the issuer when half its lifetime has passed, and replaces its key. Thread-safe. */
public final class Renewal {
    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);
    private static final Duration WARN_EVERY = Duration.ofHours(1);
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

    /** The longest retry delay is the certificate's lifetime divided by this, but at most {@link #RETRY_MAX}. */
    private static final int RETRY_LIFETIME_DIVISOR = 40;

    /** Renewal is due after 50 to 60 % of the lifetime, so that nodes that joined together do not renew together. */
    private static final int DUE_PERMILLE_MIN = 500;

    private static final int DUE_PERMILLE_SPREAD = 100;

    /**
     * The state of renewal.
     *
     * @param issuer the issuer's addresses
     * @param problem why the last attempt failed, if the certificate is due
     */
    public record Status(List<String> issuer, Instant due, Optional<String> problem) {}

    private final String nodeName;
    private final IdentityDirectory identity;
    private final ProxySettings proxySettings;
    private final InstantSource clock;
    private volatile Optional<IssuerLocation> issuer;
    private volatile Optional<String> problem = Optional.empty();
    private volatile @Nullable Function<byte[], EnrolResponse> localIssuer;
    private volatile boolean stopped;

    // Guarded by this object, except that issuerAnnounced resets nextAttemptNanos without the lock.
    private Optional<Declaration> lastDeclaration = Optional.empty();
    private volatile long nextAttemptNanos = System.nanoTime();
    private long nextWarningNanos = System.nanoTime();

    /** Reads the issuer's location, if the node has stored one. Blocks. */
    public Renewal(String nodeName, IdentityDirectory identity, ProxySettings proxySettings, InstantSource clock)
            throws IOException {
        this.nodeName = nodeName;
        this.identity = identity;
        this.proxySettings = proxySettings;
        this.clock = clock;
        this.issuer = identity.issuer();
    }

    /** When a certificate is due for renewal. */
    public static Instant dueAt(X509Certificate certificate) {
        int permille =
                DUE_PERMILLE_MIN + Math.floorMod(certificate.getSerialNumber().intValue(), DUE_PERMILLE_SPREAD);
        return certificate
                .getNotBefore()
                .toInstant()
                .plus(lifetime(certificate).multipliedBy(permille).dividedBy(1000));
    }

    private static Duration lifetime(X509Certificate certificate) {
        return Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Returns a warning if the two clocks differ enough to matter. */
    static Optional<String> clockSkewWarning(Instant issuerTime, Instant now) {
        Duration skew = Duration.between(issuerTime, now);
        return skew.abs().compareTo(CLOCK_SKEW_MAX) <= 0
                ? Optional.empty()
                : Optional.of("this machine's clock is " + Durations.formatRounded(skew.abs())
                        + (skew.isNegative() ? " behind" : " ahead of")
                        + " the issuer's, so certificates may appear invalid; synchronise the clocks");
    }

    public Optional<IssuerLocation> issuer() {
        return issuer;
    }

    /** Passes all requests to a handler instead of opening a connection. Used when this node is the issuer. */
    public void useLocalIssuer(Function<byte[], EnrolResponse> handler) {
        localIssuer = handler;
    }

    /**
     * Stores the location that the issuer has announced, unless the node's certificate is managed by another CA. Blocks briefly.
     *
     * @param authority the CA that signed the announcement
     */
    public void issuerAnnounced(IssuerLocation location, X509Certificate authority, X509Certificate own) {
        if (issuer.equals(Optional.of(location))
                || !(identity.hasCertificate() || Certificates.isAnchored(List.of(own), List.of(authority)))) {
            return;
        }
        issuer = Optional.of(location);
        nextAttemptNanos = System.nanoTime();
        try {
            identity.remember(location);
        } catch (IOException e) {
            LOG.warn("node {} cannot save the address of the issuer: {}", nodeName, e.getMessage());
        }
    }

    /** Discards all later responses of the issuer, because another node may own the state directory by then. Does not block. */
    public void stop() {
        stopped = true;
    }

    /** Returns the state of renewal; empty if no issuer is known. */
    public Optional<Status> status(X509Certificate own) {
        Instant due = dueAt(own);
        return issuer.map(known -> new Status(
                known.addresses(), due, problem.filter(_ -> clock.instant().isAfter(due))));
    }

    /**
     * Renews the certificate if it is due, or else sends the issuer the {@link Declaration} (this node's link address
     * and permitted senders) if it has changed. Does nothing during a retry delay. Blocks.
     *
     * @return whether the certificate file has been replaced
     */
    public synchronized boolean renewOrDeclareIfDue(Signer own, SecuritySettings.Files files, Declaration declaration) {
        IssuerLocation location = issuer.orElse(null);
        boolean isDue = clock.instant().isAfter(dueAt(own.certificate()));
        if (location == null
                || System.nanoTime() - nextAttemptNanos < 0
                || (!isDue && lastDeclaration.equals(Optional.of(declaration)))) {
            return false;
        }
        try {
            if (isDue) {
                X509Certificate renewed = renew(files, declaration);
                // Limits the rate of renewals if this clock is so far ahead that every new certificate appears due.
                nextAttemptNanos =
                        System.nanoTime() + lifetime(renewed).dividedBy(4).toNanos();
            } else if (!identity.hasDeclared(location, declaration)) {
                send(
                        location,
                        Purpose.DECLARE,
                        own,
                        KeyReplacement.readPendingKey(files.key(), own.chain()),
                        declaration);
            }
            lastDeclaration = Optional.of(declaration);
            problem = Optional.empty();
            return isDue;
        } catch (IOException e) {
            recordFailureAndDelayRetry(String.valueOf(e.getMessage()), own.certificate(), isDue);
            return false;
        }
    }

    private void recordFailureAndDelayRetry(String reason, X509Certificate own, boolean isDue) {
        long now = System.nanoTime();
        long retryNanos = Math.max(
                2,
                Collections.min(List.of(RETRY_MAX, lifetime(own).dividedBy(RETRY_LIFETIME_DIVISOR)))
                        .toNanos());
        nextAttemptNanos = now + ThreadLocalRandom.current().nextLong(retryNanos / 2, retryNanos);
        problem = Optional.of(reason);
        if (isDue && !stopped && now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARN_EVERY.toNanos();
            LOG.warn(
                    "node {} cannot renew its certificate, which expires at {}, and keeps trying: {}",
                    nodeName,
                    own.getNotAfter().toInstant(),
                    reason);
        }
    }

    /** Renews the certificate now, and replaces the files. An issuer must be known. Blocks. */
    public X509Certificate renew(SecuritySettings.Files files, Declaration declaration) throws IOException {
        KeyReplacement replacement = KeyReplacement.begin(files);
        Signer own = replacement.current();
        EnrolResponse.Granted granted = send(issuer.orElseThrow(), Purpose.RENEW, own, replacement.next(), declaration);
        X509Certificate renewed = granted.chain().getFirst();
        Instant now = clock.instant();
        if (now.isBefore(renewed.getNotBefore().toInstant())
                || now.isAfter(renewed.getNotAfter().toInstant())) {
            throw new IOException(clockSkewWarning(granted.issuerTime(), now)
                    .orElse("the new certificate is not valid at " + now + "; synchronise the clocks"));
        }
        if (renewed.getNotAfter()
                .toInstant()
                .equals(own.certificate().getNotAfter().toInstant())) {
            throw new IOException(
                    "the issuer's CA expires at " + renewed.getNotAfter().toInstant() + "; rotate the CA");
        }
        // Never overwrite the trusted CAs on the issuer's node: that file is the original, and the operator may just
        // have edited it.
        if (files.equals(identity.files()) && localIssuer == null) {
            granted.requireAnchored();
            SecretFiles.write(Content.of(files.trusted(), granted.trusted()));
        } else if (!Certificates.isAnchored(granted.chain(), PemFile.readCertificates(files.trusted()))) {
            throw new IOException(
                    "the issuer's CA is not in " + files.trusted() + " (banyan.security.trusted); add it");
        }
        replacement.finish(granted.chain());
        LOG.info(
                "node {} renewed its certificate: serial {}, valid until {}",
                nodeName,
                renewed.getSerialNumber().toString(16),
                renewed.getNotAfter().toInstant());
        return renewed;
    }

    private EnrolResponse.Granted send(
            IssuerLocation location, Purpose purpose, Signer own, Optional<KeyPair> nextKey, Declaration declaration)
            throws IOException {
        byte[] request = EnrolRequest.of(purpose, location.keyId(), nodeName, own, declaration)
                .encode(own.key(), nextKey);
        Function<byte[], EnrolResponse> handler = localIssuer;
        EnrolResponse.Granted granted = handler == null
                ? new IssuerClient(location, proxySettings).request(request)
                : IssuerClient.requireGranted(handler.apply(request));
        if (stopped) {
            // Discard the response as if it were lost. The next start repeats the request with the stored key.
            throw new IOException("the node has stopped");
        }
        identity.remember(location, declaration);
        return granted;
    }
}
