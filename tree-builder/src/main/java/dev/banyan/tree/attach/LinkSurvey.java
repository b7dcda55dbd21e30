package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.site.SiteInference;
import dev.banyan.tree.site.SiteMessage;
import dev.banyan.tree.site.SiteMessage.Links;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Supplies the round-trip times from which the root infers the members' sites ({@link SiteInference}): a summary of the links in
 * this node's subtree and, on request, the times to the landmarks (reference members that the root selects). The summary is empty
 * if this node has a site label or is behind NAT, or if the times are negligible, as is usual in one local network.
 */
final class LinkSurvey {
    private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MEASUREMENT_DURATION_NANOS = Duration.ofSeconds(2).toNanos();

    /** Probes are spread over this time, because simultaneous probes would queue up and inflate the measurements. */
    private static final long PROBING_NANOS = Duration.ofMillis(1500).toNanos();

    /**
     * If there are few landmarks, each is probed repeatedly, up to this total number of probes. A single measurement is
     * unreliable, because the probe may have to open a connection or wait in a queue.
     */
    private static final int PROBES_WANTED = 9;

    /**
     * A subtree is {@link Links#SCATTERED} if the number of its long links exceeds this number plus one for every
     * {@link #MEMBERS_PER_LONG_LINK} members. A long link has a round-trip time of at least {@link SiteInference#BETWEEN_NANOS_MIN}.
     */
    private static final int LONG_LINKS_ALLOWED = 24;

    private static final int MEMBERS_PER_LONG_LINK = 4;

    /** The factor by which a round-trip time must change before it is reported again. */
    private static final double CHANGE_FACTOR = 1.5;

    /** The multiplier of Fibonacci hashing, which spreads the hashes of similar node names over the whole range. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private record Probe(NodeId landmark, long sentNanos) {}

    private final AttachParts parts;
    private final AttachContext context;
    private final Deque<NodeId> unprobed = new ArrayDeque<>();
    private final Map<Long, Probe> awaitedProbes = new LinkedHashMap<>();
    private final Map<NodeId, Long> minRttByLandmark = new LinkedHashMap<>();
    private long probeIntervalNanos;
    private long nextProbeNanos = Long.MAX_VALUE;
    private Links currentSummary = Links.NONE;
    private Links reportedSummary = Links.NONE;
    private boolean stale;
    private long revision;
    private long nextReportNanos;
    private long measureEndsNanos = Long.MAX_VALUE;

    /** The number of the last probe. It counts down from 0, because the parent search's probes use positive numbers. */
    private long sequence;

    LinkSurvey(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /** Marks the summary as stale, because the children, their round-trip times or their summaries have changed. */
    void markStale() {
        stale = true;
    }

    /** Forgets which summary was last reported, so that a new parent receives the current one. */
    void parentChanged() {
        reportedSummary = Links.NONE;
    }

    Links summary() {
        return currentSummary;
    }

    /** Increases whenever {@link #summary} changes. */
    long revision() {
        return revision;
    }

    void tick() {
        // The round-trip times of a node that is starved of CPU time reflect queueing rather than distance.
        if (stale && !context.starved) {
            stale = false;
            Links next = context.site().isLabelled() || context.self.isBehindNat() ? Links.NONE : summarize();
            if (differsMuch(next, currentSummary)) {
                currentSummary = next;
                revision++;
            }
        }
        NodeId parent = parts.place.parent();
        if (parent != null && isUnreported() && context.now() >= nextReportNanos) {
            reportedSummary = currentSummary;
            nextReportNanos = context.now() + REPORT_INTERVAL_NANOS;
            context.sendOnLink(parent, currentSummary);
        }
        if (context.now() >= nextProbeNanos) {
            probeNext();
        }
        if (context.now() >= measureEndsNanos) {
            finishMeasuring();
        }
    }

    long nextWakeNanos() {
        return Math.min(
                Math.min(nextProbeNanos, measureEndsNanos),
                parts.place.parent() != null && isUnreported() ? nextReportNanos : Long.MAX_VALUE);
    }

    private boolean isUnreported() {
        return !currentSummary.equals(reportedSummary);
    }

    private Links summarize() {
        LongSummaryStatistics shortLinkRtts = new LongSummaryStatistics();
        long minLongRttNanos = Long.MAX_VALUE;
        List<NodeId> membersWithLongLink = new ArrayList<>();
        for (Children.Child child : parts.children.all()) {
            if (child.member.isBehindNat()) {
                continue;
            }
            if (child.links.scattered()) {
                return Links.SCATTERED;
            }
            if (child.links.insideNanos() > 0) {
                shortLinkRtts.accept(child.links.insideNanos());
            }
            minLongRttNanos = Math.min(minLongRttNanos, child.links.betweenNanos());
            membersWithLongLink.addAll(child.links.distant());
            long rttNanos = Math.min(child.rttNanos, child.minRttNanos);
            if (rttNanos < SiteInference.BETWEEN_NANOS_MIN) {
                shortLinkRtts.accept(rttNanos);
            } else {
                membersWithLongLink.add(child.id());
                boolean inSameSite = context.site().inferred() && context.site().equals(child.member.siteOrNone());
                minLongRttNanos = inSameSite ? minLongRttNanos : Math.min(minLongRttNanos, rttNanos);
            }
        }
        // Report the mean of the short links, so that one busy machine does not prevent the inference.
        long meanShortRttNanos =
                shortLinkRtts.getAverage() > SiteInference.INSIDE_NANOS_MIN ? (long) shortLinkRtts.getAverage() : 0;
        int longLinksMax =
                Math.min(SiteMessage.MEMBERS_MAX, LONG_LINKS_ALLOWED + parts.roster.size() / MEMBERS_PER_LONG_LINK);
        return membersWithLongLink.size() > longLinksMax
                ? Links.SCATTERED
                : new Links(meanShortRttNanos, minLongRttNanos, membersWithLongLink, false);
    }

    private static boolean differsMuch(Links one, Links other) {
        return one.scattered() != other.scattered()
                || !one.distant().equals(other.distant())
                || differsMuch(one.insideNanos(), other.insideNanos())
                || differsMuch(one.betweenNanos(), other.betweenNanos());
    }

    private static boolean differsMuch(long oneNanos, long otherNanos) {
        return Math.max(oneNanos, otherNanos)
                > CHANGE_FACTOR * Math.max(SiteInference.INSIDE_NANOS_MIN, Math.min(oneNanos, otherNanos));
    }

    /** Starts to measure the round-trip times to the landmarks, unless that is under way or CPU time is short. */
    void measure(List<NodeId> landmarks) {
        List<NodeId> others = landmarks.stream()
                .filter(landmark -> landmark.isDialable() && !landmark.equals(context.id()))
                .toList();
        if (measureEndsNanos != Long.MAX_VALUE || context.starved || others.isEmpty()) {
            return;
        }
        do {
            unprobed.addAll(others);
        } while (unprobed.size() + others.size() <= PROBES_WANTED);
        probeIntervalNanos = PROBING_NANOS / unprobed.size();
        // Derive the delay before the first probe from the node ID. Drawing it from the shared random generator would
        // change the later random choices that shape the tree.
        nextProbeNanos = context.now() + Math.floorMod(context.id().digest() * GOLDEN_RATIO, probeIntervalNanos);
        measureEndsNanos = context.now() + MEASUREMENT_DURATION_NANOS;
    }

    private void probeNext() {
        NodeId landmark = unprobed.remove();
        awaitedProbes.put(--sequence, new Probe(landmark, context.now()));
        context.send(landmark, new AttachMessage.ProbeRequest(sequence));
        nextProbeNanos = unprobed.isEmpty() ? Long.MAX_VALUE : nextProbeNanos + probeIntervalNanos;
    }

    /** Records the reply if it is awaited. Returns whether it answers a landmark probe, not a parent search. */
    boolean onReply(NodeId from, AttachMessage.ProbeReply reply) {
        Probe probe = awaitedProbes.remove(reply.sequence());
        if (probe != null && probe.landmark().equals(from)) {
            minRttByLandmark.merge(from, Math.max(1, context.now() - probe.sentNanos()), Math::min);
        }
        return reply.sequence() < 0;
    }

    private void finishMeasuring() {
        List<SiteMessage.Time> times = new ArrayList<>();
        minRttByLandmark.forEach((landmark, nanos) -> times.add(new SiteMessage.Time(landmark, nanos)));
        unprobed.clear();
        awaitedProbes.clear();
        minRttByLandmark.clear();
        nextProbeNanos = Long.MAX_VALUE;
        measureEndsNanos = Long.MAX_VALUE;
        parts.sites.forwardToRoot(new SiteMessage.Measured(context.id(), times));
    }
}
