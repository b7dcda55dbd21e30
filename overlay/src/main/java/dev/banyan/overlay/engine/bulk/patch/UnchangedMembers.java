package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Recognises the gzip members that the base and the target of a patch have in common, by comparing their compressed bytes. */
final class UnchangedMembers {
    /** A range of bytes that is equal in base and target. It may end inside a member or cover several. */
    record Run(long baseStart, long targetStart, long targetEnd) {}

    private static final int MEMBERS_MAX = 1 << 14;
    private static final int MEMBERS_PER_HASH_MAX = 16;

    private final Map<Integer, List<Long>> startsByHash = new HashMap<>();

    /** The ranges of the base that the target contains unchanged, as a map from start to end. */
    private final TreeMap<Long, Long> unchangedRanges = new TreeMap<>();

    private final byte[] buffer = new byte[1 << 12];
    private final PageCache base;
    private final PageCache target;
    private long comparisonBudgetBytes;

    UnchangedMembers(PageCache base, PageCache target) {
        this.base = base;
        this.target = target;
        comparisonBudgetBytes = 2L * MEMBERS_PER_HASH_MAX * target.sizeBytes();
    }

    /**
     * Records where the base's members start, and returns whether the base has any members. At most {@link
     * #MEMBERS_MAX} members are recorded, and at most {@link #MEMBERS_PER_HASH_MAX} whose first bytes have the same hash.
     */
    boolean scanBase(GzipScanner scanner) throws IOException {
        int count = 0;
        for (long at = scanner.findMember(0); at >= 0 && count < MEMBERS_MAX; at = scanner.findMember(at + 1)) {
            List<Long> starts = startsByHash.computeIfAbsent(hashOfFirstBytes(base, at), _ -> new ArrayList<>(1));
            if (starts.size() < MEMBERS_PER_HASH_MAX) {
                starts.add(at);
                count++;
            }
        }
        return count > 0;
    }

    /**
     * Returns the longest run that starts with the target's member at {@code position}; the run may be empty. All calls
     * share a limit on the number of compared bytes. The call that reaches the limit may return a shorter run, and
     * later calls return empty runs.
     */
    Run runAt(long position) throws IOException {
        Run best = new Run(0, position, position);
        for (long start : startsByHash.getOrDefault(hashOfFirstBytes(target, position), List.of())) {
            long end = position + commonLength(start, position);
            if (end > best.targetEnd()) {
                best = new Run(start, position, end);
            }
        }
        return best;
    }

    /** Records that the target contains the run unchanged up to the target's position {@code targetEnd}. */
    void markUnchanged(Run run, long targetEnd) {
        unchangedRanges.merge(run.baseStart(), run.baseStart() + targetEnd - run.targetStart(), Math::max);
    }

    boolean isUnchanged(long basePosition) {
        Map.Entry<Long, Long> range = unchangedRanges.floorEntry(basePosition);
        return range != null && basePosition < range.getValue();
    }

    void clearUnchanged() {
        unchangedRanges.clear();
    }

    private long commonLength(long baseStart, long targetStart) throws IOException {
        long limit = Math.min(base.sizeBytes() - baseStart, target.sizeBytes() - targetStart);
        long length = 0;
        while (length < limit && comparisonBudgetBytes > 0) {
            int count = (int) Math.min(buffer.length, limit - length);
            target.read(targetStart + length, buffer, 0, count);
            int equal = base.commonLength(baseStart + length, buffer, 0, count);
            comparisonBudgetBytes -= count;
            length += equal;
            if (equal < count) {
                break;
            }
        }
        return length;
    }

    private static int hashOfFirstBytes(PatchInput input, long position) throws IOException {
        byte[] start = new byte[GzipScanner.MEMBER_BYTES_MIN];
        input.read(position, start, 0, start.length);
        return Arrays.hashCode(start);
    }
}
