package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SendOptions.Allow;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.DirectoryArguments;
import dev.banyan.server.cli.options.LimitConverter;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.options.WaitArguments;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.tree.config.BitRate;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan send}: sends a file, a directory or stdin through a running node. */
@Command(
        name = "send",
        description = {
            "Send a file or a directory to the group.",
            "Sends FILE to all other members and waits until they have verified it and run their hooks. A member that"
                    + " has failed in the last 24 hours, or is rebooting, fails the command. Members that join"
                    + " within banyan.bulk.keep (10 minutes by default) also receive the file.",
            "The node reads FILE itself, so it must be readable by the node's user and must not change"
                    + " during the transfer; with BANYAN_TOKEN or 'banyan login', FILE is uploaded first. Interrupting this command does not stop the transfer; 'banyan"
                    + " transfer cancel' does.",
            "Each member commits a directory atomically, by switching a symbolic link to the new"
                    + " version. Files that were deleted from the source directory are absent from that version.",
            "If FILE is '-', stdin is streamed to the members as it is read. The file appears on them"
                    + " when the stream is complete.",
            "--detach prints the transfer ID. It takes effect when the node has the whole input. --timeout starts when the input has been read, and includes the upload to a remote node."
        },
        footer = {
            "banyan send release.iso",
            "banyan send dist --name app --exclude '*.log' --where role=web",
            "# Show what would be transferred",
            "banyan send /srv/app --dry-run",
            "pg_dump shop | banyan send - --name shop.sql"
        })
public final class SendCommand extends AdminCommand implements Runnable {
    private static final String STDIN = "-";
    private static final Pattern URL =
            Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*://[^/]*(/([^?#]*/)?(?<last>[^/?#]+)?.*)?");

    private final Stdin stdin;
    private final Signals signals;

    @Parameters(paramLabel = "FILE", description = "The file or directory, or '-' for stdin.")
    private Path file = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The name under which members store the file or directory (default: its own). Required with '-'.")
    private @Nullable String name;

    @Option(
            names = "--wait",
            paramLabel = "COUNT",
            defaultValue = "all",
            converter = WaitTarget.Converter.class,
            description = "'all': wait until every recipient has the file or has failed; a number: wait for"
                    + " that many, and fail if fewer succeed (default: ${DEFAULT-VALUE}).")
    private WaitTarget waitTarget = WaitTarget.NONE;

    @Mixin
    private final WaitArguments waitArguments = new WaitArguments();

    @Option(
            names = "--limit",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "Limit the rate at which each node uploads this file, in bits per second, such as"
                    + " 64kbit or 40mbit. 'banyan transfer limit' changes it later.")
    private @Nullable BitRate limit;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Mixin
    private final DirectoryArguments directoryArguments = new DirectoryArguments();

    @Option(
            names = "--dry-run",
            description = "Show the recipients, how much data each needs and the estimated time, without"
                    + " sending or changing anything.")
    private boolean dryRun;

    @Option(
            names = "--mode",
            paramLabel = "OCTAL",
            description =
                    "With '-': the permissions of the stored file, such as 600 (default: those of a redirected file;"
                            + " for a pipe, each member's umask).")
    private @Nullable String mode;

    @Option(
            names = "--all-members",
            description = "Send a directory to all members, although its last release went only to some.")
    private boolean allMembers;

    @Option(names = "--allow-empty", description = "Send an empty file, input or directory instead of refusing it.")
    private boolean allowEmpty;

    @Option(names = "--allow-unreachable", description = "Do not count the members that were down before the send.")
    private boolean allowUnreachable;

    @Option(
            names = "--allow-skipped-hook",
            description = "Succeed even if a member's banyan.receive.hook-from does not let this node start its hook.")
    private boolean allowSkippedHook;

    @Option(names = "--json", description = "Print the final state as a JSON object.")
    private boolean json;

    SendCommand() {
        this(System.in, new JvmSignals());
    }

    /** Creates a command that reads the given stream instead of this process's stdin. */
    public SendCommand(InputStream stdin, Signals signals) {
        this.stdin = new Stdin(stdin);
        this.signals = signals;
    }

    @Override
    public void run() {
        waitTarget = waitTarget.unlessDetached(waitArguments, spec);
        AdminClient client = node.localOrRemoteClient(console);
        client.setWaitLimit(waitArguments.limit());
        SendReport started = startTransfer(client);
        if (dryRun) {
            new DryRunMonitor(console, json).follow(client, started);
            return;
        }
        new TransferMonitor(console, signals, node, waitTarget, json)
                .withTimeout(client.remainingWait(waitArguments.limit()))
                .withUnreachableAdvice(
                        "send it again when they return, or add --allow-unreachable to ignore members that are down")
                .follow(client, started);
    }

    private SendReport startTransfer(AdminClient client) {
        if (file.toString().isEmpty()) {
            throw new UsageException("FILE is an empty string; is a variable unset? Use . for the working directory");
        }
        boolean piped = file.toString().equals(STDIN);
        FileNames.requireValid("--name", name);
        if (directoryArguments.withOwners() && (piped || Files.isRegularFile(file))) {
            throw new UsageException("--owner applies only to a directory; send the file in one, or omit --owner");
        }
        if (!piped) {
            requireNoUrl();
            if (name == null) {
                directoryArguments.refuseGenericName(file.toAbsolutePath().normalize());
            }
            if (mode != null) {
                throw new UsageException("--mode applies only to stdin; a file keeps its own mode");
            }
            return client.transfers()
                    .send(
                            file.toAbsolutePath().normalize(),
                            Optional.ofNullable(name),
                            options(client, OptionalInt.empty()));
        }
        if (name == null) {
            throw new UsageException("sending stdin requires a name: send - --name NAME");
        }
        if (dryRun) {
            throw new UsageException("--dry-run cannot be used with stdin");
        }
        if (directoryArguments.hasExecutablePatterns()) {
            throw new UsageException("--executable cannot be used with stdin");
        }
        if (mode != null && !mode.matches("0?[0-7]{3}")) {
            throw new UsageException("--mode must be octal permissions such as 600, was '" + mode + "'");
        }
        OptionalInt permissions = mode == null ? stdin.mode() : OptionalInt.of(Integer.parseInt(mode, 8));
        return client.transfers().send(stdin, name, options(client, permissions));
    }

    private SendOptions options(AdminClient client, OptionalInt streamMode) {
        Set<Allow> allowed = EnumSet.noneOf(Allow.class);
        TargetOptions.requireNoSelector(allMembers, spec);
        if (allMembers) {
            allowed.add(Allow.ALL_MEMBERS);
        }
        if (allowEmpty) {
            allowed.add(Allow.EMPTY);
        }
        if (allowUnreachable) {
            allowed.add(Allow.UNREACHABLE);
        }
        if (allowSkippedHook) {
            allowed.add(Allow.SKIPPED_HOOK);
        }
        DirectoryOptions directory = directoryArguments.options();
        return new SendOptions(
                limit == null ? 0 : limit.bitsPerSecond(),
                targets.criteria(console, client, false),
                directory,
                dryRun,
                allowed,
                streamMode);
    }

    private void requireNoUrl() {
        String argument = spec.commandLine()
                .getParseResult()
                .matchedPositional(0)
                .originalStringValues()
                .getFirst();
        Matcher url = URL.matcher(argument);
        if (url.matches() && !Files.exists(file)) {
            String lastSegment = url.group("last");
            String redacted = HttpUrl.redact(argument);
            throw new CommandFailedException(redacted + " is a URL, not a file; use 'banyan get' or"
                    + " 'banyan preload', or pipe it: "
                    + "curl -fL " + (redacted.equals(argument) ? ShellWord.of(argument) : "URL")
                    + " | banyan send - --name "
                    + ShellWord.of(lastSegment == null ? "NAME" : lastSegment) + node.asArguments());
        }
    }
}
