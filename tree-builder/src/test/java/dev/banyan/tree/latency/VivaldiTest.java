package dev.banyan.tree.latency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VivaldiTest {
    private static final long MILLI = 1_000_000L;
    private static final Coordinate ORIGIN = Coordinate.origin(Vivaldi.DIMENSIONS, 1e-5, 1.5);

    private static NodeId id(int number) {
        return new NodeId("n" + number, 1, "n" + number + ":0");
    }

    /** Every member measures peers drawn by chance. */
    private static List<Vivaldi> learn(Topology topology, int samples, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Vivaldi> members = new ArrayList<>();
        for (int i = 0; i < topology.size(); i++) {
            members.add(new Vivaldi(random.split()));
        }
        for (int sample = 0; sample < samples; sample++) {
            for (int i = 0; i < members.size(); i++) {
                int peer = (i + 1 + random.nextInt(members.size() - 1)) % members.size();
                members.get(i).update(id(peer), members.get(peer).coordinate(), topology.rttNanos(i, peer));
            }
        }
        return members;
    }

    private static double medianError(Topology topology, List<Vivaldi> members) {
        List<Double> errors = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            for (int j = 0; j < i; j++) {
                double real = topology.rttNanos(i, j);
                errors.add(Math.abs(members.get(i)
                                        .coordinate()
                                        .rttNanos(members.get(j).coordinate())
                                - real)
                        / real);
            }
        }
        Collections.sort(errors);
        return errors.get(errors.size() / 2);
    }

    /** Real networks, with ways that others undercut, give 7 to 9 percent after 300 samples; these have none. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void predictsRoundTripsItHasNotMeasuredWithinATenth(long seed) {
        Topology cities = Topology.cities(100, seed);
        List<Vivaldi> members = learn(cities, 300, seed);

        assertThat(medianError(cities, members)).isBetween(0.001, 0.1);
        double own = members.stream()
                .mapToDouble(member -> member.relativeErrorP50().orElseThrow())
                .average()
                .orElseThrow();
        assertThat(own).isBetween(0.001, 0.2);
        assertThat(members).allMatch(member -> member.coordinate().error() < 0.5);
    }

    @Test
    void getsBetterWithMoreSamples() {
        Topology cities = Topology.cities(100, 4);
        assertThat(medianError(cities, learn(cities, 300, 4)))
                .isLessThan(0.7 * medianError(cities, learn(cities, 30, 4)));
    }

    @Test
    void theSameSamplesAndSeedGiveTheSamePlace() {
        Topology cities = Topology.cities(30, 5);
        assertThat(learn(cities, 50, 5).stream().map(Vivaldi::coordinate).toList())
                .isEqualTo(
                        learn(cities, 50, 5).stream().map(Vivaldi::coordinate).toList());
    }

    @Test
    void nodesAtOnePointPart() {
        Vivaldi vivaldi = new Vivaldi(new SplittableRandom(1));
        vivaldi.update(id(1), ORIGIN, 100 * MILLI);
        assertThat(vivaldi.coordinate().rttNanos(ORIGIN)).isGreaterThan(5 * MILLI);
    }

    @Test
    void oneOutlierOfAPeerDoesNotMoveIt() {
        Vivaldi calm = new Vivaldi(new SplittableRandom(1));
        Vivaldi disturbed = new Vivaldi(new SplittableRandom(1));
        for (int i = 0; i < 20; i++) {
            calm.update(id(1), ORIGIN, 50 * MILLI);
            disturbed.update(id(1), ORIGIN, (i == 10 ? 5000 : 50) * MILLI);
        }
        assertThat(disturbed.coordinate()).isEqualTo(calm.coordinate());
    }

    @ParameterizedTest
    @CsvSource({
        "NaN, 0, 0, 1",
        "Infinity, 0, 0, 1",
        "11, 0, 0, 1",
        "0, NaN, 0, 1",
        "0, -0.1, 0, 1",
        "0, 11, 0, 1",
        "0, 0, -Infinity, 1",
        "0, 0, 11, 1",
        "0, 0, 0, NaN",
        "0, 0, 0, -1",
        "0, 0, 0, 2"
    })
    void aPlaceThatCannotBeIsCountedAndChangesNothing(float x, float height, float adjustment, float error) {
        Float[] point = new Float[Vivaldi.DIMENSIONS];
        Arrays.fill(point, 0f);
        point[1] = x;
        Vivaldi vivaldi = new Vivaldi(new SplittableRandom(1));

        vivaldi.update(id(1), new Coordinate(List.of(point), height, adjustment, error), 10 * MILLI);

        assertThat(vivaldi.coordinate()).isEqualTo(ORIGIN);
        assertThat(vivaldi.rejectedCount()).isEqualTo(1);
        assertThat(vivaldi.relativeErrorP50()).isEmpty();
    }

    @Test
    void anotherNumberOfDimensionsAndRoundTripsThatCannotBeAreRefused() {
        Vivaldi vivaldi = new Vivaldi(new SplittableRandom(1));
        vivaldi.update(id(1), Coordinate.origin(2, 0, 1), 10 * MILLI);
        vivaldi.update(id(1), ORIGIN, 0);
        vivaldi.update(id(1), ORIGIN, 10_001 * MILLI);
        assertThat(vivaldi.rejectedCount()).isEqualTo(3);
        assertThat(vivaldi.coordinate()).isEqualTo(ORIGIN);
        assertThatThrownBy(() -> ORIGIN.rttNanos(Coordinate.origin(2, 0, 1))).hasMessageContaining("had 4 and 2");
        assertThatThrownBy(() -> Coordinate.origin(17, 0, 1)).hasMessageContaining("at most 16");
    }

    @Test
    void staysFiniteWhateverBelievablePeersSay() {
        SplittableRandom random = new SplittableRandom(8);
        Vivaldi vivaldi = new Vivaldi(random);
        for (int i = 0; i < 5000; i++) {
            List<Float> point = random.doubles(Vivaldi.DIMENSIONS, -10, 10)
                    .mapToObj(value -> (float) value)
                    .toList();
            Coordinate theirs = new Coordinate(point, random.nextInt(10), random.nextInt(21) - 10, random.nextInt(2));
            vivaldi.update(id(random.nextInt(5)), theirs, 1 + random.nextLong(10_000 * MILLI));
            assertThat(vivaldi.coordinate().rttNanos(ORIGIN)).isBetween(0L, 1_000_000 * MILLI);
        }
        assertThat(vivaldi.resetCount()).isZero();
    }
}
