package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reassembles a {@link StripePlan} that arrives in several messages, each with a range of consecutive seats (members' entries). */
final class PlanParts {
    final StripePlan.Version version;
    private final StripePlan.@Nullable Seat[] seats;
    private int missingSeats;
    /** The number of stripes; 0 before the first part has arrived. */
    private int stripes;

    PlanParts(StripePlan.Version version, int seatCount) {
        this.version = version;
        this.seats = new StripePlan.Seat[seatCount];
        this.missingSeats = seatCount;
    }

    /**
     * Adds a part of the plan.
     *
     * @param first the index of the part's first seat
     * @param seatCount the number of seats in the whole plan, according to the sender of the part
     * @return false if the part's first seat has already arrived, or the part disagrees with earlier parts on the
     *     number of seats or stripes
     */
    boolean add(int first, int seatCount, List<StripePlan.Seat> part) {
        int partStripes = part.getFirst().parents().size();
        if (seatCount != seats.length || seats[first] != null || (stripes != 0 && stripes != partStripes)) {
            return false;
        }
        stripes = partStripes;
        for (int i = 0; i < part.size(); i++) {
            if (seats[first + i] == null) {
                missingSeats--;
            }
            seats[first + i] = part.get(i);
        }
        return true;
    }

    boolean isComplete() {
        return missingSeats == 0;
    }

    StripePlan plan() {
        return new StripePlan(version, List.of(Arrays.copyOf(seats, seats.length)));
    }
}
