package dev.banyan.server.admin.json;

import dev.banyan.overlay.Savings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a transfer, as its source sees it.
 *
 * @param id the transfer's ID, as {@code source/incarnation/number}
 * @param fileName the name under which recipients store the file
 * @param members the number of recipients known so far
 * @param verified recipients that have the complete file
 * @param failed recipients that failed, left or crashed
 * @param verifiedBytes the bytes received and verified, summed over all live recipients
 * @param bytesSent payload bytes that this node sent
 * @param seconds the elapsed time, which stops increasing once {@code done}
 * @param done whether this report is final
 * @param error null unless the source itself failed
 * @param unfinished up to 20 recipients that are still receiving, slowest first
 * @param missing once {@code done}: recipients that do not have the file, sorted by name
 * @param notes warnings, such as entries of a directory that were skipped
 * @param hooks the results of the hooks (programs that run after the file arrives); null if no recipient runs one
 * @param rehearsal the result of a dry run, once {@code done}; otherwise null
 * @param rollbackVersion the target version of a rollback; otherwise null
 * @param crossSite the traffic between sites (in a dry run, an estimate once {@code done}); null unless the group has several sites
 * @param savings the bytes that did not have to be received, summed over the recipients that have the file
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
        @Nullable DryRun rehearsal,
        @Nullable String rollbackVersion,
        @Nullable CrossSite crossSite,
        Savings savings) {
    public SendReport {
        unfinished = List.copyOf(unfinished);
        missing = List.copyOf(missing);
        notes = List.copyOf(notes);
    }

    public SendReport withCrossSite(CrossSite measured) {
        return new SendReport(
                id,
                fileName,
                fileBytes,
                members,
                verified,
                failed,
                verifiedBytes,
                bytesSent,
                seconds,
                done,
                error,
                unfinished,
                missing,
                notes,
                hooks,
                rehearsal,
                rollbackVersion,
                measured,
                savings);
    }

    /**
     * The result of a dry run.
     *
     * @param seconds estimated duration; null if there is neither a rate limit nor an earlier transfer to estimate from
     * @param lacking the bytes that each recipient would need to receive, sorted by member name
     * @param older recipients that cannot report the bytes that they need, because they or a relay run an older Banyan
     */
    public record DryRun(@Nullable Double seconds, List<Shortfall> lacking, List<String> older) {
        public DryRun {
            lacking = List.copyOf(lacking);
            older = List.copyOf(older);
        }
    }

    /** The number of bytes that a recipient would need to receive. */
    public record Shortfall(String member, long bytes) {}

    /** Returns the number of recipients that have the file and run a hook. */
    public int hookCount() {
        return hooks == null ? 0 : hooks.running() + hooks.worked() + hooks.failed();
    }

    /** Returns the number of recipients that have the file and whose hook, if any, succeeded. */
    public int succeededCount() {
        return hooks == null ? verified : verified - hooks.running() - hooks.failed();
    }

    /**
     * The numbers of recipients whose hook is running, has succeeded ({@code worked}) and has failed.
     *
     * @param failures once {@code done}: the hooks that did not succeed, sorted by member
     */
    public record Hooks(int running, int worked, int failed, List<HookFailure> failures) {
        public Hooks {
            failures = List.copyOf(failures);
        }
    }

    /** A recipient whose hook did not succeed. */
    public record HookFailure(String member, HookLine hook) {}

    /** A recipient that is still receiving. */
    public record Unfinished(String member, long verifiedBytes) {}

    /**
     * A recipient that did not receive the file.
     *
     * @param outcome FAILED, GONE, LEFT or CANCELLED
     * @param detail the cause
     */
    public record Missing(String member, String outcome, String detail) {}
}
