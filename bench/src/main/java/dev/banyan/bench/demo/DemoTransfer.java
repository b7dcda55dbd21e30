package dev.banyan.bench.demo;

import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.text.Format;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Sends the file from the source to all other nodes, and kills nodes during the transfer. */
final class DemoTransfer {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** A poll queries every node. To save CPU time, the pause grows by one interval per this many nodes. */
    private static final int NODES_PER_INTERVAL = 50;

    private final List<DemoNode> nodes;
    private final KillPlan killPlan;
    private final TreeHistory history;
    private final Screen screen;
    private final Waits waits;
    private final List<String> problems = new ArrayList<>();
    private final List<DemoNode> killed = new ArrayList<>();
    private List<Double> stretches = List.of();

    /**
     * The result of the transfer.
     *
     * @param transferId the transfer's ID
     * @param elapsed from the call of send until the transfer had ended on every survivor, or until the timeout
     * @param killed the killed nodes, in the order of the kills
     * @param stretches each receiver's delay along the tree divided by its direct delay, ascending; measured right
     *     before the first kill, or at the start if no node was killed
     * @param result as reported by the source; empty if the transfer failed there, or the wait for the result timed out
     * @param problems the reasons for a failure; empty on success
     */
    record Outcome(
            String transferId,
            Duration elapsed,
            List<DemoNode> killed,
            List<Double> stretches,
            Optional<TransferResult> result,
            List<String> problems) {}

    /** @param nodes all nodes, with the source first */
    DemoTransfer(List<DemoNode> nodes, KillPlan killPlan, TreeHistory history, Screen screen, Waits waits) {
        this.nodes = nodes;
        this.killPlan = killPlan;
        this.history = history;
        this.screen = screen;
        this.waits = waits;
    }

    /** Sends the file. Returns when every survivor has finished and the source has the result, or on timeout. */
    Outcome run(Path file, long fileBytes) {
        stretches = ObservedTree.query(nodes, waits.deadline()).stretches();
        history.startCounting();
        long startNanos = System.nanoTime();
        Transfer transfer = nodes.getFirst().group().send(file);
        ExecutorService killExecutor =
                Executors.newFixedThreadPool(nodes.size(), new DefaultThreadFactory("demo-kill", true));
        long endNanos;
        try (Progress progress = screen.progress("sending", fileBytes * (nodes.size() - 1))) {
            endNanos = pollAndKill(transfer.id(), fileBytes, progress, killExecutor);
        } finally {
            killExecutor.shutdown();
        }
        if (killPlan.remaining() > 0 && problems.isEmpty()) {
            screen.note("the transfer finished before " + Format.count(killPlan.remaining(), "kill", "kills")
                    + " could happen; send a larger file with --file");
        }
        Optional<TransferResult> result = awaitResult(transfer);
        return new Outcome(
                transfer.id(),
                Duration.ofNanos(endNanos - startNanos),
                List.copyOf(killed),
                stretches,
                result,
                problems);
    }

    /** Returns the {@link System#nanoTime} when the transfer had ended on all survivors, or the wait timed out. */
    private long pollAndKill(String transferId, long fileBytes, Progress progress, ExecutorService killExecutor) {
        Waits.Wait wait = waits.begin();
        long shownBytes = 0;
        while (true) {
            List<DemoNode> receivers = livingReceivers();
            List<TransferStatus> statuses = receivers.stream()
                    .flatMap(node -> node.statusOf(transferId).stream())
                    .toList();
            double fraction = verifiedFraction(statuses, receivers.size(), fileBytes);
            shownBytes = Math.max(shownBytes, (long) (fraction * fileBytes * (nodes.size() - 1)));
            long completeCount =
                    statuses.stream().filter(s -> s.state() == State.COMPLETE).count();
            progress.setRemark(completeCount + " of " + receivers.size() + " complete");
            progress.advanceTo(shownBytes);
            long now = System.nanoTime();
            if (statuses.size() == receivers.size() && statuses.stream().allMatch(DemoTransfer::isTerminal)) {
                return now;
            }
            if (wait.timedOut(
                    List.<Object>of(fraction, completeCount),
                    "receiving the file",
                    incompleteNodes(transferId, receivers))) {
                problems.add("only " + completeCount + " of " + receivers.size() + " recipients received the file; "
                        + wait.reason());
                return now;
            }
            if (killPlan.isDue(fraction)) {
                killOne(fraction, killExecutor);
            } else {
                wait.pause(POLL_INTERVAL.multipliedBy(1 + nodes.size() / NODES_PER_INTERVAL));
            }
        }
    }

    private static List<String> incompleteNodes(String transferId, List<DemoNode> receivers) {
        return receivers.stream()
                .filter(node -> node.statusOf(transferId)
                        .filter(status -> status.state() == State.COMPLETE)
                        .isEmpty())
                .map(DemoNode::name)
                .toList();
    }

    private static double verifiedFraction(List<TransferStatus> statuses, int receivers, long fileBytes) {
        long verified =
                statuses.stream().mapToLong(TransferStatus::verifiedBytes).sum();
        return receivers == 0 || fileBytes == 0 ? 1 : (double) verified / receivers / fileBytes;
    }

    private static boolean isTerminal(TransferStatus status) {
        return status.state() == State.COMPLETE || status.state() == State.FAILED || status.state() == State.ENDED;
    }

    private void killOne(double fraction, ExecutorService killExecutor) {
        ObservedTree tree = ObservedTree.query(living(), waits.deadline());
        if (killed.isEmpty()) {
            stretches = tree.stretches();
        }
        killPlan.nextVictim(tree, livingReceivers()).ifPresent(victim -> {
            List<String> children =
                    tree.childrenOf(victim.name()).stream().map(DemoNode::city).toList();
            screen.print(
                    Screen.Tone.BAD,
                    Format.percent(fraction) + ": killing " + victim.city() + describeChildren(children));
            victim.markKilled();
            killed.add(victim);
            history.markKilled(victim.name(), Instant.now());
            killExecutor.execute(victim::crash);
        });
    }

    private static String describeChildren(List<String> children) {
        return children.isEmpty() ? ", a leaf" : ", parent of " + String.join(", ", children);
    }

    private Optional<TransferResult> awaitResult(Transfer transfer) {
        CompletableFuture<TransferResult> completion = transfer.completion().toCompletableFuture();
        Waits.Wait wait = waits.begin();
        while (!completion.isDone()) {
            if (wait.timedOut(transfer.progressNow())) {
                problems.add("the source did not learn the result of the transfer: " + transfer.progressNow() + "; "
                        + wait.reason());
                return Optional.empty();
            }
            wait.pause(POLL_INTERVAL);
        }
        try {
            return Optional.of(completion.join());
        } catch (CompletionException e) {
            problems.add("the transfer failed: " + e.getCause());
        }
        return Optional.empty();
    }

    /** Summarizes the source's result: the number of verified recipients, and the outcomes of the others. */
    static String summary(TransferResult result, List<DemoNode> nodes) {
        TreeMap<String, String> cities = new TreeMap<>();
        nodes.forEach(node -> cities.put(node.name(), node.city()));
        List<String> missing = result.missing().stream()
                .map(member -> cities.getOrDefault(member.member(), member.member()) + " "
                        + member.outcome().name().toLowerCase(Locale.ROOT)
                        + (member.detail().isEmpty() ? "" : " (" + member.detail() + ")"))
                .toList();
        return result.verified() + " of " + result.members().size() + " recipients verified the file"
                + (missing.isEmpty() ? "" : "; " + Names.abbreviate(missing, Names.LISTED_MAX));
    }

    private List<DemoNode> living() {
        return nodes.stream().filter(DemoNode::alive).toList();
    }

    private List<DemoNode> livingReceivers() {
        return nodes.subList(1, nodes.size()).stream().filter(DemoNode::alive).toList();
    }
}
