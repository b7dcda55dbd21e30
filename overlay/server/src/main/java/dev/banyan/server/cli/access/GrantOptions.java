package dev.banyan.server.cli.access;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.server.access.Grant;
import dev.banyan.server.access.ImageRetention;
import dev.banyan.server.access.OidcTrust;
import dev.banyan.server.access.Permissions;
import dev.banyan.server.access.Verb;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.Ttl;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The CLI options of a new access grant. Invalid ones cause an {@link IllegalArgumentException} or a usage error. */
final class GrantOptions {

    private static final Pattern NAME = Pattern.compile("[^\\p{Cntrl}]{1,255}");
    private static final Pattern ENVIRONMENT = Pattern.compile("[a-z0-9_.*-]{1,63}");
    private static final Pattern TAG = Pattern.compile("[\\w.*-]{1,128}");

    @Option(
            names = "--names",
            paramLabel = "PATTERN",
            split = ",",
            required = true,
            description = "The deployments, sent names and image repositories; '*' matches any text. Repeatable.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--can",
            paramLabel = "VERB",
            split = ",",
            required = true,
            description = "The allowed actions: read, deploy, rollback, remove, push or send. Repeatable.")
    private List<String> verbs = new ArrayList<>();

    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            description = "The default and the upper limit of the members that a request targets. Repeatable.")
    private List<String> where = new ArrayList<>();

    @Option(names = "--all-members", description = "Allow all members, in place of --where.")
    private boolean allMembers;

    @Option(
            names = "--environments",
            paramLabel = "PATTERN",
            split = ",",
            description = "The environments of deployments; 'default' is the unnamed one (default: all). Repeatable.")
    private @Nullable List<String> environments;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long the grant is valid, such as 8h or 90d, or 'none' (default: none).")
    private @Nullable String ttl;

    @Option(
            names = "--issuer",
            paramLabel = "URL",
            description = "Trust the ID tokens of this OIDC issuer instead of a secret: github, gitlab or a URL.")
    private @Nullable String issuer;

    @Option(
            names = "--audience",
            paramLabel = "TEXT",
            description = "The audience that an ID token must have (default: banyan).")
    private @Nullable String audience;

    @Option(
            names = "--claim",
            paramLabel = "NAME=PATTERN",
            description =
                    "A claim that an ID token must have, such as repository=acme/shop. Repeatable; patterns of one claim are alternatives.")
    private List<String> claims = new ArrayList<>();

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "When a registry client pushes, remove all but the last N images of the repository (default: the repository's own rule; at first, all are kept).")
    private @Nullable Integer keep;

    @Option(
            names = "--pin",
            paramLabel = "PATTERN",
            split = ",",
            description = "The tags that are exempt from --keep, such as 'prod,v*'. Repeatable.")
    private List<String> pins = new ArrayList<>();

    Permissions permissions() {
        if (keep != null && (keep < 1 || keep > ImageRetention.KEEP_MAX)) {
            throw new IllegalArgumentException("--keep must be from 1 to " + ImageRetention.KEEP_MAX + ", was " + keep);
        }
        return new Permissions(
                validatedPatterns("--names", names, NAME),
                environments == null
                        ? List.of("*")
                        : validatedPatterns(
                                "--environments",
                                environments.stream()
                                        .map(name -> name.toLowerCase(Locale.ROOT))
                                        .toList(),
                                ENVIRONMENT),
                selector(),
                verbs.stream().map(Verb::parse).toList(),
                keep == null && pins.isEmpty()
                        ? null
                        : new ImageRetention(keep == null ? 0 : keep, validatedPatterns("--pin", pins, TAG)));
    }

    private static List<String> validatedPatterns(String option, List<String> given, Pattern valid) {
        List<String> patterns = given.stream().map(String::strip).toList();
        for (String pattern : patterns) {
            if (!valid.matcher(pattern).matches()) {
                throw new IllegalArgumentException(
                        option + " must be names, in which '*' matches any text, was '" + pattern + "'");
            }
        }
        return patterns;
    }

    private String selector() {
        if (where.isEmpty() != allMembers) {
            throw new IllegalArgumentException("pass either --where, such as --where role=web, or --all-members");
        }
        // DeployOptions is used only for validation: it rejects selectors that a deployment cannot store.
        return allMembers
                ? ""
                : DeployOptions.defaults()
                        .withSelector(Selector.parse(String.join(",", where)))
                        .selector()
                        .orElseThrow()
                        .toString();
    }

    /** Fails the command if a replacement would lose the grant's environments, pins or expiry by omitting an option. */
    void requireRestatedLimits(Grant former) {
        List<String> formerEnvironments = former.permissions().environments();
        if (environments == null && !formerEnvironments.contains("*")) {
            throw omittedOptionError(
                    former, "is limited to " + String.join(",", formerEnvironments), "--environments", "'*' for all");
        }
        ImageRetention retention = former.permissions().retention();
        if (pins.isEmpty() && retention != null && !retention.pin().isEmpty()) {
            throw omittedOptionError(
                    former, "pins " + String.join(",", retention.pin()), "--pin", "'none' for no further tags");
        }
        if (ttl == null && former.expiresMillis() != 0) {
            throw omittedOptionError(former, "has an expiry", "--ttl", "'none' for no expiry");
        }
    }

    private static CommandFailedException omittedOptionError(
            Grant former, String limit, String option, String unlimited) {
        return CommandFailedException.usage("the grant '" + former.name() + "' " + limit
                + ", and was not replaced; pass " + option + " again, with " + unlimited);
    }

    /** Returns the expiry in epoch milliseconds, or 0 if the grant never expires. */
    long expiresMillis(Instant now) {
        Duration lifetime = ttl == null ? Duration.ZERO : Ttl.parse(ttl, "8h or 90d");
        return lifetime.isZero() ? 0 : now.plus(lifetime).toEpochMilli();
    }

    Optional<OidcTrust> oidc() {
        if (issuer == null) {
            if (audience != null || !claims.isEmpty()) {
                throw new IllegalArgumentException("--audience and --claim need --issuer");
            }
            return Optional.empty();
        }
        Map<String, List<String>> required = new TreeMap<>();
        for (String claim : claims) {
            int equals = claim.indexOf('=');
            if (equals < 1 || equals == claim.length() - 1) {
                throw new IllegalArgumentException(
                        "--claim must be NAME=PATTERN, such as repository=acme/shop, was '" + claim + "'");
            }
            required.computeIfAbsent(claim.substring(0, equals), _ -> new ArrayList<>())
                    .add(claim.substring(equals + 1));
        }
        OidcTrust trust = new OidcTrust(HostedIssuer.urlOf(issuer), audience == null ? "banyan" : audience, required);
        HostedIssuer.requireOwnerClaim(trust);
        return Optional.of(trust);
    }
}
