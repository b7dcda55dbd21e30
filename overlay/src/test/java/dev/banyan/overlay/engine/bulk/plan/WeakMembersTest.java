package dev.banyan.overlay.engine.bulk.plan;

import static dev.banyan.overlay.engine.bulk.plan.Rosters.node;
import static dev.banyan.overlay.engine.bulk.plan.Rosters.rosterWithWeak;
import static dev.banyan.overlay.engine.bulk.plan.Rosters.told;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;
import java.util.NavigableMap;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WeakMembersTest {
    @Test
    void whomOnlyOneWaitedForIsWeakIfThatOneCanReceiveMuch() {
        AccessRate toAQuickOne = new AccessRate(80, 20, true, Optional.of(node(3)));
        // Another sends it as much, so it receives more than this one gave it.
        AccessRate toASlowOne = new AccessRate(80, 10, true, Optional.of(node(7)));
        AccessRate toSomebodyUnknown = new AccessRate(80, 20, true, Optional.of(node(99)));
        NavigableMap<NodeId, RosterMember> roster = rosterWithWeak(9, 2, new AccessRate(20, 20, false));
        WeakMembers weak = new WeakMembers(node(0));
        told(roster, 4, toASlowOne);
        told(roster, 5, toSomebodyUnknown);
        assertThat(weak.update(roster)).containsExactly(node(7), node(8));
        told(roster, 6, toAQuickOne);
        assertThat(weak.haveChanged(roster)).isTrue();
        assertThat(weak.update(roster)).containsExactly(node(6), node(7), node(8));
    }
}
