package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.threads.LibraryThreads;
import java.security.Key;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * Loads an implementation of SHA256withECDSA on P-256 if Bouncy Castle is on the class path. It verifies about seven times as
 * fast as the JDK's, and signs twice as fast. Loading Bouncy Castle's signed jar takes about half a second, so this happens in the
 * background, and only in a process that signs or verifies often.
 */
final class FastEcdsa {
    /** This many operations take the JDK about a tenth of a second. */
    private static final int USES_BEFORE_LOADING = 128;

    /** An implementation of ECDSA on one curve. Signatures are in DER, as the JDK's are. */
    interface Curve {
        /** Whether the key is on this curve. */
        boolean supports(ECKey key);

        byte[] sign(ECPrivateKey key, byte[] message);

        boolean verifies(ECPublicKey key, byte[] message, byte[] signature);
    }

    private static final AtomicInteger USES = new AtomicInteger();
    private static final AtomicBoolean STARTED = new AtomicBoolean();
    private static final CompletableFuture<Optional<Curve>> LOADED = new CompletableFuture<>();

    private FastEcdsa() {}

    /** Returns the implementation if it is loaded and supports the key. Repeated calls start loading. Never blocks. */
    static Optional<Curve> of(Key key) {
        if (!(key instanceof ECKey elliptic)) {
            return Optional.empty();
        }
        if (!STARTED.get() && USES.incrementAndGet() > USES_BEFORE_LOADING) {
            load();
        }
        return LOADED.getNow(Optional.empty()).filter(curve -> curve.supports(elliptic));
    }

    /** Starts loading, unless it has started. The result tells whether the implementation is available. */
    static CompletionStage<Boolean> load() {
        if (STARTED.compareAndSet(false, true)) {
            LibraryThreads.daemon("banyan-ecdsa-loader", () -> LOADED.complete(create()))
                    .start();
        }
        return LOADED.thenApply(Optional::isPresent);
    }

    private static Optional<Curve> create() {
        try {
            return Optional.of(BouncyCastleP256.createAndTest());
        } catch (LinkageError | RuntimeException e) {
            LoggerFactory.getLogger(FastEcdsa.class)
                    .debug("signing with the JDK, because Bouncy Castle is not available: {}", e.toString());
            return Optional.empty();
        }
    }
}
