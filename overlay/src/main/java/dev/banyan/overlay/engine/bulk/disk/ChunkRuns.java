package dev.banyan.overlay.engine.bulk.disk;

import java.util.ArrayList;
import java.util.List;

/** Groups chunks into runs of consecutive indexes, so that each run can be stored with one write. */
public final class ChunkRuns {
    private ChunkRuns() {}

    /** Splits the list into runs of at most {@code countMax} indexes. The runs are sublist views, in the order of the list. */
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
