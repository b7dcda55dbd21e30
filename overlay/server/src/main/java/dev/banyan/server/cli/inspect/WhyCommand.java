package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.WhyReport;
import dev.banyan.server.cli.client.UrlText;
import dev.banyan.server.cli.options.AdminCommand;
import java.time.LocalDate;
import java.time.ZoneId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan why}: explains how a member chose its parent. */
@Command(
        name = "why",
        description = {
            "Explain how a member chose its parent.",
            "Shows what caused the member's last change of parent, why it chose the new parent and which"
                    + " candidates it rejected, with the values that it knew at the time.",
            "A candidate's cost is the delay from the root through that candidate, plus a fraction of"
                    + " the delay of the link to it. A candidate in another site costs at least 500 ms more."
        },
        footer = {"banyan why web-7"})
public final class WhyCommand extends AdminCommand implements Runnable {

    @Parameters(paramLabel = "NODE", description = "The member name.")
    private String member = "";

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        WhyReport report = node.client().get("/v1/members/" + UrlText.segment(member) + "/why", WhyReport.class);
        ZoneId zone = ZoneId.systemDefault();
        console.printResult(
                json,
                report,
                () -> WhyText.of(report, new EventText(zone, LocalDate.now(zone)), console.resultColumns()));
    }
}
