package dev.banyan.tree.attach;

/**
 * The latest root heartbeat that one node has sent. In a simulation, the node's descendants share this object instead
 * of each receiving a message per heartbeat. Every {@link Attachment} that {@linkplain Attachment#followHeartbeats subscribes}
 * reads the heartbeat from here, so the cost of simulating a heartbeat does not depend on the number of receivers. Not
 * thread-safe.
 *
 * <p>Subscribers do not detect a heartbeat timeout ({@code banyan.tree.attach.beacon-timeout}). If the heartbeats stop,
 * the simulator must {@linkplain Attachment#unfollowHeartbeats unsubscribe} all of them by the time that timeout expires.
 */
public final class RootHeartbeatStream {
    private long number = -1;
    private long atNanos;

    /**
     * Records a heartbeat, unless it is stale.
     *
     * @param heartbeatNumber the sequence number that the root assigned
     * @param nowNanos the time at which the heartbeat counts as having arrived at all subscribers, on their clock
     * @return whether the heartbeat is newer than the previous one
     */
    public boolean recordIfNewer(long heartbeatNumber, long nowNanos) {
        if (heartbeatNumber <= number) {
            return false;
        }
        number = heartbeatNumber;
        atNanos = nowNanos;
        return true;
    }

    /** Returns the sequence number of the last heartbeat; negative before the first. */
    public long number() {
        return number;
    }

    /** Returns the arrival time of the last heartbeat. */
    public long atNanos() {
        return atNanos;
    }
}
