package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The transfers that one node takes part in, and the last that are over: late word of such a one does not begin it again. */
final class KnownTransfers {
    /** Most transfers of fetched content that a node knows of. It takes part in those alone that its clients want. */
    static final int FETCHED_MAX = 256;

    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    private final TreeMap<TransferId, TransferRecord> shares = new TreeMap<>();
    private final LinkedHashMap<TransferId, Past> ended = new LinkedHashMap<>();
    private final TreeSet<TransferId> changed = new TreeSet<>();

    /** A transfer that is over. */
    private record Past(TransferMessage.Ended word, Optional<TransferOutcome> outcome) {}

    KnownTransfers(Neighbourhood neighbourhood, CoordinatorSettings settings) {
        this.neighbourhood = neighbourhood;
        this.settings = settings;
    }

    /** Null if this node takes no part in it, or no more. */
    @Nullable
    TransferRecord get(TransferId id) {
        return shares.get(id);
    }

    Collection<TransferRecord> all() {
        return Collections.unmodifiableCollection(shares.values());
    }

    /** A later transfer of a file of that name by the same source; null if there is none. */
    @Nullable
    TransferRecord newerThan(TransferHeader header) {
        return shares.values().stream()
                .filter(share -> share.header.supersedes(header))
                .findFirst()
                .orElse(null);
    }

    /** The newest transfer of fetched content; null if there is none. */
    @Nullable
    TransferRecord fetched(String key) {
        TransferRecord newest = null;
        for (TransferRecord share : shares.values()) {
            boolean isOfKey = share.header
                    .origin()
                    .filter(fetch -> fetch.key().equals(key))
                    .isPresent();
            if (isOfKey && (newest == null || share.header.supersedes(newest.header))) {
                newest = share;
            }
        }
        return newest;
    }

    /** @param fetched whether those of fetched content are counted, or those of files */
    int count(boolean fetched) {
        int count = 0;
        for (TransferRecord share : shares.values()) {
            count += share.header.origin().isPresent() == fetched ? 1 : 0;
        }
        return count;
    }

    /** Why there is no room for that one; empty if there is. */
    Optional<String> noRoom(TransferHeader header) {
        boolean fetched = header.origin().isPresent();
        int known = count(fetched);
        if (known < (fetched ? FETCHED_MAX : settings.transfersMax())) {
            return Optional.empty();
        }
        return Optional.of(
                fetched
                        ? "this node has reached its limit of " + known + " concurrent downloads"
                        : "this node has reached its limit of " + known
                                + " concurrent transfers (banyan.bulk.max-transfers)");
    }

    TransferRecord add(TransferHeader header, TransferLimit limit) {
        TransferId id = header.id();
        TransferRecord share = new TransferRecord(neighbourhood, header, limit, settings, () -> changed.add(id));
        shares.put(id, share);
        return share;
    }

    /** The last word of a transfer that is over; null if there was none. */
    TransferMessage.@Nullable Ended lastWord(TransferId id) {
        Past past = ended.get(id);
        return past == null ? null : past.word();
    }

    /** Takes the last word of a transfer, also of one that this node had no part in. @return the part it had */
    @Nullable
    TransferRecord end(TransferMessage.Ended word) {
        Optional<TransferOutcome> outcome = outcome(word.id());
        ended.put(word.id(), new Past(word, outcome));
        if (ended.size() > settings.endedMax()) {
            ended.remove(ended.keySet().iterator().next());
        }
        return shares.remove(word.id());
    }

    /** It is not over after all. */
    void forgetEnd(TransferId id) {
        ended.remove(id);
    }

    /** What this node, as its source, knows of a transfer; empty for transfers of others and unknown ones. */
    Optional<TransferOutcome> outcome(TransferId id) {
        TransferRecord share = shares.get(id);
        if (share != null) {
            return share.isSource ? Optional.of(share.results.outcome()) : Optional.empty();
        }
        Past past = ended.get(id);
        return past == null ? Optional.empty() : past.outcome();
    }

    /** Transfers of this node, also such as are over, of whose members more is known than when this was last asked. */
    List<TransferId> takeChanged() {
        List<TransferId> ids = List.copyOf(changed);
        changed.clear();
        return ids;
    }
}
