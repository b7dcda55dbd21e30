package dev.banyan.server.access;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.base.text.Wildcards;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.files.release.store.StoredImages;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An authenticated client of the node's remote port. Its grant lists the permitted verbs (actions), names,
 * environments and members. The {@code require} methods throw a {@link ForbiddenException} if the check fails.
 *
 * @param subject the grant's name, followed by the identity from the ID token if the grant has an OIDC issuer
 * @param job the URL or ID of the CI job; empty if unknown
 * @param expiresMillis the end of the session or grant, since the epoch; 0 for never
 */
public record Caller(Grant grant, String subject, String job, long expiresMillis) {
    /**
     * Names that are not allowed for a sent file, because recipients use them for the versions, shared paths and
     * partial data of other files.
     */
    private static final Pattern RESERVED_NAME =
            Pattern.compile("(?is).*\\.(versions|shared)|\\..*\\.(part|state|tree)");

    /** Returns the caller for a client that has presented the grant's secret. */
    public static Caller of(Grant grant) {
        return new Caller(grant, grant.name(), "", grant.expiresMillis());
    }

    /** Returns this caller with the CI job that the client reports, unless the ID token has already identified the job. */
    public Caller withReportedJob(String reportedJob) {
        return job.isEmpty() ? new Caller(grant, subject, reportedJob, expiresMillis) : this;
    }

    /** Returns a copy of this caller whose only verb is {@link Verb#READ}. */
    public Caller readOnly() {
        Permissions all = grant.permissions();
        Permissions reading = new Permissions(all.names(), all.environments(), all.selector(), List.of(Verb.READ));
        return new Caller(
                new Grant(
                        grant.name(),
                        grant.id(),
                        reading,
                        grant.createdMillis(),
                        grant.expiresMillis(),
                        grant.secretSha256(),
                        grant.oidc()),
                subject,
                job,
                expiresMillis);
    }

    /** Whether the grant includes the verb. */
    public boolean can(Verb verb) {
        return grant.permissions().verbs().stream().anyMatch(granted -> granted.includes(verb));
    }

    /** Whether the grant includes the verb for the name of a deployment, a sent file or an image repository. */
    public boolean can(Verb verb, String name) {
        return can(verb) && Wildcards.anyMatches(grant.permissions().names(), name);
    }

    /** Whether the grant includes an environment; the empty string is the default one. */
    public boolean hasEnvironment(String environment) {
        return Wildcards.anyMatches(grant.permissions().environments(), normalizedEnvironment(environment));
    }

    public boolean hasAllEnvironments() {
        return grant.permissions().environments().contains("*");
    }

    public void require(Verb verb) {
        if (!can(verb)) {
            throw refusal("allow '" + verb + "'", grant.permissions().verbs());
        }
    }

    /** Requires {@link #can(Verb, String)}. For {@link Verb#SEND}, also rejects reserved names. */
    public void require(Verb verb, String name) {
        require(verb);
        if (verb == Verb.SEND && (RESERVED_NAME.matcher(name).matches() || StoredImages.isRepositoryName(name))) {
            throw new ForbiddenException("the name '" + PlainText.of(name) + "' is reserved; choose another one");
        }
        if (!can(verb, name)) {
            throw refusal(
                    "include the name '" + PlainText.of(name) + "'",
                    grant.permissions().names());
        }
    }

    /** Requires {@link #coversSelector} for the selector of a deployment or an image. */
    public void requireCovered(String name, String selector) {
        if (!coversSelector(selector)) {
            throw refusal(
                    "include all members that " + PlainText.of(name) + " targets",
                    grant.permissions().selector());
        }
    }

    /** Requires read access to a deployment's images, since deploying them runs them and stops their expiry. */
    public void requireImages(DeployOptions options) {
        for (String image : options.images().orElse(List.of())) {
            require(Verb.READ, image.replaceFirst("[:@].*", ""));
        }
    }

    public void requireEnvironment(String environment) {
        if (!hasEnvironment(environment)) {
            throw refusal(
                    "include the environment '" + PlainText.of(normalizedEnvironment(environment)) + "'",
                    grant.permissions().environments());
        }
    }

    /** Returns the grant's selector; empty for all members. */
    public Optional<Selector> grantSelector() {
        return grant.permissions().parsedSelector();
    }

    /** Whether a member with these labels is within the grant. */
    public boolean includesMember(Map<String, String> labels) {
        return grantSelector().map(granted -> granted.matches(labels)).orElse(true);
    }

    /** Whether a selector, which is empty for all members, can match only members within the grant. */
    public boolean coversSelector(String selector) {
        return Selectors.implies(selector, grant.permissions().selector());
    }

    /**
     * Returns the selector to use for a request: the grant's, narrowed by the requested one. Empty means all members.
     *
     * @throws ForbiddenException if no member can match both
     */
    public Optional<Selector> restrict(Optional<Selector> requested) {
        if (requested.isEmpty()) {
            return grantSelector();
        }
        String given = requested.get().toString();
        String granted = grant.permissions().selector();
        if (coversSelector(given)) {
            return requested;
        }
        if (Selectors.areDisjoint(granted, given)) {
            throw refusal("include the members with " + PlainText.of(given), granted);
        }
        return Optional.of(Selector.parse(Selectors.intersection(granted, given)));
    }

    /** As {@link #restrict(Optional)}, for the recipients of a transfer. */
    public SendOptions restrict(SendOptions options) {
        return restrict(Selector.in(options.receivers()))
                .map(options::withSelector)
                .orElse(options);
    }

    private static String normalizedEnvironment(String environment) {
        return environment.isEmpty()
                ? Permissions.DEFAULT_ENVIRONMENT
                : environment.strip().toLowerCase(Locale.ROOT);
    }

    private ForbiddenException refusal(String what, Object granted) {
        return new ForbiddenException("the grant '" + grant.name() + "' does not " + what + "; it is limited to "
                + granted.toString().replaceAll("^\\[|]$", ""));
    }
}
