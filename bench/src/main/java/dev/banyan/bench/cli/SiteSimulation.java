package dev.banyan.bench.cli;

import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.simulate.SimulationPlan;
import dev.banyan.bench.simulate.SiteScenario;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.text.Format;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code banyan simulate --sites}: parses the layout, runs the {@link SiteScenario} and prints its result. */
final class SiteSimulation {
    private static final Pattern LAYOUT = Pattern.compile("([1-9]\\d?)(?:[xX]([1-9]\\d?))?");

    /** The options that can be combined with {@code --sites}. */
    static final Set<String> ALLOWED_OPTIONS =
            Set.of("--sites", "--members", "--seed", "--fan-out", "--protocol", "--json");

    private final SiteScenario scenario;

    /** @throws IllegalArgumentException if the layout is malformed or the plan has too few members for it */
    SiteSimulation(String layout, SimulationPlan plan) {
        Matcher counts = LAYOUT.matcher(layout);
        if (!counts.matches()) {
            throw new IllegalArgumentException(
                    "--sites must be a number of sites such as 3, or regions and zones such as 3x3, was " + layout);
        }
        this.scenario = new SiteScenario(
                plan,
                Integer.parseInt(counts.group(1)),
                counts.group(2) == null ? 1 : Integer.parseInt(counts.group(2)));
    }

    /** @throws CommandFailedException if a member did not get the file */
    void run(ReportCommand output) {
        SiteScenario.Report report = scenario.run();
        output.print(report, SiteSimulation::lines);
        if (report.verified() < report.members() - 1) {
            throw new CommandFailedException(
                    "only " + report.verified() + " of " + (report.members() - 1) + " recipients received the file");
        }
    }

    private static List<String> lines(SiteScenario.Report report) {
        List<String> lines = new FigureTable<>(report.sites())
                .text("", row -> row.name())
                .figure("members", row -> row.members())
                .figure("tree entries", row -> row.treeEntries())
                .decimal("copies in", 2, row -> row.copies())
                .figure("minimum", row -> row.minimum())
                .figure("unicast", row -> row.unicast())
                .lines();
        lines.add(Format.bytes(report.fileBytes()) + " reached " + report.verified() + " recipients in "
                + Format.decimal(report.seconds(), 2) + " virtual s; the source sent "
                + Format.decimal(report.sourceCopies(), 2) + " copies");
        lines.add(Format.decimal(report.crossings(), 2) + " copies crossed between sites; the minimum is "
                + report.minimum() + ", unicast needs " + report.unicast());
        return lines;
    }
}
