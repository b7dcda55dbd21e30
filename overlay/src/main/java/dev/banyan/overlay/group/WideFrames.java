package dev.banyan.overlay.group;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Which messages for the root, or for the whole group, a member passes on. Such a frame has a number of 8 bytes in front, which its first
 * sender chose by chance; what follows is passed on unchanged, whether a member knows its kind or not. So members of a later version hear each
 * other through those of this one. One thread.
 */
final class WideFrames {
    /** Frame type of a message for the root: it goes from child to parent. */
    static final int FOR_ROOT = 19;
    /** Frame type of a message for all: it goes over all tree links but the one it came by. */
    static final int FOR_ALL = 20;

    /** Longer ones end here: nobody knows what they would cost those below. */
    static final int BYTES_MAX = 16 * 1024;

    /** A tree may have a cycle for a second, so what has been here is not passed on again. */
    private static final int REMEMBERED_MAX = 1024;

    private final Set<Long> passed = new LinkedHashSet<>();

    static boolean isWide(int type) {
        return type == FOR_ROOT || type == FOR_ALL;
    }

    /**
     * Whether this one goes on.
     *
     * @throws IOException if it has no number
     */
    boolean takes(byte[] payload) throws IOException {
        if (payload.length < Long.BYTES) {
            throw new IOException(
                    "a relayed message of " + payload.length + " bytes is too short to contain its number");
        }
        if (payload.length > BYTES_MAX || !passed.add(ByteBuffer.wrap(payload).getLong())) {
            return false;
        }
        if (passed.size() > REMEMBERED_MAX) {
            passed.remove(passed.iterator().next());
        }
        return true;
    }
}
