package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.HookLine;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.cli.text.Wrapping;
import java.util.ArrayList;
import java.util.List;

/** Formats a node's transfers as a table. */
final class TransferTable {
    private static final String NOTE_INDENT = "    ";

    private TransferTable() {}

    /**
     * Returns the table's lines. Each {@link #note} is wrapped below its row, or is the last column if the width is unlimited.
     *
     * @param width the maximum line length; {@link Integer#MAX_VALUE} for no limit
     */
    static List<String> of(List<TransferReport> transfers, int width) {
        boolean isUnlimited = width == Integer.MAX_VALUE;
        boolean anyRejected = transfers.stream().anyMatch(t -> t.rejectedChunks() > 0);
        boolean anySaved = transfers.stream().anyMatch(t -> t.savings().totalBytes() > 0);
        List<String> lines = new Table<>(transfers)
                .text("id", 0, TransferReport::id)
                .name("file", t -> t.directory() ? t.fileName() + "/" : t.fileName())
                .text("state", 0, TransferTable::state)
                .number("done", 0, t -> t.percent() == null ? "-" : t.percent() + " %")
                .number("verified", 1, TransferTable::verifiedCount)
                .number("size", 2, TransferTable::size)
                .number("received", 5, t -> Format.bytes(t.bytesReceived()))
                .number("rejected", 3, t -> anyRejected ? Format.count(t.rejectedChunks(), "chunk", "chunks") : "")
                .number("sent", 4, t -> Format.bytes(t.bytesSent()))
                .number("limit", 6, t -> t.limitBitsPerSecond() == 0 ? "-" : Format.bitRate(t.limitBitsPerSecond()))
                .number("resumed", 7, t -> Format.bytes(t.resumedBytes()))
                .number("saved", 4, t -> anySaved ? Format.bytes(t.savings().totalBytes()) : "")
                .text("", 8, t -> isUnlimited ? note(t) : "")
                .lines(width);
        return isUnlimited ? lines : withNotes(lines, transfers, width);
    }

    private static List<String> withNotes(List<String> table, List<TransferReport> transfers, int width) {
        List<String> lines = new ArrayList<>(table.subList(0, 1));
        for (int i = 0; i < transfers.size(); i++) {
            lines.add(table.get(i + 1));
            String detail = note(transfers.get(i));
            if (!detail.isEmpty()) {
                lines.addAll(Wrapping.lines(NOTE_INDENT + detail, width, NOTE_INDENT.length()));
            }
        }
        return lines;
    }

    /** Returns the state or outcome in one word. */
    static String state(TransferReport transfer) {
        String outcome = transfer.outcome();
        if ("COMPLETE".equals(outcome) && hasFailedHook(transfer)) {
            return "failed";
        }
        return switch (outcome == null ? transfer.state() : outcome) {
            case "SENDING" -> "sending";
            case "RECEIVING" -> "receiving";
            case "COMPLETE" -> "complete";
            case "PARTIAL" -> "partial";
            case "NOBODY" -> "nobody";
            case "CANCELLED" -> "cancelled";
            case "FAILED" -> "failed";
            case "ENDED" -> "ended";
            default -> outcome == null ? transfer.state() : outcome;
        };
    }

    private static boolean hasFailedHook(TransferReport transfer) {
        return (transfer.receivers() != null && transfer.receivers().hooksFailed() > 0)
                || (transfer.hook() != null && transfer.hook().state().equals("FAILED"));
    }

    /** Returns why a transfer failed or ended early, and the hooks that have not succeeded; may be empty. */
    static String note(TransferReport transfer) {
        List<String> parts = new ArrayList<>();
        if (!transfer.detail().isEmpty()) {
            parts.add(transfer.detail());
        }
        TransferReport.Receivers receivers = transfer.receivers();
        if (receivers != null && receivers.hooksFailed() > 0) {
            parts.add("hook failed on " + Format.count(receivers.hooksFailed(), "member", "members"));
        }
        if (receivers != null && receivers.hooksRunning() > 0) {
            parts.add("hook not finished on " + Format.count(receivers.hooksRunning(), "member", "members"));
        }
        HookLine localHook = transfer.hook();
        if (localHook != null && !localHook.state().equals("WORKED")) {
            parts.add(
                    localHook.state().equals("RUNNING")
                            ? "hook not finished"
                            : "hook failed: " + HookText.of(localHook));
        }
        return String.join("; ", parts);
    }

    /** Formats the size, with a plus sign if the content is still growing. Returns "rollback" for a rollback. */
    static String size(TransferReport transfer) {
        return transfer.rollback() ? "rollback" : Format.bytes(transfer.fileBytes()) + (transfer.growing() ? "+" : "");
    }

    private static String verifiedCount(TransferReport transfer) {
        TransferReport.Receivers receivers = transfer.receivers();
        return receivers == null ? "" : receivers.verified() + " of " + receivers.members();
    }
}
