package dev.banyan.bench.distribute;

import dev.banyan.bench.distribute.RebuiltOptions.Method;
import dev.banyan.bench.distribute.RebuiltReport.Patch;
import dev.banyan.bench.distribute.RebuiltReport.Row;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.tree.config.BitRate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the delivery of an application's second build to members that already have the first. Every run starts new
 * processes, whose only warm-up is the delivery of the first build.
 */
public final class RebuiltBench {
    private static final int DECIMALS = 3;

    private record Run(
            double seconds,
            @Nullable Long bytesPerMember,
            @Nullable Patch patch,
            @Nullable Double patchCopiesIntoSite) {}

    private final RebuiltOptions options;
    private final @Nullable HostNetwork network;
    private final BenchHosts hosts;
    private final AppBuild firstBuild;
    private final AppBuild secondBuild;

    private RebuiltBench(RebuiltOptions options, @Nullable HostNetwork network, Path scratch) throws IOException {
        this.options = options;
        this.network = network;
        if (network == null) {
            hosts = BenchHosts.LOOPBACK;
        } else {
            hosts = options.sites() > 1 ? new SiteHosts(network, options.sites()) : network;
        }
        firstBuild = AppBuild.write(scratch, 1, options.sizeBytes(), options.changedBytes());
        secondBuild = AppBuild.write(scratch, 2, options.sizeBytes(), options.changedBytes());
    }

    /**
     * Measures all contestants.
     *
     * @throws BenchException if a transfer fails or a copy differs from its original
     */
    public static RebuiltReport run(RebuiltOptions options, Watcher watcher) {
        watcher.progress(0, options.runs() * options.contestants().size(), "generating two builds");
        try (HostNetwork network = options.rate()
                        .map(rate -> new HostNetwork(linkCount(options), _ -> rate, Duration.ZERO))
                        .orElse(null);
                Harness inputs = new Harness()) {
            return new RebuiltBench(options, network, inputs.scratch()).measureAll(watcher);
        } catch (IOException e) {
            throw new BenchException("the benchmark failed: " + e, e);
        }
    }

    private static int linkCount(RebuiltOptions options) {
        return options.sites() > 1 ? options.sites() : options.members() + 1;
    }

    private RebuiltReport measureAll(Watcher watcher) throws IOException {
        Map<Method, List<Run>> runs = new LinkedHashMap<>();
        int total = options.runs() * options.contestants().size();
        for (int done = 0; done < total; done++) {
            Method method =
                    options.contestants().get(done % options.contestants().size());
            watcher.progress(done, total, method.label());
            try (Harness harness = new Harness()) {
                Run run = switch (method) {
                    case SEND_AUTO, SEND_NEVER, PRELOAD_AUTO, PRELOAD_NEVER ->
                        measureBanyan(startEmbedded(method, harness));
                    case PUSH_AUTO, PUSH_NEVER ->
                        measureBanyan(new PushGroup(method.usesPatches(), options.members(), hosts, harness));
                    case PULL -> measurePull(harness);
                    case RSYNC -> measureRsync(harness);
                };
                runs.computeIfAbsent(method, _ -> new ArrayList<>()).add(run);
            }
        }
        List<Row> rows = new ArrayList<>();
        runs.forEach((method, all) -> {
            Run median = DistributeReport.medianRun(all, Run::seconds);
            Summary seconds = Summary.of(all, Run::seconds, DECIMALS);
            rows.add(new Row(
                    method.label(), seconds, median.bytesPerMember(), median.patch(), median.patchCopiesIntoSite()));
        });
        return new RebuiltReport(
                options.members(),
                options.rate().map(BitRate::bitsPerSecond).orElse(0L),
                options.sites(),
                Files.size(secondBuild.jar()),
                Files.size(secondBuild.layer()),
                rows,
                Machine.current());
    }

    private BuildGroup startEmbedded(Method method, Harness harness) {
        BuildCrew crew = new BuildCrew(method, new Crew.Testbed(hosts, harness));
        crew.start(options.members());
        return crew;
    }

    private Run measureBanyan(BuildGroup group) {
        group.deliver(firstBuild);
        group.verify(firstBuild);
        List<Long> before = bytesIntoEachSite(group);
        long startBytes = bytesReceivedByRemoteMembers();
        long startNanos = System.nanoTime();
        Patch patch = group.deliver(secondBuild);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Long bytes = bytesPerMemberSince(startBytes);
        group.verify(secondBuild);
        List<Long> after = bytesIntoEachSite(group);
        OptionalLong mostBytesIntoSite = IntStream.range(0, after.size())
                .mapToLong(site -> after.get(site) - before.get(site))
                .max();
        return new Run(
                seconds,
                bytes,
                patch,
                mostBytesIntoSite.isEmpty() || patch.bytes() == 0
                        ? null
                        : Summary.round((double) mostBytesIntoSite.getAsLong() / patch.bytes(), DECIMALS));
    }

    /** Returns the bytes of file data that have entered each site so far; empty without sites. */
    private List<Long> bytesIntoEachSite(BuildGroup group) {
        Map<String, Long> bySite = new LinkedHashMap<>();
        IntStream.rangeClosed(0, options.members())
                .forEach(host ->
                        hosts.site(host).ifPresent(site -> bySite.merge(site, group.crossSiteBytes(host), Long::sum)));
        return List.copyOf(bySite.values());
    }

    /** Times a plain TCP copy of the layer to each member, which is a lower bound for a pull from a registry. */
    private Run measurePull(Harness harness) throws IOException {
        Crew<?> crew = Contestant.STAR.start(new Crew.Testbed(hosts, harness), options.members());
        long startBytes = bytesReceivedByRemoteMembers();
        double seconds = crew.measureTurn(secondBuild.layer(), Files.size(secondBuild.layer()))
                .secondsOfLast();
        return new Run(seconds, bytesPerMemberSince(startBytes), null, null);
    }

    private Run measureRsync(Harness harness) throws IOException {
        List<Path> copies = new ArrayList<>();
        for (int member = 1; member <= options.members(); member++) {
            copies.add(Files.copy(firstBuild.jar(), harness.scratch().resolve(member + ".jar")));
        }
        RsyncDaemon daemon = new RsyncDaemon(hosts, secondBuild.jar(), harness);
        long startBytes = bytesReceivedByRemoteMembers();
        long startNanos = System.nanoTime();
        daemon.update(copies);
        Run run = new Run((System.nanoTime() - startNanos) / 1e9, bytesPerMemberSince(startBytes), null, null);
        copies.forEach(copy -> RandomFile.requireIdentical(secondBuild.jar(), copy));
        return run;
    }

    /** Returns the bytes received so far on all links except the source's; 0 on loopback. */
    private long bytesReceivedByRemoteMembers() {
        return network == null
                ? 0
                : IntStream.range(1, linkCount(options))
                        .mapToLong(network::receivedBytes)
                        .sum();
    }

    private @Nullable Long bytesPerMemberSince(long startBytes) {
        int remoteMembers = options.members() - options.members() / linkCount(options);
        return network == null ? null : (bytesReceivedByRemoteMembers() - startBytes) / remoteMembers;
    }
}
