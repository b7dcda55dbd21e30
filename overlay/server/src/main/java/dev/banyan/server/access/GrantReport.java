package dev.banyan.server.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A grant in JSON, for {@code GET /v1/access} and {@code banyan access}. Omits the hash of the secret.
 *
 * @param names patterns for the names of the permitted deployments, sent files and image repositories
 * @param selector the members that a request may target; empty for all members
 * @param can the permitted actions
 * @param expires in ISO 8601; null for never
 * @param subject the caller's identity; null unless the report describes a caller's own grant
 * @param token the secret token; null unless the grant has just been created
 */
public record GrantReport(
        String grant,
        List<String> names,
        List<String> environments,
        String selector,
        List<Verb> can,
        @Nullable String expires,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ImageRetention retention,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable OidcTrust oidc,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String subject,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String token) {
    /** Describes a grant to an operator. */
    public static GrantReport of(Grant grant, @Nullable String token) {
        return of(grant, grant.expiresMillis(), null, token);
    }

    /** Describes a caller's own grant. If the caller has a session, the report shows when the session expires. */
    public static GrantReport of(Caller caller) {
        return of(caller.grant(), caller.expiresMillis(), caller.subject(), null);
    }

    private static GrantReport of(Grant grant, long expiresMillis, @Nullable String subject, @Nullable String token) {
        Permissions allowed = grant.permissions();
        return new GrantReport(
                grant.name(),
                allowed.names(),
                allowed.environments(),
                allowed.selector(),
                allowed.verbs(),
                expiresMillis == 0
                        ? null
                        : Instant.ofEpochMilli(expiresMillis)
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString(),
                allowed.retention(),
                grant.oidc(),
                subject,
                token);
    }
}
