package dev.banyan.server.cli;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.tree.config.BitRate;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code banyan send}: a running node sends a file or a directory to its group. */
@Command(
        name = "send",
        description = {
            "Has a running node send a file or a directory to all other members of its group, and waits until they have it. Machines that are down"
                    + " are not counted: --wait 2000 fails if fewer have the file. Who joins within"
                    + " banyan.bulk.keep (10 minutes) still gets it.",
            "The node itself reads the file, so the node's user needs to be able to, and it must not change meanwhile."
                    + " Interrupting this command does not stop the transfer; 'banyan transfers' shows it, 'banyan transfers cancel' ends"
                    + " it.",
            "A directory appears at the others at once, when all of it is there. Files that it no longer has are gone there. Its name is a"
                    + " link to the newest version.",
            "With '-' it is stdin, which the members get while it comes: 'tar c DIR | banyan send - --name DIR.tar'. It is a file there"
                    + " when all of it has come."
        })
public final class SendCommand implements Runnable {
    private static final String STDIN = "-";
    private static final Pattern URL =
            Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*://[^/]*(/([^?#]*/)?(?<last>[^/?#]+)?.*)?");

    private final Console console;
    private final InputStream stdin;
    private final Signals signals;

    @Parameters(
            paramLabel = "FILE",
            description = "The file or directory; a relative path is one from the working directory, '-' is stdin.")
    private Path file = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The name under which members store the file or directory (default: its own). Required with '-'.")
    private @Nullable String name;

    @Option(
            names = "--wait",
            paramLabel = "WHAT",
            defaultValue = "all",
            converter = SendWait.Converter.class,
            description =
                    "all: until every member has the file or has failed; a number: until so many have it, and fail if fewer do;"
                            + " none: print the id of the transfer at once (default: ${DEFAULT-VALUE}).")
    private SendWait wait = new SendWait(0);

    @Option(
            names = "--limit",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description =
                    "What each node may send of the file, all its links together: bits per second, or such as 64kbit, 40mbit,"
                            + " 1.5gbit. 'banyan transfers limit' changes it meanwhile.")
    private @Nullable BitRate limit;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(
            names = "--exclude",
            paramLabel = "GLOB",
            description =
                    "Of a directory: leave out what matches, as a line of .gitignore does; as often as needed. So do files named"
                            + " .banyanignore in it.")
    private List<String> exclude = List.of();

    @Option(
            names = "--include",
            paramLabel = "GLOB",
            description =
                    "Of a directory: send what matches nevertheless. Nothing in a directory that is left out can be.")
    private List<String> include = List.of();

    @Option(
            names = "--owner",
            description =
                    "Of a directory: with owners, groups, setuid and setgid bits. Members take them that run as root and have"
                            + " banyan.bulk.receive-owners = on.")
    private boolean withOwners;

    @Option(
            names = "--keep-versions",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Of a directory: how many former versions each member keeps (default: ${DEFAULT-VALUE}). A former version stays"
                            + " for 10 minutes in any case.")
    private int keepVersions;

    @Option(
            names = "--dry-run",
            description =
                    "Send nothing, and change nothing at any member: say who would get it, how much each lacks, and about how long"
                            + " that would take.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print one JSON object: how the transfer stands at the end.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    SendCommand(Console console) {
        this(console, System.in, new JvmSignals());
    }

    /** @param stdin in place of that of this process */
    SendCommand(Console console, InputStream stdin, Signals signals) {
        this.console = console;
        this.stdin = new Stdin(stdin);
        this.signals = signals;
    }

    @Override
    public void run() {
        AdminClient client = node.client();
        SendReport begun = begin(client);
        if (begun.fileBytes() == 0) {
            console.note("banyan: " + begun.fileName() + " is empty (0 bytes), and replaces any file of that name");
        }
        if (dryRun) {
            new RehearsalReport(console, json).follow(client, begun);
            return;
        }
        try {
            new SentReport(console, signals, node, wait, json).follow(client, begun);
        } finally {
            if (withOwners && !wait.isForNobody()) {
                tellWithoutOwners(client, begun);
            }
        }
    }

    private SendReport begin(AdminClient client) {
        if (file.toString().isEmpty()) {
            console.note("banyan: FILE is an empty string, which means the working directory; is a variable unset?");
        }
        boolean piped = file.toString().equals(STDIN);
        if (name != null && !PipedFile.isName(name)) {
            throw new ParameterException(
                    spec.commandLine(), "--name must be a plain name, without path, was '" + name + "'");
        }
        if (!piped) {
            requireNoUrl();
            DirectoryOptions directory = directory();
            SendOptions options = new SendOptions(
                    limit == null ? 0 : limit.bitsPerSecond(), targets.others(console, client), directory, dryRun);
            return client.send(file.toAbsolutePath().normalize(), Optional.ofNullable(name), options);
        }
        if (name == null) {
            throw new ParameterException(spec.commandLine(), "what comes from stdin needs a name: send - --name NAME");
        }
        if (dryRun) {
            throw new ParameterException(spec.commandLine(), "--dry-run is for files and directories, not for stdin");
        }
        return PipedFile.send(client, stdin, name, Optional.ofNullable(limit), targets.others(console, client));
    }

    private void tellWithoutOwners(AdminClient client, SendReport sent) {
        List<String> without = client.releases(Optional.of(sent.fileName())).versions().stream()
                .filter(version -> version.transfer().equals(sent.id()) && !version.owners())
                .map(ReleasesReport.Version::member)
                .toList();
        if (!without.isEmpty()) {
            console.note("banyan: without the owners at " + String.join(", ", without)
                    + ": these nodes do not run as root, or have no banyan.bulk.receive-owners = on");
        }
    }

    private DirectoryOptions directory() {
        try {
            return new DirectoryOptions(exclude, include, withOwners, keepVersions);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--keep-versions: " + e.getMessage());
        }
    }

    private void requireNoUrl() {
        String typed = spec.commandLine()
                .getParseResult()
                .matchedPositional(0)
                .originalStringValues()
                .get(0);
        Matcher url = URL.matcher(typed);
        if (url.matches() && !Files.exists(file)) {
            String last = url.group("last");
            String shown = HttpUrl.redact(typed);
            throw new CommandFailedException(shown + " is a URL, and only files are sent; use 'banyan get' or"
                    + " 'banyan preload', or pipe it: "
                    + piped(
                            "curl -fL " + (shown.equals(typed) ? ShellWord.of(typed) : "URL"),
                            last == null ? "NAME" : last));
        }
    }

    private String piped(String source, String as) {
        return source + " | banyan send - --name " + ShellWord.of(as) + node.typed();
    }
}
