package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;

/**
 * The final result of a transfer.
 *
 * @param id the transfer's ID
 * @param fileBytes the size of the file, in bytes
 * @param elapsed the time from the start of the transfer to the last result
 * @param bytesSent the number of payload bytes that the source sent, before compression and including retransmissions
 * @param members one result for each recipient that was named, was in the group during the transfer, or whose node
 *     failed in the 24 hours before it, sorted by name. The source is included only for a rollback. A transfer to all
 *     members omits the members without a receive directory, unless no recipient has one
 */
public record TransferResult(String id, long fileBytes, Duration elapsed, long bytesSent, List<MemberResult> members) {
    public TransferResult {
        members = List.copyOf(members);
    }

    /** Returns whether there were recipients, all of them have the file, and all their hooks have succeeded. */
    public boolean succeeded() {
        return !members.isEmpty() && missing().isEmpty() && hookFailures().isEmpty();
    }

    /** Returns the number of recipients that have the file. */
    public long verified() {
        return members.stream()
                .filter(m -> m.outcome() == MemberResult.Outcome.VERIFIED)
                .count();
    }

    /** Returns the recipients that have the file but whose hook failed, was skipped or did not finish, sorted by name. */
    public List<MemberResult> hookFailures() {
        return members.stream()
                .filter(m -> m.hook()
                        .filter(hook -> hook.state() != HookResult.State.WORKED)
                        .isPresent())
                .toList();
    }

    /**
     * Returns the recipients that do not have the file. The list is also empty if there were no recipients, so use
     * {@link #succeeded} to test for success.
     */
    public List<MemberResult> missing() {
        return members.stream()
                .filter(m -> m.outcome() != MemberResult.Outcome.VERIFIED)
                .toList();
    }
}
