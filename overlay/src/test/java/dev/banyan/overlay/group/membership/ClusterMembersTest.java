package dev.banyan.overlay.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.Set$;

class ClusterMembersTest {
    private static final UniqueAddress ONE = new UniqueAddress(Address.apply("pekko", "banyan", "one", 1), 1L);
    private static final UniqueAddress TWO = new UniqueAddress(Address.apply("pekko", "banyan", "two", 2), 1L);

    private final ClusterMembers members = new ClusterMembers();

    private static Member member(UniqueAddress address, MemberStatus status) {
        return new Member(address, 1, status, Set$.MODULE$.empty(), Version.Zero());
    }

    private static Member up(UniqueAddress address) {
        return member(address, MemberStatus.up());
    }

    @Test
    void eachIsAsTheLastEventSays() {
        members.onEvent(new ClusterEvent.MemberJoined(member(TWO, MemberStatus.joining())));
        members.onEvent(new ClusterEvent.MemberUp(up(ONE)));
        members.onEvent(new ClusterEvent.MemberUp(up(TWO)));

        assertThat(members.all()).extracting(Member::uniqueAddress).containsExactly(ONE, TWO);
        assertThat(members.all()).extracting(Member::status).containsOnly(MemberStatus.up());
        assertThat(members.at(TWO)).map(Member::status).contains(MemberStatus.up());
    }

    @Test
    void whoAnswersAgainIsReachableWhateverItWasBefore() {
        members.onEvent(new ClusterEvent.MemberUp(up(ONE)));
        members.onEvent(new ClusterEvent.UnreachableMember(up(ONE)));
        assertThat(members.isReachable(up(ONE))).isFalse();

        members.onEvent(new ClusterEvent.ReachableMember(up(ONE)));
        assertThat(members.isReachable(up(ONE))).isTrue();
    }

    @Test
    void whoIsRemovedIsForgotten() {
        members.onEvent(new ClusterEvent.MemberUp(up(ONE)));
        members.onEvent(new ClusterEvent.UnreachableMember(up(ONE)));
        members.onEvent(new ClusterEvent.MemberRemoved(member(ONE, MemberStatus.removed()), MemberStatus.down()));

        assertThat(members.all()).isEmpty();
        assertThat(members.at(ONE)).isEmpty();
        assertThat(members.isReachable(up(ONE))).isTrue();
    }
}
