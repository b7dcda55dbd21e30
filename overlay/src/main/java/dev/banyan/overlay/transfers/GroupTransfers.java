package dev.banyan.overlay.transfers;

import dev.banyan.overlay.bulk.ContentSink;
import dev.banyan.overlay.bulk.TransferListener;
import dev.banyan.overlay.bulk.TransferRunner;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.bulk.disk.ChunkFile;
import dev.banyan.overlay.bulk.disk.CommitGuard;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StreamedFile;
import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.Release;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.fetch.Fetches;
import dev.banyan.overlay.fetch.IncomingCopy;
import dev.banyan.overlay.group.DataAddress;
import dev.banyan.overlay.group.GroupCommand;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLoop;
import dev.banyan.overlay.link.LinkEnd;
import dev.banyan.overlay.link.LinkKind;
import dev.banyan.overlay.link.LinkReason;
import dev.banyan.overlay.link.OfferedLink;
import dev.banyan.overlay.release.ReceiveCompletion;
import dev.banyan.overlay.release.Releases;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transfers that run at this node for one group: makes and ends them, dials and accepts their links, and tells the group's core how
 * they are. The state of each lives on an event loop of its own. On the group's event loop only.
 */
public final class GroupTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(GroupTransfers.class);

    /**
     * Something that this node sends.
     *
     * @param file that the application sends; null for content that this node still fetches, and for a stream
     * @param stream that still comes from the application; null if there is none
     */
    public record Sending(
            @Nullable SourceContent file, @Nullable StreamedFile stream, OutgoingTransfer transfer) {
        public Sending(@Nullable SourceContent file, OutgoingTransfer transfer) {
            this(file, null, transfer);
        }

        /** It is not sent after all. */
        void abandon(TransferFactory transfers) {
            ChunkFile content = stream == null ? file : stream;
            if (content != null) {
                transfers.abandon(content);
            }
        }
    }

    /** @param number tells it from an earlier run of the same transfer, which may not have given everything back */
    private record Run(long number, TransferRunner runner, ReceiveCompletion arrival) {}

    private final String name;
    private final NodeId self;
    private final GroupLoop group;
    private final GroupHost host;
    private final TransferRegistry view;
    private final Releases releases;
    private final Fetches fetches;
    private final Map<TransferId, Run> running = new HashMap<>();
    private final Map<TransferId, Sending> sending = new HashMap<>();
    private long runs;
    private volatile Optional<Path> receiveDirectory;
    /** What happens when nothing runs any more; null while this node is in the group. */
    private @Nullable Runnable afterLast;

    private String endReason = "";

    /** @param orders takes what the application wants of transfers later */
    public GroupTransfers(
            String name,
            GroupLoop group,
            GroupHost host,
            TransferRegistry view,
            Releases releases,
            Consumer<GroupCommand> orders) {
        this.name = name;
        this.self = host.self();
        this.group = group;
        this.host = host;
        this.view = view;
        this.releases = releases;
        this.receiveDirectory = host.settings().receiveDirectory();
        this.fetches = new Fetches(group, host, this, orders);
    }

    /** What clients of this node fetch from outside the group. */
    public Fetches fetches() {
        return fetches;
    }

    /** Holds for what is announced from now on, so it must not wait for its turn. Any thread. */
    public void receiveInto(Path directory) {
        receiveDirectory = Optional.of(directory);
    }

    /** Empty if this node receives nothing. Any thread. */
    public Optional<Path> receiveDirectory() {
        return receiveDirectory;
    }

    // ---- requests of the application

    public void send(Sending send, Optional<InlineContent> content, long limitBitsPerSecond) {
        if (afterLast != null) {
            abandon(send, endReason);
            return;
        }
        TransferHeader header = send.transfer().header();
        sending.put(header.id(), send);
        tell((directory, now) -> directory.send(now, header, limitBitsPerSecond, content));
    }

    private void abandon(Sending send, String reason) {
        send.abandon(host.transfers());
        send.transfer().fail(reason);
    }

    /** What a tree neighbour is told; see {@link TransferTraces#traced}. */
    public TransferMessage traced(TransferMessage message) {
        return view.traces().traced(message);
    }

    public void tell(TransferCoordinator.Call call) {
        group.tell((core, now) -> core.transfer(now, call));
    }

    // ---- links

    public void offered(OfferedLink offered, String transferId) {
        NodeId peer = offered.hello().from();
        Run run = idOf(transferId).map(running::get).orElse(null);
        if (run == null) {
            refuse(offered, "transfer " + transferId + " is not known here");
            return;
        }
        Optional<LinkRole> role = group.core().roleOnBulkLink(run.runner().header(), peer);
        if (role.isEmpty()) {
            refuse(offered, self + " is no tree neighbour of " + peer);
        } else {
            offered.accept(run.runner().linkListener(peer, role.get()));
        }
    }

    private static void refuse(OfferedLink offered, String why) {
        offered.refuse(LinkReason.UNKNOWN_TRANSFER, why + ", try again later", List.of());
    }

    private static Optional<TransferId> idOf(String text) {
        try {
            return Optional.of(TransferId.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public void openBulkLink(TransferId id, NodeId peer, String dataAddress) {
        Run run = running.get(id);
        Optional<InetSocketAddress> address = parsed(peer, dataAddress);
        if (run == null || address.isEmpty()) {
            tell((directory, now) -> directory.bulkLinkClosed(now, id, peer, TransferCoordinator.Closing.ORDERLY));
            return;
        }
        host.links()
                .dial(
                        address.get(),
                        peer,
                        name,
                        new LinkKind.Bulk(id.toString()),
                        run.runner().linkListener(peer, LinkRole.PARENT));
    }

    /** The address came from a peer. */
    private static Optional<InetSocketAddress> parsed(NodeId peer, String address) {
        try {
            return Optional.of(DataAddress.parse(address));
        } catch (IllegalArgumentException e) {
            LOG.warn("cannot dial {} for a transfer: {}", peer, e.getMessage());
            return Optional.empty();
        }
    }

    public void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect) {
        Run run = running.get(effect.id());
        if (run != null) {
            run.runner().closeLinks(effect.peer(), "no longer needed");
        }
    }

    // ---- what the core decides

    public void start(CoordinatorEffect.Start effect, TransferCore core) {
        TransferHeader header = effect.header();
        if (effect.learntFrom().isEmpty()) {
            view.traces().sends(header);
        } else {
            view.traces().takes(header, effect.trace());
        }
        Sending send = sending.get(header.id());
        long number = ++runs;
        News news = new News(header, number, fetches.growth(header));
        TransferRunner runner;
        SourceContent file = send == null ? null : send.file();
        StreamedFile stream = send == null ? null : send.stream();
        if (file != null) {
            runner = host.transfers().send(core, file, news);
        } else if (stream != null) {
            runner = host.transfers().stream(core, stream, news);
        } else if (header.origin().isPresent()) {
            runner = fetches.start(effect, core, news);
        } else if (header.isRehearsal()) {
            runner = host.transfers().rehearse(core, directoryFor(header), news);
        } else {
            runner = receive(core, effect.content(), news);
        }
        running.put(header.id(), new Run(number, runner, news.arrival));
        if (!header.isRehearsal()) {
            view.started(header, send != null, directoryFor(header).filter(directory -> !isSupply(header)));
        }
        if (send != null && send.transfer().includesSelf()) {
            rollBackHere(send.transfer());
        }
    }

    private static boolean isSupply(TransferHeader header) {
        return header.release().filter(Release::isSupply).isPresent();
    }

    private TransferRunner receive(TransferCore core, Optional<InlineContent> content, News news) {
        TransferHeader header = core.header();
        Optional<Path> directory = directoryFor(header);
        if (directory.isEmpty()) {
            return host.transfers().relay(core, TransferFactory.NO_DIRECTORY, news);
        }
        if (isSupply(header)) {
            Optional<Runnable> whenOver = releases.supply().accept(header);
            if (whenOver.isEmpty()) {
                return host.transfers().relay(core, "this member is not waiting for that version", news);
            }
            news.over.thenRun(whenOver.get());
        }
        if (header.release().isEmpty()) {
            news.arrival.delivers(host.transfers().files().announced(name, directory.get(), header));
        }
        CompletableFuture<Void> ready =
                header.release().filter(Release::isReturn).isPresent()
                        ? releases.supply().obtain(header, directory.get())
                        : CompletableFuture.completedFuture(null);
        return host.transfers().receive(core, directory.get(), content, news.arrival, ready, news);
    }

    private void rollBackHere(OutgoingTransfer transfer) {
        releases.rollBackHere(
                transfer.header(),
                state -> group.later(() -> {
                    if (!transfer.isDone()) {
                        transfer.ownState(state).ifPresent(others -> resultsChanged(transfer, others));
                    }
                }));
    }

    /**
     * What an earlier life of this node sent is passed on, but not received: it is here already, or was not wanted here. Fetched content
     * has a place of its own.
     */
    private Optional<Path> directoryFor(TransferHeader header) {
        return header.origin().isPresent() || header.source().name().equals(self.name())
                ? Optional.empty()
                : receiveDirectory;
    }

    public void refused(CoordinatorEffect.Refused effect) {
        LOG.warn("transfer {} refused: {}", effect.id(), effect.reason());
        if (!running.containsKey(effect.id())) {
            fetches.refused(effect.id(), effect.reason());
        }
        Sending send = sending.get(effect.id());
        if (send != null && !running.containsKey(effect.id())) {
            sending.remove(effect.id());
            abandon(send, effect.reason());
        }
    }

    public void planned(CoordinatorEffect.Planned effect) {
        Run run = running.get(effect.id());
        if (run != null) {
            run.runner().planned(effect.parents());
        }
    }

    public void limited(CoordinatorEffect.Limited effect) {
        Run run = running.get(effect.id());
        if (run != null) {
            run.runner().limit(effect.bitsPerSecond());
            view.limited(effect.id(), effect.bitsPerSecond());
        }
    }

    public void end(CoordinatorEffect.End effect, Optional<TransferOutcome> outcome) {
        // The last results may have come with what ends it.
        resultsChanged(effect.id(), outcome);
        // Before the sender hears of it: it may look at once how the transfer stands.
        view.ended(effect.id(), effect.reason());
        Sending send = sending.get(effect.id());
        if (send != null) {
            outcome.ifPresent(known -> send.transfer().ended(known, effect.reason()));
        }
        Run run = running.get(effect.id());
        if (run == null) {
            return;
        }
        run.arrival().offerEnded();
        TransferHeader header = run.runner().header();
        boolean isFetched = header.origin().isPresent();
        if (isFetched) {
            fetches.ended(header, effect);
        }
        if (effect.mayReturn() || (isFetched && !effect.isWrongContent())) {
            run.runner().suspend(effect.reason());
        } else {
            run.runner().cancel(effect.reason());
        }
    }

    public void resultsChanged(TransferId id, Optional<TransferOutcome> outcome) {
        Sending send = sending.get(id);
        if (send == null) {
            outcome.ifPresent(known -> view.results(id, known));
        } else {
            outcome.ifPresent(known -> resultsChanged(send.transfer(), known));
        }
    }

    private void resultsChanged(OutgoingTransfer transfer, TransferOutcome others) {
        view.results(transfer.header().id(), transfer.counted(others));
        transfer.update(others);
    }

    /**
     * This node has left the group: ends what runs.
     *
     * @param toNeighbours why, for them
     * @param toSenders why, for whoever waits for what this node sends
     * @param keeps whether unfinished copies stay for when the node is back
     * @param then called when nothing runs any more
     */
    public void leave(String toNeighbours, String toSenders, boolean keeps, Runnable then) {
        afterLast = then;
        fetches.close(toSenders);
        endReason = toSenders;
        for (Run run : running.values()) {
            if (keeps) {
                run.runner().suspend(toNeighbours);
            } else {
                run.runner().cancel(toNeighbours);
            }
        }
        sending.values().stream()
                .filter(send -> !send.transfer().isDone())
                .forEach(send -> send.transfer().fail(toSenders));
        lookWhetherOver();
    }

    private void lookWhetherOver() {
        if (afterLast != null && running.isEmpty()) {
            afterLast.run();
        }
    }

    /** Brings what happens on a transfer's event loop to the group's. */
    private final class News implements TransferListener {
        private final TransferHeader header;
        private final TransferId id;
        private final long number;
        /** Has the bytes of fetched content for clients; null if there are none. */
        private final @Nullable IncomingCopy growth;

        private final ReceiveCompletion arrival;
        /** Completes when this node has the file, will not get it, or the transfer has ended. */
        private final CompletableFuture<Void> over = new CompletableFuture<>();

        News(TransferHeader header, long number, @Nullable IncomingCopy growth) {
            this.header = header;
            this.id = header.id();
            this.number = number;
            this.growth = growth;
            this.arrival = new ReceiveCompletion(host.hooks(), header);
        }

        @Override
        public ContentSink sink() {
            return growth == null ? ContentSink.NONE : growth;
        }

        private void pass(TransferCoordinator.Call call) {
            group.later(() -> tell(call));
        }

        @Override
        public void measured(AccessRate rate) {
            pass((directory, now) -> directory.measured(now, id, rate));
        }

        @Override
        public CommitGuard admission() {
            return arrival.admission();
        }

        @Override
        public void naming(Path target, Path what, boolean wasThere) throws StoreException {
            arrival.naming(target, what, wasThere);
        }

        @Override
        public void stateChanged(MemberState state) {
            if (arrival.isLeftAlone(state)) {
                group.later(() -> view.receivedEarlier(id));
            }
            arrival.stateChanged(state, this::tellState);
            if (state instanceof MemberState.Failed && arrival.isRepeat()) {
                // It counts as received, but cannot be served from here.
                linksWanted();
            }
            if (state.isFinal()) {
                over.complete(null);
            }
        }

        private void tellState(MemberState state) {
            group.later(() -> {
                view.stateChanged(id, state, arrival.isUnchanged());
                tell((directory, now) -> directory.localState(now, id, arrival.reported(state)));
                if (header.origin().isPresent()) {
                    fetches.stateChanged(header, state);
                }
            });
        }

        @Override
        public void snapshot(TransferSnapshot snapshot) {
            group.later(() -> {
                view.snapshot(id, snapshot);
                Sending send = sending.get(id);
                if (send != null) {
                    send.transfer().sent(snapshot.sentBytes());
                }
            });
        }

        @Override
        public void streamEnded() {
            pass((directory, now) -> directory.streamEnded(now, id));
        }

        @Override
        public void linkOpened(NodeId peer) {
            pass((directory, now) -> directory.bulkLinkOpened(now, id, peer));
        }

        @Override
        public void linkClosed(NodeId peer, LinkEnd end) {
            pass((directory, now) -> directory.bulkLinkClosed(now, id, peer, closing(end)));
        }

        private static TransferCoordinator.Closing closing(LinkEnd end) {
            if (end.peerAtFault()) {
                return TransferCoordinator.Closing.PEER_AT_FAULT;
            }
            return end.peerLost() ? TransferCoordinator.Closing.LOST : TransferCoordinator.Closing.ORDERLY;
        }

        @Override
        public void linkDone(NodeId peer) {
            pass((directory, now) -> directory.bulkLinkDone(now, id, peer));
        }

        @Override
        public void linksWanted() {
            pass((directory, now) -> directory.bulkLinksWanted(now, id));
        }

        @Override
        public void ended() {
            arrival.offerEnded();
            over.complete(null);
            group.later(() -> {
                Run run = running.get(id);
                if (run != null && run.number() == number) {
                    running.remove(id);
                    sending.remove(id);
                    lookWhetherOver();
                }
            });
        }
    }
}
