package dev.banyan.bench.demo;

import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.server.cli.text.Format;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Verifies the copies on disk, and prints the result of the demo.
 *
 * @param nodes all nodes, dead ones too, the source first
 */
record Verdict(DemoOptions options, List<DemoNode> nodes, TreeHistory history, Screen screen) {
    private static final int DIGEST_CHARS = 12;

    /**
     * Compares the copies with the original and prints the result.
     *
     * @param treeProblems the defects of the tree that remained unrepaired after the transfer
     * @param sha256 the digest of the original before it was sent, in hex
     */
    DemoOutcome verifyAndPrint(
            DemoTransfer.Outcome delivery, List<String> treeProblems, Path file, long fileBytes, String sha256) {
        List<DemoNode> survivors = nodes.stream().filter(DemoNode::alive).toList();
        Map<String, String> defects =
                CopyVerifier.findDefects(expectedPaths(survivors, delivery.transferId(), file), sha256);
        List<String> problems = new ArrayList<>(delivery.problems());
        problems.addAll(treeProblems);
        survivors.stream()
                .filter(node -> defects.containsKey(node.name()))
                .limit(Names.LISTED_MAX)
                .forEach(node -> problems.add(
                        node.city() + " " + defects.get(node.name()) + describeStatus(node, delivery.transferId())));
        if (defects.size() > Names.LISTED_MAX) {
            problems.add(Format.count(defects.size() - Names.LISTED_MAX, "more survivor has", "more survivors have")
                    + " no correct copy");
        }
        DemoReport report = report(delivery, survivors, survivors.size() - defects.size(), fileBytes);
        printResult(report, delivery, sha256, problems);
        return new DemoOutcome(report, problems);
    }

    /** Returns where each survivor should have the file, by node name. For the source, that is the original. */
    private Map<String, Path> expectedPaths(List<DemoNode> survivors, String transferId, Path file) {
        Map<String, Path> copies = new LinkedHashMap<>();
        for (DemoNode node : survivors) {
            String name = node.statusOf(transferId)
                    .map(TransferStatus::fileName)
                    .orElse(file.getFileName().toString());
            copies.put(
                    node.name(),
                    node == nodes.getFirst() ? file : node.directory().resolve(name));
        }
        return copies;
    }

    private static String describeStatus(DemoNode node, String transferId) {
        return node.statusOf(transferId)
                .map(s -> "; it reports " + s.state() + " with " + Format.bytes(s.verifiedBytes())
                        + (s.detail().isEmpty() ? "" : ", " + s.detail()))
                .orElse("; it does not know the transfer");
    }

    private DemoReport report(DemoTransfer.Outcome delivery, List<DemoNode> survivors, int verified, long fileBytes) {
        long sentBytes = delivery.result()
                .map(TransferResult::bytesSent)
                .or(() -> nodes.getFirst().statusOf(delivery.transferId()).map(TransferStatus::bytesSent))
                .orElse(0L);
        Duration stall = survivors.stream()
                .filter(node -> node != nodes.getFirst())
                .flatMap(node -> node.statusOf(delivery.transferId()).stream())
                .map(TransferStatus::longestStall)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
        return new DemoReport(
                nodes.size(),
                delivery.killed().size(),
                survivors.size(),
                verified,
                fileBytes,
                delivery.elapsed().toNanos() / (double) TimeUnit.SECONDS.toNanos(1),
                fileBytes == 0 ? 0 : (double) sentBytes / fileBytes,
                options.fanOut(),
                history.childrenMax(),
                history.parentLosses(),
                history.reattachments(),
                percentile(delivery.stretches(), 0.5),
                percentile(delivery.stretches(), 0.9),
                stall.toMillis());
    }

    /** Returns the nearest-rank percentile, for a fraction from 0 to 1; 0 if there are no values. */
    static double percentile(List<Double> ascending, double fraction) {
        if (ascending.isEmpty()) {
            return 0;
        }
        return ascending.get(Math.max(0, (int) Math.ceil(fraction * ascending.size()) - 1));
    }

    private void printResult(DemoReport report, DemoTransfer.Outcome delivery, String sha256, List<String> problems) {
        delivery.result()
                .ifPresent(result -> screen.print(Screen.Tone.FAINT, "Source: " + DemoTransfer.summary(result, nodes)));
        screen.print(Screen.Tone.FAINT, repairSummary(report));
        screen.print(
                Screen.Tone.FAINT,
                "Longest stall of a survivor: " + report.longestStallMillis() + " ms; largest fan-out: "
                        + report.maxFanOut() + " (limit " + report.fanOut() + ")");
        screen.print(
                Screen.Tone.FAINT,
                "Delay along the tree: " + Format.decimal(report.stretchP50(), 2) + " times the direct delay (median), "
                        + Format.decimal(report.stretchP90(), 2) + " times (p90)");
        if (history.missedEvents() > 0) {
            screen.note(history.missedEvents()
                    + " events were missed, so the counts of orphans and re-attachments may be too low");
        }
        problems.forEach(problem -> screen.print(Screen.Tone.BAD, problem));
        boolean good = problems.isEmpty() && report.verified() == report.survivors();
        screen.print(good ? Screen.Tone.GOOD : Screen.Tone.BAD, summary(report, sha256));
    }

    private String repairSummary(DemoReport report) {
        if (report.orphans() == 0 && report.reattachments() == 0) {
            return "Repair: not needed; no node lost its parent";
        }
        return "Repair: " + Format.count(report.orphans(), "orphan", "orphans") + ", "
                + Format.count(report.reattachments(), "re-attachment", "re-attachments") + ", the slowest after "
                + Format.millis(history.slowestReattachment())
                + (report.killed() == 0 ? ", although no node was killed" : "");
    }

    private static String summary(DemoReport report, String sha256) {
        return report.verified() + " of " + report.survivors() + " survivors have the file (SHA-256 "
                + sha256.substring(0, DIGEST_CHARS) + "... verified), " + report.killed() + " killed; "
                + Format.bytes(report.fileBytes()) + " in " + Format.seconds(report.seconds()) + "; the source sent "
                + Format.decimal(report.sourceCopies(), 1) + " copies";
    }
}
