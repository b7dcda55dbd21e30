package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.server.cli.text.Format;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** One transfer from the source to the other running nodes. The benchmark verifies the copies on disk itself. */
final class FileDelivery {
    private final Fleet fleet;
    private final RunDirectory directory;
    private final long bytes;
    private final Path original;
    private final double startSeconds;
    private double arrivalSeconds = Double.POSITIVE_INFINITY;

    /**
     * Writes a file whose name and content are derived from the phase, and starts to send it.
     *
     * @param limitBitsPerSecond 0 for no limit
     */
    FileDelivery(Fleet fleet, RunDirectory directory, Phase phase, long bytes, long limitBitsPerSecond) {
        this.fleet = fleet;
        this.directory = directory;
        this.bytes = bytes;
        original = directory.directory("sent").resolve(phase + ".bin");
        RandomFile.write(original, bytes, phase.toString().hashCode());
        startSeconds = fleet.now();
        Path file = original;
        fleet.runOnSource("send", source -> source.node.send(file, limitBitsPerSecond));
    }

    NodeHandle.Sending sendStatus() {
        return fleet.askSource("sending", source -> source.node.transferStatus());
    }

    /** Returns the running recipients that lack the file. A file appears under its final name only after verification. */
    List<String> nodesWithoutFile() {
        return fleet.recipients().stream()
                .filter(node -> !Files.exists(copyAt(node)))
                .toList();
    }

    /** Waits until all running recipients have the file, and returns the time at which that was first seen. */
    double awaitCopies() {
        int recipients = fleet.recipients().size();
        double seenSeconds = fleet.await(
                "the file", _ -> Snapshot.describeShortfall(recipients, "have it", "missing", nodesWithoutFile()));
        arrivalSeconds = Math.min(arrivalSeconds, seenSeconds);
        return arrivalSeconds;
    }

    /**
     * Waits for the copies and for the source's result, and checks both.
     *
     * @param afterFault whether the source may have given up on recipients that were detached for a while
     * @throws BenchException if a copy differs from the original, or the source's result is wrong
     */
    void verify(Findings findings, boolean afterFault) {
        List<String> recipients = fleet.recipients();
        String seconds = findings.putSeconds("fileSeconds", awaitCopies() - startSeconds);
        fleet.await("the result at the source", _ -> {
            NodeHandle.Sending sending = sendStatus();
            return sending.done()
                    ? Optional.empty()
                    : Optional.of(sending.verified() + " of " + recipients.size() + " reported");
        });
        NodeHandle.Sending result = sendStatus();
        recipients.forEach(node -> RandomFile.requireIdentical(original, copyAt(node)));
        findings.addLine(Format.bytes(bytes) + " verified at all " + findings.putCount("recipients", recipients.size())
                + " recipients in " + seconds + "; the source sent "
                + Format.decimal(findings.putFigure("sourceCopies", (double) result.bytesSent() / bytes), 2)
                + " copies");
        List<String> givenUp = recipients.stream()
                .filter(result.missing()::containsKey)
                .map(node -> node + " (" + result.missing().get(node) + ")")
                .toList();
        if (findings.putCount("reportedMissing", givenUp.size()) > 0 || result.verified() < recipients.size()) {
            String discrepancy = "the source reported " + result.verified() + " as verified"
                    + Snapshot.namesClause("reported missing", givenUp);
            if (!afterFault) {
                throw new BenchException("all recipients have the file, but " + discrepancy);
            }
            findings.addLine(discrepancy);
        }
    }

    private Path copyAt(String node) {
        return NodeConfigs.receiveDirectory(directory, node).resolve(original.getFileName());
    }
}
