package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.MILLI;
import static dev.banyan.tree.attach.Stand.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.banyan.tree.attach.AttachMessage.Assignment;
import dev.banyan.tree.attach.AttachMessage.Refusal;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.PlaceReason;
import dev.banyan.tree.protocol.PlaceReason.Basis;
import dev.banyan.tree.protocol.PlaceReason.Verdict;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a member says of why it has its place. */
class PlaceReasonsTest {
    private static TreeEvent.ParentChanged lastChange(Stand stand) {
        return stand.effects.stream()
                .filter(Effect.Emit.class::isInstance)
                .map(effect -> ((Effect.Emit) effect).event())
                .filter(TreeEvent.ParentChanged.class::isInstance)
                .map(TreeEvent.ParentChanged.class::cast)
                .reduce((former, later) -> later)
                .orElseThrow();
    }

    private static PlaceReason reason(Stand stand) {
        return lastChange(stand).reason().orElseThrow();
    }

    private static void probed(Stand stand, String peer, Position position) {
        stand.receive(
                peer, new AttachMessage.ProbeReply(stand.probeOf(peer).orElseThrow(), position, Optional.empty()));
    }

    @Test
    void aJoinerTellsWhomItHasWeighedAndWhatSpokeAgainstThem() {
        Stand stand = Stand.joining(4);
        stand.now += 10 * MILLI;
        probed(stand, "p", Stand.position("old", 10 * MILLI, 2));
        stand.now += 80 * MILLI;
        probed(stand, "old", Stand.position("old", 0, 2));
        stand.pass(500);
        stand.grant("p");
        stand.tell(new Input.LinkOpened(id("p")));

        TreeEvent.ParentChanged change = lastChange(stand);
        assertThat(change.to()).contains(id("p"));
        PlaceReason reason = reason(stand);
        assertThat(reason.basis()).isEqualTo(Basis.LEAST_COST);
        assertThat(reason.turnedDown()).singleElement().satisfies(other -> {
            assertThat(other.node()).isEqualTo(id("old"));
            assertThat(other.verdict()).isEqualTo(Verdict.COSTS_MORE);
            assertThat(other.rttNanos()).isEqualTo(90 * MILLI);
            assertThat(other.delayNanos()).isEqualTo(45 * MILLI);
            assertThat(other.costNanos()).isGreaterThan(reason.costNanos());
        });
    }

    @Test
    void whoHasRefusedIsToldApartFromWhoIsFartherAway() {
        Stand stand = Stand.joining(4);
        stand.now += 10 * MILLI;
        probed(stand, "p", Stand.position("old", 10 * MILLI, 2));
        stand.now += 80 * MILLI;
        probed(stand, "old", Stand.position("old", 0, 2));
        stand.pass(500);
        stand.receive(
                "p",
                new AttachMessage.AttachRefused(
                        stand.requestTo("p").sequence(), Refusal.MOVING, Stand.position("old", 10 * MILLI, 2)));
        stand.grant("old");
        stand.tell(new Input.LinkOpened(id("old")));

        assertThat(reason(stand).turnedDown())
                .extracting(PlaceReason.Option::node, PlaceReason.Option::verdict)
                .containsExactly(tuple(id("p"), Verdict.REFUSED));
    }

    @Test
    void anOrphanTellsThatThePlanNamedItsParent() {
        Stand stand = Stand.attached(4);
        stand.receive("p", new AttachMessage.FailoverPlan(List.of(new Assignment(Stand.ME, id("s"), ""))));
        stand.tell(new Input.LinkClosed(id("p"), "process gone", true));
        stand.grant("s");
        stand.tell(new Input.LinkOpened(id("s")));

        assertThat(lastChange(stand).cause()).isEqualTo(TreeEvent.Cause.PARENT_LOST);
        assertThat(reason(stand).basis()).isEqualTo(Basis.ADVISED);
        assertThat(reason(stand).turnedDown()).isEmpty();
        assertThat(reason(stand).costNanos()).isPositive();
    }

    @Test
    void aFounderTellsThatItKnewNoOlderMember() {
        assertThat(reason(Stand.root(4)).basis()).isEqualTo(Basis.FOUNDED);
    }

    @Test
    void aParentThatIsHeardAgainGivesNoNewReason() {
        Stand stand = Stand.attached(4);
        stand.tell(new Input.LinkSuspected(id("p")));
        stand.tell(new Input.LinkRecovered(id("p")));

        assertThat(lastChange(stand).reason()).isEmpty();
    }
}
