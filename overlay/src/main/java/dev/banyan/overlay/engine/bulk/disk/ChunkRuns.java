package dev.banyan.overlay.engine.bulk.disk;

import java.util.ArrayList;
import java.util.List;

/** Finds the runs of consecutive chunks, each of which takes one write. */
public final class ChunkRuns {
    private ChunkRuns() {}

    /** Splits chunk indexes into runs of at most {@code countMax}, which are views of the list, in its order. */
    public static List<List<Integer>> of(List<Integer> chunks, int countMax) {
        List<List<Integer>> runs = new ArrayList<>();
        for (int start = 0, end = 1; end <= chunks.size(); end++) {
            if (end == chunks.size() || end - start == countMax || chunks.get(end) != chunks.get(end - 1) + 1) {
                runs.add(chunks.subList(start, end));
                start = end;
            }
        }
        return runs;
    }
}
