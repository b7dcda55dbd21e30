package dev.banyan.bench.simulate;

import dev.banyan.tree.sim.Percentiles;
import dev.banyan.tree.sim.SimMetrics;

/** The control traffic that members send to maintain the tree: messages, pings and handshakes. */
final class ControlBytes {
    private ControlBytes() {}

    /** Returns the distribution over the members of the bytes sent per virtual second. */
    static Percentiles perSecond(SimMetrics metrics, int members, double seconds) {
        double[] rates = new double[members];
        for (int member = 0; member < members; member++) {
            long bytes = metrics.datagramBytesSent(member);
            for (int category = 0; category < metrics.categories().size(); category++) {
                bytes += metrics.linkBytesSent(member, category);
            }
            rates[member] = bytes / seconds;
        }
        return Rounded.percentilesOrZero(rates);
    }
}
