package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Optional;

/** A member's progress or result in a transfer. */
public sealed interface MemberState {
    /** The member has not reported on the transfer yet. */
    record Waiting() implements MemberState {}

    /**
     * The member is receiving the file, or is its source.
     *
     * @param verifiedBytes the bytes that the member has verified; 0 at the source
     * @param cutOff true if the member cannot connect to a peer that should send it some of the chunks; otherwise
     *     empty. Only a transfer to selected members, rather than to the whole group, reports this
     */
    record Receiving(long verifiedBytes, Optional<Boolean> cutOff) implements MemberState {
        public Receiving(long verifiedBytes) {
            this(verifiedBytes, Optional.empty());
        }
    }

    /**
     * A final state: the member has verified the whole file and stored it under its final name. In a dry run, the
     * member has only determined how much data it would need.
     *
     * @param hook empty if the member runs no hook for this file
     * @param lackingBytes in a dry run, the bytes that the member would need; otherwise empty
     * @param saved the bytes that the member did not have to receive, for example because it found them in a previous
     *     version of the file
     */
    record Verified(Optional<HookRun> hook, Optional<Long> lackingBytes, Optional<SavedBytes> saved)
            implements MemberState {
        public Verified() {
            this(Optional.empty());
        }

        public Verified(Optional<HookRun> hook) {
            this(hook, Optional.empty(), Optional.empty());
        }

        public Verified withSavings(SavedBytes savings) {
            return new Verified(hook, lackingBytes, Optional.of(savings));
        }
    }

    /** Final: the member will not have the file. */
    record Failed(String reason) implements MemberState {
        public Failed {
            reason = UntrustedText.sanitiseReason(reason);
        }
    }

    /**
     * The member died, or did not attach to the group's tree in time, before it had the file. This state is final
     * unless the member returns.
     */
    record Gone() implements MemberState {}

    /** The member left the group before it had the file. This state is final unless the member returns. */
    record Left() implements MemberState {}

    /** Whether the member has a result, successful or not. */
    default boolean isFinal() {
        return !(this instanceof Waiting || this instanceof Receiving);
    }

    /** Whether no further report is expected: the state is final, and no hook is still running. */
    default boolean isSettled() {
        return isFinal()
                && !(this instanceof Verified verified
                        && verified.hook().filter(run -> !run.over()).isPresent());
    }
}
