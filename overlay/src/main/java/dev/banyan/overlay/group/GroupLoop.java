package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.group.core.GroupActions;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.core.LiveFeed;
import dev.banyan.overlay.group.events.Events;
import dev.banyan.overlay.link.Alarm;
import dev.banyan.overlay.live.LiveShell;
import dev.banyan.overlay.live.StreamsOwner;
import dev.banyan.overlay.release.Releases;
import dev.banyan.overlay.state.QuestionDesk;
import dev.banyan.overlay.state.Tables;
import dev.banyan.overlay.state.core.Entry;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.overlay.state.core.Value;
import dev.banyan.overlay.transfers.GroupTransfers;
import dev.banyan.overlay.transfers.PlannerThread;
import dev.banyan.overlay.transfers.TransferRegistry;
import dev.banyan.tree.actor.TreeView;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts the {@link GroupCore} of one group at one node. The core, the group's tree links and its streaming actor share one event loop, so
 * nothing here needs a lock. Methods are for that loop, except where noted.
 */
public final class GroupLoop implements GroupActions, StreamsOwner {
    /** Hears of the group beyond its links and transfers; on the loop, must not block. */
    interface Listener {
        void mail(NodeId to, TreeMessage message);

        void tellBuilder(Input input);

        void changed(TreeEvent event);

        /**
         * A fault of this program ends the group at this node; {@link #over} follows.
         *
         * @param cause for people
         */
        void failed(String cause);

        /** The application wants something of a transfer that it has begun; any thread. */
        void order(GroupCommand command);

        /** This node has left the tree, or the core has failed; nothing runs here any more. */
        void over();
    }

    /** Something for the core. */
    @FunctionalInterface
    public interface Telling {
        void tell(GroupCore core, long nowNanos);
    }

    /** What neighbours and the application hear when this node has left. */
    public static final String LEFT = "this node has left the group";
    /** What whoever asks for something hears when there is no event loop any more. */
    public static final String STOPPED = "this node has stopped";
    /** What neighbours hear after a fault. */
    private static final String FAILED = "an error interrupted the group at this node";
    /** What the application hears then, of all that it had begun. */
    public static final String INTERRUPTED =
            "an error in this program interrupted the group at this node, which joins it again"
                    + " by itself; begin this anew";

    private static final Logger LOG = LoggerFactory.getLogger(GroupLoop.class);

    private final String name;
    private final GroupHost host;
    private final EventLoop loop;
    private final Listener listener;
    private final GroupCore core;
    private final LiveShell live;
    private final Tables tables;
    private final QuestionDesk questions;
    private final TreePorts ports;
    private final GroupTransfers transfers;
    private final Alarm wake;
    private final ArrayDeque<Telling> tellings = new ArrayDeque<>();
    private boolean telling;
    private boolean leaving;
    private boolean nodeStops;
    private boolean over;

    /**
     * A group that takes part in nothing yet.
     *
     * @param tables hear what becomes of shared values
     * @param questions hears what this node is asked, and what others answer
     */
    GroupLoop(
            String name,
            GroupHost host,
            TransferRegistry view,
            Tables tables,
            QuestionDesk questions,
            Releases releases,
            Listener listener) {
        this.tables = tables;
        this.questions = questions;
        this.name = name;
        this.host = host;
        this.listener = listener;
        this.loop = host.links().nextGroupLoop();
        GroupSettings settings = host.settings();
        this.transfers = new GroupTransfers(name, this, host, view, releases, listener::order);
        this.live = new LiveShell(new LiveShell.Wiring(
                host.self(),
                loop,
                settings.live(),
                settings.controlBytesMax(),
                PooledByteBufAllocator.DEFAULT,
                host.publisherNumbers()::incrementAndGet,
                host.nanoClock(),
                effect -> Events.of(effect, host.self(), Instant.now()).ifPresent(view::happened),
                this));
        this.ports = new TreePorts(
                name, this, host.links(), new TreeFrames(name, settings.controlBytesMax()), releases.stamps());
        SplittableRandom random = new SplittableRandom(host.self().digest() * 31L + name.hashCode());
        this.core = new GroupCore(
                host.member(),
                new Attachment(host.member(), settings.attach(), random),
                host.coreSettings(),
                this,
                live::host);
        this.wake = new Alarm(loop, host.nanoClock(), () -> tell(GroupCore::tick));
    }

    /** Any thread. */
    public EventLoop loop() {
        return loop;
    }

    /** Any thread. */
    public LiveShell live() {
        return live;
    }

    public GroupCore core() {
        return core;
    }

    TreePorts ports() {
        return ports;
    }

    public GroupTransfers transfers() {
        return transfers;
    }

    TreeView look() {
        return TreeView.of(core.attachment());
    }

    /** Asks this node's place in the tree. Any thread. */
    public <T> CompletableFuture<T> askTree(Function<Attachment, T> question) {
        return ask(answer -> answer.complete(question.apply(core.attachment())));
    }

    /**
     * Does something on the loop. Any thread.
     *
     * @return false if that has stopped, since the node has then
     */
    public boolean later(Runnable task) {
        try {
            loop.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop of group {} has stopped", name);
            return false;
        }
    }

    /**
     * Finds something out on the loop. Any thread.
     *
     * @param how completes what it is given, then or later
     * @return fails with an {@link OverlayException} if the node has stopped, or {@code how} throws
     */
    public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> how) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        boolean taken = later(() -> {
            try {
                how.accept(answer);
            } catch (RuntimeException e) {
                answer.completeExceptionally(new OverlayException(INTERRUPTED, e));
                throw e;
            }
        });
        if (!taken) {
            answer.completeExceptionally(new OverlayException(STOPPED));
        }
        return answer;
    }

    /** Does something that concerns the group; what it throws is a fault of the group. */
    public void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Tells the core, after what it is being told, and carries out what it decides. */
    public void tell(Telling what) {
        if (over) {
            return;
        }
        tellings.add(what);
        if (telling) {
            return;
        }
        telling = true;
        try {
            for (Telling next = tellings.poll(); next != null && !over; next = tellings.poll()) {
                next.tell(core, host.nanoClock().getAsLong());
            }
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            telling = false;
        }
        settled();
    }

    /** The application leaves the group, or the node stops; {@link Listener#over} follows. */
    void leave(boolean stops) {
        leaving = true;
        nodeStops |= stops;
        tell(GroupCore::leave);
    }

    /** This node has left the tree: nothing more is told, and nobody is. Transfers end. */
    void end() {
        if (!over) {
            over = true;
            finish(() -> live.close(LEFT, false));
            finish(() -> ports.closeAll(LEFT));
            finishTransfers(LEFT, LEFT, nodeStops);
        }
    }

    /** A fault of this program ends the group here. Unfinished files stay for when the node is back. */
    void fail(String cause) {
        if (!over) {
            over = true;
            if (leaving) {
                finish(() -> listener.changed(new TreeEvent.Left()));
            }
            finish(() -> listener.failed(cause));
            finish(() -> live.close(INTERRUPTED, true));
            finish(() -> ports.abortAll(FAILED));
            finishTransfers(FAILED, INTERRUPTED, nodeStops || !leaving);
        }
    }

    private void finishTransfers(String toNeighbours, String toSenders, boolean keepsFiles) {
        tellings.clear();
        wake.cancel();
        transfers.leave(toNeighbours, toSenders, keepsFiles, listener::over);
    }

    /** After a fault any part may be in a state that nobody has thought of; the others end all the same. */
    private void finish(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException e) {
            LOG.error("a part of group {} did not end in order at {}", name, host.self(), e);
        }
    }

    public boolean isOver() {
        return over;
    }

    /** The node dies: others must not hear of it. */
    void cut() {
        over = true;
        wake.cancel();
        live.close("this node has died", false);
    }

    // ---- live streams

    @Override
    public LiveFeed streams() {
        return core.streams(host.nanoClock().getAsLong());
    }

    @Override
    public @Nullable LiveFeed streamsIfAny() {
        return core.streamsIfAny();
    }

    @Override
    public void settled() {
        if (!over && !telling) {
            wake.at(core.nextWakeNanos());
        }
    }

    @Override
    public void publishersClosed() {
        later(() -> tell(GroupCore::publishersClosed));
    }

    /** The state is not to be trusted any more, whichever way the input came that showed it. */
    @Override
    public void failed(RuntimeException fault) {
        if (!over) {
            LOG.error("an error in this program ends group {} at {}", name, host.self(), fault);
            fail("an error in this program: " + fault);
        }
    }

    // ---- what the core decides

    @Override
    public void mail(NodeId to, TreeMessage message) {
        listener.mail(to, message);
    }

    @Override
    public void tellBuilder(Input input) {
        listener.tellBuilder(input);
    }

    @Override
    public void dial(int link, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) {
        ports.dial(link, to, dataAddress, reservation, request);
    }

    @Override
    public void accept(int link, NodeId peer) {
        ports.accept(link, peer);
    }

    @Override
    public void refuse(NodeId peer, String reason) {
        ports.refuse(peer, reason);
    }

    @Override
    public void send(int link, TreeMessage message) {
        ports.send(link, message);
    }

    @Override
    public void send(int link, TransferMessage message) {
        ports.send(link, transfers.traced(message));
    }

    @Override
    public void send(int link, StateMessage message) {
        ports.send(link, message);
    }

    @Override
    public void valueChanged(Entry entry, boolean alive) {
        tables.changed(entry, alive);
    }

    @Override
    public void valueForgotten(Entry entry) {
        tables.forgotten(entry);
    }

    @Override
    public void valueRefused(Entry entry) {
        tables.refused(entry);
    }

    @Override
    public void questionAsked(long id, String topic, Value question) {
        questions.asked(id, topic, question);
    }

    @Override
    public void questionAnswered(long id, List<StateMessage.Answer> answers, boolean last) {
        questions.answers(id, answers, last);
    }

    /** Writes this node's value; see {@link Tables.Writer}. Any thread. */
    public CompletionStage<Done> put(String table, Optional<Value> value) {
        long millis = Instant.now().toEpochMilli();
        return ask(written -> {
            tell((core, now) -> core.put(now, table, millis, value)
                    .ifPresentOrElse(
                            why -> written.completeExceptionally(new OverlayException(
                                    "the value for table " + table + " of group " + name + " has no room: " + why)),
                            () -> written.complete(Done.getInstance())));
            // Nobody is told any more, or the core has failed.
            written.completeExceptionally(new OverlayException(leaving ? LEFT : INTERRUPTED));
        });
    }

    @Override
    public void close(int link, String reason) {
        ports.close(link, reason);
    }

    @Override
    public void changed(TreeEvent event) {
        listener.changed(event);
        if (event instanceof TreeEvent.Left) {
            later(this::end);
        }
    }

    @Override
    public void start(CoordinatorEffect.Start effect) {
        transfers.start(effect, core.newTransfer(effect));
    }

    @Override
    public void refused(CoordinatorEffect.Refused effect) {
        transfers.refused(effect);
    }

    @Override
    public void openBulkLink(TransferId id, NodeId peer, String dataAddress) {
        transfers.openBulkLink(id, peer, dataAddress);
    }

    @Override
    public void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect) {
        transfers.closeBulkLinks(effect);
    }

    @Override
    public void makePlan(CoordinatorEffect.MakePlan effect) {
        PlannerThread.run(
                effect.job(),
                fault -> later(() -> {
                    if (fault == null) {
                        transfers.tell((directory, now) -> directory.planMade(now, effect.id(), effect.job()));
                    } else {
                        failed(fault);
                    }
                }));
    }

    @Override
    public void planned(CoordinatorEffect.Planned effect) {
        transfers.planned(effect);
    }

    @Override
    public void limited(CoordinatorEffect.Limited effect) {
        transfers.limited(effect);
    }

    @Override
    public void end(CoordinatorEffect.End effect) {
        transfers.end(effect, core.outcome(effect.id()));
    }

    @Override
    public void resultsChanged(CoordinatorEffect.ResultsChanged effect) {
        transfers.resultsChanged(effect.id(), core.outcome(effect.id()));
    }

    @Override
    public void fetchOrigin(CoordinatorEffect.FetchOrigin effect) {
        transfers.fetches().fetch(effect);
    }

    @Override
    public void lookInStore(CoordinatorEffect.LookInStore effect) {
        transfers.fetches().look(effect.key());
    }

    @Override
    public void closePublishers() {
        later(live::closePublishers);
    }

    @Override
    public void publishersUnheard() {
        LOG.warn(
                "{} leaves group {} though not all members have what it published within {}"
                        + " (banyan.live.leave-timeout)",
                host.self(),
                name,
                Durations.text(host.settings().leaveTimeout()));
        later(live::failWaitingPublishers);
    }

    @Override
    public void resultsUnheard(List<TransferId> unanswered) {
        LOG.warn(
                "{} leaves group {} though the sources of {} may not know how these ended here"
                        + " (banyan.bulk.leave-timeout)",
                host.self(),
                name,
                unanswered);
    }
}
