package dev.banyan.bench.distribute;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.tree.config.BitRate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench distribute}. */
@Command(
        name = "distribute",
        description = {
            "Measure file distribution over rate-limited links.",
            "Sends a file from one host to many and compares the time with the theoretical lower bound. The"
                    + " other systems are a chain of pipes (chain), one copy per recipient (star), the BitTorrent"
                    + " clients that are installed (aria2, libtorrent) and, on request, a chain that also hashes the data (hashing-chain)"
                    + " and Banyan with edge nodes as recipients, without TLS (edge) or with it (edge-tls).",
            "Banyan is measured first with new nodes for each run (fresh), and then after warm-up transfers (warm). These"
                    + " nodes are embedded. To measure new standalone nodes with TLS and default settings, as 'banyan init' and"
                    + " 'banyan join' set them up, select this build (installed) or another (baseline).",
            "The hosts are network namespaces that the command creates and removes. It requires root, ip and tc."
        },
        footer = {
            "sudo banyan bench distribute",
            "sudo banyan bench distribute --members 16 --rate 200mbit --kill 2",
            "sudo banyan bench distribute --members 23 --sites 3 --rate 50mbit --size 64MiB",
            "# Compare edge nodes with core nodes",
            "sudo banyan bench distribute --contestants banyan,edge"
        })
public record DistributeOptions(
        @Option(
                names = "--members",
                defaultValue = "8",
                description = "Number of receiving hosts, 1 to 64 (default: ${DEFAULT-VALUE}).")
        int members,

        @Option(
                names = "--rate",
                paramLabel = "RATE",
                defaultValue = "100mbit",
                description = "Upload and download rate of each host, 1mbit to 10gbit (default: ${DEFAULT-VALUE}).")
        String rateText,

        @Option(
                names = "--kill",
                defaultValue = "0",
                description = "Repeat the runs with N recipients killed in mid-transfer and restarted after the"
                        + " others have finished (default: ${DEFAULT-VALUE}).")
        int killed,

        @Option(
                names = "--slow-quarter",
                description = "Limit a quarter of the recipients to a quarter of the rate, and report fast and slow"
                        + " recipients separately.")
        boolean slowQuarter,

        @Option(
                names = "--sites",
                defaultValue = "1",
                description =
                        "Spread the hosts over N labelled sites, and count the copies that cross between them. --rate and --delay then"
                                + " apply to each site's link (default: ${DEFAULT-VALUE}).")
        int sites,

        @Option(
                names = "--delay",
                paramLabel = "TIME",
                defaultValue = "0s",
                converter = DurationConverter.class,
                description =
                        "One-way delay between any two hosts, 0s to 1s; requires netem (default: ${DEFAULT-VALUE}).")
        Duration delay,

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                defaultValue = "32MiB",
                description = "File size, in bytes or with a unit such as 64MiB or 2GiB (default: ${DEFAULT-VALUE}).")
        long sizeBytes,

        @Option(
                names = "--runs",
                defaultValue = "3",
                description =
                        "Measured transfers per system, 1 to 100; the median is reported (default: ${DEFAULT-VALUE}).")
        int runs,

        @Option(
                names = "--warm-ups",
                defaultValue = "16",
                description = "Maximum number of warm-up transfers, 0 to 100; warm-up ends when JIT compilation has"
                        + " settled. With 0, only fresh nodes are measured (default: ${DEFAULT-VALUE}).")
        int warmUpsMax,

        @Option(
                names = "--contestants",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Systems to measure, in this order (default: banyan,chain,star and, if present, aria2,libtorrent).")
        List<String> contestantLabels,

        @Option(
                names = "--baseline",
                paramLabel = "DIR",
                description = "Checkout or unpacked archive for the contestant baseline, 0.3.0 or later.")
        Optional<Path> baseline)
        implements BenchOptions {
    static final int MEMBERS_MAX = 64;
    static final int RUNS_MAX = 100;
    static final long SIZE_MAX = 1L << 40;
    private static final int QUARTER = 4;

    /** The estimated time to start all processes of one contestant (compared system). */
    private static final double START_SECONDS = 10;

    /** The estimated time to set up one standalone node. */
    private static final double INSTALL_SECONDS = 5;

    private static final double TRANSFER_OVERHEAD_SECONDS = 0.5;
    private static final int USUAL_EMBEDDED_WARM_UPS = 16;
    private static final int USUAL_OTHER_WARM_UPS = 2;

    /** The estimated time of one run with kills, including its warm-up. */
    private static final double KILL_RUN_SECONDS = 60;

    public DistributeOptions {
        if (contestantLabels.isEmpty()) {
            contestantLabels =
                    Contestant.defaults().stream().map(Contestant::label).toList();
        }
        List<Contestant> contestants =
                contestantLabels.stream().map(Contestant::of).toList();
        Require.between("--members", 1, MEMBERS_MAX, members);
        Require.between("--size", 1, SIZE_MAX, sizeBytes);
        Require.between("--runs", 1, RUNS_MAX, runs);
        Require.between("--warm-ups", 0, RUNS_MAX, warmUpsMax);
        Require.between("--kill", 0, members - 1, killed);
        Require.between("--sites", 1, members + 1, sites);
        if (sites > 1 && slowQuarter) {
            throw new IllegalArgumentException("--sites and --slow-quarter cannot be combined; omit one of them");
        }
        for (Contestant contestant : contestants) {
            contestant.missingProgram().ifPresent(problem -> {
                throw new IllegalArgumentException(
                        "--contestants includes " + contestant.label() + ", but " + problem + " or omit it");
            });
        }
        if (contestants.contains(Contestant.BASELINE) != baseline.isPresent()) {
            throw new IllegalArgumentException("--baseline and the contestant 'baseline' require each other");
        }
        if (killed > 0 && contestants.stream().noneMatch(Contestant::supportsKills)) {
            throw new IllegalArgumentException("--kill requires banyan or edge in --contestants");
        }
        if (slowQuarter && members < QUARTER) {
            throw new IllegalArgumentException("--slow-quarter requires at least 4 --members, was " + members);
        }
        requireRate(rateText);
        if (delay.isNegative() || delay.compareTo(Duration.ofSeconds(1)) > 0) {
            throw new IllegalArgumentException("--delay must be 0s to 1s, was " + delay.toMillis() + "ms");
        }
        Require.distinctContestants(contestants);
    }

    static void requireRate(String text) {
        BitRate rate = BitRate.parse(text);
        if (rate.bitsPerSecond() < 1_000_000 || rate.bitsPerSecond() > 10_000_000_000L) {
            throw new IllegalArgumentException("--rate must be 1mbit to 10gbit, was " + rate);
        }
    }

    List<Contestant> contestants() {
        return contestantLabels.stream().map(Contestant::of).toList();
    }

    BitRate rate() {
        return BitRate.parse(rateText);
    }

    /** Returns the number of slow recipients, which are the last hosts. */
    int slowMembers() {
        return slowQuarter ? members / QUARTER : 0;
    }

    /** Returns the number of recipients outside the source's site. */
    int remoteMembers() {
        return members - members / sites;
    }

    /** Returns the link rate of a host or, with {@code --sites}, of a site. Host 0 is the source. */
    BitRate rateOf(int host) {
        return host > members - slowMembers() ? new BitRate(rate().bitsPerSecond() / QUARTER) : rate();
    }

    /**
     * Returns the lower bound of the distribution time in a fluid model without packet headers: the source uploads the
     * file once, each recipient downloads it, and all hosts together upload one copy per recipient.
     */
    double boundSeconds() {
        return Math.max(fastBoundSeconds(), Math.max(slowBoundSeconds(), combinedUploadSeconds(members)));
    }

    /** Returns the lower bound for the fast recipients alone. It assumes that the slow ones also upload to them. */
    double fastBoundSeconds() {
        return Math.max(oneCopySeconds(rate()), combinedUploadSeconds(members - slowMembers()));
    }

    /** Returns the lower bound for a slow recipient; 0 if there is none. */
    double slowBoundSeconds() {
        return slowMembers() == 0 ? 0 : oneCopySeconds(rateOf(members));
    }

    private double oneCopySeconds(BitRate at) {
        return sizeBytes * 8.0 / at.bitsPerSecond();
    }

    private double combinedUploadSeconds(int recipients) {
        double totalBitsPerSecond = IntStream.rangeClosed(0, members)
                .mapToDouble(host -> rateOf(host).bitsPerSecond())
                .sum();
        return recipients * sizeBytes * 8.0 / totalBitsPerSecond;
    }

    @Override
    public Duration expectedTime() {
        return BenchOptions.ofSeconds(
                contestants().stream().mapToDouble(this::expectedSeconds).sum());
    }

    private double expectedSeconds(Contestant contestant) {
        double transferSeconds =
                boundSeconds() * (contestant == Contestant.STAR ? members : 1) + TRANSFER_OVERHEAD_SECONDS;
        if (contestant.isStandalone()) {
            return (INSTALL_SECONDS * (members + 1) + transferSeconds) * runs;
        }
        int warmUps = Math.min(contestant.isEmbedded() ? USUAL_EMBEDDED_WARM_UPS : USUAL_OTHER_WARM_UPS, warmUpsMax);
        double freshRunsSeconds =
                contestant.isEmbedded() ? START_SECONDS * (runs - 1) + (warmUps == 0 ? 0 : transferSeconds * runs) : 0;
        double killRunsSeconds = contestant.supportsKills() && killed > 0 ? runs * KILL_RUN_SECONDS : 0;
        return START_SECONDS + transferSeconds * (warmUps + runs) + freshRunsSeconds + killRunsSeconds;
    }
}
