package dev.banyan.overlay.group;

import dev.banyan.overlay.bulk.store.StoreException;
import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.Release;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.hook.Hooks;
import dev.banyan.overlay.release.Activation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The last steps of one transfer on this member: runs the hook and derives the result that the sender is told. Any thread. */
final class Arrival implements Activation.Listener {
    private final Hooks hooks;
    private final TransferHeader header;

    private volatile Hooks.@Nullable Owed hook;
    private volatile @Nullable Activation activation;
    private volatile boolean unchanged;

    Arrival(Hooks hooks, TransferHeader header) {
        this.hooks = hooks;
        this.header = header;
    }

    /** A file is about to get its name. Directories are reported through {@link #activating}. Blocking. */
    void naming(Path target, Path what, boolean wasThere) throws StoreException {
        if (header.release().isEmpty()) {
            owe(target, what, "", wasThere);
        }
    }

    @Override
    public void activating(Activation about) throws StoreException {
        owe(about.target(), about.files(), about.version(), about.change() != Activation.Change.SWITCH);
        activation = about;
    }

    private void owe(Path target, Path what, String version, boolean wasThere) throws StoreException {
        unchanged = wasThere;
        if (hooks.areStartedBy(header)) {
            hook = hooks.owe(header, target, what, version, wasThere);
        }
    }

    /** Whether the name had this content before the transfer. */
    boolean isUnchanged() {
        return unchanged;
    }

    /** Whether the transfer took effect here earlier, so that a failure to store it again is no failure. */
    boolean isRepeat() {
        Activation about = activation;
        return about != null && about.change() == Activation.Change.REPEAT;
    }

    /**
     * Takes the state of the copy and runs the hook once that is complete.
     *
     * @param next is told this member's state, and again when the hook has ended; must not block
     */
    void stateChanged(MemberState state, Consumer<MemberState> next) {
        Hooks.Owed owed = hook;
        boolean succeeded = state instanceof MemberState.Verified || state.isFinal() && isRepeat();
        if (!succeeded) {
            if (owed != null && state.isFinal()) {
                hooks.forget(owed);
            }
            next.accept(state);
        } else if (owed != null) {
            next.accept(new MemberState.Verified(Optional.of(HookRun.UNDER_WAY)));
            hooks.run(owed, run -> next.accept(new MemberState.Verified(Optional.of(run))));
        } else {
            next.accept(activation == null ? state : new MemberState.Verified(skippedHook()));
        }
    }

    /** A rollback that bypasses the hook leaves the application running the version that was to be withdrawn. */
    private Optional<HookRun> skippedHook() {
        Activation about = activation;
        boolean isSkipped = about != null
                && header.release().filter(Release::isReturn).isPresent()
                && about.senders().stream().anyMatch(hooks::areStartedBy);
        return isSkipped
                ? Optional.of(HookRun.failed(
                        "not run: banyan.receive.hook-from does not name "
                                + header.source().name(),
                        List.of()))
                : Optional.empty();
    }

    /** What the sender is told of a state: a rollback to a modified copy has happened, but is not verified. */
    MemberState reported(MemberState state) {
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
