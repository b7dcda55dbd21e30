package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus.MemberState;
import dev.banyan.overlay.base.text.ProgramOutput;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.DeploymentReport.Member;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.cli.text.Fields;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.cli.transfer.SavingsText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats deployments. Lists are shortened, so that the details fit on one screen however many members there are. */
final class DeploymentText {
    private static final int NAMES_MAX = 5;
    private static final int NOTE_LINES_MAX = 3;
    private static final int WAVES_MAX = 8;

    private DeploymentText() {}

    static String displayName(String enumName) {
        return enumName.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static String shortVersion(String id) {
        return id.isEmpty() ? "none" : VersionId.abbreviate(id);
    }

    /** The name, with the environment unless it is the default one. */
    static String title(DeploymentReport report) {
        return report.name() + (report.environment().isEmpty() ? "" : " (" + report.environment() + ")");
    }

    /** The arguments that select the deployment in a suggested command. */
    static String commandArguments(DeploymentReport report) {
        return ShellWord.of(report.name())
                + (report.environment().isEmpty() ? "" : " --environment " + report.environment());
    }

    /** Returns lines naming the members that count as current although they run their own stable version, not the desired one. */
    static List<String> otherVersionNotes(DeploymentReport report) {
        return report.membersIn(MemberState.CURRENT).stream()
                .filter(member -> !shortVersion(member.version()).equals(shortVersion(report.desiredVersion())))
                .collect(Collectors.groupingBy(Member::version, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .limit(NOTE_LINES_MAX)
                .map(group -> "the stable version of " + formatNames(group.getValue()) + " is "
                        + shortVersion(group.getKey()))
                .toList();
    }

    static String formatNames(List<Member> members) {
        return Format.names(members.stream().map(Member::name).toList(), NAMES_MAX);
    }

    /** The members that have a {@link #cause}, except those that are current or refuse the deployment. */
    static List<Member> troubledMembers(DeploymentReport report) {
        return report.members().stream()
                .filter(member -> member.state() == MemberState.BEHIND
                        // The detail of a current member is only a warning.
                        || (member.state() != MemberState.REFUSED
                                && member.state() != MemberState.CURRENT
                                && !cause(member).isEmpty()))
                .toList();
    }

    /** Describes a member's problem or warning; empty if it has none. */
    static String cause(Member member) {
        return member.state() == MemberState.BEHIND
                ? "it has not received the record"
                : ProgramOutput.appendTo(member.detail(), member.output());
    }

    /** The number of members in each state, such as "3 current, 1 offline". */
    static String tally(DeploymentReport report) {
        return report.conditions().entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }

    static String summary(DeploymentReport report) {
        return title(report) + ": " + displayName(report.generation().state())
                + (report.reason().isEmpty() ? "" : " (" + report.reason() + ")")
                + (tally(report).isEmpty() ? "" : "; " + tally(report));
    }

    static Table<DeploymentReport> table(List<DeploymentReport> reports) {
        List<String> stateColumns = new ArrayList<>(List.of("current", "staged", "failed", "drifted", "offline"));
        if (reports.stream().anyMatch(report -> report.conditions().containsKey(DeploymentReport.UNHEALTHY))) {
            stateColumns.add(DeploymentReport.UNHEALTHY);
        }
        Table<DeploymentReport> table = new Table<>(reports)
                .name("name", DeploymentText::title)
                .text("version", 0, report -> shortVersion(report.desiredVersion()))
                .text("state", 0, report -> displayName(report.generation().state()));
        stateColumns.forEach(
                state -> table.number(state, 0, report -> report.conditions().getOrDefault(state, 0)));
        return table.number("other", 1, report -> countOthers(report, stateColumns))
                .text("where", 2, report -> report.generation().selector());
    }

    private static String countOthers(DeploymentReport report, List<String> listedStates) {
        int others = report.conditions().entrySet().stream()
                .filter(count -> !listedStates.contains(count.getKey()))
                .mapToInt(Map.Entry::getValue)
                .sum();
        return others == 0 ? "" : String.valueOf(others);
    }

    static List<String> details(DeploymentReport report) {
        GenerationLine generation = report.generation();
        Fields fields = new Fields();
        fields.add("name", report.name());
        fields.add("environment", report.environment());
        fields.add(
                "state",
                report.reason().startsWith(displayName(generation.state()))
                        ? report.reason()
                        : displayName(generation.state()) + (report.reason().isEmpty() ? "" : ": " + report.reason()));
        fields.add(
                "version",
                shortVersion(report.desiredVersion())
                        + (generation.stableVersion().isEmpty()
                                        || shortVersion(generation.stableVersion())
                                                .equals(shortVersion(report.desiredVersion()))
                                ? ""
                                : " (stable: " + shortVersion(generation.stableVersion()) + ")"));
        fields.add(
                "generation",
                generation.number() + ": " + generation.action()
                        + (generation.action().equals("rollback") ? " to " : " of ")
                        + shortVersion(generation.version())
                        + " by " + generation.author() + " at " + generation.created());
        if (!report.driver().equals(generation.author())) {
            fields.add("driver", report.driver() + ", which has taken over from " + generation.author());
        }
        fields.add("client", joinNonEmpty(generation.subject(), generation.job()));
        fields.add("message", generation.message());
        fields.add("hooks", String.join(", ", report.hooks().keySet()));
        report.images().forEach(image -> fields.add("image", image));
        SavingsText.of(report.savings()).ifPresent(text -> fields.add("transfer", text));
        fields.add("where", generation.selector());
        fields.add("waves", report.wave() == 0 ? "" : describeWaves(report));
        report.conditions().forEach((state, count) -> {
            List<Member> members = report.members().stream()
                    .filter(member -> member.condition().equals(state))
                    .toList();
            fields.add(state, count + (members.isEmpty() ? "" : ": " + formatNames(members)));
        });
        List<String> lines = new ArrayList<>(fields.lines());
        report.members().stream()
                .filter(member -> !member.detail().isEmpty())
                .limit(NOTE_LINES_MAX)
                .forEach(member -> lines.add(member.name() + ": " + cause(member)));
        lines.addAll(otherVersionNotes(report));
        // Show only the first failure log, because members usually fail alike. After a rollback, the logs are no longer
        // in the members' entries but only in report.failures().
        Stream.concat(
                        report.members().stream().map(member -> logLines(member.name(), member.output())),
                        report.failures().stream().map(failure -> logLines(failure.member(), failure.output())))
                .filter(log -> !log.isEmpty())
                .findFirst()
                .ifPresent(lines::addAll);
        return lines;
    }

    private static String joinNonEmpty(@Nullable String first, @Nullable String second) {
        return Stream.of(first, second)
                .filter(text -> text != null && !text.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private static List<String> logLines(String member, List<String> output) {
        return ProgramOutput.failureLog(output).stream()
                .map(line -> member + ": " + line)
                .toList();
    }

    private static String describeWaves(DeploymentReport report) {
        List<Integer> latestSizes = report.waveSizes()
                .subList(
                        Math.max(0, report.waveSizes().size() - WAVES_MAX),
                        report.waveSizes().size());
        return report.wave() + ", with " + (latestSizes.size() < report.wave() ? "..., " : "")
                + latestSizes.stream().map(String::valueOf).collect(Collectors.joining(", "))
                + (latestSizes.equals(List.of(1)) ? " member" : " members");
    }

    static Table<GenerationLine> history(DeploymentHistory history) {
        return new Table<>(history.generations())
                .number("generation", 0, GenerationLine::number)
                .text("action", 0, GenerationLine::action)
                .text("version", 0, line -> shortVersion(line.version()))
                .text("state", 0, line -> displayName(line.state()))
                .name("by", line -> Objects.requireNonNullElse(line.subject(), line.author()))
                .text("created", 2, GenerationLine::created)
                .text("where", 1, GenerationLine::selector)
                .text("message", 1, line -> joinNonEmpty(line.message(), line.job()));
    }

    static List<String> plan(DeploymentPlan plan) {
        List<String> lines = new ArrayList<>();
        lines.add(plan.name() + ": would deploy version " + shortVersion(plan.version()) + " ("
                + Format.bytes(plan.contentBytes()) + ") to "
                + Format.count(plan.waves().stream().mapToInt(List::size).sum(), "member", "members") + ", of which "
                + plan.lacking().size() + " must download it");
        for (int wave = 0; wave < Math.min(plan.waves().size(), WAVES_MAX); wave++) {
            lines.add("  wave " + (wave + 1) + ": " + Format.names(plan.waves().get(wave), NAMES_MAX));
        }
        if (plan.waves().size() > WAVES_MAX) {
            lines.add("  and " + Format.count(plan.waves().size() - WAVES_MAX, "more wave", "more waves"));
        }
        if (!plan.offline().isEmpty()) {
            lines.add("  offline: " + Format.names(plan.offline(), NAMES_MAX));
        }
        if (!plan.refusing().isEmpty()) {
            lines.add("  refusing: " + Format.names(plan.refusing(), NAMES_MAX));
        }
        return lines;
    }
}
