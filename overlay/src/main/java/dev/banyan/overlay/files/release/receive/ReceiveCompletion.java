package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.hook.Hooks;
import dev.banyan.overlay.files.release.core.VersionId;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Completes one incoming transfer on this member: checks the commit, runs the hook and derives the result for the sender. Any thread. */
public final class ReceiveCompletion implements Activation.Listener {
    private final Hooks hooks;
    private final Reservations reservations;
    private final StoredClock clock;
    private final TransferHeader header;
    private final BooleanSupplier isAuthentic;

    private volatile ReceivedFiles.@Nullable Delivery delivery;
    private volatile Hooks.@Nullable PendingRun pendingHook;
    private volatile @Nullable Activation activation;
    private volatile boolean unchanged;
    private volatile boolean sawFinalState;
    private volatile Optional<String> requiredContentId = Optional.empty();

    /**
     * @param isAuthentic whether the transfer's signature, if required, has been verified; otherwise no hook starts.
     *     For a repeat, {@link #activating} can be called before that verification.
     */
    public ReceiveCompletion(ReceiveStorage storage, TransferHeader header, BooleanSupplier isAuthentic) {
        this.isAuthentic = isAuthentic;
        this.hooks = storage.hooks();
        this.reservations = storage.directories().reservations();
        this.clock = storage.files().clock();
        this.header = header;
    }

    /** Marks the transfer as a single file that this member stores. Call before the transfer runs. */
    public void setFileDelivery(ReceivedFiles.Delivery fileDelivery) {
        delivery = fileDelivery;
    }

    /** Lets a supply store its version only with this content ID; empty allows any. Call before the transfer runs. */
    public void setRequiredContentId(Optional<String> contentId) {
        requiredContentId = contentId;
    }

    @Override
    public void storing(VersionId version) throws StoreException {
        if (requiredContentId
                .filter(required -> !required.equals(version.content()))
                .isPresent()) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED,
                    "the copy from " + header.source().name() + " differs from the deployed version");
        }
    }

    /** Returns the guard that decides whether the file may be committed. */
    public CommitGuard commitGuard() {
        return Objects.requireNonNullElse(delivery, CommitGuard.ALWAYS);
    }

    /** Records that this member no longer offers the transfer to others. */
    public void offerEnded() {
        Optional.ofNullable(delivery).ifPresent(ReceivedFiles.Delivery::offerEnded);
    }

    private Optional<ReceivedFiles.Delivery> repeatedFileDelivery() {
        return Optional.ofNullable(delivery).filter(ReceivedFiles.Delivery::isRepeat);
    }

    /** Whether a repeat of a file has failed, which means that the stored file has been modified or removed. */
    public boolean isModifiedRepeat(MemberState state) {
        return state instanceof MemberState.Failed && repeatedFileDelivery().isPresent();
    }

    /** Checks that a file may be committed, and prepares its hook; see {@link #activating} for directories. Blocks. */
    public void beforeFileCommit(Path target, Path staged, boolean isContentUnchanged) throws StoreException {
        if (header.kind().isDirectory() || repeatedFileDelivery().isPresent()) {
            return;
        }
        requireNotReserved(target);
        prepareCommit(target, staged, "", isContentUnchanged);
        ReceivedFiles.Delivery fileDelivery = delivery;
        if (fileDelivery != null && pendingHook != null) {
            fileDelivery.markHookDue();
        }
    }

    @Override
    public void activating(Activation upcoming) throws StoreException {
        if (upcoming.change() != Activation.Change.REPEAT) {
            requireNotReserved(upcoming.target());
        }
        prepareCommit(
                upcoming.target(), upcoming.files(), upcoming.version(), upcoming.change() != Activation.Change.SWITCH);
        activation = upcoming;
    }

    /** Throws if the target is among the {@link Reservations}, which may have changed since the announcement. */
    private void requireNotReserved(Path target) throws StoreException {
        Optional<String> refusal =
                reservations.refusal(target.resolveSibling(""), String.valueOf(target.getFileName()));
        if (refusal.isPresent()) {
            throw StoreException.nameRefused(refusal.get());
        }
    }

    /** Stores the transfer's stamp and the pending hook, which must survive a crash after the commit. */
    private void prepareCommit(Path target, Path staged, String version, boolean isContentUnchanged)
            throws StoreException {
        clock.raise(header.stamp().millis());
        unchanged = isContentUnchanged;
        if (hooks.isEnabledFor(header) && isAuthentic.getAsBoolean()) {
            pendingHook = hooks.prepare(header, target, staged, version, isContentUnchanged);
        }
    }

    /** Whether the target had this content before the transfer. */
    public boolean isUnchanged() {
        return unchanged || repeatedFileDelivery().isPresent();
    }

    /** Whether the transfer took effect here earlier, so that it counts as successful even if it cannot be stored again. */
    public boolean isRepeat() {
        Activation knownActivation = activation;
        return repeatedFileDelivery().isPresent()
                || (knownActivation != null && knownActivation.change() == Activation.Change.REPEAT);
    }

    /**
     * Forwards this member's new state. Runs the pending hook on success, and drops it on failure. A repeat counts as a
     * success even if it has failed.
     *
     * @param stateListener receives this member's state now, and again when the hook has ended; must not block
     */
    public void stateChanged(MemberState state, Consumer<MemberState> stateListener) {
        Hooks.PendingRun pending = pendingHook;
        if (pending != null && state.isFinal()) {
            sawFinalState = true;
        }
        boolean succeeded = state instanceof MemberState.Verified || (state.isFinal() && isRepeat());
        if (!succeeded) {
            if (pending != null && state.isFinal()) {
                hooks.forget(pending);
            }
            stateListener.accept(state);
        } else if (repeatedFileDelivery().isPresent()) {
            reportEarlierHook(repeatedFileDelivery().get(), stateListener);
        } else if (pending != null) {
            stateListener.accept(new MemberState.Verified(Optional.of(HookRun.IN_PROGRESS)));
            hooks.run(pending, run -> hookEnded(run, stateListener));
        } else {
            stateListener.accept(
                    activation == null && skippedHook().isEmpty() ? state : new MemberState.Verified(skippedHook()));
        }
    }

    /** Call after all disk work. Starts the hook if the commit succeeded, but no final state was reported. */
    public void transferEnded() {
        Hooks.PendingRun pending = pendingHook;
        if (pending != null && !sawFinalState) {
            hooks.runIfCommitted(pending, run -> hookEnded(run, _ -> {}));
        }
    }

    private void reportEarlierHook(ReceivedFiles.Delivery fileDelivery, Consumer<MemberState> stateListener) {
        Optional<HookRun> last = fileDelivery.hook();
        stateListener.accept(
                new MemberState.Verified(last.map(_ -> HookRun.IN_PROGRESS).or(this::skippedHook)));
        last.ifPresent(lastRun -> hooks.reportEarlierRun(
                fileDelivery.target(), header.id().toString(), lastRun, run -> hookEnded(run, stateListener)));
    }

    /** Runs on the hooks' scheduler thread, which also writes their records. */
    private void hookEnded(HookRun run, Consumer<MemberState> stateListener) {
        Optional.ofNullable(delivery).ifPresent(fileDelivery -> fileDelivery.hookEnded(run));
        stateListener.accept(new MemberState.Verified(Optional.of(run)));
    }

    /**
     * Returns a "skipped" result if the source is not allowed to trigger the hook, to warn that the application has not
     * been told of the new content. For a rollback, does so only if the hook is enabled for the sender of the restored
     * or the replaced version.
     */
    private Optional<HookRun> skippedHook() {
        Activation knownActivation = activation;
        boolean isSkipped = header.kind().isRollback()
                ? knownActivation != null && knownActivation.senders().stream().anyMatch(hooks::isEnabledFor)
                : (knownActivation != null || delivery != null) && hooks.isSkippedFor(header);
        return isSkipped ? Optional.of(HookRun.skipped(header.source().name())) : Optional.empty();
    }

    /** Returns the state to report: a rollback to a modified copy takes effect, but is reported as failed. */
    public MemberState stateToReport(MemberState state) {
        Activation knownActivation = activation;
        if (knownActivation == null
                || knownActivation.damage().isEmpty()
                || !(state instanceof MemberState.Verified verified)) {
            return state;
        }
        if (!verified.isSettled()) {
            return new MemberState.Receiving(0);
        }
        String hookFailure = verified.hook().filter(run -> !run.succeeded()).isPresent() ? " and the hook failed" : "";
        return new MemberState.Failed("rolled back, but its copy is modified" + hookFailure + ": "
                + knownActivation.damage().get());
    }
}
