package dev.banyan.bench.simulate;

import java.math.BigDecimal;

/**
 * The effects of a {@link Scenario}'s faults. The source sends two packets per second, which are never retransmitted. The
 * delivery of a packet is the fraction of members that received it, among those that ran throughout its flight.
 *
 * @param ended the number of members that crashed or stopped responding
 * @param deliveryMeanInFaults the mean delivery of the packets sent in a fault window: the 10 s of a churn round, the
 *     10 s after a mass crash, or the partition
 * @param deliveryMinInCalm the lowest delivery of the packets sent outside the fault windows and the 30 s after each
 * @param secondsToFullDelivery from the end of the last fault window until the sending of the last packet that did not
 *     reach all members; 0 if no such packet was sent after that window
 * @param orphans the recoveries from a parent's failure, plus {@code orphansLeft}; a member may count repeatedly
 * @param orphansLeft the number of living orphans that still had no parent at the end
 * @param recoveryMillisP50 from a parent's failure until the orphan's link to another parent was open
 */
public record FaultMetrics(
        int ended,
        BigDecimal deliveryMeanInFaults,
        BigDecimal deliveryMin,
        BigDecimal deliveryMinInCalm,
        BigDecimal secondsToFullDelivery,
        int orphans,
        int orphansLeft,
        BigDecimal recoveryMillisP50,
        BigDecimal recoveryMillisP95,
        BigDecimal recoveryMillisP99,
        BigDecimal recoveryMillisMax) {}
