package dev.banyan.server.cli.access;

import dev.banyan.server.access.OidcTrust;
import java.util.List;
import java.util.stream.Stream;

/**
 * A public OIDC issuer, such as GitHub Actions, at which anyone can obtain tokens, with any audience, branch or environment.
 *
 * @param ownerClaims the claims that identify a customer and that other customers cannot forge; error messages suggest the first claim
 */
record HostedIssuer(String name, String url, List<String> ownerClaims) {
    private static final List<HostedIssuer> ALL = List.of(
            new HostedIssuer(
                    "github",
                    "https://token.actions.githubusercontent.com",
                    List.of(
                            "repository",
                            "repository_id",
                            "repository_owner",
                            "repository_owner_id",
                            "workflow_ref",
                            "enterprise",
                            "enterprise_id")),
            new HostedIssuer(
                    "gitlab",
                    "https://gitlab.com",
                    List.of(
                            "project_path",
                            "project_id",
                            "namespace_path",
                            "namespace_id",
                            "job_project_path",
                            "job_project_id",
                            "job_namespace_path",
                            "job_namespace_id")));

    /** Returns the URL for a short name such as {@code github}; returns any other text unchanged. */
    static String urlOf(String issuer) {
        return ALL.stream()
                .filter(hosted -> hosted.name.equals(issuer))
                .map(HostedIssuer::url)
                .findFirst()
                .orElse(issuer);
    }

    /** Throws an {@link IllegalArgumentException} if other customers of a hosted issuer could use the grant. */
    static void requireOwnerClaim(OidcTrust trust) {
        for (HostedIssuer hosted : ALL) {
            if (hosted.url.equals(trust.issuer())
                    && trust.claims().entrySet().stream()
                            .noneMatch(claim -> claim.getValue().stream()
                                    .allMatch(pattern -> hosted.restrictsToOneOwner(claim.getKey(), pattern)))) {
                throw new IllegalArgumentException(
                        "an OIDC grant needs a claim that identifies your project, such as --claim "
                                + hosted.ownerClaims.getFirst()
                                + "=acme/shop, without '*' before the first '/'; otherwise every user of "
                                + hosted.name + " could use it");
            }
        }
    }

    /**
     * Whether a claim's pattern matches only one customer. A {@code sub} value has the form {@code CLAIM:VALUE:...}.
     */
    private boolean restrictsToOneOwner(String claim, String pattern) {
        if (!claim.equals("sub")) {
            return ownerClaims.contains(claim) && pattern.matches("[^*/]+(/.*)?");
        }
        String[] parts = pattern.split(":", 3);
        return parts.length > 1
                && Stream.concat(Stream.of("repo"), ownerClaims.stream()).anyMatch(parts[0]::equals)
                && restrictsToOneOwner(ownerClaims.getFirst(), parts[1]);
    }
}
