package dev.banyan.overlay.files.release.core;

import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which transfers of single files a member applies: each at most once, and none after a later transfer to the
 * same path has been announced.
 *
 * <p>A transfer is <em>on offer</em> from its announcement until it ends. Stamps (logical clock readings) are compared
 * only between transfers that are on offer at the same time. A sender knows the stamps of all transfers on offer and
 * chooses a higher one, but might not know the stamp of a transfer that has ended. Not thread-safe.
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
     * How a transfer has ended on this member: finished or superseded. Either way, it must not be applied any more.
     *
     * @param supersededBy ID of the later transfer; empty if this one was finished
     * @param fingerprint the finished file's fingerprint, for detecting later modifications; empty if superseded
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
     * @param stampMillis the transfer's stamp; 0 if none, in which case the order of the announcements decides
     * @return the transfers that are superseded from now on, which may include this one
     */
    public List<Key> recordAnnouncement(Key key, String group, long stampMillis) {
        ReleaseStamp stamp = new ReleaseStamp(stampMillis, key.transfer());
        List<Key> superseded = new ArrayList<>();
        // If the transfer already has an outcome, this announcement is a repeat, as after a restart, and its arrival
        // says nothing about the order.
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

    /** Records that the transfer is no longer on offer. Its outcome is kept, because it may be announced again. */
    public void recordOfferEnded(Key key) {
        offers.remove(key);
    }

    /** Records a commit, or an outcome from before a restart. */
    public void record(Key key, Outcome outcome) {
        outcomes.put(key, outcome);
    }

    /** Returns the transfer's outcome; empty if the transfer is still to be applied. */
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
