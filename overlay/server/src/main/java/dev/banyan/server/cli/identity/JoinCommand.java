package dev.banyan.server.cli.identity;

import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolException;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.enrol.LocalMachine;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.tree.config.Section;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan join}: enrols this machine with a token. */
@Command(
        name = "join",
        description = {
            "Set up this machine as a node, with a join token.",
            "Generates a key, obtains a certificate from the issuer, and writes node.conf. The key never leaves this machine. Repeating the command changes nothing, unless the certificate is no longer valid or the machine has lost its address."
        },
        footer = {"echo TOKEN | banyan join -", "banyan join --token-file token.txt --name web-1 --label role=web"})
public final class JoinCommand extends BaseCommand implements Runnable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    @Parameters(
            paramLabel = "TOKEN",
            arity = "0..*",
            description =
                    "The output of 'banyan token create', or '-' to read it from stdin (default: $$BANYAN_JOIN_TOKEN).")
    private List<String> tokenParts = List.of();

    @Option(names = "--token-file", paramLabel = "FILE", description = "Read the token from a file.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long to try to reach the issuer (default: 60s).")
    private Duration timeout = DEFAULT_TIMEOUT;

    @Option(
            names = "--proxy",
            paramLabel = "URL",
            description =
                    "The HTTP proxy for this command and the node, or 'none' (default: a direct connection, else $$https_proxy, $$all_proxy or $$http_proxy).")
    private @Nullable String proxy;

    @Mixin
    private final SetupOptions options = new SetupOptions();

    /** Whether the join obtained a new certificate, and the description of its route to the issuer. */
    private record Outcome(boolean obtainedCertificate, String route) {}

    /**
     * Joins with the token from the environment and creates the missing configuration file, as {@code banyan join} would.
     *
     * @param overrides the node's {@code KEY=VALUE} settings, which may name its proxy
     */
    public static void joinFromEnvironment(Console console, Path config, List<String> overrides) {
        JoinCommand join = new JoinCommand();
        join.setConsole(console);
        Section link = Section.at(
                NodeConfig.load(overrides.stream()
                                .filter(override -> override.strip().startsWith("banyan.link"))
                                .toList())
                        .config(),
                "banyan.link");
        Outcome outcome;
        if (NodeOptions.isInstalledFile(config)) {
            outcome = join.join(NodeSetup.of(join.options), link);
        } else {
            Path directory = Objects.requireNonNull(config.toAbsolutePath().getParent());
            join.options.directory = directory;
            outcome = join.join(new NodeSetup(join.options, config, directory), link);
        }
        if (!outcome.route().equals(JoinRoute.DIRECT_DESCRIPTION)) {
            console.note("joined; route: " + outcome.route());
        }
    }

    @Override
    public void run() {
        NodeSetup setup = NodeSetup.of(options);
        Outcome outcome = join(setup, Section.at(setup.existingConfig(), "link"));
        setup.printSummary(
                console, outcome.obtainedCertificate() ? "joined" : "already joined", Optional.of(outcome.route()));
    }

    private Outcome join(NodeSetup setup, Section configuredLink) {
        JoinToken token = readToken();
        setup.checkLabelsAndHooks();
        // Rejects an invalid --address before anything is created or contacted.
        setup.linkSettings();
        JoinRoute routeChooser =
                new JoinRoute(configuredLink, Optional.ofNullable(proxy), System.getenv(), console::notice);
        IdentityDirectory identity = setup.identity();
        try (Closeable ignored = setup.lock()) {
            boolean isNew = !identity.hasCertificate();
            if (!isNew) {
                requireSameIssuer(setup, token);
            }
            long startNanos = System.nanoTime();
            ProxySettings route = routeChooser.choose(identity, token.issuer(), timeout);
            Duration remainingTimeout = timeout.minusSeconds(
                    Math.min(timeout.toSeconds(), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos)));
            ListenSettings link = setup.linkSettings(token.issuer().addresses(), route);
            boolean needsCertificate =
                    isNew || identity.certificate().getNotAfter().toInstant().isBefore(Instant.now());
            if (isNew) {
                // Record the route first: once the certificate exists, a repeated command uses only the recorded route.
                routeChooser.store(identity, route);
                try {
                    enrol(setup, token, link, route, remainingTimeout);
                } finally {
                    if (!identity.hasCertificate()) {
                        routeChooser.store(identity, ProxySettings.DIRECT);
                    }
                }
            } else {
                needsCertificate =
                        needsCertificate || !identity.redeclare(token.issuer(), route, setup.declaration(link));
                if (needsCertificate) {
                    identity.join(
                            token,
                            route,
                            identity.enrolmentSettings().getString("name"),
                            setup.declaration(link),
                            remainingTimeout,
                            console::notice);
                }
            }
            routeChooser.store(identity, route);
            setup.writeConfig(link, isNew, List.of());
            if (route.proxy().isPresent()
                    && !identity.enrolmentSettings().getString("role").equals("edge")) {
                console.notice(
                        "warning: only links use the proxy; a core node also needs direct connections to the other core nodes");
            }
            return new Outcome(needsCertificate, JoinRoute.describe(route, token.issuer()));
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
    }

    private static void requireSameIssuer(NodeSetup setup, JoinToken token) throws IOException {
        if (setup.identity()
                .issuer()
                .filter(known -> known.keyId().equals(token.issuer().keyId()))
                .isEmpty()) {
            throw new CommandFailedException(
                    "this machine has joined another issuer, and its identity is never replaced; for a second node, pass --directory and --address, or run 'banyan node reset' first");
        }
        setup.requireUnchanged();
    }

    private void enrol(
            NodeSetup setup, JoinToken token, ListenSettings link, ProxySettings route, Duration remainingTimeout)
            throws IOException {
        String name = setup.givenName().orElseGet(() -> LocalMachine.defaultNodeName(link.advertisedHost()));
        Declaration declaration = setup.declaration(link);
        if (setup.hasGivenAddress() && token.issuer().addresses().contains(declaration.linkAddress())) {
            throw CommandFailedException.usage("--address " + declaration.linkAddress()
                    + " belongs to the issuer; give an address or port of the new node");
        }
        try {
            setup.identity().join(token, route, name, declaration, remainingTimeout, console::notice);
        } catch (EnrolException e) {
            if (e.kind() != EnrolResponse.Cause.NAME_TAKEN
                    || setup.givenName().isPresent()
                    || !setup.hasGivenAddress()) {
                throw e;
            }
            // Probably a second node on this machine.
            String fallbackName = LocalMachine.sanitizedName(
                    name + "-" + declaration.linkAddress().replaceFirst(":7360$", ""));
            console.notice("the name " + name + " is taken; using " + fallbackName);
            setup.identity().join(token, route, fallbackName, declaration, remainingTimeout, console::notice);
        }
    }

    private JoinToken readToken() {
        if (tokenFile != null && !tokenParts.isEmpty()) {
            throw CommandFailedException.usage("pass either TOKEN or --token-file");
        }
        String environmentToken = Objects.requireNonNullElse(System.getenv(JoinToken.ENVIRONMENT_VARIABLE), "");
        try {
            if (tokenFile != null && JoinToken.looksLikeToken(tokenFile.toString())) {
                throw new IllegalArgumentException(
                        "--token-file needs the path of a file; pass the token itself without this option");
            } else if (tokenFile != null) {
                return JoinToken.read(tokenFile);
            } else if (tokenParts.equals(List.of("-"))) {
                return JoinToken.read(System.in);
            } else if (tokenParts.isEmpty() && environmentToken.isBlank()) {
                throw new IllegalArgumentException(
                        "no token given; run 'banyan token create' on the issuer, and then the command that it prints");
            }
            // A terminal or a mail program may have wrapped the token.
            return JoinToken.parse(tokenParts.isEmpty() ? environmentToken : String.join("", tokenParts));
        } catch (IllegalArgumentException e) {
            throw CommandFailedException.usage(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot read the token from " + Objects.toString(tokenFile, "stdin") + ": " + SecretFiles.reason(e),
                    e);
        }
    }
}
