package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferMembers.Member;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.cli.text.Wrapping;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Formats each recipient's progress in a transfer. Unverified recipients come last, or first in a shortened list. */
final class RecipientsText {
    private static final String VERIFIED = "VERIFIED";

    private RecipientsText() {}

    /** @param width the maximum line length */
    static List<String> of(TransferMembers report, int width, Listing listing) {
        TransferReport transfer = report.transfer();
        List<String> lines = new ArrayList<>(Wrapping.lines(
                transfer.fileName() + ", " + TransferTable.size(transfer) + ", from " + transfer.source() + ": "
                        + stateAndDetail(transfer) + verifiedCount(transfer),
                width,
                2));
        CrossSiteText.of(report.crossSite()).ifPresent(text -> lines.addAll(Wrapping.lines("  " + text, width, 4)));
        SavingsText.of(transfer.savings()).ifPresent(text -> lines.addAll(Wrapping.lines("  " + text, width, 4)));
        BottleneckReport.Finding bottleneck = report.bottleneck();
        if (bottleneck != null) {
            String slowest = transfer.receivers() == null ? "" : "slowest: " + bottleneck.member() + "; ";
            lines.addAll(Wrapping.lines("  " + slowest + "bottleneck: " + bottleneck.description(), width, 4));
        }

        List<Member> members = new ArrayList<>(report.members());
        if (listing.shortens(members.size())) {
            lines.add("  "
                    + Listing.tally(
                            members.stream().map(RecipientsText::displayState).toList()));
            members.sort(Comparator.comparingInt(RecipientsText::urgency)
                    .reversed()
                    .thenComparingLong(Member::verifiedBytes)
                    .thenComparing(Member::member));
        } else {
            members.sort(Comparator.comparing((Member m) -> !m.state().equals(VERIFIED))
                    .thenComparing(Member::member));
        }
        new Table<>(listing.shownRows(members))
                .name("", Member::member)
                .text("", 0, RecipientsText::displayState)
                .number("", 0, member -> progress(member, transfer))
                .text("", 1, RecipientsText::detail)
                .lines(width)
                .forEach(line -> lines.add("  " + line));
        listing.moreLine(members.size(), "use --all").forEach(line -> lines.add("  " + line));
        if (transfer.receivers() == null) {
            lines.addAll(Wrapping.lines(
                    "only " + transfer.source() + " knows the progress of the other recipients; run this command there",
                    width,
                    0));
        }
        return lines;
    }

    private static int urgency(Member member) {
        return switch (displayState(member)) {
            case "verified" -> 0;
            case "waiting", "receiving" -> 1;
            default -> 2;
        };
    }

    /** Describes the transfer's state, as in {@code sending}, {@code failed, no space left} or {@code cancelled by an operator at node-1}. */
    private static String stateAndDetail(TransferReport transfer) {
        String state = TransferTable.state(transfer);
        String detail = TransferTable.note(transfer);
        return detail.startsWith(state) ? detail : state + (detail.isEmpty() ? "" : ", " + detail);
    }

    private static String verifiedCount(TransferReport transfer) {
        TransferReport.Receivers receivers = transfer.receivers();
        return receivers == null ? "" : ", " + receivers.verified() + " of " + receivers.members() + " verified";
    }

    /** Returns the member's last column. Omits the reason for a cancellation, which is already in the heading. */
    private static String detail(Member member) {
        if (member.hook() != null) {
            return "hook: " + HookText.of(member.hook());
        }
        return member.state().equals("CANCELLED") ? "" : member.detail();
    }

    private static String displayState(Member member) {
        return switch (member.state()) {
            case "WAITING" -> "waiting";
            case "RECEIVING" -> "receiving";
            case VERIFIED -> member.hook() != null && member.hook().state().equals("FAILED") ? "failed" : "verified";
            case "FAILED" -> "failed";
            case "GONE" -> "gone";
            case "LEFT" -> "left";
            case "CANCELLED" -> "cancelled";
            default -> member.state();
        };
    }

    /** Formats the member's progress as a percentage, or in bytes while the file still grows; empty if unknown. */
    private static String progress(Member member, TransferReport transfer) {
        boolean known = member.state().equals("RECEIVING") || member.verifiedBytes() > 0;
        if (!known && !member.state().equals(VERIFIED)) {
            return "";
        }
        return transfer.growing()
                ? Format.bytes(member.verifiedBytes())
                : Format.progress(member.verifiedBytes(), transfer.fileBytes());
    }
}
