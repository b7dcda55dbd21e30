package dev.banyan.server.access;

import java.time.Instant;

/**
 * One line of the audit log. Text that is unknown or does not apply is empty.
 *
 * @param timeMillis since the epoch
 * @param grant the access grant that the client used, or that was changed
 * @param subject who acted: the authenticated client, or {@code local:USER}
 * @param job the CI job that sent the request
 * @param address the IP address of the client
 * @param name the deployments, sent files or image repositories that the request names, separated by commas
 * @param result {@link #OK}, {@link #FAILED} or {@link #REFUSED}
 * @param detail the reason for a failure or refusal, a summary of a success, or what a new grant allows
 */
public record AuditEntry(
        long timeMillis,
        String grant,
        String subject,
        String job,
        String address,
        String action,
        String name,
        String environment,
        String result,
        String detail) {
    /** The node has executed or accepted the request. */
    public static final String OK = "ok";

    /** The request was allowed, but did not succeed. */
    public static final String FAILED = "failed";

    /** The credentials were invalid, or the grant does not allow the request. */
    public static final String REFUSED = "refused";

    private static final int DETAIL_CHARS_MAX = 1024;

    /** Sanitizes the fields that can contain text from a client; see {@link PlainText}. */
    public AuditEntry {
        grant = PlainText.of(grant);
        subject = PlainText.of(subject);
        job = PlainText.of(job);
        action = PlainText.of(action);
        name = PlainText.of(name);
        environment = PlainText.of(environment);
        detail = PlainText.of(detail, DETAIL_CHARS_MAX);
    }

    /** Describes a change of a grant by a user of the node's machine. */
    public static AuditEntry ofGrant(Instant time, String user, String action, String grant, String detail) {
        return new AuditEntry(time.toEpochMilli(), grant, "local:" + user, "", "", action, "", "", OK, detail);
    }
}
