package dev.banyan.bench.distribute;

import java.util.Collections;
import java.util.List;

/**
 * The measurements of one transfer (a turn) during which some recipients were killed and later restarted.
 *
 * @param survivorSeconds for each surviving recipient, the time from the start of the transfer until it had the file
 * @param refetchRatios for each killed recipient, the bytes that it received after its restart divided by those that it lacked
 */
record KillTurn(List<Double> survivorSeconds, List<Double> refetchRatios) {
    double slowestSurvivorSeconds() {
        return Collections.max(survivorSeconds);
    }
}
