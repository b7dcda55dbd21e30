package dev.banyan.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Describes a file transfer on a network whose only bottlenecks are the hosts' access links. Simulations and benchmarks
 * share these descriptions. Immutable.
 *
 * @param name the name on the command line and in reports
 * @param hosts the source, at index 0, and the recipients. At least one recipient must be {@linkplain Host#awaited awaited}
 * @param loss the probability that a packet between two hosts is lost; from 0 to below 1
 * @param changes the rate changes during the transfer; the constructor sorts them by time
 * @param fileBytes the size of the file; positive
 */
public record NetworkShape(String name, List<Host> hosts, double loss, List<RateChange> changes, long fileBytes) {
    private static final long MBIT = 1_000_000;
    private static final long MB = 1_000_000;

    /**
     * The {@link #lowerBoundSeconds} of a random network: long enough that connection setup and slow start do not dominate.
     */
    private static final int RANDOM_BOUND_SECONDS = 20;

    private static final double BOUND_PRECISION_SECONDS = 1e-6;

    /** The capacity of an access link; both rates are positive. */
    public record Rates(long uplinkBitsPerSecond, long downlinkBitsPerSecond) {
        /** @throws IllegalArgumentException if a rate is not positive */
        public Rates {
            require(uplinkBitsPerSecond > 0 && downlinkBitsPerSecond > 0, "rates must be positive");
        }
    }

    /**
     * A host and its access link.
     *
     * @param rates the rates when the transfer starts
     * @param delay the one-way delay of the link; a path has the sum of its two hosts' delays
     * @param awaited whether the transfer counts as finished only once this host has the file; false for the source
     */
    public record Host(Rates rates, Duration delay, boolean awaited) {}

    /** New rates for the host at index {@code host}. {@code after} is the time since the transfer started. */
    public record RateChange(Duration after, int host, Rates rates) {}

    /** @throws IllegalArgumentException if a component is out of range */
    public NetworkShape {
        hosts = List.copyOf(hosts);
        changes =
                changes.stream().sorted(Comparator.comparing(RateChange::after)).toList();
        require(hosts.stream().anyMatch(Host::awaited), "at least one recipient must be awaited");
        require(!hosts.getFirst().awaited(), "the source cannot be awaited");
        require(loss >= 0 && loss < 1, "loss must be from 0 to below 1, was " + loss);
        require(fileBytes > 0, "the file size must be positive, was " + fileBytes);
        for (RateChange change : changes) {
            require(
                    change.host() >= 0
                            && change.host() < hosts.size()
                            && !change.after().isNegative(),
                    "a rate change needs an existing host and a time that is not negative");
        }
    }

    /** Returns the predefined networks, each with a source and four recipients. */
    public static List<NetworkShape> predefined() {
        return List.of(equal(), asymmetric(), slowMember(), becomesSlow(), longLossy());
    }

    /** All links have 20 Mbit/s. */
    public static NetworkShape equal() {
        Host fast = awaitedHost(20, 20);
        return new NetworkShape("equal", fiveHosts(fast, fast, fast), 0, List.of(), 30 * MB);
    }

    /** The source has 20 Mbit/s; the recipients have 20 down and 2 up. */
    public static NetworkShape asymmetric() {
        Host home = awaitedHost(2, 20);
        return new NetworkShape("asymmetric", fiveHosts(awaitedHost(20, 20), home, home), 0, List.of(), 14 * MB);
    }

    /** Host 2 has 2 Mbit/s and is not awaited; the others have 20. */
    public static NetworkShape slowMember() {
        Host fast = awaitedHost(20, 20);
        return new NetworkShape(
                "slow-member", fiveHosts(fast, notAwaited(awaitedHost(2, 2)), fast), 0, List.of(), 30 * MB);
    }

    /** All links have 20 Mbit/s until host 2, which is not awaited, drops to 2 Mbit/s after 4 s. */
    public static NetworkShape becomesSlow() {
        Host fast = awaitedHost(20, 20);
        RateChange drop = new RateChange(Duration.ofSeconds(4), 2, new Rates(2 * MBIT, 2 * MBIT));
        return new NetworkShape("becomes-slow", fiveHosts(fast, notAwaited(fast), fast), 0, List.of(drop), 30 * MB);
    }

    /** All links have 10 Mbit/s, with a round trip of 150 ms and 1 % loss in each direction. */
    public static NetworkShape longLossy() {
        Host far =
                new Host(new Rates(10 * MBIT, 10 * MBIT), Duration.ofMillis(75).dividedBy(2), true);
        return new NetworkShape("long-lossy", fiveHosts(far, far, far), 0.01, List.of(), 12 * MB);
    }

    private static Host awaitedHost(int uplinkMbit, int downlinkMbit) {
        return new Host(new Rates(uplinkMbit * MBIT, downlinkMbit * MBIT), Duration.ofMillis(5), true);
    }

    private static Host notAwaited(Host host) {
        return new Host(host.rates(), host.delay(), false);
    }

    private static List<Host> fiveHosts(Host source, Host host2, Host otherRecipients) {
        return List.of(notAwaited(source), otherRecipients, host2, otherRecipients, otherRecipients);
    }

    /**
     * Generates a random network without loss in which all recipients are awaited. Uplinks are log-uniform from 1 to 30
     * Mbit/s. A downlink has 30 to 50 Mbit/s with a probability of 90 %, and otherwise 10 to 30. A downlink is never slower
     * than the host's uplink. One-way delays between hosts are 3 to 75 ms. The file is just large enough for a
     * {@linkplain #lowerBoundSeconds lower bound} of 20 s on the transfer time.
     *
     * @param hostCount the number of hosts, including the source; at least 2
     */
    public static NetworkShape random(long seed, int hostCount) {
        return withFileSizedForBound("random-" + seed, drawHosts(new SplittableRandom(seed), hostCount), List.of());
    }

    /**
     * Generates the same hosts as {@link #random}, and one rate change for every four hosts, rounded up. Each change
     * occurs 2 to 15 s after the start, and gives new random rates to a random host, possibly the source.
     */
    public static NetworkShape randomChanging(long seed, int hostCount) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Host> hosts = drawHosts(random, hostCount);
        List<RateChange> changes = new ArrayList<>();
        for (int i = 0; i < hostCount; i += 4) {
            changes.add(new RateChange(
                    Duration.ofMillis(random.nextLong(2_000, 15_000)), random.nextInt(hostCount), drawRates(random)));
        }
        return withFileSizedForBound("changing-" + seed, hosts, changes);
    }

    private static List<Host> drawHosts(SplittableRandom random, int count) {
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            hosts.add(new Host(drawRates(random), Duration.ofNanos(random.nextLong(1_500, 37_500) * 1_000), i > 0));
        }
        return hosts;
    }

    private static Rates drawRates(SplittableRandom random) {
        long uplink = Math.round(MBIT * StrictMath.pow(30, random.nextDouble()));
        long downlink = (random.nextInt(10) == 0 ? 10 : 30) * MBIT + random.nextLong(20 * MBIT);
        return new Rates(uplink, Math.max(uplink, downlink));
    }

    private static NetworkShape withFileSizedForBound(String name, List<Host> hosts, List<RateChange> changes) {
        NetworkShape network = new NetworkShape(name, hosts, 0, changes, 1);
        return network.withFileBytes((long) network.deliverableBytes(RANDOM_BOUND_SECONDS) + 1);
    }

    /** Returns the same network with a file of another size. */
    public NetworkShape withFileBytes(long bytes) {
        return new NetworkShape(name, hosts, loss, changes, bytes);
    }

    /** Returns the indices of the awaited recipients, in ascending order. */
    public List<Integer> awaited() {
        return IntStream.range(0, hosts.size())
                .filter(i -> hosts.get(i).awaited())
                .boxed()
                .toList();
    }

    /**
     * Returns a lower bound on the transfer time, treating data as infinitely divisible (the fluid model). The bound is
     * the earliest time at which three conditions can hold: the source has uploaded one copy, each awaited recipient
     * has downloaded one copy, and all hosts together have uploaded one copy per awaited recipient. It ignores delay,
     * loss and headers. If rates change, even an ideal protocol may need longer, because the bound counts a host's
     * uplink capacity even before that host has data to send.
     */
    public double lowerBoundSeconds() {
        double sufficientSeconds = 1;
        while (deliverableBytes(sufficientSeconds) < fileBytes) {
            sufficientSeconds *= 2;
        }
        for (double step = sufficientSeconds / 2; step > BOUND_PRECISION_SECONDS; step /= 2) {
            if (deliverableBytes(sufficientSeconds - step) >= fileBytes) {
                sufficientSeconds -= step;
            }
        }
        return sufficientSeconds;
    }

    /** Returns the size of the largest file for which {@link #lowerBoundSeconds} is at most this time. */
    private double deliverableBytes(double seconds) {
        List<Rates> rates = new ArrayList<>(hosts.stream().map(Host::rates).toList());
        double[] upBits = rates.stream()
                .mapToDouble(r -> r.uplinkBitsPerSecond() * seconds)
                .toArray();
        double[] downBits = rates.stream()
                .mapToDouble(r -> r.downlinkBitsPerSecond() * seconds)
                .toArray();
        for (RateChange change : changes) {
            double remaining = Math.max(0, seconds - change.after().toNanos() / 1e9);
            Rates before = rates.set(change.host(), change.rates());
            upBits[change.host()] += (change.rates().uplinkBitsPerSecond() - before.uplinkBitsPerSecond()) * remaining;
            downBits[change.host()] +=
                    (change.rates().downlinkBitsPerSecond() - before.downlinkBitsPerSecond()) * remaining;
        }
        List<Integer> awaited = awaited();
        double bits = Math.min(upBits[0], Arrays.stream(upBits).sum() / awaited.size());
        for (int host : awaited) {
            bits = Math.min(bits, downBits[host]);
        }
        return bits / Byte.SIZE;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
