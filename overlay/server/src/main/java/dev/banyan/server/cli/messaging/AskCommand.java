package dev.banyan.server.cli.messaging;

import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.List;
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
                    + " respond are listed on stderr. The exit code is 0 if at least one member responds."
        },
        footer = {"banyan ask uptime", "banyan ask version nginx --where role=web --within 5s"})
public final class AskCommand implements Runnable {
    private final Console console;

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
            names = "--within",
            paramLabel = "TIME",
            defaultValue = "1s",
            converter = DurationConverter.class,
            description = "How long to wait for responses, such as 500ms or 1m (default: ${DEFAULT-VALUE}).")
    private Duration within = Duration.ZERO;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    AskCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        AdminClient client = node.client();
        AnswersReport report = client.queries().ask(topic, text, within, targets.members(console, client));
        if (json) {
            console.printJson(report);
        } else {
            report.answers().forEach((member, answer) -> console.print(member + ": " + answer.strip()));
        }
        report.failures().forEach((member, cause) -> console.note("banyan: failed on " + member + ": " + cause));
        List<String> without = report.without().stream()
                .filter(member -> !report.failures().containsKey(member))
                .toList();
        if (!without.isEmpty()) {
            console.note("banyan: no response from " + String.join(", ", without));
        }
        if (!report.silent().isEmpty()) {
            console.note(
                    "banyan: no response within " + Durations.text(within) + ": " + String.join(", ", report.silent()));
        }
        if (report.answers().isEmpty()) {
            throw new CommandFailedException(withoutResponses(report));
        }
    }

    private String withoutResponses(AnswersReport report) {
        if (!report.failures().isEmpty()) {
            return "no successful responses";
        }
        return report.silent().isEmpty()
                ? "no responses; run 'banyan answer " + ShellWord.of(topic)
                        + " -- COMMAND' on each member that should respond"
                : "no responses before the timeout; increase --within";
    }
}
