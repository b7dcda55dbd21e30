package dev.banyan.server.cli.messaging;

import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.request.QueryBodies.QueryRequest;
import dev.banyan.server.admin.request.RecipientFields;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.UrlText;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan ask}: sends a query to members and prints their responses. */
@Command(
        name = "ask",
        description = {
            "Send a query to members and print their responses.",
            "On each member, 'banyan answer' or an application responds. Members that fail or do not"
                    + " respond are listed on stderr. The command fails if a responder fails, a member is unreachable, or a"
                    + " member that --to or --where selects has no responder.",
            "With more than 50 members, a summary comes first on stderr, and a terminal shows equal responses only once."
        },
        footer = {"banyan ask uptime", "banyan ask version nginx --where role=web --timeout 30s"})
public final class AskCommand extends AdminCommand implements Runnable {
    /** The maximum number of members that are named for each distinct response. */
    private static final int EXAMPLES_MAX = 3;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The query topic.")
    private String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "The query payload (default: empty).")
    private String text = "";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = DurationConverter.class,
            description = "How long to wait for responses, such as 500ms or 1m (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(
            names = "--min-members",
            paramLabel = "N",
            description = "Succeed if at least this many members respond, even if others fail.")
    private @Nullable Integer minMembers;

    @Option(names = "--all", description = "Print a line for each member, also on a terminal.")
    private boolean listsEachMember;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        AdminClient client = node.client();
        List<String> selection = targets.criteria(console, client, true);
        if (timeout.toMillis() > Integer.MAX_VALUE) {
            throw new CommandFailedException(
                    "the timeout of " + Durations.format(timeout) + " is too long; reduce --timeout");
        }
        QueryRequest request =
                new QueryRequest(text, Optional.of(Math.toIntExact(timeout.toMillis())), RecipientFields.of(selection));
        AnswersReport report = client.post("/v1/questions/" + UrlText.segment(topic), request, AnswersReport.class);
        if (report.error() != null) {
            throw new CommandFailedException("the query failed: " + report.error());
        }
        Listing listing = new Listing(console.outIsTerminal() && !listsEachMember);
        List<String> withoutResponder = report.without().stream()
                .filter(member -> !report.failures().containsKey(member))
                .toList();
        int askedCount = report.answers().size()
                + report.without().size()
                + report.silent().size();
        if (json) {
            console.printJson(report);
        } else {
            if (askedCount > Listing.ROWS_MAX) {
                console.notice(report.answers().size() + " of " + askedCount + " members responded");
            }
            lines(report.answers(), "", listing).forEach(console::print);
        }
        lines(report.failures(), "failed on ", listing).forEach(console::notice);
        if (!withoutResponder.isEmpty()) {
            console.notice("no response from " + listing.names(withoutResponder));
        }
        if (!report.silent().isEmpty()) {
            console.notice("no response within " + Durations.format(timeout) + ": " + listing.names(report.silent()));
        }
        if (report.answers().isEmpty()) {
            throw new CommandFailedException(explainNoResponses(report));
        }
        int respondedCount = report.answers().size();
        // Without --to or --where, the query is meant only for the members that have a responder.
        int expectedCount = targets.isGiven() ? askedCount : askedCount - withoutResponder.size();
        if (minMembers == null && respondedCount < expectedCount) {
            throw new CommandFailedException("only " + respondedCount + " of " + expectedCount
                    + " members responded; to accept that, pass --min-members " + respondedCount);
        }
        if (minMembers != null && respondedCount < minMembers) {
            throw new CommandFailedException("only " + respondedCount + " of the " + minMembers
                    + " members that --min-members requires responded");
        }
    }

    /** Returns the lines per member or, if {@code listing} shortens the list, per distinct text, most frequent first. */
    private static List<String> lines(SortedMap<String, String> byMember, String prefix, Listing listing) {
        List<String> lines = new ArrayList<>();
        if (!listing.shortens(byMember.size())) {
            byMember.forEach((member, text) -> addLines(lines, prefix + member, text.strip()));
            return lines;
        }
        Map<String, List<String>> byText = new LinkedHashMap<>();
        byMember.forEach((member, text) ->
                byText.computeIfAbsent(text.strip(), _ -> new ArrayList<>()).add(member));
        List<Map.Entry<String, List<String>>> groups = new ArrayList<>(byText.entrySet());
        groups.sort(Comparator.comparingInt(group -> -group.getValue().size()));
        listing.shownRows(groups)
                .forEach(group ->
                        addLines(lines, prefix + Format.names(group.getValue(), EXAMPLES_MAX), group.getKey()));
        lines.addAll(listing.moreLine(groups.size(), "use --all, --to or --where"));
        return lines;
    }

    /** Names the sender on every line, so that a line of its text cannot pass for another member's. */
    private static void addLines(List<String> lines, String sender, String text) {
        Stream.of(text.split("\r?\n", -1)).forEach(line -> lines.add(sender + ": " + line));
    }

    private String explainNoResponses(AnswersReport report) {
        if (!report.failures().isEmpty()) {
            return "no successful responses";
        }
        return report.silent().isEmpty()
                ? "no responses; run 'banyan answer " + ShellWord.of(topic)
                        + " -- COMMAND' on each member that should respond"
                : "no responses before the timeout; increase --timeout";
    }
}
