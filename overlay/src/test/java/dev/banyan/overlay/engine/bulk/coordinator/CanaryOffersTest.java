package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A transfer to some members leaves an earlier one of its name on offer to the others. */
class CanaryOffersTest extends OneDirectory {
    private static final NodeId BUILD = Fixtures.node("build");
    private static final long KEEP_MILLIS = Fixtures.directorySettings().keep().toMillis();

    CanaryOffersTest() {
        super(Fixtures.directorySettings());
    }

    private static TransferHeader file(NodeId source, long sentMillis, String... to) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), sentMillis),
                source,
                "app",
                10,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                new RecipientSet(List.of(to)),
                new TransferKind.File(sentMillis));
    }

    private static TransferMessage.Announce sparing(TransferHeader header) {
        return new TransferMessage.Announce(
                header, false, false, TransferLimit.NONE, Optional.empty(), Optional.empty(), Optional.of(true));
    }

    private TransferHeader deliverToAll() {
        TransferHeader stable = file(SELF, 1);
        membersAttached(members(SELF, X));
        neighbours().send(stable);
        verified(stable, X);
        return stable;
    }

    private void verified(TransferHeader header, NodeId member) {
        from(CHILD, results(header.id(), false, new ResultEntry(member, 1, new MemberState.Verified())));
    }

    @Test
    void theOfferSurvivesSeveralCanariesAndEndsWithTheNextSendToAll() {
        TransferHeader stable = deliverToAll();

        send(file(SELF, 2, "x")).send(file(SELF, 3, "x"));

        assertThat(running.values()).containsExactly(stable, file(SELF, 3, "x"));
        assertThat(sentTo(CHILD, TransferMessage.Announce.class))
                .singleElement()
                .returns(Optional.of(true), TransferMessage.Announce::sparesEarlier);
        assertThat(send(file(SELF, 4)).running.values()).containsExactly(file(SELF, 4));
    }

    @Test
    void theRootKeepsTheOfferOfASourceThatLeftWhenAnotherSendsACanary() {
        TransferHeader stable = file(BUILD, 1);
        neighbours().membersAttached(members(SELF, BUILD)).from(CHILD, announce(stable, true));
        localState(stable.id(), new MemberState.Verified()).detached(BUILD, TreeEvent.Departure.LEFT);

        from(CHILD, sparing(file(X, 2, "child")));

        assertThat(running.values()).containsExactly(stable);
    }

    @Test
    void aLateMemberTakesTheOfferAlthoughItHearsOfTheCanaryFirst() {
        neighbours().from(PARENT, sparing(file(BUILD, 2, "x"))).from(PARENT, announce(file(BUILD, 1), false));

        assertThat(running.values()).containsExactly(file(BUILD, 1));
    }

    @Test
    void lateMembersDoNotRestartTheOffer() {
        TransferHeader stable = deliverToAll();
        after(KEEP_MILLIS - 1).membersAttached(members(CHILD));
        verified(stable, CHILD);
        assertThat(running).containsKey(stable.id());

        assertThat(after(1).running).isEmpty();
    }

    @Test
    void aLateMemberFinishesAfterTheOfferHasExpired() {
        TransferHeader stable = deliverToAll();
        after(KEEP_MILLIS - 1).membersAttached(members(CHILD));
        assertThat(after(KEEP_MILLIS).running).containsKey(stable.id());

        verified(stable, CHILD);

        assertThat(after(1).running).isEmpty();
    }

    @Test
    void lateMembersDoNotExtendTheOfferBeyondThatOfTheCanary() {
        TransferHeader stable = deliverToAll();
        send(file(SELF, 2, "x")).after(KEEP_MILLIS - 1).membersAttached(members(CHILD));
        verified(stable, CHILD);
        assertThat(running).containsKey(stable.id());

        assertThat(after(1).running).doesNotContainKey(stable.id());
    }

    @Test
    void theCanaryStaysOnOfferWhileTheEarlierTransferRuns() {
        TransferHeader stable = file(SELF, 1);
        TransferHeader canary = file(SELF, 2, "x");
        membersAttached(members(SELF, X, CHILD));
        neighbours().send(stable).send(canary);
        verified(canary, X);
        assertThat(after(2 * KEEP_MILLIS).running).containsKeys(stable.id(), canary.id());

        verified(stable, X);
        verified(stable, CHILD);

        assertThat(after(KEEP_MILLIS).running).isEmpty();
    }

    @Test
    void aCanaryEndsAnOfferThatItsRecipientsCannotOrder() {
        send(file(SELF, 1).withNameAndKind("app", TransferKind.File.UNORDERED)).send(file(SELF, 2, "x"));

        assertThat(running.values()).containsExactly(file(SELF, 2, "x"));
    }
}
