package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.AuthenticityCheck;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.PatchSupplier;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.TransferActors;
import dev.banyan.overlay.engine.bulk.TransferCommand;
import dev.banyan.overlay.engine.bulk.TransferListener;
import dev.banyan.overlay.engine.bulk.TransferSample;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.files.release.Releases;
import dev.banyan.overlay.files.release.receive.ReceiveCompletion;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.signing.ReleaseSignature;
import dev.banyan.overlay.files.signing.SourcePolicy;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.TransferFeature;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's transfers in one group: starts and ends their actors, dials and accepts their links, and reports their progress
 * to the {@link TransferCoordinator}. Each actor is assigned to one of the link event loops. Unless stated otherwise,
 * this class runs on the group's event loop.
 */
public final class GroupTransfers implements TransferFeature, TransferActions, Announcer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupTransfers.class);

    /**
     * A transfer whose source is this node.
     *
     * @param file null for piped input, and for content that this node is still downloading
     * @param stream piped input; null for all other content
     */
    public record Sending(
            @Nullable SourceContent file, @Nullable StreamedFile stream, OutgoingTransfer transfer) {
        public Sending(@Nullable SourceContent file, OutgoingTransfer transfer) {
            this(file, null, transfer);
        }

        /** Closes the content of a transfer that will not start. */
        void abandon(TransferFactory factory) {
            ChunkFile content = stream == null ? file : stream;
            if (content != null) {
                factory.closeUnsent(content);
            }
        }
    }

    private record Run(TransferActor actor, RunListener listener) {}

    private final TransferWiring wiring;
    private final NodeId self;
    private final GroupContext group;
    private final TransferHistory history;
    private final ReceiveStorage storage;
    private final Releases releases;
    private final Lazy<? extends FetchHandler> fetches;
    private final PatchHandler patches;
    private final Map<TransferId, Run> running = new HashMap<>();
    private final Map<TransferId, Sending> sending = new HashMap<>();

    private boolean areAllOffersKnown;
    /** Called when the last transfer has closed; null until {@link #close}. */
    private @Nullable Runnable onAllClosed;

    private String localCloseReason = "";

    /** The constructor must not call {@code fetches} or {@code patches}, because they send through this object. */
    public GroupTransfers(
            TransferWiring wiring,
            ReceiveStorage storage,
            Releases releases,
            Lazy<? extends FetchHandler> fetches,
            PatchHandler patches) {
        this.wiring = wiring;
        this.self = wiring.self();
        this.group = wiring.group();
        this.history = wiring.history();
        this.storage = storage;
        this.releases = releases;
        this.fetches = fetches;
        this.patches = patches;
    }

    @Override
    public void send(Sending send, Optional<InlineContent> content, long limitBitsPerSecond) {
        if (onAllClosed != null) {
            abandon(send, localCloseReason);
            return;
        }
        TransferHeader header = send.transfer().header();
        sending.put(header.id(), send);
        wiring.tellCoordinator((coordinator, now) -> coordinator.send(now, header, limitBitsPerSecond, content));
    }

    private void ifRunning(TransferId id, Consumer<Run> action) {
        Optional.ofNullable(running.get(id)).ifPresent(action);
    }

    private void tell(TransferId id, TransferCommand command) {
        ifRunning(id, run -> run.actor().tell(command));
    }

    private void abandon(Sending send, String reason) {
        send.abandon(wiring.factory());
        send.transfer().fail(reason);
    }

    /** Samples a transfer; {@link TransferSample#NONE} if it does not run here. Never completes if the session ends first. Any thread. */
    public CompletionStage<TransferSample> sample(TransferId id) {
        CompletableFuture<TransferSample> sample = new CompletableFuture<>();
        group.runOnLoop(() -> {
            Run run = running.get(id);
            if (run == null) {
                sample.complete(TransferSample.NONE);
            } else {
                run.actor().tell(new TransferCommand.Sample(group.host().links(), sample));
            }
        });
        // Complete on another thread, so that a caller that encodes the sample does not delay the transfer.
        return Callbacks.onCallbackThread(sample);
    }

    // ---- tree links

    @Override
    public TransferMessage withTraceContext(TransferMessage message) {
        return history.traces().withTraceContext(message);
    }

    @Override
    public void transferAnnounced(TransferHeader header) {
        releases.stamps().observe(header.stamp().millis());
        if (!areAllOffersKnown && header.isWorthReusing()) {
            patches.missedOffer(header);
        }
    }

    @Override
    public void setOffersKnown(boolean known) {
        areAllOffersKnown = known;
        releases.stamps().setOffersKnown(known);
    }

    // ---- bulk links

    @Override
    public TransferActions actions() {
        return this;
    }

    @Override
    public void offered(OfferedLink offered, String transferId) {
        NodeId peer = offered.hello().from();
        Run run = idOf(transferId).map(running::get).orElse(null);
        if (run == null) {
            refuse(offered, "transfer " + transferId + " is unknown on this node");
            return;
        }
        Optional<LinkRole> role = group.core().roleOnBulkLink(run.actor().header(), peer);
        if (role.isEmpty()) {
            refuse(offered, self + " is not a tree neighbour of " + peer);
        } else {
            offered.accept(linkListener(run, peer, role.get()));
        }
    }

    private LinkListener linkListener(Run run, NodeId peer, LinkRole role) {
        TransferActor actor = run.actor();
        return actor.linkListener(
                peer, role, group.core().otherSiteOf(actor.header().id(), peer));
    }

    private static void refuse(OfferedLink offered, String reason) {
        offered.refuse(LinkReason.UNKNOWN_TRANSFER, reason + "; try again later");
    }

    private static Optional<TransferId> idOf(String text) {
        try {
            return Optional.of(TransferId.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public void openBulkLink(TransferId id, NodeId peer, String dataAddress) {
        Run run = running.get(id);
        Optional<InetSocketAddress> address = parseAddress(peer, dataAddress);
        if (run == null || address.isEmpty()) {
            wiring.tellCoordinator((coordinator, now) ->
                    coordinator.bulkLinkClosed(now, id, peer, TransferCoordinator.BulkLinkCloseReason.ORDERLY));
            return;
        }
        group.host()
                .links()
                .dial(
                        address.get(),
                        peer,
                        group.name(),
                        new LinkKind.Bulk(id.toString()),
                        linkListener(run, peer, LinkRole.PARENT));
    }

    /** Parses an address that a peer has reported; empty if it is invalid. */
    private static Optional<InetSocketAddress> parseAddress(NodeId peer, String address) {
        try {
            return Optional.of(DataAddress.parse(address));
        } catch (IllegalArgumentException e) {
            LOG.warn("cannot dial {} for a transfer: {}", peer, e.getMessage());
            return Optional.empty();
        }
    }

    // ---- effects of the core

    @Override
    public void execute(CoordinatorEffect.HostEffect effect) {
        switch (effect) {
            case CoordinatorEffect.ResultsChanged changed ->
                resultsChanged(changed.id(), group.core().outcome(changed.id()));
            case CoordinatorEffect.Start start -> start(start);
            case CoordinatorEffect.Queued queued -> queued(queued);
            case CoordinatorEffect.Refused refused -> refused(refused);
            case CoordinatorEffect.End end -> end(end);
            case CoordinatorEffect.CloseBulkLinks close ->
                tell(close.id(), new TransferCommand.CloseLinks(close.peer(), "no longer needed"));
            case CoordinatorEffect.MakePlan plan -> makePlan(plan);
            case CoordinatorEffect.SetPlannedParents planned ->
                tell(planned.id(), new TransferCommand.SetPlannedParents(planned.parents()));
            case CoordinatorEffect.SetSendLimit limit -> setSendLimit(limit);
            case CoordinatorEffect.SetCrossSiteLimit limit ->
                tell(limit.id(), new TransferCommand.SetCrossSiteLimit(limit.bitsPerSecond()));
            case CoordinatorEffect.SlotGranted granted ->
                tell(granted.id(), new TransferCommand.GrantSlot(granted.inbound(), granted.slot()));
            case CoordinatorEffect.VerifySignature verify ->
                ifRunning(
                        verify.id(),
                        run -> run.listener().verification.ifPresent(check -> check.addSignature(verify.signature())));
            case CoordinatorEffect.FetchOrigin fetch -> fetches.get().onChosenAsSource(fetch);
            case CoordinatorEffect.SearchCache search -> fetches.get().lookUp(search.key(), search.isAuthorized());
        }
    }

    private void queued(CoordinatorEffect.Queued effect) {
        String note = "queued, because " + effect.reason();
        Optional.ofNullable(sending.get(effect.header().id()))
                .ifPresent(send -> send.transfer().addNotes(List.of(note)));
        if (effect.header().kind().sendsChunks()) {
            history.queued(effect.header(), note);
        }
    }

    private void start(CoordinatorEffect.Start effect) {
        TransferHeader header = effect.header();
        TransferCore core = group.core().newTransfer(effect);
        if (effect.learntFrom().isEmpty()) {
            history.traces().startSendSpan(header);
        } else if (!header.allowsOnlyRelaying(self) && !KindHandlers.isOwnSend(header, self)) {
            history.traces().startReceiveSpan(header, effect.trace());
        }
        Sending send = sending.get(header.id());
        KindHandler handler = new KindHandlers(header, wiring, storage, releases, fetches, patches).select();
        RunListener listener = new RunListener(header, handler);
        TransferActor actor = wiring.factory()
                .start(
                        group.host().actors(),
                        listener,
                        storage.directories().withActivationListener(listener.completion),
                        listener.closed,
                        actorWiring -> createActor(actorWiring, core, effect.content(), listener));
        running.put(header.id(), new Run(actor, listener));
        handler.addToHistory(send != null);
        if (send != null && send.transfer().isRollbackIncludingSelf()) {
            applyRollbackLocally(send.transfer());
        }
    }

    private TransferActor createActor(
            TransferActor.Wiring actorWiring,
            TransferCore core,
            Optional<InlineContent> content,
            RunListener listener) {
        Sending send = sending.get(core.header().id());
        SourceContent file = send == null ? null : send.file();
        StreamedFile stream = send == null ? null : send.stream();
        if (file != null) {
            return TransferActors.send(actorWiring, core, file);
        }
        if (stream != null) {
            return TransferActors.stream(actorWiring, core, stream);
        }
        return listener.handler.createActor(new KindHandler.Start(
                actorWiring, core, content, listener.completion, listener.receptionEnded, listener.verification));
    }

    private void applyRollbackLocally(OutgoingTransfer transfer) {
        releases.rollBackLocally(
                transfer.header(),
                state -> group.runOnLoop(() -> {
                    if (!transfer.isDone()) {
                        transfer.updateOwnState(state)
                                .ifPresent(othersOutcome -> resultsChanged(transfer, othersOutcome));
                    }
                }));
    }

    private void refused(CoordinatorEffect.Refused effect) {
        LOG.warn("transfer {} refused: {}", effect.id(), effect.reason());
        if (!running.containsKey(effect.id())) {
            fetches.ifStarted().ifPresent(started -> started.refused(effect.id(), effect.reason()));
            patches.ended(effect.id());
        }
        Sending send = sending.get(effect.id());
        if (send != null && !running.containsKey(effect.id())) {
            sending.remove(effect.id());
            history.ended(effect.id(), effect.reason());
            abandon(send, effect.reason());
        }
    }

    private void setSendLimit(CoordinatorEffect.SetSendLimit effect) {
        Run run = running.get(effect.id());
        if (run != null) {
            run.actor().limit(effect.bitsPerSecond());
            history.recordLimit(effect.id(), effect.bitsPerSecond());
            patches.rateLimitChanged(effect.id(), effect.bitsPerSecond());
        }
    }

    private void end(CoordinatorEffect.End effect) {
        Optional<TransferOutcome> outcome = group.core().outcome(effect.id());
        // The last results may have arrived with the message that ends the transfer.
        resultsChanged(effect.id(), outcome);
        // Update the history before notifying the sender, which may query the status immediately.
        history.ended(effect.id(), effect.reason());
        patches.ended(effect.id());
        Sending send = sending.get(effect.id());
        if (send != null) {
            outcome.ifPresent(known -> send.transfer().onEnded(known, effect.reason()));
        }
        Run run = running.get(effect.id());
        if (run == null) {
            return;
        }
        run.listener().completion.offerEnded();
        run.actor().cancel(effect.reason(), run.listener().handler.ended(effect));
    }

    private void resultsChanged(TransferId id, Optional<TransferOutcome> outcome) {
        Run run = running.get(id);
        if (run != null && outcome.isPresent()) {
            // Take a snapshot now: the last results can arrive before the next periodic snapshot, and stale byte
            // counters would then be reported as final.
            recordSnapshot(id, run.actor().snapshotWithCurrentCounts());
        }
        Sending send = sending.get(id);
        if (send == null) {
            outcome.ifPresent(known -> history.recordResults(id, known));
        } else {
            outcome.ifPresent(known -> resultsChanged(send.transfer(), known));
        }
    }

    private void recordSnapshot(TransferId id, TransferSnapshot snapshot) {
        history.recordSnapshot(id, snapshot);
        Sending send = sending.get(id);
        if (send != null) {
            send.transfer().updateBytesSent(snapshot.sentBytes());
        }
    }

    private void resultsChanged(OutgoingTransfer transfer, TransferOutcome othersOutcome) {
        history.recordResults(
                transfer.header().id(), transfer.membersWithClockAhead(), transfer.adjustedOutcome(othersOutcome));
        transfer.update(othersOutcome);
    }

    private void makePlan(CoordinatorEffect.MakePlan effect) {
        PlannerThread.run(
                effect.job(),
                fault -> group.runOnLoop(() -> {
                    if (fault != null) {
                        // On the event loop, this fails the session.
                        throw fault;
                    }
                    wiring.tellCoordinator((coordinator, now) -> coordinator.planMade(now, effect.id(), effect.job()));
                }));
    }

    @Override
    public void close(String peerReason, String localReason, boolean keepPartial, Runnable done) {
        onAllClosed = done;
        fetches.whenStarted(started -> started.close(localReason));
        localCloseReason = localReason;
        running.values().forEach(run -> run.actor().cancel(peerReason, keepPartial));
        sending.forEach((id, send) -> {
            if (!send.transfer().isDone() && running.containsKey(id)) {
                send.transfer().fail(localReason);
            } else if (!send.transfer().isDone()) {
                abandon(send, localReason);
            }
        });
        notifyIfAllClosed();
    }

    private void notifyIfAllClosed() {
        if (onAllClosed != null && running.isEmpty()) {
            onAllClosed.run();
        }
    }

    /** Forwards the events of an actor from its event loop to the group's. */
    private final class RunListener implements TransferListener {
        private final KindHandler handler;
        private final TransferHeader header;
        private final TransferId id;

        private final ContentSink sink;
        private final CpuWait cpuWait = new CpuWait();
        private final ReceiveCompletion completion;
        private final Optional<SourcePolicy.Verification> verification;
        private final Optional<TransferSignature> originalSignature;
        /** Completes with empty when this node has the file, or else with the reason for the failure. */
        private final CompletableFuture<Optional<String>> receptionEnded = new CompletableFuture<>();
        /** Completes when the actor has released its resources. */
        private final CompletableFuture<Void> closed = new CompletableFuture<>();

        RunListener(TransferHeader header, KindHandler handler) {
            this.handler = handler;
            this.header = header;
            this.id = header.id();

            this.sink = handler.openSink(closed);
            this.completion = new ReceiveCompletion(storage, header, this::isAuthentic);
            this.verification = header.allowsOnlyRelaying(self) || handler.isAuthorisedByRecord()
                    ? Optional.empty()
                    : wiring.sources().verification(group.name(), header, completion::isRepeat);
            this.originalSignature = Optional.ofNullable(sending.get(id))
                    .flatMap(send -> send.transfer().originalSignature());
        }

        private boolean isAuthentic() {
            return verification.map(SourcePolicy.Verification::isVerified).orElse(true);
        }

        @Override
        public AuthenticityCheck authenticityCheck() {
            return verification.isPresent() ? verification.get() : AuthenticityCheck.NONE;
        }

        @Override
        public void contentDigestKnown(TransferHeader exactHeader, byte[] digest) {
            SourcePolicy.Outgoing outgoing = new SourcePolicy.Outgoing(
                    originalSignature,
                    signature -> wiring.tellCoordinatorLater(
                            (coordinator, now) -> coordinator.distributeSignature(now, id, signature)),
                    closed);
            wiring.sources().keepSigned(group.name(), exactHeader, digest, outgoing);
        }

        @Override
        public ContentSink sink() {
            return sink;
        }

        @Override
        public PatchSupplier patchSupplier() {
            return patches.supplier(header);
        }

        @Override
        public void forward(TransferEffect.ForGroup effect) {
            switch (effect) {
                case TransferEffect.Measured(var rate) -> accessRateMeasured(rate);
                case TransferEffect.SlotWanted(var request) ->
                    wiring.tellCoordinatorLater((coordinator, now) -> coordinator.slotWanted(now, id, request));
                case TransferEffect.LinksWanted _ ->
                    wiring.tellCoordinatorLater((coordinator, now) -> coordinator.bulkLinksWanted(now, id));
                case TransferEffect.PullPeersWanted _ ->
                    wiring.tellCoordinatorLater((coordinator, now) -> coordinator.pullPeersWanted(now, id));
                case TransferEffect.ParallelLinksWanted(var peer) ->
                    wiring.tellCoordinatorLater((coordinator, now) -> coordinator.parallelLinksWanted(now, id, peer));
            }
        }

        private void accessRateMeasured(AccessRate rate) {
            boolean wasCpuStarved = cpuWait.wasStarved();
            wiring.factory().smallFiles().recordRate(rate, wasCpuStarved);
            wiring.tellCoordinatorLater((coordinator, now) -> coordinator.ratesMeasured(now, id, rate, wasCpuStarved));
            group.runOnLoop(() -> patches.ratesMeasured(rate));
        }

        @Override
        public CommitGuard commitGuard() {
            return completion.commitGuard();
        }

        @Override
        public void beforeCommit(Path target, Path staged, boolean isContentUnchanged) throws StoreException {
            verification
                    .flatMap(SourcePolicy.Verification::releaseSignature)
                    .ifPresent(signature -> ReleaseSignature.write(staged, signature));
            completion.beforeFileCommit(target, staged, isContentUnchanged);
        }

        @Override
        public void stateChanged(MemberState state) {
            if (completion.isModifiedRepeat(state)) {
                group.runOnLoop(() -> history.receivedEarlier(id));
            }
            completion.stateChanged(state, this::reportState);
            if (state instanceof MemberState.Failed && completion.isRepeat()) {
                // This node received the transfer earlier, but now lacks the chunks that it must forward.
                forward(new TransferEffect.LinksWanted());
            }
            if (state.isFinal()) {
                receptionEnded.complete(
                        state instanceof MemberState.Failed failed ? Optional.of(failed.reason()) : Optional.empty());
            }
        }

        private MemberState withSavings(MemberState state) {
            return state instanceof MemberState.Verified verified
                    ? history.savedBytes(id).map(verified::withSavings).orElse(verified)
                    : state;
        }

        private void reportState(MemberState state) {
            group.runOnLoop(() -> {
                history.stateChanged(id, state, completion.isUnchanged());
                wiring.tellCoordinator((coordinator, now) ->
                        coordinator.localStateChanged(now, id, withSavings(completion.stateToReport(state))));
                handler.stateChanged(state);
                patches.stateChanged(header, state);
            });
        }

        @Override
        public void snapshot(TransferSnapshot snapshot) {
            group.runOnLoop(() -> recordSnapshot(id, snapshot));
        }

        @Override
        public void pipedInputEnded() {
            wiring.tellCoordinatorLater((coordinator, now) -> coordinator.pipedInputEnded(now, id));
        }

        @Override
        public void linkOpened(NodeId peer) {
            wiring.tellCoordinatorLater((coordinator, now) -> coordinator.bulkLinkOpened(now, id, peer));
        }

        @Override
        public void linkClosed(NodeId peer, LinkEnd end, boolean wasOpen) {
            wiring.tellCoordinatorLater(
                    (coordinator, now) -> coordinator.bulkLinkClosed(now, id, peer, closeReason(end, wasOpen)));
        }

        private static TransferCoordinator.BulkLinkCloseReason closeReason(LinkEnd end, boolean wasOpen) {
            if (end.peerAtFault()) {
                return TransferCoordinator.BulkLinkCloseReason.PEER_AT_FAULT;
            }
            if (!wasOpen && end.peerUnreachable()) {
                return TransferCoordinator.BulkLinkCloseReason.UNREACHABLE;
            }
            return end.peerLost()
                    ? TransferCoordinator.BulkLinkCloseReason.LOST
                    : TransferCoordinator.BulkLinkCloseReason.ORDERLY;
        }

        @Override
        public void linkNoLongerNeeded(NodeId peer) {
            wiring.tellCoordinatorLater((coordinator, now) -> coordinator.bulkLinkDone(now, id, peer));
        }

        @Override
        public void ended() {
            // Must precede the completion of "closed", which lets a waiting transfer of the same file commit.
            completion.transferEnded();
            closed.complete(null);
            completion.offerEnded();
            receptionEnded.complete(Optional.of("the transfer from " + id.source() + " ended early"));
            group.runOnLoop(() -> {
                Run run = running.get(id);
                // A later run of the same transfer may have replaced this one.
                if (run != null && run.listener().equals(this)) {
                    running.remove(id);
                    sending.remove(id);
                    notifyIfAllClosed();
                }
            });
        }
    }
}
