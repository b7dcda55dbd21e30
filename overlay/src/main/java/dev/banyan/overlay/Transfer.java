package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** A transfer of which this node is the source. Thread-safe. */
public interface Transfer {
    /** Returns the transfer's ID, which is unique in the cluster. */
    String id();

    /**
     * Returns warnings about the content, such as symbolic links that will not resolve or metadata that is dropped, and about
     * unreachable members that are not counted as recipients. As results arrive, a note is appended that names the members that are
     * skipped because they have no receive directory.
     */
    default List<String> notes() {
        return List.of();
    }

    /** Returns the ID of the target version, as in {@link ReleaseVersion#version}; empty unless this is a rollback. */
    default Optional<String> rollbackVersion() {
        return Optional.empty();
    }

    /** Returns the bytes saved by compression, reuse and patches, summed over the recipients that have the file. */
    default Savings savings() {
        return Savings.NONE;
    }

    /** Returns the current progress of the recipients. */
    TransferProgress progressNow();

    /**
     * Returns a source that emits the recipients' progress at least every 200 ms while it changes, and completes after
     * the last change. A slow consumer receives only the latest value.
     */
    Source<TransferProgress, NotUsed> progress();

    /**
     * Calls a listener with the current progress, and then every 200 ms if it has changed. A slow listener receives only the latest value. The subscription ends after the value that is {@link TransferProgress#done}. Threads and errors are as for {@link Group#onReceived}.
     */
    Subscription onProgress(Consumer<? super TransferProgress> listener);

    /** Returns up to {@code atMost} recipients that are still receiving, least advanced first. */
    List<MemberProgress> unfinished(int atMost);

    /** Returns the time since the transfer was started, or its total duration once it is complete. */
    Duration elapsed();

    /**
     * Returns a stage that completes when every recipient has the file, has failed, has left the group or is gone (it
     * died or did not reconnect in time). It completes immediately if this node is alone in the group. A recipient's
     * failure does not fail the stage: check {@link TransferResult#succeeded}. The stage can fail if the transfer is
     * cancelled or superseded before all recipients are known.
     */
    CompletionStage<TransferResult> completion();

    /**
     * Blocks until the transfer is complete; see {@link #completion}. A recipient's failure does not throw: check {@link TransferResult#succeeded}. After a timeout the transfer continues, unless you {@link #cancel} it.
     *
     * @throws OverlayException on timeout, or if the transfer fails on this node; see {@link Await#result}
     */
    default TransferResult waitFor(Duration timeout) {
        return Await.call("Transfer.waitFor", timeout, this::completion, () -> {
            TransferProgress progress = progressNow();
            return progress.verified() + " of " + progress.members() + " recipients have transfer " + id()
                    + "; wait again, or cancel it";
        });
    }

    /**
     * Changes the maximum rate at which each node sends this transfer, over all its links. The source applies the limit
     * immediately, and the other members as soon as they learn of it.
     *
     * @param bitsPerSecond the rate; 0 for no limit
     * @throws IllegalArgumentException if the rate is negative or above 1 Tbit/s
     */
    void limit(long bitsPerSecond);

    /** Cancels the transfer on all members. Partial copies are deleted; complete ones remain. */
    void cancel(String reason);
}
