package dev.banyan.server.cli.access;

import com.typesafe.config.Config;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.server.access.AccessDirectory;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.access.AuditEntry;
import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Grant;
import dev.banyan.server.access.GrantReport;
import dev.banyan.server.access.OidcTrust;
import dev.banyan.server.access.RemoteCertificates;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Table;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan access}: manages the grants (named sets of permissions) of a node's remote port. */
@Command(
        name = "access",
        description = {
            "Manage the grants of remote clients.",
            "Run these commands on the node with banyan.remote.port, as its user or as root. They take effect immediately, and do not need the node to be running."
        },
        footer = {"banyan access create ci --names 'shop*' --where role=web --can deploy,push", "banyan access log"})
public final class AccessCommand extends AdminCommand {
    private static final String JSON_HELP = "Print the result as a JSON object.";

    @Command(
            name = "create",
            description = {
                "Create a grant and print its token.",
                "The token cannot be shown again. Anyone who may deploy a name can run code as the user of its hooks."
            },
            footer = {
                "banyan access create ci --names 'shop*' --where role=web --can deploy,push",
                "banyan access create ana --names '*' --all-members --can read --ttl 90d"
            })
    void create(
            @Parameters(paramLabel = "NAME", description = "The name of the grant in histories and the audit log.")
                    String name,
            @Mixin GrantOptions options,
            @Option(names = "--replace", description = "Replace a grant with this name. Its token stops working.")
                    boolean replace,
            @Option(
                            names = {"-q", "--quiet"},
                            description = "Print only the token.")
                    boolean quiet,
            @Option(names = "--json", description = JSON_HELP) boolean json) {
        String secret = AccessDirectory.newSecret();
        Grant grant = newGrant(name, options, secret);
        RemoteSettings settings = remoteSettings();
        AccessToken token = new AccessToken(
                settings.addresses(),
                certificates(settings).pin(),
                name,
                grant.oidc() == null ? Optional.of(secret) : Optional.empty());
        if (token.secret().isPresent()) {
            console.makeOutPrivate();
        }
        store(grant, options, replace);
        GrantReport report = GrantReport.of(grant, token.encode());
        if (json) {
            console.printJson(report);
            return;
        }
        console.print(token.encode());
        if (!quiet) {
            console.note("grant " + name + " can " + joined(report.can()) + " " + joined(report.names()) + " on "
                    + describeMembers(grant) + " through " + joined(settings.addresses())
                    + (report.expires() == null ? ", and never expires" : " until " + report.expires()) + "; set "
                    + AccessToken.VARIABLE + " to the token above"
                    + (grant.oidc() == null ? "" : ", which contains no secret"));
        }
    }

    private static Grant newGrant(String name, GrantOptions options, String secret) {
        if (!Grant.isName(name)) {
            throw CommandFailedException.usage(
                    "the name of a grant must be up to 64 lower-case letters, digits, '_', '.' and '-', was '" + name
                            + "'");
        }
        try {
            Instant now = Instant.now();
            OidcTrust oidc = options.oidc().orElse(null);
            return new Grant(
                    name,
                    UUID.randomUUID().toString(),
                    options.permissions(),
                    now.toEpochMilli(),
                    options.expiresMillis(now),
                    oidc == null ? Sha256.hex(secret) : null,
                    oidc);
        } catch (IllegalArgumentException e) {
            throw CommandFailedException.usage(String.valueOf(e.getMessage()));
        }
    }

    private void store(Grant grant, GrantOptions options, boolean replace) {
        AccessDirectory directory = directory();
        runIo(() -> directory.locked(() -> {
            Optional<Grant> former = directory.grant(grant.name());
            boolean exists = former.isPresent();
            if (exists && !replace) {
                throw new CommandFailedException("the grant '" + grant.name()
                        + "' already exists; choose another name, or pass --replace, which invalidates its token");
            }
            former.ifPresent(options::requireRestatedLimits);
            // The audit entry is written first, so that no grant exists without one.
            audit(
                    directory,
                    exists ? "replace grant" : "create grant",
                    grant.name(),
                    Json.line(GrantReport.of(grant, null)));
            directory.put(grant);
            return grant;
        }));
    }

    private static void audit(AccessDirectory directory, String action, String grant, String detail)
            throws IOException {
        String user = Objects.requireNonNullElse(System.getenv("SUDO_USER"), System.getProperty("user.name", ""));
        new AuditLog(directory)
                .append(AuditLog.Part.GRANTS, AuditEntry.ofGrant(Instant.now(), user, action, grant, detail));
    }

    @Command(
            name = "list",
            description = {
                "List the grants.",
                "Expired grants are listed until you remove them. Tokens are never shown."
            },
            footer = {"banyan access list"})
    void list(@Option(names = "--json", description = JSON_HELP) boolean json) {
        List<Grant> grants = runIo(directory()::grants);
        if (json) {
            console.printJson(Map.of(
                    "grants",
                    grants.stream().map(grant -> GrantReport.of(grant, null)).toList()));
        } else if (grants.isEmpty()) {
            console.note("no grants; create one with 'banyan access create" + node.asArguments() + "'");
        } else {
            console.print(table(grants));
        }
    }

    private static Table<Grant> table(List<Grant> grants) {
        return new Table<>(grants)
                .text("GRANT", 0, Grant::name)
                .text("CAN", 0, grant -> joined(grant.permissions().verbs()))
                .text("NAMES", 0, grant -> joined(grant.permissions().names()))
                .text("ENVIRONMENTS", 0, grant -> joined(grant.permissions().environments()))
                .text("MEMBERS", 0, AccessCommand::describeMembers)
                .text("EXPIRES", 0, AccessCommand::describeExpiry)
                .text(
                        "CREDENTIAL",
                        0,
                        grant -> grant.oidc() == null ? "secret" : grant.oidc().issuer());
    }

    private static String describeExpiry(Grant grant) {
        return grant.isExpired(Instant.now())
                ? "expired"
                : Objects.requireNonNullElse(GrantReport.of(grant, null).expires(), "never");
    }

    @Command(
            name = "remove",
            description = {
                "Remove a grant.",
                "Its token, sessions and open connections stop working. Rollouts that it has started continue."
            },
            footer = {"banyan access remove ci"})
    void remove(@Parameters(paramLabel = "NAME", description = "The name of the grant.") String name) {
        AccessDirectory directory = directory();
        runIo(() -> directory.locked(() -> {
            if (!directory.remove(name)) {
                throw new CommandFailedException("there is no grant "
                        + (AccessToken.resembles(name) ? "with that name" : "'" + name + "'")
                        + "; 'banyan access list" + node.asArguments() + "' shows the names");
            }
            console.print("removed grant " + name);
            audit(directory, "remove grant", name, "");
            return name;
        }));
    }

    @Command(
            name = "log",
            description = {
                "Show the audit log of the remote port.",
                "Lists logins, commands, refusals and changes of grants, oldest first."
            },
            footer = {"banyan access log", "banyan access log --grant ci --refused"})
    void log(
            @Option(names = "--grant", paramLabel = "NAME", description = "Show only the entries of this grant.")
                    @Nullable
                    String grant,
            @Option(names = "--refused", description = "Show only refusals.") boolean refused,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "Show the last N entries; 0 for all (default: ${DEFAULT-VALUE}).")
                    int limit,
            @Option(names = "--json", description = JSON_HELP) boolean json) {
        if (limit < 0) {
            throw CommandFailedException.usage("--limit must be at least 0, was " + limit);
        }
        List<AuditEntry> matching = runIo(new AuditLog(directory())::entries).stream()
                .filter(entry -> grant == null || entry.grant().equals(grant))
                .filter(entry -> !refused || entry.result().equals(AuditEntry.REFUSED))
                .toList();
        List<AuditEntry> shown =
                matching.subList(limit == 0 ? 0 : Math.max(0, matching.size() - limit), matching.size());
        if (json) {
            console.printJson(Map.of("entries", shown));
        } else if (shown.isEmpty()) {
            console.note("no entries");
        } else {
            shown.forEach(entry -> console.print(line(entry)));
        }
    }

    private static String line(AuditEntry entry) {
        return Instant.ofEpochMilli(entry.timeMillis()).truncatedTo(ChronoUnit.SECONDS) + " " + entry.result() + " "
                + entry.action() + prefixed(" ", entry.name()) + prefixed(" in ", entry.environment())
                + prefixed(" by ", entry.subject()) + prefixed(" from ", entry.address())
                + prefixed(", grant ", entry.grant())
                + prefixed(", job ", entry.job()) + prefixed(": ", entry.detail());
    }

    private static String prefixed(String lead, String text) {
        return text.isEmpty() ? "" : lead + text;
    }

    @Command(
            name = "ca",
            description = {
                "Print the CA certificates of the remote port.",
                "Docker, podman, curl and browsers need them. The banyan command does not."
            },
            footer = {"banyan access ca > ca.crt"})
    void ca() {
        console.printExact(SecretFiles.Content.of(
                        Path.of(""), certificates(remoteSettings()).authorities())
                .text()
                .strip());
    }

    private AccessDirectory directory() {
        return AccessDirectory.in(node.stateDirectory());
    }

    private Section banyanSettings() {
        node.refuseTokenOnlyUserIfNoConfig();
        Config config = node.settings().config();
        Enrolment.requireJoined(config);
        return Section.at(Enrolment.complete(config), "banyan");
    }

    private RemoteSettings remoteSettings() {
        return RemoteSettings.from(banyanSettings())
                .orElseThrow(() -> new CommandFailedException("this node has no remote port; add a line such as"
                        + " 'banyan.remote.port = 7443' to " + node.file() + " and restart the node"));
    }

    private RemoteCertificates certificates(RemoteSettings settings) {
        Section banyan = banyanSettings();
        settings.requireCertificates(banyan);
        SecuritySettings.Files files =
                SecuritySettings.from(banyan.section("security")).credentials().orElseThrow();
        return runIo(() -> RemoteCertificates.load(
                settings,
                directory(),
                new RemoteCertificates.NodeIdentity(
                        banyan.text("name"),
                        Signer.read(files.key(), files.certificate()),
                        PemFile.readCertificates(files.trusted()))));
    }

    private static <T> T runIo(AccessDirectory.Change<T> work) {
        try {
            return work.run();
        } catch (FileSystemException e) {
            throw new CommandFailedException(
                    "cannot use " + e.getFile() + ": " + SecretFiles.reason(e)
                            + "; run this as the user that runs the node",
                    e);
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
    }

    private static String describeMembers(Grant grant) {
        String selector = grant.permissions().selector();
        return selector.isEmpty() ? "all members" : selector;
    }

    private static String joined(List<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
