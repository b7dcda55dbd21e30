package dev.banyan.overlay.origin;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** What a node needs to fetch from outside its groups, made when it is first used. Any thread. */
public final class Origins implements AutoCloseable {
    private final OriginSettings settings;
    private final ExecutorService blocking;
    private final GivenBytes given = new GivenBytes();
    private final Optional<ContentStore> store;
    private @Nullable Origin origin;

    /** @param name of the node, for its threads */
    public Origins(OriginSettings settings, String name) {
        this.settings = settings;
        this.store = settings.directory().map(directory -> new ContentStore(directory, settings.bytesMax()));
        // As many threads as there are fetches and clients, which have bounds of their own; none while there are none.
        this.blocking = Executors.newCachedThreadPool(new DefaultThreadFactory("banyan-" + name + "-fetch", true));
    }

    /** What clients of this node got. */
    public GivenBytes given() {
        return given;
    }

    /** Runs what waits for a server or a disk. */
    public Executor blocking() {
        return blocking;
    }

    /** Asks servers. */
    public synchronized Origin origin() {
        Origin known = origin;
        if (known == null) {
            known = Origin.of(settings);
            origin = known;
        }
        return known;
    }

    /** Keeps what was fetched; empty if no directory is set. */
    public Optional<ContentStore> store() {
        return store;
    }

    /** Nothing is fetched any more. */
    @Override
    public synchronized void close() {
        if (origin != null) {
            origin.close();
        }
        blocking.shutdownNow();
    }
}
