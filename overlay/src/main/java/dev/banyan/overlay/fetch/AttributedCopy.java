package dev.banyan.overlay.fetch;

import dev.banyan.overlay.FetchedContent.From;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A cached copy that may have just arrived in a bundle. Its source is taken on first use, because read-ahead never reads its result. Any thread. */
final class AttributedCopy implements SharedCopy {
    private final CachedCopy copy;
    private final Supplier<From> takeSource;
    private @Nullable From source;

    AttributedCopy(CachedCopy copy, Supplier<From> takeSource) {
        this.copy = copy;
        this.takeSource = takeSource;
    }

    @Override
    public long bytes() {
        return copy.bytes();
    }

    @Override
    public long available() {
        return copy.available();
    }

    @Override
    public synchronized From from() {
        if (source == null) {
            source = takeSource.get();
        }
        return source;
    }

    @Override
    public Cursor open() {
        return copy.open();
    }
}
