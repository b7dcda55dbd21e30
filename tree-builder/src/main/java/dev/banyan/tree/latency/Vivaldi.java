package dev.banyan.tree.latency;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/**
 * Maintains this node's {@link Coordinate}. Each measured round-trip time moves the coordinate towards or away from the
 * peer's. Each node also estimates the relative error of its own coordinate. The step is larger if this node's error is
 * high and the peer's is low. As in HashiCorp Serf, a median filter smooths the samples, an adjustment term corrects
 * the remaining error, and a pull towards the origin (gravity) prevents drift. The result separates near peers from
 * distant peers, but cannot reliably rank two near peers. The algorithm's parameters are Serf's, except for {@link
 * #DIMENSIONS}.
 *
 * <p>Not thread-safe. Deterministic except for the supplied generator, which only chooses a direction when two nodes
 * are at the same point.
 */
public final class Vivaldi {
    /**
     * The number of dimensions, excluding the height; must be the same at all members. Four dimensions were as accurate
     * as Serf's eight on two sets of real round-trip times, with 33 and 242 locations. Each dimension adds five bytes
     * to every probe response.
     */
    public static final int DIMENSIONS = 4;

    /** The initial and maximum value of a member's estimate of its relative prediction error. */
    static final double ERROR_MAX = 1.5;

    /** The maximum weight of a sample in the estimate of the relative error. */
    private static final double ERROR_GAIN = 0.25;

    /** The maximum fraction of a sample's prediction error by which the coordinate moves. */
    private static final double MOVE_GAIN = 0.25;

    /** The number of samples whose residuals are averaged for {@link Coordinate#adjustmentSeconds}. */
    private static final int ADJUSTMENT_WINDOW = 20;

    /** The minimum of {@link Coordinate#heightSeconds}. */
    static final Duration HEIGHT_MIN = Duration.ofNanos(10_000);

    /** The number of recent samples per peer whose median is used as the round-trip time. */
    private static final int FILTER_SIZE = 3;

    /**
     * Scales the pull towards the origin that prevents drift: if a coordinate is d seconds from the origin, each
     * sample moves it (d / GRAVITY_RHO)² seconds closer.
     */
    private static final double GRAVITY_RHO = 150.0;

    /** The limit above which round-trip times and coordinate values are rejected. */
    private static final Duration RTT_MAX = Duration.ofSeconds(10);

    /** The maximum number of peers whose recent samples are kept. */
    private static final int PEER_LIMIT = 64;

    /** The threshold below which a time or distance is treated as zero, in seconds. */
    private static final double ZERO_SECONDS = 1e-6;

    private static final double NANOS_PER_SECOND = 1e9;

    private final RandomGenerator random;
    private final Coordinate origin;
    private final double[] point;
    /** A ring buffer of measured minus predicted times. {@link #relativeErrors} has the relative errors of the same samples. */
    private final double[] residuals;

    private final double[] relativeErrors;
    /** In access order, with the least recently measured peer first. */
    private final LinkedHashMap<NodeId, Samples> samplesByPeer = new LinkedHashMap<>(16, 0.75f, true);

    private double height;
    private double error;
    private double adjustment;
    private int sampleCount;
    private long rejectedCount;
    private long resetCount;
    private Coordinate coordinate;

    /**
     * Starts at the origin.
     *
     * @param random chooses the direction in which nodes at the same point move apart
     */
    public Vivaldi(RandomGenerator random) {
        this.random = random;
        origin = Coordinate.origin(DIMENSIONS, seconds(HEIGHT_MIN), ERROR_MAX);
        point = new double[DIMENSIONS];
        residuals = new double[ADJUSTMENT_WINDOW];
        relativeErrors = new double[ADJUSTMENT_WINDOW];
        coordinate = origin;
        reset();
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / NANOS_PER_SECOND;
    }

    private void reset() {
        Arrays.fill(point, 0);
        Arrays.fill(residuals, 0);
        height = seconds(HEIGHT_MIN);
        error = ERROR_MAX;
        adjustment = 0;
        sampleCount = 0;
        coordinate = origin;
    }

    /** Returns this node's current coordinate. */
    public Coordinate coordinate() {
        return coordinate;
    }

    /** Returns the median of |predicted - measured| / measured over the recent samples; empty if there are none. */
    public OptionalDouble relativeErrorP50() {
        int count = Math.min(sampleCount, relativeErrors.length);
        if (count == 0) {
            return OptionalDouble.empty();
        }
        double[] sorted = Arrays.copyOf(relativeErrors, count);
        Arrays.sort(sorted);
        return OptionalDouble.of(sorted[(count - 1) / 2]);
    }

    /** Returns the number of samples that were rejected as implausible. */
    public long rejectedCount() {
        return rejectedCount;
    }

    /** Returns how often the coordinate was reset to the origin because it was no longer finite. */
    public long resetCount() {
        return resetCount;
    }

    /** Whether a peer's coordinate has the expected dimensions, and all its values are finite and within limits. */
    public boolean isPlausible(Coordinate theirs) {
        double limit = seconds(RTT_MAX);
        return theirs.seconds().size() == DIMENSIONS
                && theirs.point().isWithin(limit)
                && theirs.heightSeconds() >= 0
                && theirs.heightSeconds() <= limit
                && Math.abs(theirs.adjustmentSeconds()) <= limit
                && theirs.error() >= 0
                && theirs.error() <= ERROR_MAX;
    }

    /** Updates the coordinate with a sample. An implausible sample is counted and otherwise ignored. */
    public void update(NodeId peer, Coordinate theirs, long rttNanos) {
        if (rttNanos <= 0 || rttNanos > RTT_MAX.toNanos() || !isPlausible(theirs)) {
            rejectedCount++;
            return;
        }
        double rtt = Math.max(ZERO_SECONDS, medianFilter(peer, rttNanos / NANOS_PER_SECOND));
        updateErrorAndPosition(theirs, rtt);
        updateAdjustment(theirs, rtt);
        applyGravity();
        commitOrReset();
    }

    /** Records the sample and returns the median of the peer's recent samples. */
    private double medianFilter(NodeId peer, double rttSeconds) {
        Samples samples = samplesByPeer.computeIfAbsent(peer, _ -> new Samples(FILTER_SIZE));
        if (samplesByPeer.size() > PEER_LIMIT) {
            samplesByPeer.pollFirstEntry();
        }
        samples.add(rttSeconds);
        return samples.median();
    }

    private void updateErrorAndPosition(Coordinate theirs, double rtt) {
        double predicted = coordinate.rttSeconds(theirs);
        double relativeError = Math.abs(predicted - rtt) / rtt;
        relativeErrors[sampleCount % relativeErrors.length] = relativeError;
        double weight = error / Math.max(ZERO_SECONDS, error + theirs.error());
        double gain = ERROR_GAIN * weight;
        error = Math.min(ERROR_MAX, gain * relativeError + error * (1 - gain));
        applyForce(MOVE_GAIN * weight * (rtt - predicted), theirs);
    }

    private void updateAdjustment(Coordinate theirs, double rtt) {
        residuals[sampleCount % residuals.length] =
                rtt - uncommittedCoordinate().unadjustedRttSeconds(theirs);
        sampleCount++;
        double sum = 0; // DoubleStream.sum is avoided, because its rounding differs between Java versions.
        for (double residual : residuals) {
            sum += residual;
        }
        adjustment = sum / (2.0 * residuals.length);
    }

    /** Applies gravity, which keeps the coordinates of the group from drifting away from the origin. */
    private void applyGravity() {
        double scaledDistance = uncommittedCoordinate().rttSeconds(origin) / GRAVITY_RHO;
        applyForce(-scaledDistance * scaledDistance, origin);
    }

    /** Moves this node away from the given coordinate, or towards it if the force is negative. */
    private void applyForce(double force, Coordinate from) {
        double[] away = new double[point.length];
        for (int i = 0; i < point.length; i++) {
            away[i] = point[i] - from.point().at(i);
        }
        double distance = length(away);
        boolean apart = distance > ZERO_SECONDS;
        if (!apart) {
            for (int i = 0; i < away.length; i++) {
                away[i] = random.nextDouble() - 0.5;
            }
        }
        double divisor = apart ? distance : Math.max(ZERO_SECONDS, length(away));
        for (int i = 0; i < point.length; i++) {
            point[i] += force * away[i] / divisor;
        }
        if (apart) {
            height = Math.max(seconds(HEIGHT_MIN), height + (height + from.heightSeconds()) * force / distance);
        }
    }

    /** The last samples of one peer, in no order. */
    private static final class Samples {
        private final double[] seconds;
        private int count;

        Samples(int limit) {
            seconds = new double[limit];
        }

        void add(double sample) {
            seconds[count++ % seconds.length] = sample;
        }

        double median() {
            double[] sorted = Arrays.copyOf(seconds, Math.min(count, seconds.length));
            Arrays.sort(sorted);
            return sorted[sorted.length / 2];
        }
    }

    private static double length(double[] vector) {
        double squares = 0;
        for (double value : vector) {
            squares += value * value;
        }
        return Math.sqrt(squares);
    }

    private Coordinate uncommittedCoordinate() {
        return new Coordinate(Point.of(point), (float) height, (float) adjustment, (float) error);
    }

    private void commitOrReset() {
        Coordinate next = uncommittedCoordinate();
        boolean finite = Double.isFinite(next.rttSeconds(origin)) && Double.isFinite(error);
        if (finite) {
            coordinate = next;
        } else {
            resetCount++;
            reset();
        }
    }
}
