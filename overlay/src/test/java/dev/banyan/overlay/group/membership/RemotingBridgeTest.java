package dev.banyan.overlay.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.membership.core.ClusterPeer;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.membership.core.CoreDirectory;
import dev.banyan.overlay.group.upgrade.RemotingBridge;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

/** Pekko remoting does not authenticate senders, so it may carry the control messages of 0.3.0 only. */
@Tag("long")
class RemotingBridgeTest {
    private static final NodeId SELF = new NodeId("self", 1, "127.0.0.1:4000");
    private static final NodeId PEER = new NodeId("peer", 1, "127.0.0.1:4001");
    private static final List<String> FORMER_ROLES = List.of("name:peer", "protocol:5");
    private static final List<String> CURRENT_ROLES = MemberRoles.of("peer", "127.0.0.1:5001");

    private final CoreAddresses addresses = new CoreAddresses();
    private final CoreNodes cluster = new CoreNodes(
            new CoreDirectory(new CoreCluster.Core("self", SELF.address(), "127.0.0.1:5000"), 0, 0, false), _ -> {});
    private final RemotingBridge bridge = new RemotingBridge(addresses, cluster, () -> {
        throw new AssertionError("nothing is to be sent over remoting");
    });

    private static Member peer(MemberStatus status, List<String> roles) {
        UniqueAddress address = new UniqueAddress(AddressFromURIString.parse("pekko://banyan@" + PEER.address()), 1L);
        return new Member(
                address, 1, status, CollectionConverters.asScala(roles).toSet(), new Version("0.3.0"));
    }

    private void peerIsUp(List<String> roles) {
        addresses.onEvent(new ClusterEvent.MemberUp(peer(MemberStatus.up(), roles)));
    }

    private void peerIsRemoved(MemberStatus previous, List<String> roles) {
        addresses.onEvent(new ClusterEvent.MemberRemoved(peer(MemberStatus.removed(), roles), previous));
    }

    private static TreeMail mail(NodeId from, NodeId to) {
        return new TreeMail(from, to, new AttachMessage.ProbeRequest(1));
    }

    private boolean isDelivered(TreeMail mail) {
        Inbox inbox = new Inbox();
        BehaviorTestKit.create(bridge.receiver(SELF, inbox)).run(mail);
        return inbox.received.contains(mail);
    }

    @Test
    void acceptsMailOnlyInTheNameOfAMemberOfTheFormerRelease() {
        assertThat(isDelivered(mail(PEER, SELF))).as("of an unknown node").isFalse();

        peerIsUp(FORMER_ROLES);

        assertThat(isDelivered(mail(PEER, SELF))).isTrue();
        assertThat(isDelivered(mail(new NodeId("other", 1, PEER.address()), SELF)))
                .as("under another name")
                .isFalse();
        assertThat(isDelivered(mail(PEER, new NodeId("self", 0, SELF.address()))))
                .as("to an earlier incarnation")
                .isFalse();
    }

    @Test
    void anUpgradedMemberUsesOnlyMailLinks() {
        peerIsUp(FORMER_ROLES);
        peerIsUp(CURRENT_ROLES);

        assertThat(isDelivered(mail(PEER, SELF))).isFalse();
        assertThat(bridge.trySend("g", mail(SELF, PEER))).isFalse();
        assertThat(addresses.linkAddressOf(PEER)).contains("127.0.0.1:5001");
    }

    @Test
    void dropsTheMailOfAMemberThatIsTooOld() {
        peerIsUp(FORMER_ROLES);
        cluster.clusterChanged(
                true, List.of(new ClusterPeer("peer", PEER.address(), "Up", true, false, true, false, "0.2.0", true)));

        assertThat(isDelivered(mail(PEER, SELF))).isFalse();
    }

    @Test
    void aDownedMemberStaysKnownButNotOneThatHasLeft() {
        peerIsUp(FORMER_ROLES);

        peerIsRemoved(MemberStatus.down(), FORMER_ROLES);
        assertThat(isDelivered(mail(PEER, SELF))).isTrue();

        peerIsRemoved(MemberStatus.exiting(), FORMER_ROLES);
        assertThat(isDelivered(mail(PEER, SELF))).isFalse();
    }

    private static final class Inbox implements GroupMail.Inbox {
        private final List<TreeMail> received = new ArrayList<>();

        @Override
        public void mail(TreeMail mail) {
            received.add(mail);
        }

        @Override
        public void listed(List<NodeId> oldestFirst) {}

        @Override
        public void introduced(List<NodeId> members) {}

        @Override
        public void natTested(String publicAddress) {}

        @Override
        public void connected(NodeId peer) {}
    }
}
