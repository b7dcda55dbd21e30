package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus.Member;
import dev.banyan.overlay.DeploymentStatus.MemberState;
import dev.banyan.overlay.release.core.VersionId;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats deployments. The details of one fit on a screen, however many members it has. */
final class DeploymentText {
    private static final int NAMES_MAX = 5;
    private static final int CAUSES_MAX = 3;
    private static final int WAVES_MAX = 8;

    private DeploymentText() {}

    static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String word(MemberState state) {
        return state == MemberState.WAITING ? "waiting for content" : word(state.name());
    }

    static String version(String id) {
        return id.isEmpty() ? "none" : VersionId.abbreviate(id);
    }

    static String names(List<Member> members) {
        return Format.names(members.stream().map(Member::name).toList(), NAMES_MAX);
    }

    /** The members that need an operator. */
    static List<Member> troubled(DeploymentReport report) {
        return report.members().stream()
                .filter(member -> member.state() == MemberState.BEHIND
                        || (member.state() != MemberState.REFUSED
                                && !cause(member).isEmpty()))
                .toList();
    }

    static String cause(Member member) {
        return member.state() == MemberState.BEHIND
                ? "it has not received the record"
                : cause(member.detail(), member.output());
    }

    static String cause(String detail, List<String> output) {
        return detail + (output.isEmpty() ? "" : ": " + output.get(output.size() - 1));
    }

    /** The number of members in each state, such as "3 current, 1 offline". */
    static String tally(DeploymentReport report) {
        return Stream.of(MemberState.values())
                .filter(state -> report.count(state) > 0)
                .map(state -> report.count(state) + " " + word(state))
                .collect(Collectors.joining(", "));
    }

    static String summary(DeploymentReport report) {
        return report.name() + ": " + word(report.generation().state())
                + (report.reason().isEmpty() ? "" : " (" + report.reason() + ")")
                + (tally(report).isEmpty() ? "" : "; " + tally(report));
    }

    /** The version that the members are to run in the end. */
    private static String desired(GenerationLine generation) {
        boolean isReverted = generation.state().endsWith("_BACK");
        return version(isReverted ? generation.stableVersion() : generation.version());
    }

    static Table table(List<DeploymentReport> reports) {
        List<MemberState> shown = List.of(
                MemberState.CURRENT, MemberState.STAGED, MemberState.FAILED, MemberState.DRIFTED, MemberState.OFFLINE);
        Table table = new Table().name("name").text("version", 0).text("state", 0);
        shown.forEach(state -> table.figure(word(state), 0));
        table.figure("other", 1).text("where", 2);
        for (DeploymentReport report : reports) {
            List<String> row = new ArrayList<>(List.of(
                    report.name(),
                    desired(report.generation()),
                    word(report.generation().state())));
            shown.forEach(state -> row.add(String.valueOf(report.count(state))));
            int others = Stream.of(MemberState.values())
                    .filter(state -> !shown.contains(state))
                    .mapToInt(report::count)
                    .sum();
            row.add(others == 0 ? "" : String.valueOf(others));
            row.add(report.generation().selector());
            table.row(row);
        }
        return table;
    }

    static List<String> details(DeploymentReport report) {
        GenerationLine generation = report.generation();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("name", report.name()));
        rows.add(List.of(
                "state",
                report.reason().startsWith(word(generation.state()))
                        ? report.reason()
                        : word(generation.state()) + (report.reason().isEmpty() ? "" : ": " + report.reason())));
        rows.add(List.of(
                "version",
                desired(generation)
                        + (generation.stableVersion().isEmpty()
                                        || version(generation.stableVersion()).equals(desired(generation))
                                ? ""
                                : " (stable: " + version(generation.stableVersion()) + ")")));
        rows.add(List.of(
                "generation",
                generation.number() + ": " + generation.action() + " of " + version(generation.version()) + " by "
                        + generation.author() + " at " + generation.created()));
        rows.add(List.of("message", generation.message()));
        rows.add(List.of("where", generation.selector()));
        rows.add(List.of("waves", report.wave() == 0 ? "" : waves(report)));
        for (MemberState state : MemberState.values()) {
            List<Member> members = report.in(state);
            rows.add(List.of(
                    word(state),
                    report.count(state) == 0
                            ? ""
                            : report.count(state) + (members.isEmpty() ? "" : ": " + names(members))));
        }
        rows.removeIf(row -> row.get(1).isEmpty());
        List<String> lines = new ArrayList<>(Columns.lines(Columns.left(2), rows));
        report.members().stream()
                .filter(member -> !member.detail().isEmpty())
                .limit(CAUSES_MAX)
                .forEach(member -> lines.add(member.name() + ": " + cause(member)));
        return lines;
    }

    private static String waves(DeploymentReport report) {
        List<Integer> last = report.waveSizes()
                .subList(
                        Math.max(0, report.waveSizes().size() - WAVES_MAX),
                        report.waveSizes().size());
        return report.wave() + ", with " + (last.size() < report.wave() ? "..., " : "")
                + last.stream().map(String::valueOf).collect(Collectors.joining(", "))
                + (last.equals(List.of(1)) ? " member" : " members");
    }

    static Table history(DeploymentHistory history) {
        Table table = new Table()
                .figure("generation", 0)
                .text("action", 0)
                .text("version", 0)
                .text("state", 0)
                .name("by")
                .text("created", 2)
                .text("message", 1);
        history.generations()
                .forEach(one -> table.row(List.of(
                        String.valueOf(one.number()),
                        one.action(),
                        version(one.version()),
                        word(one.state()),
                        one.author(),
                        one.created(),
                        one.message())));
        return table;
    }

    static List<String> plan(DeploymentPlan plan) {
        List<String> lines = new ArrayList<>();
        lines.add(plan.name() + ": would deploy version " + version(plan.version()) + " ("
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
