package dev.banyan.server.cli.identity;

import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.Ttl;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.identity.issuer.TokenEntry;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan token}: manages the issuer's join tokens. */
@Command(
        name = "token",
        description = {
            "Create, list and remove join tokens.",
            "Run these commands on the issuer, as the user of its node or as root. They take effect immediately, and do not need the node to be running."
        },
        footer = {"banyan token create --ttl 1h --uses 500", "banyan token list"})
public final class TokenCommand extends AdminCommand {
    private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9_.*-]{1,128}");
    private static final int WILDCARDS_MAX = 3;

    /**
     * The description of a token, for JSON output and for a table row.
     *
     * @param expires the expiry time in ISO 8601; null for never
     * @param used the number of uses so far
     * @param uses the maximum number of uses; null for no limit
     * @param token the secret text; null except in the result of {@code token create}
     */
    record Line(
            String id,
            @Nullable String expires,
            int used,
            @Nullable Integer uses,
            String role,
            List<String> names,
            boolean replace,
            @Nullable String token) {
        static Line of(TokenEntry entry, int used, @Nullable String token) {
            TokenEntry.Terms terms = entry.terms();
            String expires = entry.expiresMillis() == 0
                    ? null
                    : Instant.ofEpochMilli(entry.expiresMillis())
                            .truncatedTo(ChronoUnit.SECONDS)
                            .toString();
            return new Line(
                    entry.id(),
                    expires,
                    used,
                    terms.uses() == 0 ? null : terms.uses(),
                    terms.core() ? "core" : "edge",
                    terms.names(),
                    terms.replace(),
                    token);
        }
    }

    static final class CreateOptions {
        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                defaultValue = "1h",
                description = "How long the token is valid, such as 30m or 7d, or 'none' (default: ${DEFAULT-VALUE}).")
        private String ttl = "";

        @Option(
                names = "--uses",
                paramLabel = "N",
                description =
                        "How many machines may join with it (default: no limit, or one per --name without a wildcard).")
        private @Nullable Integer uses;

        @Option(names = "--core", description = "Enrol core nodes instead of edge nodes.")
        private boolean core;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Allow only this name; '*' matches any text. Names that may send files or start hooks, and revoked names, must be given without a wildcard. Repeatable.")
        private List<String> names = new ArrayList<>();

        @Option(
                names = "--replace",
                description =
                        "Allow a machine to take the name of an enrolled node, whose certificate is then revoked.")
        private boolean replace;

        @Option(
                names = "--deploy-from",
                paramLabel = "NAME",
                split = ",",
                description =
                        "The nodes whose deployments the machines follow, or '' for none (default: the issuer's banyan.deploy.from).")
        private @Nullable List<String> deployers;

        @Option(
                names = "--address",
                paramLabel = "HOST:PORT",
                description = "Where joining machines reach the issuer (default: its link address). Repeatable.")
        private List<String> addresses = new ArrayList<>();

        @Option(
                names = {"-q", "--quiet"},
                description = "Print only the token.")
        private boolean quiet;

        @Option(names = "--json", description = "Print the result as a JSON object.")
        private boolean json;
    }

    @Command(
            name = "create",
            description = {
                "Create a join token and print the join command.",
                "The token is a secret, and cannot be shown again."
            },
            footer = {
                "banyan token create --ttl 1h --uses 500",
                "# A machine that may send files to the others",
                "banyan token create --name build-1"
            })
    void create(@Mixin CreateOptions options) {
        node.refuseTokenOnlyUserIfNoConfig();
        TokenEntry.Terms terms = terms(options);
        Duration lifetime = Ttl.parse(options.ttl, "30m or 7d");
        IssuerDirectory issuer = issuer();
        List<String> addresses = addresses(options.addresses);
        console.makeOutPrivate();
        try {
            JoinToken token = issuer.createToken(terms, lifetime, addresses, Instant.now());
            Line line = Line.of(issuer.token(token.id()).orElseThrow(), 0, token.text());
            if (options.json) {
                console.printJson(line);
            } else if (options.quiet) {
                console.print(token.text());
            } else {
                boolean hasOneName =
                        terms.names().size() == 1 && !terms.names().getFirst().contains("*");
                // echo is a shell builtin, so the token appears in no process list.
                console.print("echo " + token.text() + " | "
                        + NodeSetup.launcherCommand().replaceFirst(".*/.*", "./banyan") + " join -"
                        + (hasOneName ? " --name " + options.names.getFirst() : ""));
                console.note("token " + line.id() + " enrols "
                        + (terms.uses() == 0
                                ? "any number of " + line.role() + " nodes"
                                : Format.count(terms.uses(), line.role() + " node", line.role() + " nodes"))
                        + (line.expires() == null ? ", and never expires" : " until " + line.expires())
                        + "; run the command above on each machine");
            }
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
    }

    private TokenEntry.Terms terms(CreateOptions options) {
        for (String name : options.names) {
            long wildcards = name.chars().filter(c -> c == '*').count();
            if (wildcards == 0
                    ? !NodeConfig.isNodeName(name)
                    : wildcards > WILDCARDS_MAX || !NAME_PATTERN.matcher(name).matches()) {
                throw CommandFailedException.usage("--name must be a node name, or a pattern with up to "
                        + WILDCARDS_MAX + " wildcards such as 'web-*', was '" + name + "'");
            }
        }
        if (options.uses != null && options.uses < 1) {
            throw CommandFailedException.usage(
                    "--uses must be at least 1, was " + options.uses + "; omit it for no limit");
        }
        int defaultUses = options.names.stream().anyMatch(name -> name.contains("*")) ? 0 : options.names.size();
        return new TokenEntry.Terms(
                options.uses == null ? defaultUses : options.uses,
                options.core,
                options.names,
                options.replace,
                deployers(options.deployers));
    }

    private List<String> deployers(@Nullable List<String> given) {
        if (given == null) {
            return NodeSettings.of(node.settings().config()).deployers();
        }
        List<String> names = given.stream().filter(name -> !name.isEmpty()).toList();
        SetupOptions.requireDeployerNames(names);
        return names;
    }

    private List<String> addresses(List<String> given) {
        if (given.isEmpty()) {
            ListenSettings link = ListenSettings.from(Section.at(node.settings().config(), "banyan.link"));
            return List.of(
                    link.port() + link.advertisedPort() == 0
                            ? node.client().status().dataAddress()
                            : link.advertisedAddress(link.port()));
        }
        try {
            if (given.size() <= IssuerLocation.ADDRESSES_MAX) {
                return given.stream().map(DataAddress::normalized).toList();
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw CommandFailedException.usage("--address must be up to " + IssuerLocation.ADDRESSES_MAX
                + " addresses such as 10.0.0.7:7360, was " + given);
    }

    @Command(
            name = "list",
            description = {"List the join tokens.", "Expired tokens are listed for a week."},
            footer = {"banyan token list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        IssuerDirectory issuer = issuer();
        List<Row> rows = new ArrayList<>();
        try {
            for (TokenEntry entry : issuer.tokens()) {
                rows.add(new Row(entry, Line.of(entry, issuer.uses(entry), null)));
            }
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
        if (json) {
            console.printJson(Map.of("tokens", rows.stream().map(Row::line).toList()));
        } else if (rows.isEmpty()) {
            console.note("no tokens; create one with 'banyan token create" + node.asArguments() + "'");
        } else {
            console.print(new Table<>(rows)
                    .text("ID", 0, row -> row.line.id)
                    .text("STATE", 0, Row::state)
                    .text("EXPIRES", 1, row -> Objects.requireNonNullElse(row.line.expires, "never"))
                    .number("USED", 0, row -> row.line.used + (row.line.uses == null ? "" : "/" + row.line.uses))
                    .text("ROLE", 0, Row::role)
                    .name("NAMES", row -> row.line.names.isEmpty() ? "any" : String.join(",", row.line.names)));
        }
    }

    private record Row(TokenEntry entry, Line line) {
        String state() {
            return entry.isExpired(Instant.now()) ? "expired" : entry.isUsedUp(line.used) ? "used up" : "valid";
        }

        String role() {
            return line.role
                    + (!entry.terms().serviceAccount().isEmpty() ? ", own pod" : line.replace ? ", replaces" : "");
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a join token.",
                "Nodes that have joined with it are not affected; use 'banyan revoke' for those."
            },
            footer = {"banyan token remove 3f2a91c07b5e"})
    void remove(
            @Parameters(paramLabel = "ID", description = "The ID that 'banyan token list' shows, or the token itself.")
                    String idOrToken) {
        try {
            String id = JoinToken.looksLikeToken(idOrToken)
                    ? JoinToken.parse(idOrToken).id()
                    : idOrToken.strip().toLowerCase(Locale.ROOT);
            if (!issuer().deleteToken(id)) {
                throw new CommandFailedException("there is no token with the ID '" + id + "'; 'banyan token list"
                        + node.asArguments() + "' shows the IDs");
            }
            console.print("deleted token " + id);
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailedException("cannot delete the token: " + e.getMessage(), e);
        }
    }

    private IssuerDirectory issuer() {
        Path state = node.stateDirectory();
        IssuerDirectory issuer = IssuerDirectory.in(state);
        if (!issuer.exists()) {
            throw new CommandFailedException(
                    Files.exists(state) && !Files.isExecutable(state)
                            ? "cannot read " + state + ": permission denied; run this as the user that runs the node"
                            : "this node is not the issuer; run this on the machine that ran 'banyan init', or make a node the issuer with 'banyan ca adopt'");
        }
        return issuer;
    }
}
