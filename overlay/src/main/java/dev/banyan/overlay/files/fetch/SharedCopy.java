package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.files.fetch.core.Fallback;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Downloadable content that is in the node's cache or is arriving there, and that all local clients share. Thread-safe. */
public interface SharedCopy {
    /** The length of the whole content. */
    long bytes();

    /** The number of leading bytes that are readable now. The last chunk is withheld until the content is verified. */
    long available();

    /** Where this node gets the content. */
    FetchedContent.From from();

    /** Starts reading. An open cursor prevents the eviction of an {@link IncomingCopy}, but not of other copies. */
    Cursor open();

    /** One reader's handle on the copy. One thread reads; any thread may close it to abort {@link #await}. */
    interface Cursor extends AutoCloseable {
        /** Waits until the bytes before {@code end} can be read, and returns the file that has them. */
        VerifiedFile await(long end) throws IOException;

        /** Reports that the file could not be read. Throws unless {@link #await} might find another file. */
        void failed(VerifiedFile file, StoreException failure) throws Failure;

        @Override
        void close();
    }

    /** The copy cannot supply the content. */
    final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        private final Fallback fallback;

        public Failure(String reason, Fallback fallback, @Nullable Throwable cause) {
            super(reason, cause);
            this.fallback = fallback;
        }

        public Fallback fallback() {
            return fallback;
        }
    }
}
