package dev.banyan.bench.simulate;

import dev.banyan.tree.sim.Percentiles;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** Rounds the values in reports to three decimal places, and computes percentiles, which are 0 if nothing was measured. */
public final class Rounded {
    private static final int DECIMALS = 3;

    private Rounded() {}

    public static BigDecimal of(double value) {
        return BigDecimal.valueOf(value).setScale(DECIMALS, RoundingMode.HALF_UP);
    }

    static Percentiles percentilesOrZero(double... values) {
        return values.length == 0 ? Percentiles.of(0.0) : Percentiles.of(values);
    }

    static Percentiles percentilesOrZero(List<Double> values) {
        return percentilesOrZero(
                values.stream().mapToDouble(Double::doubleValue).toArray());
    }
}
