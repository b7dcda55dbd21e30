package dev.banyan.overlay.net.link.emulation;

import java.util.Optional;

/**
 * Makes the connections between nodes on one machine behave as if the nodes were far apart. Intended for tests and
 * demonstrations; any output that shows its effect must be labelled "emulated". Called from event loops; must not
 * block. Delays and rates never change.
 */
public interface EmulatedNetwork {
    /** No emulation: every delay and rate is 0. */
    EmulatedNetwork NONE = new EmulatedNetwork() {
        @Override
        public long oneWayNanos(String fromNodeName, String toNodeName) {
            return 0;
        }

        @Override
        public long uplinkBitsPerSecond(String nodeName) {
            return 0;
        }
    };

    /** Returns the time that a frame takes from one node to another; 0 for no delay. */
    long oneWayNanos(String fromNodeName, String toNodeName);

    /** Returns the rate at which a node may send file data to all its peers together; 0 for no limit. */
    long uplinkBitsPerSecond(String nodeName);

    /** Whether a partition currently separates two nodes. Data sent during a partition arrives afterwards, as with TCP. */
    default boolean isPartitioned(String fromNodeName, String toNodeName) {
        return false;
    }

    /**
     * Returns the public address of the NAT router that hides a node from an observer; empty if there is no such
     * router. The observer cannot connect to the hidden node, and sees the hidden node's connections as coming from
     * this address.
     */
    default Optional<String> natAddress(String nodeName, String observerNodeName) {
        return Optional.empty();
    }

    /** Returns the interceptor for the frames that a node sends on tree links. Called once per connection. */
    default Optional<FrameTap> tap(String nodeName) {
        return Optional.empty();
    }
}
