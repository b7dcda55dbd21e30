package dev.banyan.bench.simulate;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * The quality of the paths from the source to all other members.
 *
 * @param reached members that receive the packet, including the source
 * @param stretchP50 delay along the path divided by the direct delay, over the recipients whose direct delay is not zero
 * @param stressMean copies of a packet per used physical link; without a router topology, the same as the out-degree
 * @param outDegreeMean copies that a member sends, over the members that send any
 * @param pathHopsMean physical links that a packet crosses to a recipient; null without a router topology
 */
public record PathMetrics(
        int reached,
        BigDecimal stretchP50,
        BigDecimal stretchP90,
        BigDecimal stretchMax,
        BigDecimal stressMean,
        int stressMax,
        BigDecimal outDegreeMean,
        int outDegreeMax,
        @Nullable BigDecimal pathHopsMean) {}
