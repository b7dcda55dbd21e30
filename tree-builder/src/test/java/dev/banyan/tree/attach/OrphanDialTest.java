package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.attach.AttachMessage.Assignment;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An orphan that knows its planned parent dials it at once, and asks for the slot with the dial. */
class OrphanDialTest {
    /** Its parent is lost, and the plan sends it to "s". */
    private static Stand orphan() {
        Stand stand = Stand.attached(4);
        stand.receive(
                "p",
                new AttachMessage.FailoverPlan(
                        List.of(new Assignment(id("s"), id("g"), "g:1"), new Assignment(Stand.ME, id("s"), "s:1"))));
        stand.tell(new Input.LinkClosed(id("p"), "process gone", true));
        return stand;
    }

    private static AttachMessage.AttachRequest askedWithDial(Stand stand, String peer) {
        Effect.OpenLink dial = (Effect.OpenLink) stand.effects.get(stand.indexOf(
                e -> e instanceof Effect.OpenLink open && open.to().equals(id(peer))));
        assertThat(dial.dataAddress()).isEqualTo(peer + ":1");
        return (AttachMessage.AttachRequest) dial.request().orElseThrow();
    }

    @Test
    void itHasItsPlaceWhenTheAnswerComesOnTheLink() {
        Stand stand = orphan();
        long sequence = askedWithDial(stand, "s").sequence();
        assertThat(stand.last(AttachMessage.AttachRequest.class, "s")).isEmpty();

        stand.tell(new Input.LinkOpened(id("s")));
        assertThat(stand.attachment.parent()).isEmpty();
        stand.receive("s", new AttachMessage.AttachAccepted(sequence, 9, "s:1", Stand.position("old", 0, 2)));

        assertThat(stand.attachment.parent()).contains(id("s"));
        assertThat(stand.closed("s")).isFalse();
    }

    /** Whoever took the dial for accepted has claimed it under that number. */
    @Test
    void whereItIsNotTakenInItAsksOverTheControlChannelUnderANewerNumber() {
        Stand stand = orphan();
        long claimed = askedWithDial(stand, "s").attachNumber();

        stand.tell(new Input.LinkClosed(id("s"), "refused", false));

        assertThat(stand.requestTo("s").attachNumber()).isGreaterThan(claimed);
        assertThat(stand.last(AttachMessage.AttachRequest.class, "g")).isEmpty();
    }

    @Test
    void whereNobodyIsItGoesToTheNextOfThePlan() {
        Stand stand = orphan();

        stand.tell(new Input.LinkClosed(id("s"), "connection refused", true));

        assertThat(stand.requestTo("g").urgency()).isEqualTo(Urgency.ORPHAN);
    }

    @Test
    void aLinkOnWhichNoAnswerComesIsGivenUp() {
        Stand stand = orphan();
        stand.tell(new Input.LinkOpened(id("s")));

        stand.pass(stand.settings.requestTimeout().toMillis() + 1);

        assertThat(stand.closed("s")).isTrue();
        assertThat(stand.attachment.parent()).isEmpty();
    }

    private static void dials(Stand stand, String orphan) {
        stand.tell(new Input.LinkOffered(
                id(orphan), 0, Optional.of(stand.request(orphan, Urgency.ORPHAN, 3, Optional.empty()))));
    }

    @Test
    void whoHasRoomTakesItInAtOnceAndSaysSoOnTheLink() {
        Stand stand = Stand.root(2);

        dials(stand, "a");

        int accepted = stand.indexOf(e -> e instanceof Effect.AcceptLink);
        int told = stand.indexOf(
                e -> e instanceof Effect.SendOnLink send && send.message() instanceof AttachMessage.AttachAccepted);
        assertThat(accepted).isNotNegative().isLessThan(told);
        assertThat(stand.attachment.children()).containsExactly(id("a"));
    }

    @Test
    void whoIsFullRefusesTheLinkAndStaysAsItIs() {
        Stand stand = Stand.root(1);
        dials(stand, "a");

        dials(stand, "b");

        assertThat(stand.indexOf(e ->
                        e instanceof Effect.RefuseLink refused && refused.peer().equals(id("b"))))
                .isNotNegative();
        assertThat(stand.attachment.children()).containsExactly(id("a"));
    }

    /** Between two nodes there is one link: that of the other would replace this one's. */
    @Test
    void whomItDialsItselfItDoesNotTakeIn() {
        Stand stand = orphan();

        dials(stand, "s");

        assertThat(stand.attachment.children()).isEmpty();
    }

    @Test
    void aRequestInAnothersNameIsRefused() {
        Stand stand = Stand.root(2);

        stand.tell(new Input.LinkOffered(
                id("b"), 0, Optional.of(stand.request("a", Urgency.ORPHAN, 1, Optional.empty()))));

        assertThat(stand.attachment.children()).isEmpty();
    }

    private static void reconnect(Stand stand, long handshakeMillis) {
        stand.effects.clear();
        stand.tell(new Input.LinkClosed(id("p"), "the CA is no longer trusted", false));
        long sequence = askedWithDial(stand, "p").sequence();
        stand.pass(handshakeMillis);
        stand.tell(new Input.LinkOpened(id("p")));
        stand.receive("p", new AttachMessage.AttachAccepted(sequence, 9, "p:1", Stand.position("old", 0, 2)));
    }

    @Test
    void aResponsiveParentThatClosesTheLinkIsDialledAgainWithoutTheControlChannel() {
        Stand stand = Stand.attached(4);

        reconnect(stand, 2 * stand.settings.requestTimeout().toMillis());

        assertThat(stand.attachment.parent()).contains(id("p"));
        assertThat(stand.last(AttachMessage.AttachRequest.class, "p")).isEmpty();
    }

    @Test
    void descendantsHearOfTheLossOfTheRootOnlyAfterTheRedialHasFailed() {
        Stand stand = Stand.joining(4);
        stand.followParent("old");
        stand.adopt("c", Stand.MILLI);

        stand.tell(new Input.LinkClosed(id("old"), "the CA is no longer trusted", false));
        stand.pass(AttachSettings.RESERVATION_TIME.toMillis() / 2);
        assertThat(stand.last(AttachMessage.Adrift.class, "c").orElseThrow().lost())
                .isNotEqualTo(id("old"));

        stand.tell(new Input.LinkClosed(id("old"), "refused", false));
        stand.pass(stand.settings.beaconInterval().toMillis());
        assertThat(stand.last(AttachMessage.Adrift.class, "c").orElseThrow().lost())
                .isEqualTo(id("old"));
    }

    @Test
    void aParentThatKeepsClosingTheLinkIsNotDialledInALoop() {
        Stand stand = Stand.attached(4);
        reconnect(stand, 1);
        stand.effects.clear();

        stand.tell(new Input.LinkClosed(id("p"), "malformed frame", false));

        assertThat(stand.effects).noneMatch(Effect.OpenLink.class::isInstance);
    }

    @Test
    void anUnresponsiveParentIsNotDialledAgain() {
        Stand stand = Stand.attached(4);
        stand.effects.clear();

        stand.tell(new Input.LinkSuspected(id("p")));
        stand.tell(new Input.LinkClosed(id("p"), "silent", false));

        assertThat(stand.effects).noneMatch(Effect.OpenLink.class::isInstance);
    }

    @Test
    void aRefusedRedialIsFollowedAtOnceByTheFailoverPlan() {
        Stand stand = Stand.attached(4);
        stand.receive("p", new AttachMessage.FailoverPlan(List.of(new Assignment(Stand.ME, id("s"), "s:1"))));

        stand.tell(new Input.LinkClosed(id("p"), "the CA is no longer trusted", false));
        stand.tell(new Input.LinkClosed(id("p"), "refused", false));

        assertThat(askedWithDial(stand, "s").urgency()).isEqualTo(Urgency.ORPHAN);
    }
}
