package dev.banyan.bench.simulate;

import dev.banyan.tree.forest.DelayFunction;
import dev.banyan.tree.latency.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses the member that sends the data in a simulation, the source. */
public final class SourceChoice {
    private SourceChoice() {}

    /**
     * Returns the first member at a location.
     *
     * @throws IllegalArgumentException if no member is there; the message suggests similar location names
     */
    public static int memberAt(Topology topology, String location) {
        List<String> locations = IntStream.range(0, topology.size())
                .mapToObj(topology::locationName)
                .toList();
        int member = locations.indexOf(location);
        if (member < 0) {
            List<String> similarNames = NearNames.of(locations, location);
            throw new IllegalArgumentException("source must be the location of one of the " + locations.size()
                    + " members, was '" + location + "'; "
                    + (similarNames.isEmpty()
                            ? "no location has a similar name"
                            : "similar names: '" + String.join("', '", similarNames) + "'"));
        }
        return member;
    }

    /** Ranks the members by mean delay to the others, and returns the median (the upper one for an even count). */
    public static int median(DelayFunction delays, int members) {
        long[] sums = new long[members];
        for (int member = 0; member < members; member++) {
            for (int other = 0; other < members; other++) {
                sums[member] += delays.oneWayNanos(member, other);
            }
        }
        return IntStream.range(0, members)
                .boxed()
                .sorted(Comparator.comparingLong(member -> sums[member]))
                .skip(members / 2)
                .findFirst()
                .orElseThrow();
    }
}
