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
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Of the files that a source sends under one name the last one counts, whatever has become of those before. */
class SentAgainTest extends OneDirectory {
    private static TransferHeader of(NodeId source, long number, String fileName) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), number),
                source,
                fileName,
                FOREIGN.fileBytes(),
                FileMetadata.UNKNOWN,
                Fixtures.CHUNK,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
    }

    /** What the source of that transfer sends under the same name afterwards. */
    private static TransferHeader sentAnew(TransferHeader before) {
        return of(before.source(), before.id().number() + 1, before.fileName());
    }

    /** What it sends first after it was started again. */
    private static TransferHeader sentByALaterLife(TransferHeader before) {
        NodeId source = before.source();
        return of(new NodeId(source.name(), source.incarnation() + 1, source.address()), 1, before.fileName());
    }

    @Test
    void theSourceEndsWhatItSentUnderTheNameBefore() {
        TransferHeader anew = sentAnew(OWN);
        neighbours().send(OWN);
        send(anew);
        assertThat(effects(CoordinatorEffect.End.class))
                .containsExactly(new CoordinatorEffect.End(OWN.id(), "superseded by a newer data.bin", false));
        assertThat(running.values()).containsExactly(anew);
        assertThat(sentTo(CHILD)).containsExactly(announce(anew, true, true));
    }

    @Test
    void receiversLeaveTheOlderFileAndTakeUpTheNewer() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        TransferHeader before = FOREIGN;
        for (TransferHeader anew : List.of(sentAnew(FOREIGN), sentByALaterLife(FOREIGN))) {
            from(PARENT, announce(anew, false));
            assertThat(last.subList(0, 2))
                    .as("an unfinished copy stays: first it is left, then taken up")
                    .containsExactly(
                            new CoordinatorEffect.End(before.id(), "superseded by a newer data.bin", true),
                            new CoordinatorEffect.Start(anew, Optional.of(PARENT), Optional.empty(), Optional.empty()));
            assertThat(running.values()).containsExactly(anew);
            assertThat(sentTo(CHILD)).containsExactly(announce(anew, false));
            before = anew;
        }
    }

    @Test
    void whatThereIsOfTheOlderFileGoesWhereTheNewerHasAnotherSize() {
        NodeId source = FOREIGN.source();
        TransferHeader larger = new TransferHeader(
                new TransferId(source.name(), source.incarnation(), 2),
                source,
                FOREIGN.fileName(),
                FOREIGN.fileBytes() + 1,
                FileMetadata.UNKNOWN,
                Fixtures.CHUNK,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        neighbours().from(PARENT, announce(FOREIGN, false)).from(PARENT, announce(larger, false));
        assertThat(effects(CoordinatorEffect.End.class))
                .containsExactly(new CoordinatorEffect.End(FOREIGN.id(), "superseded by a newer data.bin", false));
    }

    @Test
    void whoStillAnnouncesTheOlderOneIsToldOfTheNewer() {
        for (TransferHeader anew : List.of(sentAnew(FOREIGN), sentByALaterLife(FOREIGN))) {
            neighbours().from(PARENT, announce(anew, false));
            from(CHILD, announce(FOREIGN, false));
            assertThat(effects(CoordinatorEffect.Start.class)).isEmpty();
            assertThat(sentTo(CHILD)).containsExactly(announce(anew, false));
        }
        assertThat(refused).isZero();
    }

    @Test
    void theOlderOneIsNotBegunAgainWhenTheNewerIsOver() {
        TransferHeader anew = sentAnew(FOREIGN);
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(PARENT, announce(anew, false)).from(PARENT, new TransferMessage.Ended(anew.id(), "finished", false));
        from(CHILD, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.Start.class)).isEmpty();
        assertThat(sentTo(CHILD))
                .containsExactly(new TransferMessage.Ended(FOREIGN.id(), "superseded by a newer data.bin", false));
    }

    @Test
    void aFileOfAnotherNameEndsNothing() {
        TransferHeader other = of(sentByALaterLife(FOREIGN).source(), 1, "other.bin");
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(PARENT, announce(other, false));
        assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
        assertThat(running.values()).containsExactlyInAnyOrder(FOREIGN, other);
    }

    @Test
    void whatAllHaveIsNoLongerOnOfferOnceAnotherSourceSendsAFileOfTheName() {
        membersAttached(members(SELF, X));
        neighbours().send(OWN);
        from(CHILD, results(OWN.id(), false, new ResultEntry(X, 1, new MemberState.Verified())));
        from(PARENT, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.End.class))
                .containsExactly(new CoordinatorEffect.End(OWN.id(), "superseded by a newer data.bin from far", false));
        assertThat(running.values()).containsExactly(FOREIGN);
    }
}
