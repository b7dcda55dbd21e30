package dev.banyan.overlay.engine.bulk;

import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Obtains the <em>patch</em> for one incoming transfer: the data that turns an earlier version of the file into the new
 * version. The methods may be called from any thread, and do not block.
 */
public interface PatchSupplier {
    /** The supplier for a transfer for which no patch is expected. */
    PatchSupplier NONE = none("");

    /** A patch together with its <em>base</em>, the earlier version on this node to which it applies. */
    interface Patch {
        long sizeBytes();

        /**
         * Applies the patch to the base on another thread, and writes the new version to {@code target}. The writes to
         * {@code target} may block that thread. The written bytes are not verified.
         */
        CompletionStage<?> restore(OutputStream target);
    }

    /** Receives the progress of a request. Called on any thread. */
    interface Listener {
        /**
         * Called when this node has been found to have a base, and now waits for the patch that turns this base into
         * the new version.
         */
        void expected();

        void arrived(Patch patch);

        /** Called when no patch will arrive. The reason is text for users. */
        void declined(String reason);
    }

    /**
     * Requests the patch. Call at most once.
     *
     * @return the reason why there will be no patch, if that is already known; the listener is then not called
     */
    Optional<String> request(Listener listener);

    /** Signals that the transfer no longer needs the patch. */
    default void release() {}

    /** Returns a supplier that responds to every request with this reason for having no patch. */
    static PatchSupplier none(String reason) {
        return listener -> Optional.of(reason);
    }
}
