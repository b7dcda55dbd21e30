package dev.banyan.bench.simulate;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * The results of a run, determined by its {@link SimulationPlan} and {@link SimulationWorld}. Percentiles are exact, by
 * nearest rank. Stretch, stress, out-degree and hops are the {@link PathMetrics} of the tree at the end.
 *
 * @param joined members in the source's tree at the end, including the source
 * @param source the location of the source
 * @param filledPairs the number of location pairs whose missing round-trip time was estimated; see {@link
 *     SimulationWorld}
 * @param maxFanOut the most children that any member had at any time
 * @param meanDelayToCompactTree the mean delay from the source along the final tree, divided by that of the
 *     {@linkplain dev.banyan.tree.forest.CompactTree Compact Tree} with the same source, fan-out and delays; null above
 *     {@value SimulationPlan#COMPACT_TREE_MEMBERS_MAX} members, if a member is not in the tree, or if all delays are zero
 * @param controlBytesPerMemberPerSecond all messages, including pings and handshakes, until the faults begin
 * @param peersKnownP99 the peers that a member's builder knows at the end: NICE's cluster peers, Narada's members, and
 *     the candidate parents that the builder offers
 * @param peersRememberedP99 those peers, the tree neighbours, and the candidates in the attachment's bounded table
 * @param joinMillisP50 the time from a member's start until its first parent link was open
 * @param parentChangesPerMember the mean number of parent changes after the first attachment
 * @param coordinateErrorP50 the relative error of round-trip times predicted from coordinates: the median over the
 *     members of the median of each member's last samples; 0 if none was predicted
 * @param secondsToFinalQuality from the end of the joins until the mean delay stays within 1/0.95 times its last value
 *     before the faults, at the resolution of the samples; null if that never happens
 * @param plainNice the paths over the same clusters with the forwarding of NICE's paper; null with another protocol
 * @param mesh the paths over the same mesh with the forwarding of Narada's paper; null with another protocol
 * @param faults null without faults
 */
public record SimulationMetrics(
        String protocol,
        int members,
        int joined,
        long seed,
        String source,
        int filledPairs,
        int fanOut,
        int maxFanOut,
        BigDecimal stretchP50,
        BigDecimal stretchP90,
        BigDecimal stretchMax,
        @Nullable BigDecimal meanDelayToCompactTree,
        @Nullable BigDecimal maxDelayToCompactTree,
        BigDecimal stressMean,
        int stressMax,
        BigDecimal outDegreeMean,
        int outDegreeMax,
        @Nullable BigDecimal pathHopsMean,
        BigDecimal controlBytesPerMemberPerSecond,
        BigDecimal controlBytesPerSecondP99,
        BigDecimal controlBytesPerSecondMax,
        int peersKnownP99,
        int peersRememberedP99,
        BigDecimal joinMillisP50,
        BigDecimal joinMillisP99,
        BigDecimal parentChangesPerMember,
        BigDecimal coordinateErrorP50,
        @Nullable BigDecimal secondsToFinalQuality,
        long virtualSeconds,
        String scenario,
        @Nullable PathMetrics plainNice,
        @Nullable MeshMetrics mesh,
        @Nullable FaultMetrics faults) {}
