package dev.banyan.overlay.engine.bulk;

import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Obtains the patch for one incoming transfer. The methods may be called from any thread, and do not block. */
public interface PatchSupplier {
    /** The supplier for a transfer for which no patch is expected. */
    PatchSupplier NONE = none("");

    /** A patch together with its base on this node. */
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
        /** Called when this node has been found to have a base, and now waits for the patch. */
        void patchExpected();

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
        return _ -> Optional.of(reason);
    }
}
