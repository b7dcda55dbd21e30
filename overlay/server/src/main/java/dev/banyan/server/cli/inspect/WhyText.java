package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.WhyReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.cli.text.Wrapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats a member's last change of parent and the candidates that it considered. */
final class WhyText {
    private WhyText() {}

    /** @param width the maximum line length */
    static List<String> of(WhyReport report, EventText eventText, int width) {
        JournalEntry change = report.change();
        if (change == null) {
            return List.of(report.member() + " is not attached to the tree yet");
        }
        List<String> lines = new ArrayList<>(Wrapping.lines(
                report.member() + siteSuffix(report) + " " + position(change) + " since " + eventText.time(change.at()),
                width,
                2));
        String reason = EventText.reason(change);
        if (!reason.isEmpty()) {
            lines.addAll(Wrapping.lines("reason: " + reason, width, 2));
        }
        if (change.reason() != null && change.to() != null) {
            lines.addAll(candidateTable(change.to(), change, change.reason(), report.sites())
                    .lines(width));
        }
        return List.copyOf(lines);
    }

    private static String siteSuffix(WhyReport report) {
        String site = report.sites().get(report.member());
        return site == null ? "" : " (site " + site + ")";
    }

    private static String position(JournalEntry change) {
        if (change.kind().equals("ORPHANED")) {
            return "has been looking for a parent";
        }
        return change.to() == null ? "has been the root" : "has been a child of " + change.to();
    }

    private static Table<?> candidateTable(
            String parent, JournalEntry change, JournalEntry.Reason reason, Map<String, String> sites) {
        record Row(String member, String rtt, String fromRoot, String cost, String verdict) {}
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(
                parent,
                millis(change.rttMillis()),
                millis(change.delayToRootMillis()),
                millis(reason.costMillis()),
                "chosen"));
        for (var other : reason.turnedDown()) {
            rows.add(new Row(
                    other.member(),
                    millis(other.rttMillis()),
                    millis(other.delayToRootMillis()),
                    millis(other.costMillis()),
                    other.detail()));
        }
        return new Table<>(rows)
                .name("", Row::member)
                .text("site", 0, row -> sites.getOrDefault(row.member, ""))
                .number("round trip", 0, Row::rtt)
                .number("from the root", 1, Row::fromRoot)
                .number("cost", 1, Row::cost)
                .text("", 0, Row::verdict);
    }

    /** Formats milliseconds. Null and zero both mean unknown. */
    private static String millis(@Nullable Double millis) {
        return millis == null || millis == 0 ? "-" : Format.millis(millis);
    }
}
