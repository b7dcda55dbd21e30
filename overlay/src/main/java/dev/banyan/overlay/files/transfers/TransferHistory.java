package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.group.events.EventHub;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.tree.protocol.NodeId;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists a group's running and recent transfers on this node. It outlives the group's sessions. Thread-safe. */
public final class TransferHistory {
    private static final Logger LOG = LoggerFactory.getLogger(TransferHistory.class);
    private static final String NOT_RESUMED =
            "an internal error interrupted it on this node, and no member offered it afterwards";

    private final int endedMax;
    private final Map<TransferId, TransferEntry> entries = new LinkedHashMap<>();
    /** Incoming transfers that an internal error has interrupted and that have not resumed. */
    private final Set<TransferId> interrupted = new LinkedHashSet<>();

    /** See {@link RelayOnlyMembers#withClockAhead}; only for listed transfers. */
    private final Map<TransferId, Set<NodeId>> membersWithClockAhead = new LinkedHashMap<>();

    /** Running downloads that have no transfer yet, as their length is unknown. Few, since each occupies a thread. */
    private final Map<TransferId, Supplier<TransferStatus>> unannounced = new LinkedHashMap<>();

    /** The transfers of which this node is only an extra relay, oldest first; at most {@link #endedMax}. They are not listed. */
    private final Map<TransferId, Optional<TransferSnapshot>> relayed;

    private final SortedMap<String, Long> sentOutcomes = zeroCounts();
    private final SortedMap<String, Long> receivedOutcomes = zeroCounts();
    private final TransferActivity activity;
    private final TransferTraces traces;
    private final EventHub<ReceivedFile> received;
    private final List<Consumer<ReceivedFile>> fileListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<TransferStatus>> endListeners = new CopyOnWriteArrayList<>();

    /** @param nanoClock monotonic time */
    public TransferHistory(String self, String group, GroupSettings settings, LongSupplier nanoClock) {
        this.activity = new TransferActivity(nanoClock);
        this.traces = new TransferTraces(self, group);
        this.endedMax = settings.coordinator().endedMax();
        this.relayed = new BoundedMap<>(endedMax);
        this.received = new EventHub<>(
                settings.eventBuffer(),
                null,
                n -> LOG.warn("a consumer of the received files of group {} is too slow and has missed {}", group, n));
    }

    TransferTraces traces() {
        return traces;
    }

    public void traceWith(TransferTracer tracer) {
        traces.setTracer(tracer);
    }

    /** See {@link dev.banyan.overlay.Group#received}. */
    public Source<ReceivedFile, NotUsed> received() {
        return received.source();
    }

    /** See {@link dev.banyan.overlay.Group#onReceived}. */
    public Subscription listen(String group, Consumer<? super ReceivedFile> listener) {
        return received.listen("the received files of group " + group, listener);
    }

    /** The listener gets each verified file that is new or changed under its name, on any thread; it must not block. */
    public void onNewOrChangedFile(Consumer<ReceivedFile> listener) {
        fileListeners.add(listener);
    }

    /** The listener gets each transfer once its outcome on this node is known, on any thread; it must not block. */
    public void onTransferEnd(Consumer<TransferStatus> listener) {
        endListeners.add(listener);
    }

    /** See {@link dev.banyan.overlay.Group#transfers}. */
    public synchronized List<TransferStatus> transfers() {
        return Stream.concat(
                        entries.values().stream().map(TransferEntry::status),
                        unannounced.values().stream().map(Supplier::get))
                .toList();
    }

    /** Returns how many members have received cached content from this node; empty unless it is the source of a listed transfer of that content. */
    public synchronized OptionalInt deliveriesOf(NodeId self, String cacheKey) {
        return entries.values().stream()
                .filter(entry -> entry.header().source().equals(self)
                        && entry.header().kind().cacheKey().equals(Optional.of(cacheKey)))
                .mapToInt(entry ->
                        entry.results().map(TransferOutcome::verifiedCount).orElse(0))
                .reduce(Integer::sum);
    }

    /** Lists a download that has no transfer yet, until {@link #removeUnannounced}. The supplier must not block. */
    public synchronized void addUnannounced(TransferId id, Supplier<TransferStatus> status) {
        unannounced.put(id, status);
    }

    public synchronized void removeUnannounced(TransferId id) {
        unannounced.remove(id);
    }

    /** Empty if the transfer is not listed here. */
    public synchronized Optional<TransferStatus> transfer(TransferId id) {
        return Optional.ofNullable(entries.get(id))
                .map(TransferEntry::status)
                .or(() -> Optional.ofNullable(unannounced.get(id)).map(Supplier::get));
    }

    /** Whether a transfer supplies a stored version to the members that have requested it. */
    public synchronized boolean isSupply(TransferId id) {
        TransferEntry entry = entries.get(id);
        return entry != null && entry.header().kind().isSupply();
    }

    /** The status of each recipient; empty unless this node is the source. */
    public synchronized List<RecipientStatus> recipients(TransferId id) {
        return Optional.ofNullable(entries.get(id))
                .map(TransferEntry::recipients)
                .orElse(List.of());
    }

    /** The payload that this node has received of a transfer, by the name of the sender; empty unless it lists or has relayed the transfer. */
    public synchronized SortedMap<String, TransferSnapshot.Received> receivedByPeer(TransferId id) {
        SortedMap<String, TransferSnapshot.Received> received = new TreeMap<>();
        snapshotOf(id)
                .ifPresent(snapshot -> snapshot.receivedPerPeer()
                        .forEach((peer, bytes) -> received.merge(peer.name(), bytes, TransferSnapshot.Received::plus)));
        return received;
    }

    /** The payload of a transfer that this node has sent to members in other sites; empty unless it lists or has relayed the transfer. */
    public synchronized Map<NodeId, TransferSnapshot.Exported> exportedByPeer(TransferId id) {
        return snapshotOf(id).map(TransferSnapshot::exportedPerPeer).orElse(Map.of());
    }

    private Optional<TransferSnapshot> snapshotOf(TransferId id) {
        return Optional.ofNullable(entries.get(id))
                .flatMap(TransferEntry::snapshot)
                .or(() -> relayed.getOrDefault(id, Optional.empty()));
    }

    /** See {@link dev.banyan.overlay.Group#savings}. */
    public synchronized Optional<Savings> savings(TransferId id) {
        return Optional.ofNullable(entries.get(id)).map(TransferEntry::savings);
    }

    synchronized Optional<SavedBytes> savedBytes(TransferId id) {
        return Optional.ofNullable(entries.get(id)).flatMap(TransferEntry::saved);
    }

    /** This node's savings in the last transfer of this name that it received completely; empty if none is listed. */
    public synchronized Optional<SavedBytes> lastSavedBytes(String fileName) {
        return entries.values().stream()
                .filter(entry -> entry.header().fileName().equals(fileName)
                        && entry.stage().localOutcome().equals(Optional.of(TransferStatus.Outcome.COMPLETE)))
                .flatMap(entry -> entry.saved().stream())
                .reduce((_, later) -> later);
    }

    /** The outcomes of transfers since this node joined the group. */
    public synchronized NodeStatus.TransferEnds outcomeCounts() {
        return new NodeStatus.TransferEnds(new TreeMap<>(sentOutcomes), new TreeMap<>(receivedOutcomes));
    }

    private static SortedMap<String, Long> zeroCounts() {
        SortedMap<String, Long> counts = new TreeMap<>();
        Stream.of(TransferStatus.Outcome.values()).forEach(outcome -> counts.put(outcome.name(), 0L));
        return counts;
    }

    public synchronized TransferActivity.Metrics activity() {
        return activity.metrics();
    }

    /** Lists a transfer that has started or restarted on this node. */
    synchronized void started(TransferHeader header, boolean isSource, Optional<Path> directory) {
        interrupted.remove(header.id());
        TransferEntry known = entries.get(header.id());
        if (known != null && known.isSource() && !isSource) {
            // This node was its source before an internal error, and now only relays it.
            return;
        }
        entries.put(header.id(), TransferEntry.begun(header, isSource, directory));
        activity.recordProgress(header.id());
        trimEnded();
    }

    /** Lists a send that waits for its turn, with {@code detail} as the explanation. It does not count as stalled. */
    synchronized void queued(TransferHeader header, String detail) {
        entries.put(
                header.id(), TransferEntry.begun(header, true, Optional.empty()).queued(detail));
        trimEnded();
    }

    /** Starts recording the traffic of a transfer that this node relays without being a recipient. */
    synchronized void relayStarted(TransferId id) {
        relayed.putIfAbsent(id, Optional.empty());
    }

    private void trimEnded() {
        long ended = entries.values().stream().filter(TransferEntry::isOver).count();
        var oldestFirst = entries.values().iterator();
        while (ended > endedMax && oldestFirst.hasNext()) {
            if (oldestFirst.next().isOver()) {
                oldestFirst.remove();
                ended--;
            }
        }
        membersWithClockAhead.keySet().retainAll(entries.keySet());
    }

    synchronized void recordSnapshot(TransferId id, TransferSnapshot snapshot) {
        // Ignore a periodic snapshot that arrives after a newer one.
        change(
                id,
                entry -> snapshot.sentBytes() < entry.counter(TransferSnapshot::sentBytes)
                        ? entry
                        : entry.with(snapshot));
        relayed.replace(id, Optional.of(snapshot));
        traces.recordProgress(id, snapshot);
    }

    synchronized void recordLimit(TransferId id, long bitsPerSecond) {
        change(id, entry -> entry.withLimit(bitsPerSecond));
    }

    /** @param unchanged whether this node had the content under that name before */
    synchronized void stateChanged(TransferId id, MemberState state, boolean unchanged) {
        TransferEntry entry = entries.get(id);
        if (state instanceof MemberState.Verified verified) {
            // The hook may end after the transfer.
            verified.hook().ifPresent(run -> change(id, current -> current.with(run)));
        }
        if (entry == null || entry.isOver()) {
            return;
        }
        if (state instanceof MemberState.Failed failed) {
            change(id, current -> current.failed(failed.reason()));
        } else if (state instanceof MemberState.Verified && !entry.isSource()) {
            change(id, TransferEntry::completed);
            if (entry.state() != TransferStatus.State.COMPLETE) {
                entry.directory().ifPresent(directory -> notifyReceived(entry, directory, unchanged));
            }
        }
    }

    /** Marks a transfer as complete without notifying the application, because the file was received earlier and modified since. */
    synchronized void receivedEarlier(TransferId id) {
        change(id, entry -> entry.isOver() ? entry : entry.completed());
    }

    /** Records the results, and keeps {@code ahead} (see {@link RelayOnlyMembers#withClockAhead}) for later ones. */
    synchronized void recordResults(TransferId id, Set<NodeId> ahead, TransferOutcome results) {
        if (!ahead.isEmpty() && entries.containsKey(id)) {
            membersWithClockAhead.put(id, ahead);
        }
        recordResults(id, results);
    }

    /** Records the recipients' latest results for a transfer of which this node is the source. */
    synchronized void recordResults(TransferId id, TransferOutcome results) {
        activity.recordRecipientReport(id);
        Set<NodeId> ahead = membersWithClockAhead.getOrDefault(id, Set.of());
        change(id, entry -> {
            TransferEntry next = entry.with(RelayOnlyMembers.omit(entry.header(), ahead, results));
            return results.complete() && entry.state() == TransferStatus.State.SENDING
                    ? results.sourceFailure().map(next::failed).orElseGet(next::completed)
                    : next;
        });
    }

    synchronized void ended(TransferId id, String reason) {
        change(id, entry -> entry.asEnded(reason));
    }

    /**
     * Ends this node's outgoing transfers after an internal error has ended the session. Incoming ones may resume in the next session.
     * Transfers that an earlier error interrupted, and that have not resumed, are ended now, so that they do not accumulate.
     *
     * @param reason why the outgoing transfers end
     */
    public synchronized void sessionFailed(String reason) {
        endUnresumedTransfers();
        for (TransferEntry entry : List.copyOf(entries.values())) {
            if (entry.isSource()) {
                ended(entry.header().id(), reason);
            } else if (!entry.isOver()) {
                interrupted.add(entry.header().id());
            }
        }
    }

    public synchronized void endUnresumedTransfers() {
        List.copyOf(interrupted).forEach(id -> ended(id, NOT_RESUMED));
        interrupted.clear();
    }

    private void change(TransferId id, UnaryOperator<TransferEntry> update) {
        TransferEntry before = entries.get(id);
        if (before == null) {
            return;
        }
        TransferEntry after = update.apply(before);
        entries.put(id, after);
        activity.onTransferChanged(before, after);
        if (before.outcome().isEmpty() && after.outcome().isPresent()) {
            (after.isSource() ? sentOutcomes : receivedOutcomes)
                    .merge(after.outcome().get().name(), 1L, Long::sum);
            TransferStatus status = after.status();
            traces.endSpan(id, status);
            endListeners.forEach(listener -> listener.accept(status));
        }
        if (after.isOver()) {
            traces.forget(id);
        }
    }

    private void notifyReceived(TransferEntry entry, Path directory, boolean unchanged) {
        TransferHeader header = entry.header();
        ReceivedFile file = new ReceivedFile(
                header.id().toString(),
                header.id().source(),
                directory.resolve(header.fileName()),
                entry.fileBytes(),
                header.kind().isDirectory());
        received.publish(file);
        if (!unchanged) {
            fileListeners.forEach(listener -> listener.accept(file));
        }
    }

    public void close() {
        synchronized (this) {
            entries.forEach((id, entry) -> traces.endSpan(id, entry.status()));
        }
        received.close();
    }
}
