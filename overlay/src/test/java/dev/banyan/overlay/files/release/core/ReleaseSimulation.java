package dev.banyan.overlay.files.release.core;

import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seeded sequence of sends, resends, rollbacks, restarts and joins from two senders whose wall clocks differ by up to two hours. Transfers
 * are announced and finish in any order. Every decision is made by the classes that ship; the checks use only what really happened before what,
 * never the stamps.
 */
final class ReleaseSimulation {
    private static final int STEPS = 60;
    private static final int NODES_MAX = 6;
    private static final int SKEW_MILLIS = 3_600_000;
    /** Few manifests for many contents, as with reproducible builds. */
    private static final List<VersionId> BUILDS = IntStream.range(0, STEPS)
            .mapToObj(build -> new VersionId("%064x".formatted(build % 3), "f%02x%061x".formatted(build, 0)))
            .toList();

    /** What happened in all sequences together. */
    static final class Counts {
        int superseded;
        int repeated;
        int rollbacks;
        int supplied;
        int pruned;
    }

    private static final class Node {
        final String name;
        long skewMillis;
        int incarnation;
        boolean up = true;
        ReleaseClock clock = new ReleaseClock();
        VersionHistory history = VersionHistory.EMPTY;
        int numbers;

        // The checks' own record.
        BitSet heard = new BitSet();
        final List<Command> applied = new ArrayList<>();
        final Map<String, VersionId> replacedBy = new TreeMap<>();

        @Nullable
        VersionId lastGood;

        Node(String name) {
            this.name = name;
        }

        Optional<VersionId> runs() {
            return history.current().map(VersionCopy::id);
        }
    }

    /** @param causes the commands that its sender could know of */
    private record Command(
            int index,
            TransferHeader header,
            VersionId version,
            Optional<RollbackPlan> plan,
            BitSet causes,
            Map<String, MemberState> results) {}

    private record Delivery(Command command, Node node) {}

    private final long seed;
    private final SplittableRandom random;
    private final Counts counts;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private final List<Command> offers = new ArrayList<>();
    private final List<Delivery> inFlight = new ArrayList<>();
    private long nowMillis = 1_700_000_000_000L;
    private int builds;

    ReleaseSimulation(long seed, Counts counts) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.counts = counts;
    }

    void run() {
        IntStream.range(0, 3).forEach(node -> join());
        for (int step = 0; step < STEPS; step++) {
            nowMillis += random.nextInt(8) == 0 ? random.nextInt(900_000) : random.nextInt(2);
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> send(BUILDS.get(builds++));
                case 3 -> send(BUILDS.get(random.nextInt(builds + 1)));
                case 4, 5 -> rollBack();
                case 6 -> restart(any(nodes));
                case 7 -> join();
                case 8 -> prune(any(nodes));
                case 9 -> finishAll();
                case 10, 11 -> announceOne();
                default -> finishOne();
            }
        }
        nodes.stream().filter(node -> !node.up).forEach(this::restart);
        finishAll();
        commands.forEach(this::checkReport);
        nodes.forEach(one -> nodes.forEach(other -> checkSameOrder(one, other)));
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private void check(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError("seed=" + seed + " scenario=releases: " + rule);
        }
    }

    // ---- members

    private void join() {
        if (nodes.size() < NODES_MAX) {
            Node node = new Node("n" + nodes.size());
            nodes.add(node);
            start(node);
        }
    }

    /** Stops a node, which forgets all but its disk, or starts one that is down. */
    private void restart(Node node) {
        inFlight.removeIf(delivery -> delivery.node() == node);
        node.clock = new ReleaseClock();
        node.heard = new BitSet();
        node.incarnation++;
        node.up = !node.up || random.nextBoolean();
        if (node.up) {
            start(node);
        }
    }

    private void start(Node node) {
        node.skewMillis = random.nextInt(4) == 0 ? 0 : random.nextInt(-SKEW_MILLIS, SKEW_MILLIS);
        offers.stream()
                .filter(offer -> !offer.header().source().name().equals(node.name))
                .forEach(offer -> offer(offer, node));
    }

    private void offer(Command command, Node node) {
        if (node.up && command.header().recipients().includes(node.name)) {
            inFlight.add(new Delivery(command, node));
        }
    }

    private void prune(Node node) {
        VersionHistory history = node.history;
        List<VersionCopy> kept = new ArrayList<>(history.versions());
        kept.removeAll(history.prunableCopies(nowMillis));
        counts.pruned += history.versions().size() - kept.size();
        node.history = new VersionHistory(kept, history.currentNumber(), history.applied(), history.goodNumbers());
        check(node.history.current().equals(history.current()), "the current version was pruned");
        check(
                node.lastGood == null || node.history.find(node.lastGood).isPresent(),
                "the last good version was pruned");
    }

    // ---- commands

    private List<String> select() {
        return random.nextInt(3) > 0 ? List.of() : List.of(any(nodes).name, any(nodes).name);
    }

    private void send(VersionId version) {
        Node sender = nodes.get(random.nextInt(2));
        if (sender.up) {
            DirectoryHeader release = DirectoryHeader.of(version.manifest(), 1, random.nextInt(3), false);
            begin(sender, select(), version, millis -> new TransferKind.Release(release, millis), Optional.empty());
        }
    }

    private void rollBack() {
        Node sender = nodes.get(random.nextInt(2));
        List<String> selection = select();
        Optional<String> digits = random.nextInt(4) == 0
                ? Optional.of(BUILDS.get(random.nextInt(builds + 1)).shortText())
                : Optional.empty();
        SortedMap<String, VersionHistory> answers = new TreeMap<>();
        nodes.stream().filter(node -> node.up).forEach(node -> answers.put(node.name, node.history));
        RollbackPlan plan;
        try {
            plan = RollbackPlan.of("app", new VersionSurvey(answers), selection, digits);
        } catch (RollbackRefusedException e) {
            return;
        }
        if (digits.isEmpty()) {
            checkOneStepBack(plan.version(), asked(selection));
        }
        if (sender.up) {
            counts.rollbacks++;

            begin(
                    sender,
                    selection,
                    plan.version(),
                    millis -> TransferKind.Rollback.to(plan.version().manifest(), plan.offer(), millis),
                    Optional.of(plan));
        }
    }

    private List<Node> asked(List<String> selection) {
        return nodes.stream()
                .filter(node -> node.up && (selection.isEmpty() || selection.contains(node.name)))
                .toList();
    }

    private void begin(
            Node sender,
            List<String> selection,
            VersionId version,
            LongFunction<TransferKind> kindAt,
            Optional<RollbackPlan> plan) {
        List<Node> asked = new ArrayList<>(asked(selection));
        asked.add(sender);
        for (Node node : asked) {
            node.clock.observe(node.history.applied().millis(), nowMillis);
            node.applied.forEach(command -> hear(node, command));
            sender.clock.observe(node.clock.latestMillis(), nowMillis);
            sender.heard.or(node.heard);
        }
        TransferHeader header = new TransferHeader(
                new TransferId(sender.name, sender.incarnation, commands.size()),
                new NodeId(sender.name, sender.incarnation, "127.0.0.1:1"),
                "app",
                plan.isPresent() ? 0 : 1,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                new RecipientSet(selection),
                kindAt.apply(sender.clock.next(nowMillis + sender.skewMillis)));
        Command command =
                new Command(commands.size(), header, version, plan, (BitSet) sender.heard.clone(), new TreeMap<>());
        hear(sender, command);
        commands.add(command);
        // An older sender, or one that is cut off, does not withdraw its transfer.
        for (Command earlier : List.copyOf(offers)) {
            if (header.obsoletes(earlier.header()) && random.nextBoolean()) {
                offers.remove(earlier);
                inFlight.removeIf(delivery -> delivery.command().index() == earlier.index());
            }
        }
        offers.add(command);
        nodes.stream().filter(node -> node != sender || plan.isPresent()).forEach(node -> offer(command, node));
    }

    private static void hear(Node node, Command command) {
        node.heard.set(command.index());
        node.heard.or(command.causes());
    }

    // ---- transfers

    private void announceOne() {
        if (!inFlight.isEmpty()) {
            announce(any(inFlight));
        }
    }

    private void announce(Delivery delivery) {
        delivery.node().clock.observe(delivery.command().header().stamp().millis(), nowMillis);
        hear(delivery.node(), delivery.command());
    }

    private void finishAll() {
        while (!inFlight.isEmpty()) {
            finishOne();
        }
    }

    private void finishOne() {
        if (inFlight.isEmpty()) {
            return;
        }
        Delivery delivery = inFlight.remove(random.nextInt(inFlight.size()));
        announce(delivery);
        Command command = delivery.command();
        Node node = delivery.node();
        VersionHistory before = node.history;
        VersionHistory.Verdict verdict = before.judge(command.header().stamp());
        Optional<VersionHistory> after =
                command.plan().isPresent() ? rolledBack(command, node) : Optional.of(released(command, node));
        boolean isVerified = after.isPresent() && verdict != VersionHistory.Verdict.SUPERSEDED;
        node.history = after.orElse(before);
        command.results().put(node.name, isVerified ? new MemberState.Verified() : new MemberState.Failed("rejected"));

        check(!isVerified || node.runs().equals(Optional.of(command.version())), "verified, but another version runs");
        if (isVerified && verdict == VersionHistory.Verdict.APPLY) {
            tookEffect(command, node, before);
        } else {
            check(node.history.current().equals(before.current()), "a rejected or repeated command changed the name");
            checkRejection(command, node, verdict);
        }
    }

    private VersionHistory released(Command command, Node node) {
        // A copy that the application has written to is not reused.
        int number = node.history
                .find(command.version())
                .filter(copy -> random.nextBoolean())
                .map(VersionCopy::number)
                .orElseGet(() -> ++node.numbers);
        return node.history.withRelease(copy(number, command, command.header().stamp()));
    }

    private VersionCopy copy(int number, Command command, ReleaseStamp stamp) {
        TransferHeader header = command.header();
        int keep = TransferKind.Directory.of(header).directory().keepVersions();
        boolean forAll = command.plan().isEmpty() && header.isForAll();
        return new VersionCopy(number, command.version(), Optional.empty(), stamp, forAll, keep, nowMillis);
    }

    private Optional<VersionHistory> rolledBack(Command command, Node node) {
        RollbackPlan plan = command.plan().orElseThrow();
        VersionHistory history = node.history;
        if (history.find(plan.version()).isEmpty()
                && history.judge(command.header().stamp()) == VersionHistory.Verdict.APPLY
                && plan.offer().isOfferedTo(node.name, node.runs().isPresent())) {
            for (Node holder : asked(plan.offer().holders())) {
                if (holder.history.find(plan.version()).isPresent()) {
                    counts.supplied++;
                    history =
                            history.withCopy(copy(++node.numbers, command, new ReleaseStamp(0, holder.name + "/0/0")));
                    node.replacedBy.remove(plan.version().text());
                    break;
                }
            }
        }
        VersionHistory supplied = history;
        return supplied.find(plan.version())
                .map(target -> supplied.withRollback(target, command.header().stamp(), nowMillis));
    }

    // ---- checks

    private void tookEffect(Command command, Node node, VersionHistory before) {
        for (Command earlier : node.applied) {
            check(earlier.index() != command.index(), "a finished command took effect again");
            check(!earlier.causes().get(command.index()), "an earlier command replaced a later one");
        }
        node.applied.add(command);
        Optional<VersionId> ran = before.current().map(VersionCopy::id);
        if (command.plan().isEmpty() && ran.isPresent() && !ran.get().equals(command.version())) {
            node.replacedBy.put(command.version().text(), ran.get());
        }
        if (random.nextBoolean()) {
            node.lastGood = command.version();
            node.history = node.history.withHookSuccess(command.version().text());
        }
    }

    private void checkRejection(Command command, Node node, VersionHistory.Verdict verdict) {
        if (verdict == VersionHistory.Verdict.SUPERSEDED) {
            counts.superseded++;
            check(
                    node.applied.stream().anyMatch(other -> !command.causes().get(other.index())),
                    "a later command was rejected in favour of an earlier one");
        } else if (verdict == VersionHistory.Verdict.REPEAT) {
            counts.repeated++;
            check(
                    node.applied.get(node.applied.size() - 1).index() == command.index(),
                    "a command was taken for a finished one");
        }
    }

    private void checkOneStepBack(VersionId target, List<Node> selected) {
        check(
                selected.stream()
                        .anyMatch(node -> node.runs()
                                .map(current -> node.replacedBy.get(current.text()))
                                .equals(Optional.of(target))),
                "the rollback does not go to the version that a selected member had before");
    }

    /** A member counted as verified has applied the command, and runs it unless it applied another one since; no member with the directory is left out. */
    private void checkReport(Command command) {
        for (Node node : nodes) {
            MemberState reported = command.results().get(node.name);
            if (reported == null) {
                check(!node.applied.contains(command), "a member applied a command without reporting it");
                continue;
            }
            Optional<MemberState> counted = command.plan()
                    .map(plan -> plan.countedState(node.name, reported))
                    .orElse(Optional.of(reported));
            boolean isVerified = counted.orElse(null) instanceof MemberState.Verified;
            boolean isLast = !node.applied.isEmpty()
                    && node.applied.get(node.applied.size() - 1).index() == command.index();
            check(!isVerified || node.applied.contains(command), "a member is counted that never had the version");
            check(!isLast || isVerified, "a member that runs the version is not counted");
            check(!isLast || node.runs().equals(Optional.of(command.version())), "the version changed by itself");
        }
    }

    private void checkSameOrder(Node one, Node other) {
        check(
                indices(one, other).equals(indices(other, one)),
                "two members applied the same commands in different orders");
    }

    private static List<Integer> indices(Node node, Node alsoAt) {
        return node.applied.stream()
                .filter(alsoAt.applied::contains)
                .map(Command::index)
                .toList();
    }
}
