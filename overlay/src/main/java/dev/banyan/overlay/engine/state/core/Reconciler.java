package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Anti-entropy with tree neighbours. A comparison narrows from the digest of the whole replica to those of its buckets, and
 * then to the versions in the buckets that differ. The child lists its versions, and the parent computes the difference.
 */
final class Reconciler {
    /**
     * {@link #scheduleComparison} delays a comparison by this many update intervals. The changes that require it, such
     * as new presences, can then spread first, and one comparison serves them all.
     */
    private static final int DELAY_INTERVALS = 10;

    private final Replica replica;
    private final UpdateSender updates;
    private final Collection<Neighbour> neighbours;
    private final int batchBytes;
    private final StateActions actions;
    private long dueNanos = TreeProtocol.NEVER;

    Reconciler(
            Replica replica,
            UpdateSender updates,
            Collection<Neighbour> neighbours,
            int batchBytes,
            StateActions actions) {
        this.replica = replica;
        this.updates = updates;
        this.neighbours = neighbours;
        this.batchBytes = batchBytes;
        this.actions = actions;
    }

    /** Schedules a comparison with neighbours to refetch dropped entries, which are otherwise resent only on change. */
    void scheduleComparison(long nowNanos) {
        dueNanos = Math.min(dueNanos, nowNanos + DELAY_INTERVALS * updates.intervalNanos());
    }

    long nextWakeNanos() {
        return Math.min(dueNanos, Math.min(replica.valueBudget.nextWakeNanos(), replica.memberBudget.nextWakeNanos()));
    }

    void tick(long nowNanos) {
        if (replica.valueBudget.takeRetry(nowNanos)
                || replica.memberBudget.takeRetry(nowNanos)
                || nowNanos >= dueNanos) {
            dueNanos = TreeProtocol.NEVER;
            neighbours.forEach(this::startComparison);
        }
    }

    void startComparison(Neighbour neighbour) {
        neighbour.hasSentBucketDigests = false;
        long digest = replica.entries.digest();
        if (digest != 0) {
            actions.send(neighbour.link, new StateMessage.Whole(digest));
        }
    }

    void received(Neighbour sender, StateMessage.Whole message) {
        sender.hasSentBucketDigests = false;
        if (message.digest() != replica.entries.digest()) {
            sendBuckets(sender);
        }
    }

    private void sendBuckets(Neighbour neighbour) {
        if (!neighbour.hasSentBucketDigests) {
            neighbour.hasSentBucketDigests = true;
            List<Long> digests = new ArrayList<>(Entries.BUCKETS);
            for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
                digests.add(replica.entries.digest(bucket));
                neighbour.bucketsSentAsNonEmpty.set(bucket, replica.entries.digest(bucket) != 0);
            }
            actions.send(neighbour.link, new StateMessage.Buckets(digests));
        }
    }

    void received(Neighbour sender, StateMessage.Buckets message) {
        sendBuckets(sender);
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            long theirs = message.digests().get(bucket);
            if (theirs == replica.entries.digest(bucket)) {
                continue;
            }
            if (theirs == 0) {
                sender.keysToSend.addAll(versions(bucket).keySet());
            } else if (sender.isParent && sender.bucketsSentAsNonEmpty.get(bucket)) {
                sendVersions(sender, bucket);
            }
        }
    }

    /** Sends the versions in a bucket. If they do not fit into one message, sends an empty list, and both ends send the whole bucket. */
    private void sendVersions(Neighbour parent, int bucket) {
        SortedMap<Key, StateMessage.Version> held = versions(bucket);
        List<StateMessage.Version> listed = List.copyOf(held.values());
        if (held.keySet().stream().mapToInt(Key::wireBytes).sum() > batchBytes) {
            parent.keysToSend.addAll(held.keySet());
            listed = List.of();
        }
        actions.send(parent.link, new StateMessage.Versions(bucket, listed));
    }

    void received(Neighbour sender, StateMessage.Versions message) {
        SortedMap<Key, StateMessage.Version> ours = versions(message.bucket());
        List<Key> wanted = new ArrayList<>();
        for (StateMessage.Version theirs : message.held()) {
            StateMessage.Version own = ours.remove(theirs.key());
            if (own == null || theirs.isNewerThan(own)) {
                wanted.add(theirs.key());
            } else if (own.isNewerThan(theirs)) {
                sender.keysToSend.add(theirs.key());
            }
        }
        sender.keysToSend.addAll(ours.keySet());
        // The wanted keys all came from one message, so the reply need not be split.
        if (!wanted.isEmpty()) {
            actions.send(sender.link, new StateMessage.Wanted(wanted));
        }
    }

    void received(Neighbour sender, StateMessage.Wanted message) {
        for (Key key : message.keys()) {
            boolean isHeld = key.isPresence()
                    ? replica.presences.get(key.owner()) != null
                    : replica.entries.get(key.owner(), key.table()) != null;
            if (isHeld) {
                sender.keysToSend.add(key);
            }
        }
    }

    private SortedMap<Key, StateMessage.Version> versions(int bucket) {
        TreeMap<Key, StateMessage.Version> held = new TreeMap<>();
        replica.entries.forEach(
                bucket,
                entry -> held.put(entry.key(), new StateMessage.Version(entry.key(), entry.life(), entry.number())));
        replica.presences.forEachUnforgotten(bucket, presence -> {
            Key key = Key.presence(presence.owner());
            held.put(key, new StateMessage.Version(key, presence.stamp(), presence.root()));
        });
        return held;
    }
}
