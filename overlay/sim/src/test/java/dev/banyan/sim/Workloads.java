package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.core.GroupCore;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The application of a node in a {@link WorkloadGroup}: topics, shared state, downloads, hooks and piped transfers. */
final class Workloads extends SimApplication {
    // The commands that a test gives to a node. Each is documented at the WorkloadGroup method that sends it.
    record LimitCrossSite(long bitsPerSecond) {}

    record SendStream(SimProducer producer, int chunkBytes, int stripes) {}

    record Ask(StateMessage.Asked question, List<String> members) {}

    record PutValue(String table, Optional<Value> value) {}

    record WantContent(String key, boolean forAll) {}

    /** A simulated hook (a command that runs after a file has arrived), with its duration and result. */
    private record Hook(long nanos, HookRun result) {}

    private final WorkloadGroup world;
    private final SimShell shell;
    /** Created on first use, so that large groups without live streams have no overhead. */
    private @Nullable SimLive live;

    private @Nullable SimFetches fetches;
    private @Nullable Hook hook;

    Workloads(SimNode node, WorkloadGroup world) {
        super(node);
        this.world = world;
        this.shell = node.shell;
    }

    static Workloads of(SimNode node) {
        return (Workloads) node.application;
    }

    @Override
    void execute(Object command) {
        GroupCore group = node.group();
        switch (command) {
            case LimitCrossSite limit -> group.setCrossSiteLimit(shell.now(), limit.bitsPerSecond());
            case SendStream stream -> send(stream.producer(), stream.chunkBytes(), stream.stripes());
            case PutValue put -> {
                long millis = TimeUnit.NANOSECONDS.toMillis(shell.now());
                group.put(shell.now(), put.table(), millis, put.value()).ifPresent(why -> {
                    throw new IllegalStateException(why);
                });
            }
            case Ask ask -> group.ask(shell.now(), ask.question(), ask.members());
            case WantContent content -> fetches().clientRequested(content.key(), content.forAll());
            case SimLive.Command topicCommand -> live().handleCommand(topicCommand);
            default -> super.execute(command);
        }
    }

    // ---- transfers

    /** Returns the node's cache, and its downloads from the origin server. */
    SimFetches fetches() {
        if (fetches == null) {
            fetches = new SimFetches(shell, world.origin(), node.transfers());
        }
        return fetches;
    }

    /** Makes the node run a hook, with this duration and result, for each file that it completes from now on. */
    void setHook(long nanos, HookRun result) {
        hook = new Hook(nanos, result);
    }

    /** Starts sending data that is still being produced, as if it were read from a pipe. */
    private void send(SimProducer producer, int chunkBytes, int stripes) {
        SimTransfers transfers = node.transfers();
        TransferHeader header = transfers.newHeader(
                producer.bytesMax(),
                chunkBytes,
                stripes,
                RecipientSet.ALL,
                new TransferKind.Piped(producer.bytesMax(), 0));
        transfers.callCoordinator((coordinator, now) -> coordinator.send(now, header, 0, Optional.empty()));
        // Deferred, because the transfer exists only once the effects of the call above have been executed.
        shell.after(0, () -> transfers.transfer(header.id()).ifPresent(transfer -> producer.feed(transfer, shell)));
    }

    @Override
    void beforeEffect(CoordinatorEffect.HostEffect effect) {
        switch (effect) {
            case CoordinatorEffect.Start start ->
                start.header().kind().cacheKey().ifPresent(_ -> fetches().onTransferStarted(start.header()));
            case CoordinatorEffect.Refused refused -> fetches().onTransferRefused(refused.id(), refused.reason());
            case CoordinatorEffect.End end ->
                node.transfers()
                        .transfer(end.id())
                        .map(transfer -> transfer.core().header())
                        .filter(TransferHeader::isOpen)
                        .ifPresent(header -> fetches().onTransferEnded(header, end));
            case CoordinatorEffect.FetchOrigin fetch -> fetches().onLease(fetch);
            case CoordinatorEffect.SearchCache search -> fetches().searchCache(search.key());
            default -> {}
        }
    }

    /** Content from the origin is in the cache; other files are on the disk. */
    @Override
    SimDisk.Leftover existingData(TransferHeader header) {
        return header.kind()
                .cacheKey()
                .map(key -> new SimDisk.Leftover(fetches().chunksOf(key), false))
                .orElseGet(() -> super.existingData(header));
    }

    @Override
    void transferProgressed(TransferHeader header, MemberState state) {
        Hook currentHook = hook;
        if (currentHook != null && state instanceof MemberState.Verified) {
            reportHook(header, HookRun.IN_PROGRESS);
            shell.after(currentHook.nanos(), () -> reportHook(header, currentHook.result()));
            return;
        }
        super.transferProgressed(header, state);
        if (state instanceof MemberState.Verified && !header.source().equals(shell.id)) {
            header.kind().cacheKey().ifPresent(_ -> fetches().onContentComplete(header));
        }
    }

    private void reportHook(TransferHeader header, HookRun run) {
        super.transferProgressed(header, new MemberState.Verified(Optional.of(run)));
    }

    // ---- topics

    /** Returns the node's live streams, and creates them on the first call. */
    SimLive live() {
        node.group().streams(shell.now());
        return Objects.requireNonNull(live, "set when the streams are created");
    }

    boolean isReadyFor(String topic) {
        return live != null && live.isReadyFor(topic);
    }

    /**
     * Checks live streams: a subscriber receives no duplicates, and is notified of any messages that it misses. A node
     * reads only the bytes that are still in its logs, and its logs stay within its memory limit. Also reports the
     * incorrect receipts that {@link ReceiptLedger} finds.
     */
    Optional<String> streamViolation() {
        return live == null ? Optional.empty() : live.violation();
    }

    @Override
    StreamHost newStreamHost() {
        live = new SimLive(shell, node.group(), node.tree, node.links, world.messageBoundaries, world.receipts);
        return live.host();
    }

    @Override
    void received(int linkNumber, SimWire frame) {
        live().received(linkNumber, frame);
    }

    @Override
    void drained(long link, long unsentBytes) {
        if (live != null) {
            live.drained(link, unsentBytes);
        }
    }

    @Override
    void closePublishers() {
        if (live != null) {
            live.leave();
        }
    }

    @Override
    void failPublishers() {
        live().failPublishers();
    }

    // ---- shared state

    @Override
    public void valueChanged(Entry entry, boolean alive) {
        world.valueWatcher.changed(shell.now(), shell.id, entry, alive);
    }

    @Override
    public void valueForgotten(Entry entry) {
        world.valueWatcher.forgotten(shell.now(), shell.id, entry);
    }

    /** Responds by echoing the query. */
    @Override
    public void queryReceived(StateMessage.Asked question) {
        shell.after(
                0,
                () -> node.group()
                        .state(
                                shell.now(),
                                state -> state.queries()
                                        .submitOwnResponse(
                                                shell.now(),
                                                question.id(),
                                                Optional.of(question.question()),
                                                Optional.empty())));
    }

    @Override
    public void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last) {
        world.valueWatcher.answered(shell.now(), shell.id, answers, last);
    }
}
