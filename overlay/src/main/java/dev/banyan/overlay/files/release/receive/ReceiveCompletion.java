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

/** The last steps of one transfer on this member: runs the hook and derives the result that the sender is told. Any thread. */
public final class ReceiveCompletion implements Activation.Listener {
    private final Hooks hooks;
    private final Reservations reservations;
    private final StoredClock clock;
    private final TransferHeader header;
    private final BooleanSupplier isAuthentic;

    private volatile ReceivedFiles.@Nullable Delivery delivery;
    private volatile Hooks.@Nullable Owed hook;
    private volatile @Nullable Activation activation;
    private volatile boolean unchanged;
    private volatile boolean hasResult;
    private volatile Optional<String> requiredContent = Optional.empty();

    /** @param isAuthentic whether the transfer may start a hook; a repeated release is reported before its signature is verified */
    public ReceiveCompletion(ReceiveStorage storage, TransferHeader header, BooleanSupplier isAuthentic) {
        this.isAuthentic = isAuthentic;
        this.hooks = storage.hooks();
        this.reservations = storage.directories().reservations();
        this.clock = storage.files().clock();
        this.header = header;
    }

    /** This is a single file that this member stores. Call before the transfer runs. */
    public void delivers(ReceivedFiles.Delivery file) {
        delivery = file;
    }

    /** The version may be stored only if it has this content ID. Call before the transfer runs. */
    public void requires(Optional<String> contentId) {
        requiredContent = contentId;
    }

    @Override
    public void storing(VersionId version) throws StoreException {
        if (requiredContent
                .filter(required -> !required.equals(version.content()))
                .isPresent()) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED,
                    "the copy from " + header.source().name() + " differs from the deployed version");
        }
    }

    /** Decides whether the file may take its name. */
    public CommitGuard admission() {
        return Objects.requireNonNullElse(delivery, CommitGuard.ALWAYS);
    }

    /** The transfer is no longer on offer here. */
    public void offerEnded() {
        Optional.ofNullable(delivery).ifPresent(ReceivedFiles.Delivery::ended);
    }

    private Optional<ReceivedFiles.Delivery> repeatedFile() {
        return Optional.ofNullable(delivery).filter(ReceivedFiles.Delivery::isRepeat);
    }

    /** Whether the state says that a file which was received earlier has been modified or removed since. */
    public boolean isLeftAlone(MemberState state) {
        return state instanceof MemberState.Failed && repeatedFile().isPresent();
    }

    /** A file is about to get its name. Directories are reported through {@link #activating}. Blocking. */
    public void naming(Path target, Path what, boolean wasThere) throws StoreException {
        if (header.kind().isDirectory() || repeatedFile().isPresent()) {
            return;
        }
        requireNotDeployed(target);
        prepareCommit(target, what, "", wasThere);
        ReceivedFiles.Delivery file = delivery;
        if (file != null && hook != null) {
            file.hookIsDue();
        }
    }

    @Override
    public void activating(Activation about) throws StoreException {
        if (about.change() != Activation.Change.REPEAT) {
            requireNotDeployed(about.target());
        }
        prepareCommit(about.target(), about.files(), about.version(), about.change() != Activation.Change.SWITCH);
        activation = about;
    }

    /** The name may have been deployed since the transfer was announced. */
    private void requireNotDeployed(Path target) throws StoreException {
        Optional<String> refusal =
                reservations.refusal(target.resolveSibling(""), String.valueOf(target.getFileName()));
        if (refusal.isPresent()) {
            throw new StoreException(StoreException.Kind.NAME_REFUSED, refusal.get());
        }
    }

    /** Records what a restart after the commit must find. */
    private void prepareCommit(Path target, Path what, String version, boolean wasThere) throws StoreException {
        clock.raise(header.stamp().millis());
        unchanged = wasThere;
        if (hooks.areStartedBy(header) && isAuthentic.getAsBoolean()) {
            hook = hooks.owe(header, target, what, version, wasThere);
        }
    }

    /** Whether the name had this content before the transfer. */
    public boolean isUnchanged() {
        return unchanged || repeatedFile().isPresent();
    }

    /** Whether the transfer took effect here earlier, so that a failure to store it again is no failure. */
    public boolean isRepeat() {
        Activation about = activation;
        return repeatedFile().isPresent() || (about != null && about.change() == Activation.Change.REPEAT);
    }

    /**
     * Takes the state of the copy and runs the hook once that is complete.
     *
     * @param next is told this member's state, and again when the hook has ended; must not block
     */
    public void stateChanged(MemberState state, Consumer<MemberState> next) {
        Hooks.Owed owed = hook;
        if (owed != null && state.isFinal()) {
            hasResult = true;
        }
        boolean succeeded = state instanceof MemberState.Verified || (state.isFinal() && isRepeat());
        if (!succeeded) {
            if (owed != null && state.isFinal()) {
                hooks.forget(owed);
            }
            next.accept(state);
        } else if (repeatedFile().isPresent()) {
            reportAgain(repeatedFile().get(), next);
        } else if (owed != null) {
            next.accept(new MemberState.Verified(Optional.of(HookRun.UNDER_WAY)));
            hooks.run(owed, run -> hookEnded(run, next));
        } else {
            next.accept(
                    activation == null && skippedHook().isEmpty() ? state : new MemberState.Verified(skippedHook()));
        }
    }

    /** The transfer has ended and its disk work is done. A commit that was under way reports no state, so its hook is started here. */
    public void transferEnded() {
        Hooks.Owed owed = hook;
        if (owed != null && !hasResult) {
            hooks.runIfCommitted(owed, run -> hookEnded(run, state -> {}));
        }
    }

    private void reportAgain(ReceivedFiles.Delivery file, Consumer<MemberState> next) {
        Optional<HookRun> last = file.hook();
        next.accept(new MemberState.Verified(last.map(run -> HookRun.UNDER_WAY).or(this::skippedHook)));
        last.ifPresent(
                known -> hooks.report(file.target(), header.id().toString(), known, run -> hookEnded(run, next)));
    }

    /** On the thread of the hooks, which writes their notes too. */
    private void hookEnded(HookRun run, Consumer<MemberState> next) {
        Optional.ofNullable(delivery).ifPresent(file -> file.hookEnded(run));
        next.accept(new MemberState.Verified(Optional.of(run)));
    }

    /**
     * Without its hook, the application does not learn of the new content. A rollback needs the hook only if it ran for one of the
     * two versions.
     */
    private Optional<HookRun> skippedHook() {
        Activation about = activation;
        boolean isSkipped = header.kind().isRollback()
                ? about != null && about.senders().stream().anyMatch(hooks::areStartedBy)
                : (about != null || delivery != null) && hooks.areSkippedBy(header);
        return isSkipped ? Optional.of(HookRun.skipped(header.source().name())) : Optional.empty();
    }

    /** What the sender is told of a state: a rollback to a modified copy has happened, but is not verified. */
    public MemberState reported(MemberState state) {
        Activation about = activation;
        if (about == null || about.damage().isEmpty() || !(state instanceof MemberState.Verified verified)) {
            return state;
        }
        if (!verified.isSettled()) {
            return new MemberState.Receiving(0);
        }
        String hookFailure = verified.hook().filter(run -> !run.worked()).isPresent() ? " and the hook failed" : "";
        return new MemberState.Failed("rolled back, but its copy is modified" + hookFailure + ": "
                + about.damage().get());
    }
}
