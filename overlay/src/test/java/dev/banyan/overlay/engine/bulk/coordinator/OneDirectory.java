package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A directory of transfers under test, with a parent and a child. */
public abstract class OneDirectory {
    public static final NodeId SELF = Fixtures.node("me");
    public static final NodeId PARENT = Fixtures.node("parent");
    public static final NodeId CHILD = Fixtures.node("child");
    public static final NodeId X = Fixtures.node("x");
    public static final TransferHeader FOREIGN = Fixtures.header(Fixtures.node("far"), 1000);
    public static final TransferHeader OWN = Fixtures.header(SELF, 1000);

    static final Duration LOST_PATIENCE = Duration.ofSeconds(7);
    static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    public final TransferCoordinator directory;
    public final List<CoordinatorEffect> last = new ArrayList<>();
    /** Transfers that have started and not ended. */
    final Map<TransferId, TransferHeader> running = new LinkedHashMap<>();

    final NeighboursOnly view = new NeighboursOnly();

    int refused;
    long nowNanos;

    OneDirectory() {
        this(settings(2, 3));
    }

    OneDirectory(CoordinatorSettings settings) {
        directory = new TransferCoordinator(Fixtures.member(SELF), settings, view);
    }

    private static CoordinatorSettings settings(int transfersMax, int membersMax) {
        CoordinatorSettings d = Fixtures.directorySettings();
        return new CoordinatorSettings(
                transfersMax,
                membersMax,
                d.endedMax(),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                LOST_PATIENCE,
                d.resultInterval(),
                d.progressInterval(),
                2,
                d.planInterval(),
                d.inlineMax(),
                1500,
                LEAVE_TIMEOUT);
    }

    OneDirectory told(List<CoordinatorEffect> effects) {
        last.clear();
        last.addAll(effects);
        effects(CoordinatorEffect.MakePlan.class).forEach(effect -> {
            effect.job().run();
            last.addAll(directory.planMade(nowNanos, effect.id(), effect.job()));
        });
        for (CoordinatorEffect effect : last) {
            if (effect instanceof CoordinatorEffect.Start start) {
                running.put(start.header().id(), start.header());
            } else if (effect instanceof CoordinatorEffect.End end) {
                running.remove(end.id());
            } else if (effect instanceof CoordinatorEffect.Refused) {
                refused++;
            }
        }
        return this;
    }

    OneDirectory tick() {
        return told(directory.tick(nowNanos));
    }

    OneDirectory after(long millis) {
        nowNanos += millis * Fixtures.MILLI;
        return tick();
    }

    OneDirectory from(NodeId peer, TransferMessage message) {
        return told(directory.messageReceived(nowNanos, peer, message));
    }

    OneDirectory neighbours() {
        return neighbourUp(PARENT, LinkRole.PARENT).neighbourUp(CHILD, LinkRole.CHILD);
    }

    OneDirectory neighbourUp(NodeId peer, LinkRole role) {
        return told(directory.neighbourUp(nowNanos, peer, role));
    }

    OneDirectory neighbourDown(NodeId peer) {
        return told(directory.neighbourDown(nowNanos, peer));
    }

    OneDirectory bulkLinkOpened(TransferId id, NodeId peer) {
        return told(directory.bulkLinkOpened(nowNanos, id, peer));
    }

    OneDirectory bulkLinkClosed(TransferId id, NodeId peer, TransferCoordinator.BulkLinkCloseReason closing) {
        return told(directory.bulkLinkClosed(nowNanos, id, peer, closing));
    }

    OneDirectory bulkLinkDone(TransferId id, NodeId peer) {
        return told(directory.bulkLinkDone(nowNanos, id, peer));
    }

    OneDirectory bulkLinksWanted(TransferId id) {
        return told(directory.bulkLinksWanted(nowNanos, id));
    }

    OneDirectory localState(TransferId id, MemberState state) {
        return told(directory.localStateChanged(nowNanos, id, state));
    }

    OneDirectory measured(TransferId id, AccessRate rate) {
        return told(directory.ratesMeasured(nowNanos, id, rate, false));
    }

    OneDirectory upLimited(long bitsPerSecond) {
        return told(directory.setUploadLimit(nowNanos, bitsPerSecond));
    }

    OneDirectory group(NodeId... members) {
        return told(directory.setGroupMembers(nowNanos, List.of(members)));
    }

    OneDirectory membersAttached(List<RosterMember> members) {
        return told(directory.membersAttached(nowNanos, members));
    }

    OneDirectory detached(NodeId node, TreeEvent.Departure departure) {
        return told(directory.membersDetached(nowNanos, List.of(new TreeEvent.MemberDetached(node, departure, ""))));
    }

    /** Sends a file that goes over links, without limit. */
    OneDirectory send(TransferHeader header) {
        return send(header, 0, Optional.empty());
    }

    OneDirectory send(TransferHeader header, long limitBitsPerSecond, Optional<InlineContent> content) {
        return told(directory.send(nowNanos, header, limitBitsPerSecond, content));
    }

    OneDirectory limit(TransferId id, long bitsPerSecond) {
        return told(directory.setRateLimit(nowNanos, id, bitsPerSecond));
    }

    OneDirectory end(TransferId id, String reason) {
        return told(directory.end(nowNanos, id, reason));
    }

    OneDirectory leave() {
        return told(directory.leave(nowNanos));
    }

    <T> List<T> effects(Class<T> kind) {
        return last.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    List<TransferMessage> sentTo(NodeId peer) {
        return sentTo(peer, TransferMessage.class);
    }

    <T extends TransferMessage> List<T> sentTo(NodeId peer, Class<T> kind) {
        return effects(CoordinatorEffect.SendMessage.class).stream()
                .filter(e -> e.peer().equals(peer))
                .map(CoordinatorEffect.SendMessage::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    List<TransferMessage.AccessTold> toldTo(NodeId peer) {
        return sentTo(peer, TransferMessage.AccessTold.class);
    }

    static TransferMessage.Announce announce(TransferHeader header, boolean sourceBelow) {
        return announce(header, sourceBelow, false);
    }

    static TransferMessage.Announce announce(TransferHeader header, boolean sourceBelow, boolean complete) {
        return new TransferMessage.Announce(
                header,
                sourceBelow,
                complete,
                TransferLimit.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    static TransferMessage.Results results(TransferId id, boolean covered, ResultEntry... entries) {
        return new TransferMessage.Results(id, List.of(entries), covered);
    }

    static List<RosterMember> members(NodeId... nodes) {
        return Stream.of(nodes)
                .map(node -> Fixtures.rosterMember(node, Optional.empty()))
                .toList();
    }
}
