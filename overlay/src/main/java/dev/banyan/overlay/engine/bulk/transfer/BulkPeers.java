package dev.banyan.overlay.engine.bulk.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The open links of one transfer, by number. {@link TransferCore} iterates over them several times for each event, so
 * they are also kept in a list.
 */
final class BulkPeers {
    private final TreeMap<Integer, BulkPeer> byNumber = new TreeMap<>();
    private List<BulkPeer> all = new ArrayList<>();

    /** Returns a snapshot in ascending order of link number. Callers must not modify it. */
    List<BulkPeer> values() {
        return all;
    }

    int size() {
        return all.size();
    }

    @Nullable
    BulkPeer get(int number) {
        return byNumber.get(number);
    }

    boolean containsKey(int number) {
        return byNumber.containsKey(number);
    }

    /** Adds the link. Returns false, and adds nothing, if another link has the same number. */
    boolean add(BulkPeer link) {
        boolean isNew = byNumber.putIfAbsent(link.number, link) == null;
        all = new ArrayList<>(byNumber.values());
        return isNew;
    }

    void remove(int number) {
        byNumber.remove(number);
        all = new ArrayList<>(byNumber.values());
    }
}
