package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Contestants;
import dev.banyan.bench.harness.Programs;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench distribute rebuilt}. */
@Command(
        name = "rebuilt",
        description = {
            "Measure the distribution of a rebuilt application.",
            "Generates two builds of a fat jar and its image, with one class changed and all timestamps new, and times the second."
                    + " Banyan sends the jar, or preloads or pushes the image, with patches (send-auto, preload-auto, push-auto) and without (send-never, preload-never, push-never)."
                    + " The baselines are one copy of the layer per recipient (pull) and 'rsync -z' of the jar (rsync).",
            "Requires tar and, except on loopback, root, ip and tc."
        },
        footer = {"sudo banyan bench distribute rebuilt", "banyan bench distribute rebuilt --rate loopback --runs 3"})
public record RebuiltOptions(
        @Option(
                names = "--members",
                defaultValue = "8",
                description = "Number of receiving hosts, 1 to 64 (default: ${DEFAULT-VALUE}).")
        int members,

        @Option(
                names = "--rate",
                paramLabel = "RATE",
                defaultValue = "20mbit",
                description =
                        "Upload and download rate of each host, 1mbit to 10gbit, or 'loopback' for no limit (default: ${DEFAULT-VALUE}).")
        String rateText,

        @Option(
                names = "--sites",
                defaultValue = "1",
                description =
                        "Spread the hosts over N labelled sites, and count the copies of the patch that enter one. --rate then applies to each site's link (default: ${DEFAULT-VALUE}).")
        int sites,

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                defaultValue = "57MiB",
                description = "Approximate size of the jar, 2MiB to 256MiB (default: ${DEFAULT-VALUE}).")
        long sizeBytes,

        @Option(
                names = "--changed",
                paramLabel = "SIZE",
                defaultValue = "2KiB",
                description = "Size of the changed class, up to half of --size (default: ${DEFAULT-VALUE}).")
        long changedBytes,

        @Option(
                names = "--runs",
                defaultValue = "1",
                description =
                        "Runs per system, each with new nodes, 1 to 100; the median is reported (default: ${DEFAULT-VALUE}).")
        int runs,

        @Option(
                names = "--contestants",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Systems to measure, in this order (default: all; rsync only if installed, and pushes only with curl).")
        List<String> contestantLabels)
        implements BenchOptions {
    private static final String LOOPBACK = "loopback";
    private static final double OVERHEAD_SECONDS_PER_HOST = 4;

    /** A way to deliver a build. {@code AUTO} and {@code NEVER} are the values of {@code banyan.bulk.patch}. */
    public enum Method {
        SEND_AUTO,
        PRELOAD_AUTO,
        SEND_NEVER,
        PRELOAD_NEVER,
        PULL,
        RSYNC,
        PUSH_AUTO,
        PUSH_NEVER;

        /** The name on the command line and in reports. */
        public String label() {
            return Contestants.label(this);
        }

        /** Returns the method with this label, or throws an {@link IllegalArgumentException}. */
        public static Method of(String label) {
            return Contestants.parse(Method.class, label);
        }

        /** Returns the methods whose programs are installed. */
        public static List<Method> available() {
            return Stream.of(values())
                    .filter(method -> method.missingProgram().isEmpty())
                    .toList();
        }

        private Optional<String> missingProgram() {
            Optional<String> required = switch (this) {
                case RSYNC -> Optional.of("rsync");
                case PUSH_AUTO, PUSH_NEVER -> Optional.of("curl");
                case SEND_AUTO, SEND_NEVER, PRELOAD_AUTO, PRELOAD_NEVER, PULL -> Optional.empty();
            };
            return required.filter(program -> Programs.find(program).isEmpty());
        }

        boolean usesPatches() {
            return this == SEND_AUTO || this == PRELOAD_AUTO || this == PUSH_AUTO;
        }

        boolean preloads() {
            return this == PRELOAD_AUTO || this == PRELOAD_NEVER;
        }
    }

    public RebuiltOptions {
        Require.between("--members", 1, DistributeOptions.MEMBERS_MAX, members);
        Require.between("--sites", 1, members + 1, sites);
        Require.between("--size", 2 << 20, 256 << 20, sizeBytes);
        Require.between("--changed", 1, sizeBytes / 2, changedBytes);
        Require.between("--runs", 1, DistributeOptions.RUNS_MAX, runs);
        if (!rateText.equals(LOOPBACK)) {
            DistributeOptions.requireRate(rateText);
        } else if (sites > 1) {
            throw new IllegalArgumentException("--sites and --rate loopback cannot be combined; omit one of them");
        }
        for (String label : contestantLabels) {
            Method.of(label).missingProgram().ifPresent(program -> {
                throw new IllegalArgumentException("--contestants includes " + label + ", but " + program
                        + " is not on the PATH; install it or omit the contestant");
            });
        }
    }

    List<Method> contestants() {
        return contestantLabels.isEmpty()
                ? Method.available()
                : contestantLabels.stream().map(Method::of).distinct().toList();
    }

    /** Returns the rate of each host's link or, with several sites, of each site's link; empty for loopback. */
    Optional<BitRate> rate() {
        return rateText.equals(LOOPBACK) ? Optional.empty() : Optional.of(BitRate.parse(rateText));
    }

    @Override
    public Duration expectedTime() {
        double copySeconds =
                rate().map(link -> sizeBytes * 8.0 / link.bitsPerSecond()).orElse(0.0);
        return BenchOptions.ofSeconds(contestants().stream()
                .mapToDouble(method -> runs
                        * (OVERHEAD_SECONDS_PER_HOST * (members + 1)
                                + copySeconds * (method == Method.PULL ? members : 1)))
                .sum());
    }
}
