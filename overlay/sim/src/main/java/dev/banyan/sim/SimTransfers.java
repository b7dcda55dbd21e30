package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimEffect;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The file transfers of a simulated node. Dispatches the events of bulk links to each {@link SimTransfer}. */
public final class SimTransfers {
    private record Dial(TransferId id, NodeId peer) {}

    /** The virtual time that the root takes to compute a transfer's plan. */
    private static final long PLANNING_NANOS = 1_000_000;

    private final SimShell shell;
    private final GroupCore group;
    private final SimLinks links;
    private final SimApplication application;
    private final SimGroup world;
    private final RandomGenerator random;
    private final SimDisk disk = new SimDisk();
    private final TreeMap<TransferId, SimTransfer> transfers = new TreeMap<>();
    private final TreeMap<Long, Dial> dials = new TreeMap<>();
    private int sendCount;

    SimTransfers(SimNode node, RandomGenerator random, SimGroup world) {
        this.shell = node.shell;
        this.group = node.group();
        this.links = node.links;
        this.application = node.application;
        this.world = world;
        this.random = random;
    }

    /** Returns the node's disk, for injecting faults. */
    public SimDisk disk() {
        return disk;
    }

    /** Returns this node's state of a transfer, even after the transfer has ended. */
    public Optional<SimTransfer> transfer(TransferId id) {
        return Optional.ofNullable(transfers.get(id));
    }

    /** Returns the results of a transfer's recipients. Available only on the node that sent the file. */
    public Optional<TransferOutcome> outcome(TransferId id) {
        return group.outcome(id);
    }

    /** Describes the first transfer whose memory use exceeds its window; empty if there is none. */
    Optional<String> windowViolation() {
        if (transfers.isEmpty()) {
            return Optional.empty();
        }
        for (SimTransfer transfer : transfers.values()) {
            Optional<String> violation = transfer.windowViolation();
            if (violation.isPresent()) {
                return violation;
            }
        }
        return Optional.empty();
    }

    /** The id of the next transfer that this node will start. */
    TransferId nextId() {
        return new TransferId(shell.id.name(), shell.id.incarnation(), sendCount + 1);
    }

    TransferId allocateId() {
        TransferId id = nextId();
        sendCount++;
        return id;
    }

    /** Starts sending a file. */
    void send(long fileBytes, int chunkBytes, int stripes, RecipientSet recipients) {
        TransferHeader header = newHeader(fileBytes, chunkBytes, stripes, recipients, TransferKind.File.UNORDERED);
        Optional<InlineContent> content = fileBytes > 0
                        && fileBytes <= world.settings.group().coordinator().inlineMax()
                ? Optional.of(new InlineContent(new byte[(int) fileBytes]))
                : Optional.empty();
        callCoordinator((coordinator, now) -> coordinator.send(now, header, 0, content));
    }

    TransferHeader newHeader(long bytes, int chunkBytes, int stripes, RecipientSet recipients, TransferKind kind) {
        TransferId id = allocateId();
        return new TransferHeader(
                id, shell.id, "file-" + sendCount, bytes, FileMetadata.UNKNOWN, chunkBytes, stripes, recipients, kind);
    }

    void callCoordinator(TransferCoordinator.Call call) {
        group.transfer(shell.now(), call);
    }

    void tick() {
        if (!transfers.isEmpty()) {
            transfers.values().forEach(SimTransfer::tick);
        }
    }

    long nextWakeNanos() {
        long next = Long.MAX_VALUE;
        if (!transfers.isEmpty()) {
            for (SimTransfer transfer : transfers.values()) {
                next = Math.min(next, transfer.nextWakeNanos());
            }
        }
        return next;
    }

    // ---- links

    void linkRequested(long link, NodeId from, LinkKind.Bulk kind) {
        SimTransfer transfer = transfers.get(TransferId.parse(kind.transferId()));
        Optional<LinkRole> role = transfer == null
                ? Optional.empty()
                : group.roleOnBulkLink(transfer.core().header(), from);
        if (transfer == null || role.isEmpty()) {
            shell.refuseLink(link, "not a transfer with a neighbour");
            return;
        }
        shell.acceptLink(link);
        transfer.opened(link, from, role.get());
    }

    void dialSucceeded(long link) {
        Dial dial = dials.remove(link);
        SimTransfer transfer = dial == null ? null : transfers.get(dial.id());
        if (dial == null || transfer == null) {
            shell.addEffect(new SimEffect.CloseLink(link, "no longer needed"));
        } else {
            transfer.opened(link, dial.peer(), LinkRole.PARENT);
        }
    }

    /**
     * Handles a bulk link that has closed, or a dial that has failed.
     *
     * @param refused whether the peer explicitly refused the dial; a peer that does not respond counts as unreachable
     */
    void closed(long link, boolean processGone, boolean refused) {
        Dial dial = dials.remove(link);
        if (dial != null) {
            TransferCoordinator.BulkLinkCloseReason reason = refused
                    ? TransferCoordinator.BulkLinkCloseReason.ORDERLY
                    : TransferCoordinator.BulkLinkCloseReason.UNREACHABLE;
            callCoordinator((coordinator, now) -> coordinator.bulkLinkClosed(now, dial.id(), dial.peer(), reason));
        } else {
            transferUsing(link).ifPresent(t -> t.closed(link, processGone));
        }
    }

    void received(long link, Object message) {
        transferUsing(link).ifPresent(t -> t.received(link, message));
    }

    void drained(long link, long unsentBytes) {
        transferUsing(link).ifPresent(t -> t.drained(link, unsentBytes));
    }

    private Optional<SimTransfer> transferUsing(long link) {
        for (SimTransfer transfer : transfers.values()) {
            if (transfer.owns(link)) {
                return Optional.of(transfer);
            }
        }
        return Optional.empty();
    }

    // ---- callbacks from transfers

    boolean isInOtherSite(TransferHeader header, NodeId peer) {
        return group.otherSiteOf(header.id(), peer).isPresent();
    }

    void chunkReceived(NodeId peer, int bytes) {
        world.trafficWatcher().chunkArrived(peer, shell.id, bytes);
    }

    void linkOpened(TransferHeader header, NodeId peer) {
        callCoordinator((coordinator, now) -> coordinator.bulkLinkOpened(now, header.id(), peer));
    }

    void linkClosed(TransferHeader header, NodeId peer, TransferCoordinator.BulkLinkCloseReason reason) {
        callCoordinator((coordinator, now) -> coordinator.bulkLinkClosed(now, header.id(), peer, reason));
    }

    void localStateChanged(TransferHeader header, MemberState state) {
        application.transferProgressed(header, state);
    }

    // ---- actions that the GroupCore requests

    void execute(CoordinatorEffect.HostEffect effect) {
        switch (effect) {
            case CoordinatorEffect.Start start -> start(start);
            case CoordinatorEffect.End end -> defer(end.id(), transfer -> transfer.cancel(end.reason()));
            case CoordinatorEffect.CloseBulkLinks close -> closeBulkLinks(close);
            case CoordinatorEffect.MakePlan plan -> makePlan(plan);
            case CoordinatorEffect.SetPlannedParents planned ->
                callCore(planned.id(), (core, now) -> core.setPlannedParents(now, planned.parents()));
            case CoordinatorEffect.SetCrossSiteLimit limit ->
                callCore(limit.id(), (core, now) -> core.setCrossSiteLimit(now, limit.bitsPerSecond()));
            case CoordinatorEffect.SlotGranted granted ->
                callCore(granted.id(), (core, now) -> core.slotGranted(now, granted.inbound(), granted.slot()));
            case CoordinatorEffect.ResultsChanged _, CoordinatorEffect.Queued _, CoordinatorEffect.Refused _ -> {
                // Ignored; scenarios poll the outcome.
            }
            case CoordinatorEffect.SetSendLimit _ -> {
                // Ignored, because simulated links do not enforce the rate limit of a transfer.
            }
            case CoordinatorEffect.VerifySignature _,
                    CoordinatorEffect.FetchOrigin _,
                    CoordinatorEffect.SearchCache _ -> {}
        }
    }

    private void start(CoordinatorEffect.Start effect) {
        SimTransfer transfer = new SimTransfer(
                shell,
                links,
                disk,
                application.existingData(effect.header()),
                random,
                group.newTransfer(effect),
                effect.learntFrom().isEmpty(),
                world.settings.network().linkBuffers().lowWaterBytes(),
                this);
        transfers.put(effect.header().id(), transfer);
        transfer.begin(effect.content().isPresent());
    }

    void openBulkLink(TransferId id, NodeId peer) {
        long link = shell.newLinkId();
        dials.put(link, new Dial(id, peer));
        shell.dial(link, SimNames.index(peer), new SimWire.Hello(shell.id, peer, new LinkKind.Bulk(id.toString())));
    }

    private void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect) {
        dials.entrySet().removeIf(dial -> {
            boolean unwanted = dial.getValue().equals(new Dial(effect.id(), effect.peer()));
            if (unwanted) {
                shell.addEffect(new SimEffect.CloseLink(dial.getKey(), "no longer a neighbour"));
            }
            return unwanted;
        });
        defer(effect.id(), transfer -> transfer.closeLinksTo(effect.peer(), "no longer a neighbour"));
    }

    private void makePlan(CoordinatorEffect.MakePlan effect) {
        effect.job().run();
        shell.after(
                PLANNING_NANOS,
                () -> callCoordinator((coordinator, now) -> coordinator.planMade(now, effect.id(), effect.job())));
    }

    private void callCore(TransferId id, TransferCore.Call call) {
        defer(id, transfer -> transfer.callCore(call));
    }

    private void defer(TransferId id, Consumer<SimTransfer> action) {
        SimTransfer transfer = transfers.get(id);
        if (transfer != null) {
            shell.after(0, () -> action.accept(transfer));
        }
    }
}
