package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import org.junit.jupiter.api.Test;

class DisconnectedMembersTest {
    private static final NodeId MEMBER = new NodeId("m", 1, "m:7350");

    private final DisconnectedMembers lost = new DisconnectedMembers(10);

    @Test
    void aSilentMemberIsOverdueAtOnceIfTheRosterHasBeenStable() {
        lost.rosterGrew(0);
        lost.addUnreported(MEMBER, 100);

        assertThat(lost.takeOverdue(100)).containsExactly(MEMBER);
    }

    @Test
    void aSilentMemberHasTimeToFollowATreeThatHasJustMerged() {
        lost.rosterGrew(98);
        lost.addUnreported(MEMBER, 100);

        assertThat(lost.takeOverdue(107)).isEmpty();
        assertThat(lost.takeOverdue(108)).containsExactly(MEMBER);
    }

    @Test
    void laterArrivalsDoNotPostponeTheResult() {
        lost.rosterGrew(98);
        lost.addUnreported(MEMBER, 100);
        lost.rosterGrew(105);
        lost.addUnreported(MEMBER, 106);

        assertThat(lost.takeOverdue(108)).containsExactly(MEMBER);
    }
}
