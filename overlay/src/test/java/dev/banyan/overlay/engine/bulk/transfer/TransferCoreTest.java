package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.DOWN;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.HEADER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.OTHER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.map;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransferCoreTest {
    private static final int CHUNK = Fixtures.CHUNK;
    private static final Bitmap ALL = Bitmap.all(300);
    private static final Bitmap NONE = Bitmap.none(300);

    private final CoreProbe node = CoreProbe.receiver();

    @Test
    void saysItsHaveMapFirstOnANewLink() {
        node.linkOpened(UP, Fixtures.node("p"), LinkRole.PARENT);
        assertThat(node.last)
                .containsExactly(new TransferEffect.SendFrame(
                        UP, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false)));
    }

    @Test
    void relaysAVerifiedChunkBeforeItIsStoredWithItsPageAhead() {
        node.openParent(NONE).openChild(DOWN, NONE).pages(UP).chunk(UP, 7);
        assertThat(node.effects(TransferEffect.Verify.class)).containsExactly(new TransferEffect.Verify(7, 7, true));
        node.verified(7);
        assertThat(node.last)
                .containsSubsequence(new TransferEffect.SendPage(DOWN, 0), new TransferEffect.SendChunk(DOWN, 7));
    }

    @Test
    void keepsAtMostTheLimitOfUnsentChunksOnALinkAndASlowChildGatesNobody() {
        node.openParent(NONE).openChild(DOWN, NONE).openChild(4, NONE).pages(UP);
        List<Integer> slow = new ArrayList<>();
        List<Integer> quick = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            node.chunk(UP, i).verified(i);
            slow.addAll(node.sentChunks(DOWN));
            quick.addAll(node.sentChunks(4));
            node.sendDone(4, i);
            quick.addAll(node.sentChunks(4));
        }
        assertThat(slow).containsExactly(0, 1, 2, 3);
        assertThat(quick).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        node.sendDone(DOWN, 0);
        assertThat(node.sentChunks(DOWN)).containsExactly(4);
    }

    @Test
    void sendsNothingBeyondThePeersGrant() {
        node.openParent(NONE).pages(UP).take(UP, 0).take(UP, 1);
        node.linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD);
        node.frame(DOWN, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false))
                .frame(DOWN, new BulkFrame.Upstream(new StripeSet(1, 1)));
        assertThat(node.sentChunks(DOWN)).isEmpty();
        node.frame(DOWN, new BulkFrame.Grant(2 * CHUNK - 1));
        assertThat(node.sentChunks(DOWN)).containsExactly(0);
        node.frame(DOWN, new BulkFrame.Grant(2 * CHUNK));
        assertThat(node.sentChunks(DOWN)).containsExactly(1);
    }

    @Test
    void whoHasTheWholeFileSaysSoAndTheLinksItDialledAreDoneOnceTheirOtherEndHasSaidTheSame() {
        node.openParent(ALL)
                .openChild(DOWN, NONE)
                .open(OTHER, "x", LinkRole.PARENT, NONE)
                .pages(UP);
        for (int i = 0; i < 299; i++) {
            node.take(UP, i);
        }
        assertThat(node.effects(TransferEffect.LinkDone.class)).isEmpty();
        node.take(UP, 299);
        assertThat(node.effects(TransferEffect.LinkDone.class)).containsExactly(new TransferEffect.LinkDone(UP));
        BulkFrame.HaveMap all = new BulkFrame.HaveMap(ALL, Bitmap.all(CoreProbe.PAGES), false);
        assertThat(node.frames(OTHER, BulkFrame.HaveMap.class)).containsExactly(all);
        assertThat(node.frames(DOWN, BulkFrame.HaveMap.class)).containsExactly(all);
        node.frame(OTHER, new BulkFrame.Have(0, 299));
        assertThat(node.effects(TransferEffect.LinkDone.class))
                .as("it may lack a digest page")
                .isEmpty();
        node.frame(OTHER, all);
        assertThat(node.effects(TransferEffect.LinkDone.class)).containsExactly(new TransferEffect.LinkDone(OTHER));
        node.frame(OTHER, all);
        assertThat(node.effects(TransferEffect.LinkDone.class)).as("told once").isEmpty();
        node.frame(DOWN, all);
        assertThat(node.effects(TransferEffect.LinkDone.class))
                .as("it is the child's to close")
                .isEmpty();
    }

    @Test
    void servesALatePeerFromAnywhereWithWhatItLacks() {
        node.openParent(NONE).pages(UP);
        for (int i = 0; i < 6; i++) {
            node.take(UP, i);
        }
        node.openChild(DOWN, map(0, 2, 4));
        assertThat(node.sentChunks(DOWN)).containsExactly(1, 3, 5);
    }

    @Test
    void tellsOthersWhatItHasGatheredInRanges() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, NONE).pages(UP).after(200);
        node.take(UP, 0);
        List<BulkFrame.Have> told = new ArrayList<>(node.frames(OTHER, BulkFrame.Have.class));
        node.take(UP, 1).take(UP, 2).take(UP, 9);
        assertThat(node.frames(OTHER, BulkFrame.Have.class)).isEmpty();
        node.after(100);
        told.addAll(node.frames(OTHER, BulkFrame.Have.class));
        assertThat(node.frames(UP, BulkFrame.Have.class)).isEmpty();
        assertThat(told).endsWith(new BulkFrame.Have(9, 9));
    }

    @Test
    void dropsAndCountsAChunkItHasAlready() {
        node.openParent(NONE).pages(UP).take(UP, 3).chunk(UP, 3);
        assertThat(node.effects(TransferEffect.Drop.class))
                .containsExactly(new TransferEffect.Drop(3, TransferEffect.DropReason.DUPLICATE));
        assertThat(node.core.stats().duplicateBytes()).isEqualTo(CHUNK);
    }

    @Test
    void closesALinkAtTheLimitOfWrongChunks() {
        node.openParent(ALL).pages(UP);
        for (int i = 0; i < 3; i++) {
            assertThat(node.closed()).isEmpty();
            node.chunk(UP, i).rejected(i);
        }
        assertThat(node.closed())
                .extracting(TransferEffect.CloseLink::cause)
                .containsExactly(TransferEffect.CloseCause.BAD_CHUNKS);
        node.chunk(UP, 9);
        assertThat(node.effects(TransferEffect.Drop.class))
                .extracting(TransferEffect.Drop::reason)
                .containsExactly(TransferEffect.DropReason.LINK_CLOSED);
    }

    @Test
    void aChunkThatComesWrongAgainAndAgainFailsThisMemberWithTheReason() {
        int times = 0;
        int link = UP;
        node.openParent(ALL).pages(UP);
        while (node.core.memberState() instanceof MemberState.Receiving && times < 100) {
            if (times > 0 && times % 3 == 0) {
                link += 10;
                node.open(link, "up", LinkRole.PARENT, ALL);
            }
            node.chunk(link, 7).rejected(7);
            times++;
        }
        assertThat(times).isEqualTo(30);
        assertThat(node.core.memberState())
                .isInstanceOfSatisfying(
                        MemberState.Failed.class,
                        failed -> assertThat(failed.reason())
                                .contains("chunk 7 failed verification 30 times", "send the file again"));
    }

    @Test
    void toldToStopItSettlesItsCreditAndSendsNoMore() {
        node.openParent(NONE).openChild(DOWN, NONE).pages(UP).take(UP, 0);
        node.frame(DOWN, new BulkFrame.Upstream(StripeSet.NONE));
        assertThat(node.frames(DOWN, BulkFrame.Stopped.class)).containsExactly(new BulkFrame.Stopped(CHUNK));
        node.chunk(UP, 1).verified(1);
        assertThat(node.sentChunks(DOWN)).isEmpty();
    }

    @Test
    void servesRequestsBeforeAnythingElseAlsoWithoutBeingUpstream() {
        node.openParent(NONE).pages(UP).take(UP, 0).take(UP, 1);
        node.open(OTHER, "x", LinkRole.CHILD, NONE).frame(OTHER, new BulkFrame.Grant(1 << 20));
        node.frame(OTHER, new BulkFrame.Request(List.of(1, 200)));
        assertThat(node.sentChunks(OTHER)).containsExactly(1);
    }

    @Test
    void neverHoldsMoreThanTheWindow() {
        CoreProbe small = CoreProbe.receiver(CoreProbe.window(1 << 20));
        small.openParent(NONE).pages(UP);
        int accepted = 0;
        while (accepted < 300 && small.chunk(UP, accepted).closed().isEmpty()) {
            small.verified(accepted++);
        }
        assertThat(accepted).isEqualTo(48);
        assertThat(small.closed().get(0).reason()).contains("exceeded its credit");
        assertThat(small.inside.unstoredBytes()).isLessThanOrEqualTo(1 << 20);
        assertThat(small.core.stats().protocolErrors()).isEqualTo(1);
    }

    @Test
    void finishesOnceWhenAllIsStoredAndThenHasNoUpstream() {
        node.openParent(NONE).pages(UP);
        for (int i = 0; i < 299; i++) {
            node.take(UP, i);
            assertThat(node.effects(TransferEffect.Finish.class)).isEmpty();
        }
        node.chunk(UP, 299);
        assertThat(node.frames(UP, BulkFrame.Upstream.class)).containsExactly(new BulkFrame.Upstream(StripeSet.NONE));
        node.verified(299).stored(299);
        assertThat(node.effects(TransferEffect.Finish.class)).hasSize(1);
        node.finished();
        assertThat(node.effects(TransferEffect.Progressed.class))
                .containsExactly(new TransferEffect.Progressed(new MemberState.Verified()));
        assertThat(node.upstreamLink(0)).isEmpty();
    }

    @Test
    void reportsTheReasonWhenFinishingFails() {
        node.finishFailed("wrong file digest");
        assertThat(node.core.memberState()).isEqualTo(new MemberState.Failed("wrong file digest"));
    }

    @Test
    void asAPureRelayItWantsOnlyWhatItsChildrenLackAndForgetsWhatItHasRelayed() {
        node.openParent(ALL).openChild(DOWN, map(0, 1)).pages(UP);
        node.storeFailed("No space left on device");
        assertThat(node.frames(DOWN, BulkFrame.PureRelay.class)).hasSize(1);
        assertThat(node.core.lacks(0)).isFalse();
        assertThat(node.core.lacks(2)).isTrue();
        assertThat(node.core.memberState()).isEqualTo(new MemberState.Failed("No space left on device"));
        node.chunk(UP, 2);
        assertThat(node.effects(TransferEffect.Verify.class)).containsExactly(new TransferEffect.Verify(2, 2, false));
        node.verified(2);
        assertThat(node.sentChunks(DOWN)).containsExactly(2);
        node.sendDone(DOWN, 2);
        assertThat(node.effects(TransferEffect.Forget.class)).containsExactly(new TransferEffect.Forget(2));
        assertThat(node.inside.unstoredBytes()).isZero();
    }

    @Test
    void asAPureRelayItFetchesAgainWhatANewChildLacks() {
        node.openParent(ALL).pages(UP).storeFailed("full");
        assertThat(node.core.lacks(7)).isFalse();
        BitSet allBut7 = ALL.toBitSet();
        allBut7.clear(7);
        node.linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD);
        node.frame(DOWN, new BulkFrame.HaveMap(Bitmap.of(300, allBut7), Bitmap.none(CoreProbe.PAGES), false));
        node.frame(DOWN, new BulkFrame.Upstream(new StripeSet(1, 1)));
        assertThat(node.frames(UP, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(7)));
        assertThat(node.core.lacks(7)).isTrue();
    }

    @Test
    void closesAllLinksWhenCancelledAndDropsWhatComesAfter() {
        node.openParent(ALL).pages(UP).cancelled("ended by its source");
        assertThat(node.closed())
                .containsExactly(new TransferEffect.CloseLink(
                        UP, TransferEffect.CloseCause.TRANSFER_OVER, "ended by its source"));
        node.chunk(UP, 0);
        assertThat(node.effects(TransferEffect.Drop.class))
                .extracting(TransferEffect.Drop::reason)
                .containsExactly(TransferEffect.DropReason.TRANSFER_OVER);
    }

    @Test
    void resumesWithWhatIsStored() {
        CoreProbe resumed = CoreProbe.recovering().recovered(map(0, 1), Bitmap.all(CoreProbe.PAGES));
        resumed.linkOpened(UP, Fixtures.node("p"), LinkRole.PARENT);
        assertThat(resumed.frames(UP, BulkFrame.HaveMap.class))
                .containsExactly(new BulkFrame.HaveMap(map(0, 1), Bitmap.all(CoreProbe.PAGES), false));
    }

    @Test
    void saysAndTakesNothingBeforeItKnowsWhatIsStored() {
        CoreProbe resumed =
                CoreProbe.recovering().openParent(ALL).openChild(DOWN, NONE).after(10_000);
        assertThat(resumed.last).isEmpty();
        assertThat(resumed.core.nextWakeNanos()).isEqualTo(TreeProtocol.NEVER);
        resumed.page(UP, 0);
        assertThat(resumed.effects(TransferEffect.Drop.class))
                .extracting(TransferEffect.Drop::reason)
                .containsExactly(TransferEffect.DropReason.NOT_WANTED);
        assertThat(resumed.closed()).isEmpty();
    }

    @Test
    void linksThatOpenedMeanwhileAreToldAndServedWhatIsStored() {
        CoreProbe resumed = CoreProbe.recovering().openParent(ALL).openChild(DOWN, map(1));
        resumed.recovered(map(0, 1, 2), Bitmap.all(CoreProbe.PAGES));
        BulkFrame.HaveMap map = new BulkFrame.HaveMap(map(0, 1, 2), Bitmap.all(CoreProbe.PAGES), false);
        assertThat(resumed.frames(UP, BulkFrame.HaveMap.class)).containsExactly(map);
        assertThat(resumed.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(1, 1)));
        assertThat(resumed.frames(UP, BulkFrame.Grant.class)).hasSize(1);
        assertThat(resumed.frames(DOWN, BulkFrame.HaveMap.class)).containsExactly(map);
        assertThat(resumed.sentChunks(DOWN)).containsExactly(0, 2);
        assertThat(resumed.core.memberState()).isEqualTo(new MemberState.Receiving(3L * CHUNK));
        assertThat(resumed.core.lacks(1)).isFalse();
        assertThat(resumed.core.lacks(3)).isTrue();
    }

    @Test
    void whatIsFoundIsToldAtOnceToWhoPushesItAndPassedOn() {
        node.openParent(ALL).open(OTHER, "x", LinkRole.CHILD, NONE).openChild(DOWN, map(1));
        node.pages(UP).chunksFound(map(0, 1, 2));
        assertThat(node.frames(UP, BulkFrame.Have.class)).containsExactly(new BulkFrame.Have(0, 2));
        assertThat(node.frames(OTHER, BulkFrame.Have.class)).as("gathered").isEmpty();
        assertThat(node.sentChunks(DOWN)).containsExactly(0, 2);
        assertThat(node.core.memberState()).isEqualTo(new MemberState.Receiving(3L * CHUNK));
        assertThat(node.inside.unstoredBytes()).isZero();
        node.after(100);
        assertThat(node.frames(OTHER, BulkFrame.Have.class)).containsExactly(new BulkFrame.Have(0, 2));
    }

    @Test
    void whatCameBeforeItWasFoundCountsOnceAndWhatComesAfterwardsIsADuplicate() {
        node.openParent(ALL).pages(UP).take(UP, 0).chunk(UP, 1);
        node.chunksFound(map(0, 1, 2));
        assertThat(node.inside.verifiedChunks()).isEqualTo(map(0, 2));
        assertThat(node.inside.unstoredBytes()).isEqualTo(CHUNK);
        node.verified(1).stored(1);
        assertThat(node.core.memberState()).isEqualTo(new MemberState.Receiving(3L * CHUNK));
        node.chunk(UP, 2);
        assertThat(node.effects(TransferEffect.Drop.class))
                .extracting(TransferEffect.Drop::reason)
                .containsExactly(TransferEffect.DropReason.DUPLICATE);
        assertThat(node.core.stats().duplicateBytes()).isEqualTo(CHUNK);
    }

    @Test
    void saysNothingOfItsProgressOnceItHasTheFile() {
        node.openParent(ALL).pages(UP).take(UP, 0).chunksFound(ALL);
        node.finished();
        assertThat(node.effects(TransferEffect.Progressed.class))
                .containsExactly(new TransferEffect.Progressed(new MemberState.Verified()));
        node.after(1000);
        assertThat(node.effects(TransferEffect.Progressed.class)).isEmpty();
    }

    @Test
    void finishesWhenTheRestIsFound() {
        node.openParent(ALL).pages(UP).take(UP, 0).chunksFound(ALL);
        assertThat(node.effects(TransferEffect.Finish.class)).hasSize(1);
        assertThat(node.core.lacksChunks()).isFalse();
    }

    @Test
    void aPureRelayHasNothingToFind() {
        node.openParent(ALL).openChild(DOWN, NONE).pages(UP).storeFailed("disk full");
        node.chunksFound(map(3));
        assertThat(node.inside.verifiedChunks().cardinality()).isZero();
        assertThat(node.sentChunks(DOWN)).isEmpty();
    }

    @Test
    void pagesGoAheadOfTheirChunks() {
        node.openParent(ALL).openChild(DOWN, NONE).pages(UP).chunk(UP, 0).verified(0);
        assertThat(node.effects(TransferEffect.SendPage.class))
                .extracting(TransferEffect.SendPage::page)
                .containsExactly(0, 1, 2, 3);
        node.chunk(UP, 1).verified(1);
        assertThat(node.sentChunks(DOWN)).containsExactly(1);
        assertThat(node.effects(TransferEffect.SendPage.class)).isEmpty();
        node.chunk(UP, 64).verified(64);
        assertThat(node.effects(TransferEffect.SendPage.class))
                .extracting(TransferEffect.SendPage::page)
                .containsExactly(4);
    }

    @Test
    void finishesAtOnceWhenAllIsStored() {
        CoreProbe resumed = CoreProbe.recovering().recovered(ALL, Bitmap.all(CoreProbe.PAGES));
        assertThat(resumed.effects(TransferEffect.Finish.class)).hasSize(1);
    }

    @Test
    void relaysWhenItCannotEvenOpenItsFile() {
        CoreProbe resumed = CoreProbe.recovering().openParent(ALL).openChild(DOWN, NONE);
        resumed.storeFailed("no such directory");
        for (int link : new int[] {UP, DOWN}) {
            assertThat(resumed.frames(link, BulkFrame.class))
                    .startsWith(
                            new BulkFrame.PureRelay(),
                            resumed.frames(link, BulkFrame.HaveMap.class).get(0));
        }
        assertThat(resumed.core.memberState()).isEqualTo(new MemberState.Failed("no such directory"));
        resumed.recovered(ALL, Bitmap.all(CoreProbe.PAGES));
        assertThat(resumed.inside.verifiedChunks().cardinality()).isZero();
        resumed.pages(UP).chunk(UP, 4).verified(4);
        assertThat(resumed.sentChunks(DOWN)).containsExactly(4);
    }

    @Test
    void theSourceMakesPagesJustAheadOfWhatIsTaken() {
        TransferHeader large = Fixtures.header(Fixtures.node("s"), 2000L * CHUNK);
        CoreProbe source = new CoreProbe(TransferCore.source(large, Fixtures.settings()));
        int ahead = Fixtures.settings().pagesAhead();
        for (int page = 0; page < ahead; page++) {
            assertThat(source.last).containsExactly(new TransferEffect.MakePage(page));
            source.pageReady(page);
        }
        assertThat(source.last).isEmpty();
    }

    private static CoreProbe streaming() {
        TransferHeader stream = Fixtures.stream(Fixtures.node("s"), 2000L * CHUNK);
        return new CoreProbe(TransferCore.source(stream, Fixtures.settings()))
                .linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD)
                .frame(DOWN, new BulkFrame.HaveMap(Bitmap.none(0), Bitmap.none(0), false))
                .frame(DOWN, new BulkFrame.Upstream(new StripeSet(1, 1)));
    }

    /** A receiver that compares them with what it has grants nothing meanwhile. */
    @Test
    void pagesOfOneChunkGoAsManyChunksAheadAsFullOnes() {
        CoreProbe source = streaming();
        int sent = 0;
        int made = 0;
        do {
            source.pageReady(made++);
            sent += source.effects(TransferEffect.SendPage.class).size();
        } while (!source.effects(TransferEffect.MakePage.class).isEmpty());
        assertThat(sent).isEqualTo(Fixtures.settings().pagesAhead() * TransferHeader.CHUNKS_PER_PAGE_MAX);
    }

    @Test
    void theSourceOfAStreamBelievesNobodyWhereItEnds() {
        BulkFrame.End end = BulkFrame.End.of(5, "0".repeat(64));
        CoreProbe source = streaming().frame(DOWN, end);
        assertThat(source.closed())
                .singleElement()
                .matches(close -> close.reason().contains("before the source reached it"));
        source.in((core, now) -> core.streamEnded(now, BulkFrame.End.of(7, "1".repeat(64))));
        assertThat(source.core.header().fileBytes()).isEqualTo(7);
    }

    @Test
    void aSourceThatCannotReadFailsTheTransfer() {
        CoreProbe source = new CoreProbe(TransferCore.source(HEADER, Fixtures.settings()));
        source.open(DOWN, "c", LinkRole.CHILD, NONE).sourceFailed("file changed");
        assertThat(source.core.memberState()).isEqualTo(new MemberState.Failed("file changed"));
        assertThat(source.closed()).hasSize(1);
    }

    @Test
    void refusesFramesBeforeTheHaveMap() {
        node.linkOpened(UP, Fixtures.node("p"), LinkRole.PARENT);
        node.frame(UP, new BulkFrame.Grant(1));
        assertThat(node.closed()).hasSize(1);
        assertThat(node.closed().get(0).reason()).contains("first frame").contains("p#1");
    }

    static List<BulkFrame> absurdFrames() {
        return List.of(
                new BulkFrame.HaveMap(Bitmap.none(299), Bitmap.none(CoreProbe.PAGES), false),
                new BulkFrame.HaveMap(Bitmap.none(300), Bitmap.none(3), false),
                new BulkFrame.Have(-1, 3),
                new BulkFrame.Have(4, 3),
                new BulkFrame.Have(3, 300),
                new BulkFrame.Grant(-1),
                new BulkFrame.Grant(Long.MAX_VALUE),
                new BulkFrame.Stopped(0),
                new BulkFrame.Request(List.of()),
                new BulkFrame.Request(List.of(300)),
                new BulkFrame.Request(List.of(-1)),
                new BulkFrame.Request(List.of(4, 4)));
    }

    @ParameterizedTest
    @MethodSource("absurdFrames")
    void closesTheLinkOfAnAbsurdFrameAndGoesOn(BulkFrame frame) {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, map(1)).frame(OTHER, frame);
        assertThat(node.closed())
                .extracting(TransferEffect.CloseLink::link, TransferEffect.CloseLink::cause)
                .containsExactly(tuple(OTHER, TransferEffect.CloseCause.PROTOCOL_ERROR));
        assertThat(node.core.stats().protocolErrors()).isEqualTo(1);
        node.pages(UP).chunk(UP, 0);
        assertThat(node.effects(TransferEffect.Verify.class)).hasSize(1);
    }

    @Test
    void refusesAGrantThatGoesBack() {
        node.openParent(NONE).frame(UP, new BulkFrame.Grant(100)).frame(UP, new BulkFrame.Grant(99));
        assertThat(node.closed().get(0).reason()).contains("credit from 100 to 99");
    }

    static List<TransferCore.Call> absurdPayload() {
        return List.of(
                (core, now) -> core.chunkReceived(now, UP, 300, CHUNK, 1),
                (core, now) -> core.chunkReceived(now, UP, -1, CHUNK, 1),
                (core, now) -> core.chunkReceived(now, UP, 0, CHUNK - 1, 1),
                (core, now) -> core.chunkReceived(now, UP, 0, CHUNK, 1),
                (core, now) -> core.pageReceived(now, UP, 2, 32, 1),
                (core, now) -> core.pageReceived(now, UP, 0, 31, 1));
    }

    @ParameterizedTest
    @MethodSource("absurdPayload")
    void closesTheLinkOfPayloadThatBreaksTheRules(TransferCore.Call payload) {
        node.openParent(NONE).in(payload);
        assertThat(node.closed()).hasSize(1);
        assertThat(node.effects(TransferEffect.Drop.class))
                .extracting(TransferEffect.Drop::reason)
                .containsExactly(TransferEffect.DropReason.PROTOCOL_ERROR);
    }

    @Test
    void relaysTheChunksOfABatchTogetherAtItsEnd() {
        CoreProbe relay =
                CoreProbe.receiver().openParent(Bitmap.all(300)).pages(UP).openChild(DOWN, Bitmap.none(300));
        List<Integer> chunks = List.of(0, 1, 2);
        chunks.forEach(index -> relay.chunk(UP, index));

        for (int index : chunks) {
            assertThat(relay.core.batch(relay.nowNanos, (core, now) -> core.chunkVerified(now, index)))
                    .isEmpty();
        }

        assertThat(relay.after(0).effects(TransferEffect.SendChunk.class))
                .extracting(TransferEffect.SendChunk::index)
                .isEqualTo(chunks);
    }

    @Test
    void aSourceWithoutContentFailsInsteadOfRelaying() {
        TransferCore source = TransferCore.source(Fixtures.header(Fixtures.node("source"), 1000), Fixtures.settings());

        assertThat(source.storeFailed(0, "withdrawn")).noneMatch(TransferEffect.MakePage.class::isInstance);
        assertThat(source.memberState()).isEqualTo(new MemberState.Failed("withdrawn"));
        assertThat(source.isOver()).isTrue();
    }
}
