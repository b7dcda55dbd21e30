package dev.banyan.overlay;

import java.io.InputStream;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Content from outside the group, while it comes to this node or after that. Any thread. */
public interface FetchedContent {
    /** Where this node has it from. */
    enum From {
        /** It was here already. */
        STORE,
        /** Another member fetches it, or has it. */
        GROUP,
        /** This node fetches it for the group. */
        ORIGIN,
        /** It is not known yet whether this node will have to fetch it. */
        UNDECIDED
    }

    /** Its length. */
    long bytes();

    /** Tells it from what the server had or will have at the same address: the same text is the same bytes. */
    String version();

    /** Where it comes from, as far as is known now. */
    From from();

    /**
     * The bytes from a position on, as they come. The last of them come when all of the content has been checked.
     *
     * <p>Fails with an {@link OverlayException} if the content cannot be had. Can be materialized several times.
     *
     * @param position 0 to {@link #bytes}
     */
    Source<ByteString, NotUsed> content(long position);

    /**
     * The same for whoever reads in blocks: a read waits until something has come, and fails with an {@link java.io.IOException} if no
     * more will.
     *
     * @param position 0 to {@link #bytes}
     */
    InputStream stream(long position);

    /** How many bytes from the start can be read without waiting; 0 to {@link #bytes}. */
    default long available() {
        return from() == From.STORE ? bytes() : 0;
    }

    /**
     * Why the content bypasses the cache and the group, so that every read downloads it from the origin; empty if it does not. The origin may
     * forbid sharing, nothing may prove that two responses are equal, or the cache may have no room.
     */
    default Optional<String> bypassReason() {
        return Optional.empty();
    }

    /** All the bytes. */
    default Source<ByteString, NotUsed> content() {
        return content(0);
    }
}
