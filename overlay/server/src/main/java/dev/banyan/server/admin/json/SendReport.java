package dev.banyan.server.admin.json;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How far a file is that this node sends, at all other members.
 *
 * @param id names the transfer: source/incarnation/number
 * @param fileName under which it arrives
 * @param fileBytes size of the file
 * @param members receivers known so far
 * @param verified receivers that have the whole file
 * @param failed receivers that failed, left or died
 * @param verifiedBytes bytes verified, over all receivers that are alive
 * @param bytesSent payload bytes that this node wrote to its links
 * @param seconds since the sending began; does not grow any more when {@code done}
 * @param done nothing will change any more
 * @param error why nothing could be sent at all; null unless the source itself failed
 * @param unfinished receivers that are still at it, the one with the least first; at most 20
 * @param missing when {@code done}: the receivers that do not have the file, by name
 * @param notes what else the sender must know, such as what of a directory is not sent; in sentences for people
 * @param hooks what became of the hooks of receivers that have the file; null if nobody runs one
 * @param rehearsal what would happen, when {@code done}; null if this is none
 * @param rollbackVersion ID of the version that the members roll back to; null unless this is a rollback
 */
public record SendReport(
        String id,
        String fileName,
        long fileBytes,
        int members,
        int verified,
        int failed,
        long verifiedBytes,
        long bytesSent,
        double seconds,
        boolean done,
        @Nullable String error,
        List<Unfinished> unfinished,
        List<Missing> missing,
        List<String> notes,
        @Nullable Hooks hooks,
        @Nullable Rehearsal rehearsal,
        @Nullable String rollbackVersion) {
    public SendReport {
        unfinished = List.copyOf(unfinished);
        missing = List.copyOf(missing);
        // An earlier version does not send them.
        notes = List.copyOf(Objects.requireNonNullElse(notes, List.of()));
    }

    /**
     * What would happen if it were sent.
     *
     * @param seconds about how long it would take; null if this node has sent nothing yet that would tell
     * @param lacking how much each receiver would have to get, by name
     * @param older receivers that are too old to say that, or behind members that are
     */
    public record Rehearsal(@Nullable Double seconds, List<Lack> lacking, List<String> older) {
        public Rehearsal {
            lacking = List.copyOf(lacking);
            older = List.copyOf(older);
        }
    }

    /** What a receiver would have to get. */
    public record Lack(String member, long bytes) {}

    /** Receivers that have the file and run a hook for it. */
    public int withHook() {
        return hooks == null ? 0 : hooks.running() + hooks.worked() + hooks.failed();
    }

    /** Receivers where all is done that is to be done: they have the file, and their hook has worked if they run one. */
    public int through() {
        return hooks == null ? verified : verified - hooks.running() - hooks.failed();
    }

    /**
     * Receivers by what became of their hook.
     *
     * @param running it has not ended
     * @param failures when {@code done}: where it has not worked, by name
     */
    public record Hooks(int running, int worked, int failed, List<HookFailure> failures) {
        public Hooks {
            failures = List.copyOf(failures);
        }
    }

    /** A receiver whose hook has not worked. */
    public record HookFailure(String member, HookLine hook) {}

    /** A receiver that is still at it. */
    public record Unfinished(String member, long verifiedBytes) {}

    /**
     * A receiver that does not have the file.
     *
     * @param outcome FAILED, GONE, LEFT or CANCELLED
     * @param detail why
     */
    public record Missing(String member, String outcome, String detail) {}
}
