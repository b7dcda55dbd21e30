package dev.banyan.overlay.group.membership.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.Effects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Decides which addresses a node probes while it looks for its cluster, so that the cost does not grow with the number
 * of members that it remembers.
 *
 * <p>The first few addresses, normally the seeds, are probed every time. Any other address is probed only if a plain
 * connection attempt succeeds first, because a single message to a closed port makes Pekko redial it for 20 s. These
 * attempts go through the list at a bounded rate, with a randomised pause that doubles after each pass.
 */
final class ProbeSchedule {
    /** How many addresses are always probed, and also how many addresses with an open port are probed in addition. */
    static final int PROBED_AT_ONCE = 4;

    /** The rate of connection attempts, and also the maximum number in flight. */
    private static final int CHECKS_PER_SECOND = 8;

    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos() / CHECKS_PER_SECOND;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    /**
     * Once this many ports are open, one of those nodes will soon have a cluster, so the scan slows to one address per
     * longest pause. This is also the size limit of {@link #openAddresses}.
     */
    private static final int OPEN_MAX = 12;

    private final Backoff pauses;
    private final SplittableRandom random;
    private final Effects<MembershipEffect> effects;
    private final Set<String> checksInFlight = new LinkedHashSet<>();
    /** The addresses with an open port, in probing order, each with the time when it was found or last answered. */
    private final Map<String, Long> openAddresses = new BoundedMap<>(OPEN_MAX);

    private int scanIndex;
    private long nextCheckNanos;
    private long pauseNanos;

    /** @param pauseMax longest pause between two passes, and how long an open address may stay silent */
    ProbeSchedule(Duration pauseMax, long randomSeed, Effects<MembershipEffect> effects) {
        this.pauses = Backoff.of(FIRST_PAUSE, pauseMax);
        this.random = new SplittableRandom(randomSeed);
        this.effects = effects;
    }

    /** The time for one pass through this many addresses. */
    static long passNanos(int addressCount) {
        return Math.max(0, addressCount - PROBED_AT_ONCE) * CHECK_INTERVAL_NANOS;
    }

    void reset(long nowNanos) {
        checksInFlight.clear();
        openAddresses.clear();
        scanIndex = 0;
        nextCheckNanos = nowNanos;
        pauseNanos = pauses.firstNanos();
    }

    /**
     * Emits the probes and connection attempts that are due.
     *
     * @param addresses where the cluster may be, the most likely first
     */
    void probe(long nowNanos, List<String> addresses) {
        int alwaysProbedCount = Math.min(PROBED_AT_ONCE, addresses.size());
        Set<String> probed = new LinkedHashSet<>(addresses.subList(0, alwaysProbedCount));
        forgetSilent(nowNanos);
        for (String address :
                openAddresses.keySet().stream().limit(PROBED_AT_ONCE).toList()) {
            openAddresses.put(address, openAddresses.remove(address));
            probed.add(address);
        }
        effects.add(new MembershipEffect.Probe(List.copyOf(probed)));
        scanPorts(nowNanos, addresses.subList(alwaysProbedCount, addresses.size()));
    }

    private void forgetSilent(long nowNanos) {
        openAddresses.values().removeIf(answeredNanos -> nowNanos - answeredNanos > pauses.maxNanos());
    }

    /** Emits only the connection attempts that are due. {@link #portChecked} probes each open port once. */
    void scanPorts(long nowNanos, List<String> addresses) {
        forgetSilent(nowNanos);
        List<String> due = new ArrayList<>();
        nextCheckNanos = Math.max(nextCheckNanos, nowNanos - (CHECKS_PER_SECOND - 1) * CHECK_INTERVAL_NANOS);
        while (!addresses.isEmpty() && nextCheckNanos <= nowNanos && checksInFlight.size() < CHECKS_PER_SECOND) {
            if (scanIndex >= addresses.size()) {
                scanIndex = 0;
                nextCheckNanos = nowNanos + Backoff.jittered(pauseNanos, random);
                pauseNanos = pauses.nextNanos(pauseNanos);
                break;
            }
            String address = addresses.get(scanIndex++);
            if (!openAddresses.containsKey(address) && checksInFlight.add(address)) {
                due.add(address);
                nextCheckNanos = openAddresses.size() < OPEN_MAX
                        ? nextCheckNanos + CHECK_INTERVAL_NANOS
                        : nowNanos + Backoff.jittered(pauses.maxNanos(), random);
            }
        }
        if (!due.isEmpty()) {
            effects.add(new MembershipEffect.CheckPorts(due));
        }
    }

    /** A connection attempt has ended. It may be one of a {@link FoundingCheck}, which then waits for the probe's response. */
    void portChecked(long nowNanos, String address, boolean isOpen) {
        checksInFlight.remove(address);
        if (isOpen && !openAddresses.containsKey(address)) {
            openAddresses.put(address, nowNanos);
            effects.add(new MembershipEffect.Probe(List.of(address)));
        }
    }

    void answered(long nowNanos, String address) {
        openAddresses.replace(address, nowNanos);
    }
}
