package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.IncomingFile;

/**
 * Supplies chunks of an incoming transfer from local data, such as an earlier version of the file, so that peers need
 * not send them. {@link LocalRecovery} tries its sources one after another; the time in which a source is active is its
 * <em>turn</em>.
 *
 * <p>During its turn, a source holds back the chunks that it might be able to supply, which keeps peers from sending
 * them ({@link LocalRecovery#holdBack}). It verifies each chunk against its digest, stores it and reports it ({@link
 * LocalRecovery#reportFound}). If chunks are left for the next source, the source calls {@link
 * LocalRecovery#tryNextSource} once.
 *
 * <p>All methods are called on the transfer's event loop and must not block. All methods except {@link #begin} may also
 * be called outside the source's turn, and re-entrantly while the source is calling {@link LocalRecovery}.
 */
interface ChunkSource {
    /**
     * Starts this source's turn. Called at most once, possibly after {@link #finish}.
     *
     * @param copy the open file that the transfer fills
     * @return false if the source has nothing to supply, which ends its turn
     */
    boolean begin(IncomingFile copy);

    /** Called when digests in this digest page have become known. */
    void pageArrived(int page);

    /** Called when the sender has reached the end of its piped input. {@link LocalRecovery#header} then has the final length. */
    default void pipedInputEnded() {}

    /** Called when no chunk is missing any more. Runs the action once this source has completed its writes. */
    void finish(Runnable action);

    /**
     * Called when the partly filled file is abandoned or the transfer has ended. The source starts no further work, and
     * releases its resources. Idempotent.
     */
    void cancel();
}
