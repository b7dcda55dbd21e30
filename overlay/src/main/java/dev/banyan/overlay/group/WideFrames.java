package dev.banyan.overlay.group;

import dev.banyan.overlay.base.BoundedMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Decides which wide (broadcast or root-bound) frames a member relays. Such a frame starts with a random 8-byte ID, and is
 * relayed without being decoded, so that members of a later version can communicate through this one. Not thread-safe.
 */
final class WideFrames {
    /** The type of a frame that is relayed to the parent. */
    static final int FOR_ROOT = 19;
    /** The type of a frame that is relayed on all other tree links. */
    static final int FOR_ALL = 20;

    /** Longer frames are dropped, which bounds the traffic that an unknown message can cause. */
    static final int BYTES_MAX = 16 * 1024;

    /** The number of IDs that are kept to detect duplicates, which arise while the tree has a transient cycle. */
    private static final int REMEMBERED_MAX = 1024;

    private final Set<Long> relayedIds = BoundedMap.newSet(REMEMBERED_MAX);

    static boolean isWide(int type) {
        return type == FOR_ROOT || type == FOR_ALL;
    }

    /** Records the ID; false for a duplicate or oversized frame. Throws if the frame is too short for an ID. */
    boolean shouldRelay(byte[] payload) throws IOException {
        if (payload.length < Long.BYTES) {
            throw new IOException(
                    "a relayed message of " + payload.length + " bytes is too short to contain its number");
        }
        return payload.length <= BYTES_MAX
                && relayedIds.add(ByteBuffer.wrap(payload).getLong());
    }
}
