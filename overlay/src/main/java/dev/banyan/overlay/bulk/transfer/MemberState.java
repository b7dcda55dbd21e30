package dev.banyan.overlay.bulk.transfer;

import java.util.Optional;

/** How far a member is with a transfer. */
public sealed interface MemberState {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    <R> R accept(Visitor<R> visitor);

    /** Nothing has been heard from the member about the transfer. */
    record Waiting() implements MemberState {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.waiting(this);
        }
    }

    /**
     * The member has so many bytes verified; at the source 0.
     *
     * @param cutOff present if the member, in a transfer to selected members, can connect to no upstream of a stripe
     */
    record Receiving(long verifiedBytes, Optional<Boolean> cutOff) implements MemberState {
        /** For a member that is not cut off. */
        public Receiving(long verifiedBytes) {
            this(verifiedBytes, Optional.empty());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.receiving(this);
        }
    }

    /**
     * Final: the member has the whole file, verified and under its name.
     *
     * @param hook what became of its hook; empty if it runs none for the file. Nodes that do not know the field leave it out
     * @param lackingBytes in a dry run, the bytes that the member would need; otherwise empty. As for the hook
     * @param saved what the member did not have to receive. As for the hook
     */
    record Verified(Optional<HookRun> hook, Optional<Long> lackingBytes, Optional<SavedBytes> saved)
            implements MemberState {
        /** It runs no hook. */
        public Verified() {
            this(Optional.empty());
        }

        /** It runs one. */
        public Verified(Optional<HookRun> hook) {
            this(hook, Optional.empty(), Optional.empty());
        }

        /** Returns this state with the member's savings. */
        public Verified with(SavedBytes savings) {
            return new Verified(hook, lackingBytes, Optional.of(savings));
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.verified(this);
        }
    }

    /** Final: the member will not have the file. */
    record Failed(String reason) implements MemberState {
        public Failed {
            reason = UntrustedText.reason(reason);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.failed(this);
        }
    }

    /** Final unless the member returns: it was struck from the roster before it had the file. */
    record Gone() implements MemberState {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.gone(this);
        }
    }

    /** Final unless the member returns: it left the group before it had the file. */
    record Left() implements MemberState {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.left(this);
        }
    }

    /** Whether nothing better is to be waited for. */
    default boolean isFinal() {
        return !(this instanceof Waiting || this instanceof Receiving);
    }

    /** Whether nothing more is to be heard of the member: one that has the file may run its hook still. */
    default boolean isSettled() {
        return isFinal()
                && !(this instanceof Verified verified
                        && verified.hook().filter(run -> !run.over()).isPresent());
    }

    /** One method per kind. */
    interface Visitor<R> {
        R waiting(Waiting state);

        R receiving(Receiving state);

        R verified(Verified state);

        R failed(Failed state);

        R gone(Gone state);

        R left(Left state);
    }
}
