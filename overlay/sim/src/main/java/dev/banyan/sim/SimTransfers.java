package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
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
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The file transfers of a simulated node. Dispatches the events of bulk links to each {@link SimTransfer}. */
public final class SimTransfers {
    /**
     * The settings that all nodes share.
     *
     * @param lowWaterBytes the chunks in a simulated send buffer are reported as sent once the buffer has drained to
     *     this many bytes
     */
    public record Settings(SimDisk.Rates disk, long lowWaterBytes) {}

    private record Dial(TransferId id, NodeId peer) {}

    /** The virtual time that the root takes to compute a transfer's plan. */
    private static final long PLANNING_NANOS = 1_000_000;

    private final SimShell shell;
    private final GroupCore group;
    private final SimLinks links;
    private final Settings settings;
    private final RandomGenerator random;
    private final SimDisk disk;
    private final TreeMap<TransferId, SimTransfer> transfers = new TreeMap<>();
    private final TreeMap<Long, Dial> dials = new TreeMap<>();
    private final SimFetches fetches;
    private final Supplier<SimTraffic> traffic;
    private final int inlineBytesMax;
    private int sendCount;
    private @Nullable Hook hook;

    /** A simulated hook (a command that runs after a file has arrived), with its duration and result. */
    private record Hook(long nanos, HookRun result) {}

    SimTransfers(
            SimShell shell,
            GroupCore group,
            SimLinks links,
            SimGroupSettings settings,
            RandomGenerator random,
            SimOrigin origin,
            Supplier<SimTraffic> traffic) {
        this.traffic = traffic;
        this.shell = shell;
        this.group = group;
        this.links = links;
        this.settings = settings.transfers();
        this.random = random;
        this.disk = new SimDisk(this.settings.disk());
        this.inlineBytesMax = settings.group().coordinator().inlineMax();
        this.fetches = new SimFetches(shell, origin, this);
    }

    /** Returns the node's disk, for injecting faults. */
    public SimDisk disk() {
        return disk;
    }

    /** Makes the node run a hook, with this duration and result, for each file that it completes from now on. */
    public void setHook(long nanos, HookRun result) {
        hook = new Hook(nanos, result);
    }

    /** Returns the node's cache, and its downloads from the origin server. */
    public SimFetches fetches() {
        return fetches;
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
        TransferId id = allocateId();
        TransferHeader header = new TransferHeader(
                id,
                shell.id,
                "file-" + sendCount,
                fileBytes,
                FileMetadata.UNKNOWN,
                chunkBytes,
                stripes,
                recipients,
                TransferKind.File.UNORDERED);
        Optional<InlineContent> content = fileBytes > 0 && fileBytes <= inlineBytesMax
                ? Optional.of(new InlineContent(new byte[(int) fileBytes]))
                : Optional.empty();
        callCoordinator((coordinator, now) -> coordinator.send(now, header, 0, content));
    }

    /** Starts sending data that is still being produced, as if it were read from a pipe. */
    void send(SimProducer producer, int chunkBytes, int stripes) {
        TransferId id = allocateId();
        TransferHeader header = new TransferHeader(
                id,
                shell.id,
                "file-" + sendCount,
                producer.bytesMax(),
                FileMetadata.UNKNOWN,
                chunkBytes,
                stripes,
                RecipientSet.ALL,
                new TransferKind.Piped(producer.bytesMax(), 0));
        callCoordinator((coordinator, now) -> coordinator.send(now, header, 0, Optional.empty()));
        // Deferred, because the transfer exists only once the effects of the call above have been executed.
        shell.after(0, () -> transfer(id).ifPresent(transfer -> producer.feed(transfer, shell)));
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
        traffic.get().chunkArrived(peer, shell.id, bytes);
    }

    void linkOpened(TransferHeader header, NodeId peer) {
        callCoordinator((coordinator, now) -> coordinator.bulkLinkOpened(now, header.id(), peer));
    }

    void linkClosed(TransferHeader header, NodeId peer, TransferCoordinator.BulkLinkCloseReason reason) {
        callCoordinator((coordinator, now) -> coordinator.bulkLinkClosed(now, header.id(), peer, reason));
    }

    void localStateChanged(TransferHeader header, MemberState state) {
        Hook currentHook = hook;
        if (currentHook != null && state instanceof MemberState.Verified) {
            reportHook(header.id(), HookRun.IN_PROGRESS);
            shell.after(currentHook.nanos(), () -> reportHook(header.id(), currentHook.result()));
            return;
        }
        callCoordinator((coordinator, now) -> coordinator.localStateChanged(now, header.id(), state));
        if (state instanceof MemberState.Verified && !header.source().equals(shell.id)) {
            header.kind().cacheKey().ifPresent(_ -> fetches.onContentComplete(header));
        }
    }

    private void reportHook(TransferId id, HookRun run) {
        callCoordinator((coordinator, now) ->
                coordinator.localStateChanged(now, id, new MemberState.Verified(Optional.of(run))));
    }

    // ---- actions that the GroupCore requests

    void start(CoordinatorEffect.Start effect) {
        effect.header().kind().cacheKey().ifPresent(_ -> fetches.onTransferStarted(effect.header()));
        SimTransfer transfer = new SimTransfer(
                shell,
                links,
                disk,
                leftover(effect.header()),
                random,
                group.newTransfer(effect),
                effect.learntFrom().isEmpty(),
                settings.lowWaterBytes(),
                this);
        transfers.put(effect.header().id(), transfer);
        transfer.begin(effect.content().isPresent());
    }

    /**
     * Returns the chunks that this node already has. Content from the origin is in the cache; other files are on the disk.
     */
    private SimDisk.Leftover leftover(TransferHeader header) {
        return header.kind()
                .cacheKey()
                .map(key -> new SimDisk.Leftover(fetches.chunksOf(key), false))
                .orElseGet(disk::leftover);
    }

    void openBulkLink(TransferId id, NodeId peer) {
        long link = shell.newLinkId();
        dials.put(link, new Dial(id, peer));
        shell.dial(link, SimNames.index(peer), new SimWire.Hello(shell.id, peer, new LinkKind.Bulk(id.toString())));
    }

    void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect) {
        dials.entrySet().removeIf(dial -> {
            boolean unwanted = dial.getValue().equals(new Dial(effect.id(), effect.peer()));
            if (unwanted) {
                shell.addEffect(new SimEffect.CloseLink(dial.getKey(), "no longer a neighbour"));
            }
            return unwanted;
        });
        SimTransfer transfer = transfers.get(effect.id());
        if (transfer != null) {
            shell.after(0, () -> transfer.closeLinksTo(effect.peer(), "no longer a neighbour"));
        }
    }

    void makePlan(CoordinatorEffect.MakePlan effect) {
        effect.job().run();
        shell.after(
                PLANNING_NANOS,
                () -> callCoordinator((coordinator, now) -> coordinator.planMade(now, effect.id(), effect.job())));
    }

    void setPlannedParents(CoordinatorEffect.SetPlannedParents effect) {
        defer(effect.id(), transfer -> transfer.setPlannedParents(effect.parents()));
    }

    void setCrossSiteLimit(CoordinatorEffect.SetCrossSiteLimit effect) {
        defer(
                effect.id(),
                transfer -> transfer.callCore((core, now) -> core.setCrossSiteLimit(now, effect.bitsPerSecond())));
    }

    void slotGranted(CoordinatorEffect.SlotGranted effect) {
        defer(
                effect.id(),
                transfer -> transfer.callCore((core, now) -> core.slotGranted(now, effect.inbound(), effect.slot())));
    }

    void end(CoordinatorEffect.End effect) {
        transfer(effect.id())
                .map(transfer -> transfer.core().header())
                .filter(TransferHeader::isOpen)
                .ifPresent(header -> fetches.onTransferEnded(header, effect));
        defer(effect.id(), transfer -> transfer.cancel(effect.reason()));
    }

    private void defer(TransferId id, Consumer<SimTransfer> action) {
        SimTransfer transfer = transfers.get(id);
        if (transfer != null) {
            shell.after(0, () -> action.accept(transfer));
        }
    }
}
