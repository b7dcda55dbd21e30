package dev.banyan.bench.simulate;

import java.math.BigDecimal;

/**
 * The quality of Narada's mesh if packets are forwarded as in the Narada paper, on one tree per source. Every living
 * member is a source. The relative delay penalty (RDP) is the delay along a source's tree divided by the direct delay.
 * Its statistics cover all pairs of a source and a reached member whose direct delay is not zero.
 *
 * @param degreeMean mesh links per member
 * @param pairsReached the fraction of (source, other member) pairs in which the packet arrives; below 1 while routes are stale
 * @param stressMean the mean over the sources of {@link PathMetrics#stressMean}
 * @param stressMaxMean the mean over the sources of the highest link stress (copies of a packet on one link)
 * @param stressMax the highest link stress in any source's tree
 */
public record MeshMetrics(
        BigDecimal degreeMean,
        int degreeMax,
        BigDecimal pairsReached,
        BigDecimal rdpP50,
        BigDecimal rdpP90,
        BigDecimal rdpMax,
        BigDecimal stressMean,
        BigDecimal stressMaxMean,
        int stressMax) {}
