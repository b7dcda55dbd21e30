package dev.banyan.overlay.files.release.core;

import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which transfers of single files a member applies: each at most once, and none for which a later one of the same name was announced.
 *
 * <p>Stamps (logical clock readings) are compared only between transfers that are on offer at the same time. A sender knows those stamps
 * and takes a higher stamp, whereas it may not know the stamp of a transfer that has ended. Not thread-safe.
 */
public final class FileOrder {
    /**
     * One transfer to one path.
     *
     * @param transfer text form of its ID
     * @param target path that the file is to have
     */
    public record Key(String transfer, String target) {}

    /**
     * Why a transfer is not applied from now on.
     *
     * @param supersededBy ID of the later transfer; empty if this one was finished
     * @param fingerprint of the finished file, to tell whether it was modified since
     */
    public record Outcome(String supersededBy, String fingerprint) {
        /** Whether the file was committed. */
        public boolean isFinished() {
            return supersededBy.isEmpty();
        }
    }

    private record Offer(String group, ReleaseStamp stamp) {}

    private final int outcomesMax;
    private final Map<Key, Offer> offers = new LinkedHashMap<>();
    /** Oldest first. */
    private final Map<Key, Outcome> outcomes = new LinkedHashMap<>();

    /** @param outcomesMax the number of outcomes to remember; exceeded only by outcomes of transfers that are still on offer */
    public FileOrder(int outcomesMax) {
        this.outcomesMax = outcomesMax;
    }

    /**
     * Records that a transfer to this member is on offer.
     *
     * @param group the transfer's group; stamps are compared only within a group, where senders see each other's transfers
     * @param millis its clock reading; 0 if it has none, in which case the order of the announcements decides
     * @return the transfers that are superseded from now on, which may include this one
     */
    public List<Key> recordAnnouncement(Key key, String group, long millis) {
        ReleaseStamp stamp = new ReleaseStamp(millis, key.transfer());
        List<Key> superseded = new ArrayList<>();
        // A transfer with an outcome is announced again, as after a restart, so its arrival says nothing about its
        // order.
        boolean isNew = !outcomes.containsKey(key);
        offers.forEach((other, offer) -> {
            if (other.equals(key)
                    || !other.target().equals(key.target())
                    || !offer.group().equals(group)) {
                return;
            }
            boolean isLater = (stamp.isKnown() && offer.stamp().isKnown()) ? stamp.isAfter(offer.stamp()) : isNew;
            if (isLater && supersede(other, key)) {
                superseded.add(other);
            } else if (offer.stamp().isAfter(stamp) && supersede(key, other)) {
                superseded.add(key);
            }
        });
        offers.put(key, new Offer(group, stamp));
        return superseded;
    }

    private boolean supersede(Key earlier, Key later) {
        return outcomes.putIfAbsent(earlier, new Outcome(later.transfer(), "")) == null;
    }

    /** The transfer is no longer on offer. Its outcome is kept, because it may be announced again. */
    public void recordOfferEnded(Key key) {
        offers.remove(key);
    }

    /** Records a commit, or an outcome from before a restart. */
    public void record(Key key, Outcome outcome) {
        outcomes.put(key, outcome);
    }

    /** Returns whether the transfer was finished or superseded; empty if it is still to be applied. */
    public Optional<Outcome> outcome(Key key) {
        return Optional.ofNullable(outcomes.get(key));
    }

    /** Forgets the oldest outcomes beyond the bound, except those of transfers on offer, and returns their keys. */
    public List<Key> evict() {
        List<Key> evicted = outcomes.keySet().stream()
                .filter(key -> !offers.containsKey(key))
                .limit(Math.max(0, outcomes.size() - outcomesMax))
                .toList();
        evicted.forEach(outcomes::remove);
        return evicted;
    }
}
