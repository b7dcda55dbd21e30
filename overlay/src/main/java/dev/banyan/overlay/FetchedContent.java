package dev.banyan.overlay;

import java.io.InputStream;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The content of a URL, from {@link Group#fetch}. It can be read while it is still arriving. The origin is the URL's server. Thread-safe. */
public interface FetchedContent {
    /** The sources from which this node can get the content. */
    enum From {
        /** It was already in this node's cache. */
        STORE,
        /** Another member has it or is downloading it. */
        GROUP,
        /** This node is downloading it from the origin. */
        ORIGIN,
        /** The group has not yet decided which member downloads it. */
        UNDECIDED
    }

    /** Returns the length of the content in bytes. */
    long bytes();

    /** Returns an opaque identifier of this version of the URL's content. Equal identifiers denote equal bytes. */
    String version();

    /** Returns where the content comes from, as currently known. */
    From from();

    /**
     * Returns a source that emits the bytes from an offset, as they arrive. The last bytes are emitted only after the
     * whole content has been verified.
     *
     * <p>The source can be materialized several times. It fails with an {@link OverlayException} if the content cannot
     * be obtained.
     *
     * @param position the byte offset; 0 to {@link #bytes}
     */
    Source<ByteString, NotUsed> content(long position);

    /**
     * Returns a blocking stream of the bytes from an offset. A read waits until data is available, and throws an
     * {@link java.io.IOException} if the rest cannot be obtained. The caller must close the stream.
     *
     * @param position the byte offset; 0 to {@link #bytes}
     */
    InputStream stream(long position);

    /** Returns the number of leading bytes that can be read without waiting; 0 to {@link #bytes}. */
    default long available() {
        return from() == From.STORE ? bytes() : 0;
    }

    /**
     * Returns why the content bypasses the cache and the group, so that every read downloads it from the origin; empty if it does not.
     * This happens if the origin forbids sharing or sends no validator such as an ETag, or if the cache is full.
     */
    default Optional<String> bypassReason() {
        return Optional.empty();
    }

    /** Returns a source of the whole content; see {@link #content(long)}. */
    default Source<ByteString, NotUsed> content() {
        return content(0);
    }
}
