package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The services and settings of the node that durable topics use.
 *
 * @param directory for this group's files; empty without a state directory
 * @param loop runs one task at a time, none of which blocks
 * @param blockingExecutor runs tasks that block
 * @param millisClock milliseconds since 1970
 */
record StoreHost(
        String node,
        Optional<Path> directory,
        DurableSettings settings,
        LiveStreams streams,
        Executor loop,
        Executor blockingExecutor,
        LongSupplier nanoClock,
        LongSupplier millisClock,
        String group,
        TopicPermissions permissions,
        MessageSignatures signatures) {
    ListedStores listedStores() {
        return new ListedStores(permissions.stores());
    }

    /**
     * Whether this node's settings limit who may publish or store at least one topic that matches {@code key}, a topic
     * name or encoded pattern.
     */
    boolean restricts(String key) {
        return permissions.publishers().restricts(key) || permissions.stores().restricts(key);
    }

    long nanos() {
        return nanoClock.getAsLong();
    }

    long millis() {
        return millisClock.getAsLong();
    }

    boolean hasElapsed(Duration duration, long sinceNanos) {
        return nanos() - sinceNanos >= duration.toNanos();
    }

    /** Returns the path of a file in the group's directory, and creates that directory if necessary. Blocks. */
    Path prepareFile(String name) throws IOException {
        Path file = directory
                .orElseThrow(() -> new IOException("banyan.state-directory is not set"))
                .resolve(name);
        AtomicFile.at(Objects.requireNonNull(file.getParent()))
                .withPermissions("rwx------")
                .createDirectories();
        return file;
    }
}
