package dev.banyan.sim;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferLimit;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.state.StateSchema;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateActions;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.core.GroupActions;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.attach.MembershipRecord;
import dev.banyan.tree.attach.Position;
import dev.banyan.tree.attach.Urgency;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The core of a node that has a whole group below it. Each call of the core is timed, as the processor time of its thread. */
final class LargeGroup implements GroupActions, TransferActions, StateActions {
    static final int CHILDREN = 8;

    private static final Config CONFIG = ConfigFactory.load();
    private static final SimGroupSettings SETTINGS = SimGroupSettings.from(Section.at(CONFIG, "banyan"), CHILDREN);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long MILLI = 1_000_000;
    private static final NodeId SELF = id("self");
    private static final TransferHeader FILE = file(SELF, 1);

    private final Map<String, Long> longestNanos = new HashMap<>();

    private final int members;
    private final GroupCore core;
    private final Map<NodeId, TreeMessage> mail = new HashMap<>();
    private final Map<NodeId, Integer> links = new HashMap<>();
    private final List<CoordinatorEffect.MakePlan> made = new ArrayList<>();
    private long now = 1_000 * MILLI;
    private static final CborCodec<TreeMessage> TREE_CODEC = CborCodec.ofTreeMessages(1 << 20);
    private static final CborCodec<TransferMessage> TRANSFER_CODEC = TransferSchema.codec(1 << 20);
    private static final CborCodec<StateMessage> STATE_CODEC = StateSchema.codec(1 << 20);

    @SuppressWarnings("UnusedVariable") // consumes the encodings, so that the JIT compiler cannot drop their cost
    private long encodedBytes;

    private Member older = new Member(SELF, new Rank(0, 2, SELF), CHILDREN, "");
    private @Nullable TransferMessage latest;
    private long beacons;
    boolean isRoot;

    /** @param members all but this one */
    LargeGroup(int members) {
        this.members = members;
        Member self = new Member(SELF, new Rank(0, 2, SELF), CHILDREN, "self:1");
        core = new GroupCore(
                self,
                new Attachment(self, SETTINGS.attach(), new SplittableRandom(1), () -> true),
                SETTINGS.group(),
                new GroupCore.Host(this, () -> this, this, () -> {
                    throw new AssertionError("nobody uses topics");
                }));
    }

    private static NodeId id(String name) {
        return new NodeId(name, 1_766_000_000_000L + name.hashCode(), name + ":0");
    }

    private static TransferHeader file(NodeId source, long number) {
        TransferId id = new TransferId(source.name(), source.incarnation(), number);
        return new TransferHeader(
                id,
                source,
                "file " + number,
                1 << 30,
                FileMetadata.UNKNOWN,
                1 << 20,
                4,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
    }

    private static Member member(int index) {
        NodeId id = id("m" + index);
        return new Member(id, new Rank(0, 10 + index, id), CHILDREN, "m" + index + ":1");
    }

    /** The longest turn so far, by what it was about. */
    Map<String, Duration> longest() {
        Map<String, Duration> longest = new TreeMap<>();
        longestNanos.forEach((what, nanos) -> longest.put(what, Duration.ofNanos(nanos)));
        return longest;
    }

    private void timed(String what, Runnable call) {
        long began = THREADS.getCurrentThreadCpuTime();
        call.run();
        longestNanos.merge(what, THREADS.getCurrentThreadCpuTime() - began, Math::max);
        List<CoordinatorEffect.MakePlan> plans = List.copyOf(made);
        made.clear();
        for (CoordinatorEffect.MakePlan plan : plans) {
            plan.job().run();
            timed("plan", () -> core.transfer(now, (directory, at) -> directory.planMade(at, plan.id(), plan.job())));
        }
    }

    private void pass(String what, long millis) {
        long until = now + millis * MILLI;
        while (core.nextWakeNanos() <= until) {
            now = Math.max(now, core.nextWakeNanos());
            timed(what, () -> core.tick(now));
        }
        now = until;
    }

    /** This node becomes the root, takes its children, and begins to send a file. */
    void begin() {
        timed("begin", () -> core.contacts(now, List.of(SELF)));
        for (int i = 0; i < CHILDREN; i++) {
            Member child = member(i);
            core.mailReceived(
                    now,
                    child.id(),
                    new AttachMessage.AttachRequest(
                            1, child, 1, MILLI, Urgency.JOIN, 1, Optional.empty(), Optional.empty(), Optional.empty()));
            long reservation = ((AttachMessage.AttachAccepted) mail.get(child.id())).reservation();
            core.linkOffered(now, child.id(), reservation, Optional.empty());
            core.linkOpened(now, links.get(child.id()));
        }
        timed("send", () -> send(FILE));
    }

    private void send(TransferHeader file) {
        core.transfer(now, (directory, at) -> directory.send(at, file, 0, Optional.empty()));
    }

    /** All join: each report of a child brings as many as a report may. */
    void join() {
        int most = 128;
        for (int first = CHILDREN; first < members; first += most) {
            Member via = member(first / most % CHILDREN);
            List<MembershipRecord> memberRecords = new ArrayList<>();
            for (int i = first; i < Math.min(members, first + most); i++) {
                memberRecords.add(new MembershipRecord(member(i), 1, Optional.of(via.id()), false, false));
            }
            report("join", via, memberRecords);
            pass("tick while members join", 10);
        }
        pass("tick", 3_000);
    }

    private void report(String what, Member via, List<MembershipRecord> memberRecords) {
        int link = links.get(via.id());
        TreeMessage report = new AttachMessage.Report(memberRecords, CHILDREN, 1, origin(), Optional.empty());
        timed(what, () -> core.received(now, link, report));
    }

    /** This node sends a file, and a child one of its own. */
    void sendToAll() {
        timed("send to all", () -> send(file(SELF, 2)));
        pass("tick while a file begins", 500);
        Member child = member(0);
        int link = links.get(child.id());
        TransferMessage announced = new TransferMessage.Announce(
                file(child.id(), 1),
                true,
                true,
                TransferLimit.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        timed("announced", () -> core.received(now, link, announced));
        pass("tick while another's file begins", 500);
    }

    /** Every member tells that it has the file. */
    void finish() {
        int most = 200;
        for (int first = 0; first < members; first += most) {
            Member via = member(first / most % CHILDREN);
            List<ResultEntry> entries = new ArrayList<>();
            for (int i = first; i < Math.min(members, first + most); i++) {
                entries.add(new ResultEntry(member(i).id(), 1, new MemberState.Verified()));
            }
            int link = links.get(via.id());
            timed("results", () -> core.received(now, link, new TransferMessage.Results(FILE.id(), entries, false)));
            pass("tick while results come", 10);
        }
    }

    /** An older root turns up, takes this node with all below it, and dies; this node is its successor. */
    void changeRoot() {
        older = new Member(id("older" + beacons), new Rank(0, 1, id("older" + beacons)), CHILDREN, "older:1");
        timed("contacts", () -> core.contacts(now, List.of(older.id(), SELF)));
        while (!(mail.get(older.id()) instanceof AttachMessage.RootProbe)) {
            pass("tick", 10);
        }
        hear("another root", new AttachMessage.RootReply(older));
        while (!(mail.get(older.id()) instanceof AttachMessage.AttachRequest)) {
            if (mail.get(older.id()) instanceof AttachMessage.ProbeRequest probe) {
                mail.remove(older.id());
                hear("probe", new AttachMessage.ProbeReply(probe.sequence(), position(), Optional.empty()));
            }
            pass("tick while it looks for a parent", 10);
        }
        AttachMessage.AttachRequest request = (AttachMessage.AttachRequest) mail.get(older.id());
        hear("grant", new AttachMessage.AttachAccepted(request.sequence(), 7, "older:1", position()));
        int link = links.get(older.id());
        timed("parent", () -> core.linkOpened(now, link));
        Member self = new Member(SELF, new Rank(0, 2, SELF), CHILDREN, "self:1");
        timed(
                "root lost",
                () -> core.received(
                        now, link, new AttachMessage.AncestorPath(older, Optional.of(self), List.of(older.id()))));
        for (int i = 0; i < 10; i++) {
            timed("beacon", () -> core.received(now, link, new AttachMessage.RootHeartbeat(++beacons, 0, 0)));
            pass("tick while it reports all", 200);
        }
        timed("root again", () -> core.linkClosed(now, link, "killed", true));
        pass("tick after the change", 3_000);
    }

    private void hear(String what, TreeMessage message) {
        timed(what, () -> core.mailReceived(now, older.id(), message));
    }

    private static Coordinate origin() {
        return Coordinate.origin(Vivaldi.DIMENSIONS, 1e-5, 1.5);
    }

    private Position position() {
        return new Position(Optional.of(older), true, 0, 4, 4, origin(), Optional.empty());
    }

    @Override
    public void sendMail(NodeId to, TreeMessage message) {
        mail.put(to, message);
    }

    @Override
    public void tellBuilder(Input input) {}

    @Override
    public void dial(int link, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) {
        links.put(to, link);
    }

    @Override
    public void accept(int link, NodeId peer) {
        links.put(peer, link);
    }

    @Override
    public void refuse(NodeId peer, String reason) {
        throw new AssertionError(peer + " is refused: " + reason);
    }

    @Override
    public void send(int link, TreeMessage message) {
        encodedBytes += TREE_CODEC.encode(message).length;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // as in TreeFrames, which encodes each instance once
    public void send(int link, TransferMessage message) {
        if (message != latest) {
            latest = message;
            encodedBytes += TRANSFER_CODEC.encode(message).length;
        }
    }

    @Override
    public void send(int link, StateMessage message) {
        encodedBytes += STATE_CODEC.encode(message).length;
    }

    @Override
    public void valueChanged(Entry entry, boolean alive) {}

    @Override
    public void valueForgotten(Entry entry) {}

    @Override
    public void valueRefused(Entry entry) {}

    @Override
    public void queryReceived(StateMessage.Asked question) {}

    @Override
    public void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last) {}

    @Override
    public void close(int link, String reason) {}

    @Override
    public void treeChanged(TreeEvent event) {
        if (event instanceof TreeEvent.RootChanged changed) {
            isRoot = changed.root().equals(SELF);
        }
    }

    @Override
    public void execute(CoordinatorEffect.HostEffect effect) {
        switch (effect) {
            case CoordinatorEffect.ResultsChanged changed -> core.outcome(changed.id());
            case CoordinatorEffect.Refused refused ->
                throw new AssertionError("the file is refused: " + refused.reason());
            case CoordinatorEffect.MakePlan plan -> makePlan(plan);
            case CoordinatorEffect.Start _,
                    CoordinatorEffect.Queued _,
                    CoordinatorEffect.End _,
                    CoordinatorEffect.CloseBulkLinks _,
                    CoordinatorEffect.SetPlannedParents _,
                    CoordinatorEffect.SetSendLimit _,
                    CoordinatorEffect.SetCrossSiteLimit _,
                    CoordinatorEffect.SlotGranted _,
                    CoordinatorEffect.VerifySignature _,
                    CoordinatorEffect.FetchOrigin _,
                    CoordinatorEffect.SearchCache _ -> {}
        }
    }

    @Override
    public void openBulkLink(TransferId id, NodeId peer, String dataAddress) {}

    /** The plan comes when the turn is over; its maker has another thread. */
    private void makePlan(CoordinatorEffect.MakePlan effect) {
        made.add(effect);
    }

    @Override
    public void nameTaken(String reason) {
        throw new AssertionError(reason);
    }

    @Override
    public void setKeepAliveInterval(int link, long keepAliveNanos) {}

    @Override
    public void closePublishers() {}

    @Override
    public void publishersTimedOut() {}

    @Override
    public void resultsTimedOut(List<TransferId> transfers) {}
}
