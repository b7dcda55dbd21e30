package dev.banyan.bench.live.node;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Summary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The members of one contestant, alone on the machine: started one after the other, left alone, and then looked at. */
final class NodeTurn implements AutoCloseable {
    private static final int DIGITS = 3;

    private final Contestant contestant;
    private final NodeBenchOptions options;
    private final Installation installation;
    private final PartFleet fleet = new PartFleet();
    private final Path directory = fleet.logs();
    private final Consumer<String> progress;
    private final JvmTools tools = new JvmTools();
    private final List<MemberProcess> members = new ArrayList<>();
    private final List<MemberProcess.Start> starts = new ArrayList<>();
    /** The core node that edge nodes join through; null for other contestants. */
    private @Nullable CommandMember seed;

    /** @param progress receives a description of each step */
    NodeTurn(Contestant contestant, NodeBenchOptions options, Installation installation, Consumer<String> progress) {
        this.contestant = contestant;
        this.options = options;
        this.installation = installation;
        this.progress = progress;
    }

    /** @throws BenchException if a member fails */
    NodeCosts measure() throws IOException {
        if (contestant == Contestant.EDGE) {
            progress.accept("starting the core node");
            seed = CommandMember.core("core", "", installation, directory);
            fleet.adopt(seed.process());
            seed.awaitMember();
        }
        for (int i = 1; i <= options.nodes(); i++) {
            progress.accept("starting node " + i + " of " + options.nodes());
            MemberProcess member =
                    start("node-" + i, starts.isEmpty() ? "" : starts.get(0).address());
            fleet.adopt(member.process());
            members.add(member);
            starts.add(member.awaitMember());
        }
        progress.accept("idle");
        List<IdleWindow> idle = watchIdle();
        members.forEach(member -> member.process().requireAlive());
        if (seed != null) {
            seed.process().requireAlive();
        }
        progress.accept("measuring memory");
        return figures(idle);
    }

    private MemberProcess start(String name, String first) throws IOException {
        if (seed != null) {
            return CommandMember.edge(name, seed.linkAddress(), installation, directory);
        }
        return contestant.mainClass().isEmpty()
                ? CommandMember.core(name, first, installation, directory)
                : new LibraryMember(name, contestant.mainClass(), first, directory);
    }

    /** @return one per member; none where the system does not show threads */
    private List<IdleWindow> watchIdle() {
        Pause.of(options.settling());
        List<Optional<ProcessWork>> begin =
                members.stream().map(member -> ProcessWork.of(member.pid())).toList();
        Pause.of(options.window());
        List<IdleWindow> windows = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            Optional<ProcessWork> end = ProcessWork.of(members.get(i).pid());
            if (begin.get(i).isPresent() && end.isPresent()) {
                windows.add(IdleWindow.between(begin.get(i).get(), end.get()));
            }
        }
        return windows;
    }

    private NodeCosts figures(List<IdleWindow> idle) {
        List<Long> pids = members.stream().map(MemberProcess::pid).toList();
        // Before jcmd makes the members work.
        List<Long> resident = pids.stream()
                .flatMap(pid -> ProcessWork.residentBytes(pid).stream())
                .toList();
        long last = pids.get(pids.size() - 1);
        boolean founded = seed == null;
        return new NodeCosts(
                founded ? Summary.round(starts.get(0).seconds(), DIGITS) : null,
                summary(starts.subList(founded ? 1 : 0, starts.size()).stream()
                        .map(MemberProcess.Start::seconds)
                        .toList()),
                summary(starts.stream()
                        .map(MemberProcess.Start::cpuSeconds)
                        .filter(Double::isFinite)
                        .toList()),
                summary(idle.stream().map(IdleWindow::cpuPercent).toList()),
                summary(idle.stream().map(IdleWindow::wakeUpsPerSecond).toList()),
                summary(resident),
                summary(pids.stream()
                        .flatMap(pid -> tools.liveHeapBytes(pid).stream())
                        .toList()),
                summary(pids.stream()
                        .flatMap(pid -> tools.loadedClasses(pid).stream())
                        .toList()),
                summary(pids.stream()
                        .flatMap(pid -> tools.clusterClasses(pid).stream())
                        .toList()),
                summary(idle.stream().map(window -> window.threads().size()).toList()),
                idle.isEmpty() ? List.of() : idle.get(idle.size() - 1).busiest(tools.threadNames(last)),
                List.of());
    }

    private static @Nullable Summary summary(List<? extends Number> values) {
        return values.isEmpty()
                ? null
                : Summary.of(values.stream().map(Number::doubleValue).toList()).rounded(DIGITS);
    }

    /** The commands that ask the last member how it stands, by name; only for the contestant {@code banyan}. */
    Map<String, List<String>> questions() throws IOException {
        Map<String, List<String>> questions = new LinkedHashMap<>();
        if (contestant == Contestant.BANYAN && members.get(members.size() - 1) instanceof CommandMember asked) {
            progress.accept("measuring status requests");
            questions.put("banyan status", asked.statusCommand(installation));
            questions.put("curl", asked.curlCommand());
        }
        return questions;
    }

    @Override
    public void close() {
        fleet.close();
    }
}
