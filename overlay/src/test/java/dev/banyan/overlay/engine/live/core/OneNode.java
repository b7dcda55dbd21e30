package dev.banyan.overlay.engine.live.core;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A node under test: how its neighbours and applications speak to it, and situations that it is often brought into. */
abstract class OneNode {
    static final String TOPIC = "news";
    static final int LINK = 1;
    static final int OTHER_LINK = 2;
    static final int PARENT_LINK = 3;
    static final long SECOND = 1_000_000_000L;
    static final long SUBSCRIPTION = 7;
    static final long HANDLE = 99;
    static final NodeId ME = new NodeId("me", 1, "me:1");
    static final NodeId PEER = new NodeId("peer", 1, "peer:1");
    static final NodeId OTHER = new NodeId("other", 1, "other:1");
    static final NodeId FAR = new NodeId("far", 1, "far:1");
    static final StreamPosition LAST = new StreamPosition(3, 3000);
    static final StreamId STREAM = new StreamId(TOPIC, PEER, 1);

    LiveCore core = withSettings("");
    long now;

    static LiveCore withSettings(String others) {
        Config config = ConfigFactory.parseString(others).withFallback(ConfigFactory.load());
        return new LiveCore(
                ME, LiveSettings.from(Section.at(config, "banyan.live"), Duration.ofSeconds(2), 128 * 1024));
    }

    LiveInspection inside() {
        return new LiveInspection(core);
    }

    /** What bytes lead to at once and at the end of the turn. */
    private List<LiveEffect> settled(List<LiveEffect> atOnce) {
        List<LiveEffect> effects = new ArrayList<>(atOnce);
        effects.addAll(core.settle(now));
        return effects;
    }

    List<LiveEffect> appended(StreamId stream, StreamPosition last, long nextEnd) {
        return settled(core.appended(++now, stream, last, nextEnd));
    }

    List<LiveEffect> says(int link, LiveFrame frame) {
        return core.frameReceived(++now, link, frame);
    }

    List<LiveEffect> says(LiveFrame frame) {
        return says(LINK, frame);
    }

    List<LiveEffect> sends(int alias, long offset, int bytes) {
        return sends(LINK, alias, offset, bytes);
    }

    List<LiveEffect> sends(int link, int alias, long offset, int bytes) {
        return settled(core.dataReceived(++now, link, alias, offset, bytes, HANDLE));
    }

    /** A subscriber here, a parent that has told a stream. */
    List<LiveEffect> following() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.EARLIEST, SlowPolicy.DEMOTE, _ -> false);
        core.creditGranted(++now, SUBSCRIPTION, 1 << 20);
        return says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true));
    }

    void holdingAThousandBytes() {
        following();
        sends(1, 0, 1000);
        appended(STREAM, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);
    }

    /** A message, or several, of a publisher of this node. */
    List<LiveEffect> publishes(StreamId own, StreamPosition last, int bytes) {
        return settled(core.published(++now, own, bytes, last, StreamPosition.UNKNOWN));
    }

    void opensAChild(int link, NodeId peer) {
        core.linkOpened(++now, link, peer, LinkRole.CHILD);
    }

    static LiveMembershipRecord under(NodeId parent, NodeId member, long number) {
        return new LiveMembershipRecord(member, number, Optional.of(parent), false);
    }

    List<LiveEffect> reports(int link, LiveMembershipRecord... memberRecords) {
        return says(link, new LiveFrame.Report(0, List.of(memberRecords), List.of(), List.of(), List.of()));
    }

    List<LiveEffect> reports(int link, SubscriberCount audience) {
        return says(link, new LiveFrame.Report(0, List.of(), List.of(audience), List.of(), List.of()));
    }

    static <E> List<E> only(Class<E> type, List<LiveEffect> effects) {
        List<E> found = new ArrayList<>();
        for (LiveEffect effect : effects) {
            if (type.isInstance(effect)) {
                found.add(type.cast(effect));
            } else if (effect instanceof LiveEffect.SendFrame send && type.isInstance(send.frame())) {
                found.add(type.cast(send.frame()));
            }
        }
        return found;
    }
}
