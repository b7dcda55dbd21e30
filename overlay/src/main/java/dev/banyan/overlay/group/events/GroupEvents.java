package dev.banyan.overlay.group.events;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.SlowReceiver;
import dev.banyan.overlay.Subscription;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The events of one group on this node: publishes them to streams and listeners, and records them in the journal. Any
 * thread.
 */
public final class GroupEvents {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEvents.class);
    private static final int JOURNAL_SIZE = 500;
    private static final int SLOW_RECEIVERS_MAX = 100;

    private final Journal journal = new Journal(JOURNAL_SIZE);
    private final SlowReceivers slowReceivers;
    private final EventHub<OverlayEvent> hub;
    private final List<Consumer<OverlayEvent>> synchronousListeners = new CopyOnWriteArrayList<>();

    /** @param bufferSize the number of events that are buffered for each stream or listener */
    public GroupEvents(String self, int bufferSize) {
        this.slowReceivers = new SlowReceivers(self, SLOW_RECEIVERS_MAX);
        this.hub = new EventHub<>(bufferSize, count -> new OverlayEvent.Missed(Instant.now(), count), _ -> {});
    }

    /** Records an event and delivers it. */
    public synchronized void publish(OverlayEvent event) {
        if (event instanceof OverlayEvent.TreeImpaired impaired) {
            LOG.warn("{}", impaired.detail());
        }
        journal.add(event);
        slowReceivers.countIfSlow(event);
        hub.publish(event);
        synchronousListeners.forEach(listener -> listener.accept(event));
    }

    /** Adds a listener for all later events. It is called on any thread, under a lock, and must not block. */
    public void addSynchronousListener(Consumer<OverlayEvent> listener) {
        synchronousListeners.add(listener);
    }

    /** See {@link dev.banyan.overlay.Group#events}. */
    public Source<OverlayEvent, NotUsed> source() {
        return hub.source();
    }

    /** See {@link dev.banyan.overlay.Group#onEvent}. */
    public Subscription listen(String group, Consumer<? super OverlayEvent> listener) {
        return hub.listen("the events of group " + group, listener);
    }

    /** The most recent events, oldest first. */
    public synchronized List<OverlayEvent> journal() {
        return journal.events();
    }

    /** See {@link dev.banyan.overlay.Group#slowReceivers}. */
    public synchronized List<SlowReceiver> slowReceivers() {
        return slowReceivers.all();
    }

    /** Ends the streams and the subscriptions of {@link #listen}, once their buffered events are delivered. */
    public void close() {
        hub.close();
    }
}
