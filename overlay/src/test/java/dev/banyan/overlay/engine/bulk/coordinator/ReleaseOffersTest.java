package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long releases stay on offer, and which of two ends the other. In these tests {@code keep} is 10 s and {@code orphan-keep} 5 s. */
class ReleaseOffersTest extends OneDirectory {
    private static final NodeId BUILD = Fixtures.node("build");

    private static TransferHeader release(NodeId source, String name, long sentMillis, String... to) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), sentMillis),
                source,
                name,
                10,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                new RecipientSet(List.of(to)),
                new TransferKind.Release(DirectoryHeader.of("0".repeat(64), 5, 1, false), sentMillis));
    }

    private List<TransferId> ended() {
        return effects(CoordinatorEffect.End.class).stream()
                .map(CoordinatorEffect.End::id)
                .toList();
    }

    private void receiveFromASenderThatLeaves(TransferHeader header) {
        membersAttached(members(SELF, header.source()));
        from(CHILD, announce(header, true));
        assertThat(effects(CoordinatorEffect.Start.class))
                .as("the start of " + header.id())
                .hasSize(1);
        localState(header.id(), new MemberState.Verified());
        detached(header.source(), TreeEvent.Departure.LEFT);
    }

    @Test
    void theOfferOutlastsItsSender() {
        TransferHeader header = release(BUILD, "app", 1);
        neighbours();
        receiveFromASenderThatLeaves(header);

        after(9_000);
        assertThat(ended()).isEmpty();
        after(1_000);
        assertThat(ended()).containsExactly(header.id());
    }

    @Test
    void aSupplyWhoseSourceHasFailedEndsWithoutAnOffer() {
        TransferHeader release = release(BUILD, "app", 1, CHILD.name());
        TransferHeader header = release.withNameAndKind(
                "app",
                new TransferKind.Supply(TransferKind.Directory.of(release).directory()));
        TransferMessage end = new TransferMessage.Ended(header.id(), "the source is no longer in the group", true);
        neighbours();
        membersAttached(members(SELF, BUILD, CHILD));
        from(CHILD, announce(header, true));
        detached(BUILD, TreeEvent.Departure.GONE);

        after(1_000);
        assertThat(sentTo(CHILD)).doesNotContain(end);
        after(1_000);
        assertThat(sentTo(CHILD)).contains(end);
    }

    private static TransferHeader supply(NodeId holder) {
        TransferHeader release = release(holder, "app@0", 1, CHILD.name(), X.name());
        return release.withNameAndKind(
                "app@0",
                new TransferKind.Supply(TransferKind.Directory.of(release).directory()));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "9, true", "10, false"})
    void aSupplyWithoutItsSourceEndsOnlyIfTheMostAdvancedRecipientIsStuck(long otherBytes, boolean ends) {
        TransferHeader header = supply(BUILD);
        neighbours();
        membersAttached(members(SELF, CHILD, X));
        from(CHILD, announce(header, false));
        from(CHILD, results(header.id(), false, new ResultEntry(X, 1, new MemberState.Receiving(otherBytes))));

        List<TransferMessage.Ended> ended = new ArrayList<>();
        for (int bytes = 1; bytes <= 8; bytes++) {
            from(CHILD, results(header.id(), false, new ResultEntry(CHILD, bytes, new MemberState.Receiving(bytes))));
            ended.addAll(after(2_000).sentTo(CHILD, TransferMessage.Ended.class));
        }

        assertThat(ended).hasSize(ends ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 0", "false, true, 0"})
    void aDisconnectedSupplierIsReplacedEarlyUnlessItReturnsOrTheRootIsStarved(
            boolean returns, boolean starved, int ends) {
        directory.setStarved(starved);
        neighbours();
        membersAttached(members(SELF, BUILD, CHILD));
        from(CHILD, announce(supply(BUILD), false));
        detached(BUILD, TreeEvent.Departure.LOST).after(1_000);
        membersAttached(returns ? members(BUILD) : members());

        assertThat(after(2_000).sentTo(CHILD, TransferMessage.Ended.class)).hasSize(ends);
    }

    @Test
    void aRollbackOutlastsItsSourceWhileItsVersionIsBeingSupplied() {
        TransferHeader rollback = Fixtures.header(BUILD, 0)
                .withNameAndKind(
                        "app",
                        new TransferKind.Rollback(
                                DirectoryHeader.of("0".repeat(64), 0, 0, false),
                                1,
                                new RollbackTarget("", List.of(), false, List.of())));
        neighbours();
        membersAttached(members(SELF, BUILD, X));
        from(CHILD, announce(rollback, true));
        from(CHILD, announce(supply(X), true));
        detached(BUILD, TreeEvent.Departure.GONE);

        after(60_000);
        assertThat(running).containsKey(rollback.id());
        from(CHILD, new TransferMessage.Ended(supply(X).id(), "finished", false));
        after(LOST_PATIENCE.toMillis());
        assertThat(running).doesNotContainKey(rollback.id());
    }

    @Test
    void theRootWithdrawsTheOfferOfASenderThatLeftWhenANewerOneComes() {
        TransferHeader header = release(BUILD, "app", 1);
        neighbours();
        receiveFromASenderThatLeaves(header);

        send(release(SELF, "app", 2));

        assertThat(ended()).containsExactly(header.id());
    }

    @Test
    void offersOfSendersThatLeftMakeRoomForNewTransfers() {
        neighbours();
        for (int job = 1; job <= 20; job++) {
            TransferHeader header = release(Fixtures.node("job-" + job), "app-" + job, job);
            receiveFromASenderThatLeaves(header);
        }
    }

    @Test
    void theOldestOffersMakeRoomWhateverTheNamesOfTheirSources() {
        int offersMax = (Fixtures.directorySettings().transfersMax() + 1) / 2;
        neighbours();
        for (int millis = 1; millis <= offersMax + 1; millis++) {
            // Each source sorts before the earlier ones.
            receiveFromASenderThatLeaves(release(Fixtures.node("job-" + (999 - millis)), "app-" + millis, millis));
        }

        assertThat(running.values())
                .extracting(TransferHeader::fileName)
                .contains("app-" + (offersMax + 1))
                .doesNotContain("app-1");
    }

    @Test
    void aSenderEndsItsReleaseOnlyForALaterOneThatCoversAllItsRecipients() {
        TransferHeader own = release(SELF, "app", 5);
        neighbours().send(own);

        from(PARENT, announce(release(BUILD, "app", 4), false));
        assertThat(ended()).doesNotContain(own.id());
        from(PARENT, announce(release(BUILD, "app", 6, "x"), false));
        assertThat(ended()).doesNotContain(own.id());
        from(PARENT, announce(release(BUILD, "app", 7), false));
        assertThat(ended()).contains(own.id());
    }

    private static TransferHeader file(NodeId source, long number, long sentMillis, String... to) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), number),
                source,
                "app",
                10,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                new RecipientSet(List.of(to)),
                new TransferKind.File(sentMillis));
    }

    @Test
    void aSenderEndsItsFileOnlyForALaterFileThatCoversAllItsRecipients() {
        TransferHeader own = file(SELF, 1, 5);
        neighbours().send(own);

        from(PARENT, announce(file(BUILD, 1, 4), false));
        from(PARENT, announce(file(BUILD, 2, 0, "x"), false));
        from(PARENT, announce(file(BUILD, 3, 6, "x"), false));
        from(PARENT, announce(release(BUILD, "app", 7), false));
        assertThat(ended()).doesNotContain(own.id());
        from(PARENT, announce(file(BUILD, 8, 8), false));
        assertThat(ended()).contains(own.id());
    }

    @Test
    void afterAPartitionOnlyTheOfferWithTheLowerReadingEnds() {
        TransferHeader own = file(SELF, 1, 5);
        membersAttached(members(SELF)).neighbours().send(own);

        assertThat(from(CHILD, announce(file(BUILD, 1, 6), true)).running.values())
                .containsExactly(file(BUILD, 1, 6));
    }

    @Test
    void slowInputDoesNotEndAFileThatItsNodeHasSentInTheMeantime() {
        neighbours().send(file(SELF, 1, 6, "x"));

        send(file(SELF, 2, 5));

        assertThat(ended()).isEmpty();
        assertThat(effects(CoordinatorEffect.Refused.class))
                .singleElement()
                .satisfies(refusal -> assertThat(refusal.reason()).startsWith("superseded by a later send"));
    }

    @Test
    void slowInputIsRefusedAfterTheOfferOfALaterFileHasEnded() {
        TransferHeader later = file(BUILD, 1, 6, "x");
        neighbours().from(PARENT, announce(later, false));
        from(PARENT, new TransferMessage.Ended(later.id(), "finished", false));

        assertThat(send(piped(1, 5)).running).isEmpty();
        assertThat(send(piped(2, 5, "y")).running).hasSize(1);
        assertThat(send(piped(3, 7)).running.values()).contains(piped(3, 7));
    }

    private static TransferHeader piped(long number, long sentMillis, String... to) {
        return file(SELF, number, sentMillis, to).withNameAndKind("app", new TransferKind.Piped(100, sentMillis));
    }

    @Test
    void anEndedFileWithAnImplausibleReadingDoesNotBlockItsName() {
        TransferHeader forged = file(BUILD, 1, Long.MAX_VALUE / 2);
        neighbours().from(PARENT, announce(forged, false));
        from(PARENT, new TransferMessage.Ended(forged.id(), "finished", false));

        assertThat(send(file(SELF, 1, 5)).running).hasSize(1);
    }

    @Test
    void slowInputIsRefusedAfterALaterFileIsForgotten() {
        TransferHeader later = file(BUILD, 1, 6);
        neighbours().from(PARENT, announce(later, false));
        for (int number = 1; number <= 1025; number++) {
            from(PARENT, new TransferMessage.Ended(file(BUILD, number, 6).id(), "finished", false));
        }

        assertThat(send(piped(1, 5)).running).isEmpty();
        TransferHeader slow = piped(2, 5);
        assertThat(send(slow.withNameAndKind("another", slow.kind())).running).hasSize(1);
        assertThat(send(piped(3, 7)).running.values()).contains(piped(3, 7));
    }

    @Test
    void aForgottenFileWithAnImplausibleClockDoesNotBlockInput() {
        neighbours().from(PARENT, announce(file(BUILD, 1, 1L << 46), false));
        for (int number = 1; number <= 1025; number++) {
            from(PARENT, new TransferMessage.Ended(file(BUILD, number, 6).id(), "finished", false));
        }

        assertThat(send(piped(1, 5)).running).hasSize(1);
    }

    @Test
    void aReleaseThatWasOvertakenWhileItWasScannedIsRefused() {
        neighbours().from(PARENT, announce(release(BUILD, "app", 6), false));

        send(release(SELF, "app", 5));

        assertThat(effects(CoordinatorEffect.Refused.class))
                .singleElement()
                .satisfies(refusal -> assertThat(refusal.reason()).startsWith("superseded"));
    }
}
