package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy with one other store: copies the {@link StoreLog} marks, and then the messages, that this store lacks. The saved progress (the
 * peer's revision) advances only when a whole page of streams is synced, so a failure repeats the page.
 */
final class StoreRepair {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private record Hole(StreamSummary peerSummary, long from, long to) {}

    private final StoreHost host;
    private final TopicStore store;
    private final StoreClient client;
    private final KnownStore peer;

    /** The peer's key in the progress tables. A change of its listed topics changes the key, so copying restarts. */
    private final KnownStore progressKey;

    private @Nullable Runnable nextStep = this::startRound;
    private long pauseStartNanos;
    private long marksCopiedUpTo;
    private long roundStoreId;
    /** The revision after which the current page begins. */
    private long listedAfter;

    StoreRepair(StoreHost host, TopicStore store, StoreClient client, KnownStore peer) {
        this.host = host;
        this.store = store;
        this.client = client;
        this.peer = peer;
        this.progressKey = peer.withId(peer.id() + host.listedStores().digestFor(peer.node()));
        this.pauseStartNanos = host.nanos() - INTERVAL.toNanos();
    }

    void tick() {
        Runnable step = nextStep;
        if (step != null && host.hasElapsed(INTERVAL, pauseStartNanos)) {
            nextStep = null;
            step.run();
        }
    }

    private void continueAfterPause(Runnable step) {
        nextStep = step;
        pauseStartNanos = host.nanos();
    }

    /** Accesses the database. Restarts the round if that fails, or if the database has been replaced since the round began. */
    private <T> void access(TopicStore.Access<T> access, Consumer<T> result) {
        long id = roundStoreId;
        store.<Runnable>access(
                database -> {
                    if (database.id() != id) {
                        return () -> continueAfterPause(this::startRound);
                    }
                    T value = access.apply(database);
                    return () -> result.accept(value);
                },
                Runnable::run,
                _ -> continueAfterPause(this::startRound));
    }

    private void startRound() {
        roundStoreId = store.id();
        access(database -> database.copiedStamp(progressKey), this::readLog);
    }

    /** Copies the peer's marks that are later than a stamp. The exchange also keeps the two stores' clocks in step. */
    private void readLog(long stamp) {
        long clock = store.clock().next();
        client.ask(peer, new StoreMessage.ReadLog(listRequest(0), stamp, clock), response -> {
            if (!(response instanceof StoreMessage.LogPage page)) {
                continueAfterPause(this::startRound);
            } else if (page.marks().isEmpty() && !page.more()) {
                store.clock().observe(page.upTo());
                logCopied(Math.min(clock, page.upTo()));
            } else {
                Runnable then =
                        page.more() ? () -> readLog(page.upTo()) : () -> logCopied(Math.min(clock, page.upTo()));
                access(
                        database -> {
                            database.copyMarks(progressKey, page);
                            return then;
                        },
                        Runnable::run);
            }
        });
    }

    private void logCopied(long upToStamp) {
        marksCopiedUpTo = upToStamp;
        access(database -> database.copiedRevision(progressKey), this::listStreams);
    }

    /** Returns a stamp up to which this store has all marks that the peer has made. */
    long marksCopiedUpTo() {
        return marksCopiedUpTo;
    }

    private StoreMessage.ListStreams listRequest(long revision) {
        return new StoreMessage.ListStreams(
                host.settings().patternKeys(), revision, StoreMessage.ANY_TIME, Set.of(), true);
    }

    private void listStreams(long revision) {
        listedAfter = revision;
        client.ask(peer, listRequest(revision), response -> {
            if (!(response instanceof StoreMessage.Page page) || page.revision() == revision) {
                continueAfterPause(this::startRound);
            } else if (page.more()) {
                copyPage(page);
            } else {
                // Pause first: live delivery will probably bring the newest messages, which then need not be copied.
                continueAfterPause(() -> copyPage(page));
            }
        });
    }

    private void copyPage(StoreMessage.Page page) {
        write(
                page.streams().stream()
                        .map(peerSummary -> StoreUpdate.ofPeerCopy(peerSummary, peerSummary.content()))
                        .toList(),
                () -> access(database -> findHoles(database, page), holes -> fillHoles(holes, page.revision())));
    }

    private void write(List<StoreUpdate> updates, Runnable then) {
        store.write(updates, synced -> {
            if (synced) {
                then.run();
            } else {
                continueAfterPause(this::startRound);
            }
        });
    }

    private static Deque<Hole> findHoles(MessageDatabase database, StoreMessage.Page page) throws SQLException {
        Deque<Hole> holes = new ArrayDeque<>();
        for (StreamSummary peerSummary : page.streams()) {
            NumberRanges own = database.syncedRanges(peerSummary.stream());
            for (NumberRanges.Range range : peerSummary.synced().ranges()) {
                own.missing(range.from(), range.to())
                        .forEach(missing -> holes.add(new Hole(peerSummary, missing.from(), missing.to())));
            }
        }
        return holes;
    }

    private void fillHoles(Deque<Hole> holes, long revision) {
        Hole hole = holes.poll();
        if (hole == null) {
            access(database -> database.advanceCopiedRevision(progressKey, listedAfter, revision), _ -> startRound());
            return;
        }
        client.ask(
                peer,
                new StoreMessage.Read(hole.peerSummary().stream(), hole.from(), hole.to(), StoreMessage.ANY_TIME),
                response -> {
                    if (!(response instanceof StoreMessage.Content content)) {
                        continueAfterPause(this::startRound);
                        return;
                    }
                    List<Chunk> chunks = content.chunks();
                    long reached = chunks.isEmpty()
                            ? (content.last() >= hole.from() ? content.last() : hole.to())
                            : chunks.getLast().last();
                    if (reached < hole.to()) {
                        holes.addFirst(new Hole(hole.peerSummary(), reached + 1, hole.to()));
                    }
                    write(
                            List.of(StoreUpdate.ofPeerCopy(hole.peerSummary(), chunks)),
                            () -> fillHoles(holes, revision));
                });
    }
}
