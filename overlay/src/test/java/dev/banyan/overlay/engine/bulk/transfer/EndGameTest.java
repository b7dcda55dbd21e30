package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.OTHER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The end of a file of 300 chunks: nine are the last few. */
class EndGameTest {
    private static final Bitmap ALL = Bitmap.all(300);
    private static final Bitmap NONE = Bitmap.none(300);
    private static final int THIRD = 4;

    private CoreProbe node = CoreProbe.receiver();

    /** The first chunks come from an upstream, so many milliseconds apart; two other neighbours have the whole file. */
    private void takeUpTo(int end, long millisApart) {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, ALL).open(THIRD, "y", LinkRole.CHILD, ALL);
        node.pages(UP);
        for (int index = 0; index < end; index++) {
            node.after(millisApart).take(UP, index);
        }
    }

    /** With the last nine chunks the upstream becomes slow: the last but so many comes after 300 ms, and nothing for 200 more. */
    private void upstreamBecomesSlow(int lacking) {
        takeUpTo(299 - lacking, 1);
        node.after(300).take(UP, 299 - lacking).after(200);
    }

    private List<BulkFrame.Request> requests(int link) {
        return node.frames(link, BulkFrame.Request.class);
    }

    private static BulkFrame.Request request(int chunk) {
        return new BulkFrame.Request(List.of(chunk));
    }

    @Test
    void asksOtherNeighboursForLateChunksFromTheLastOnAndEachForOneAtATime() {
        takeUpTo(291, 1);
        node.after(300).take(UP, 291).after(199);
        assertThat(node.core.stats().requestedChunks()).isZero();
        assertThat(node.core.nextWakeNanos()).isEqualTo(node.nowNanos + Fixtures.MILLI);
        node.after(1);
        assertThat(requests(OTHER)).containsExactly(request(299));
        assertThat(requests(THIRD)).containsExactly(request(298));
        assertThat(node.upstreamLink(0)).as("it may still be first").hasValue(UP);
        node.chunk(OTHER, 299);
        assertThat(requests(OTHER)).containsExactly(request(297));
    }

    @Test
    void tellsTheUpstreamAtOnceWhatTheSecondNeighbourHasBrought() {
        upstreamBecomesSlow(8);
        node.chunk(OTHER, 299).verified(299);
        assertThat(node.frames(UP, BulkFrame.Have.class)).containsExactly(new BulkFrame.Have(299, 299));
        node.chunk(UP, 299);
        assertThat(node.core.stats().duplicateBytes()).as("it was under way").isEqualTo(Fixtures.CHUNK);
    }

    @Test
    void theSecondNeighbourNeedNotSendWhatTheFirstHasBrought() {
        upstreamBecomesSlow(1);
        assertThat(requests(OTHER)).containsExactly(request(299));
        node.chunk(UP, 299);
        assertThat(node.frames(OTHER, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(StripeSet.NONE));
    }

    @Test
    void asksTheSecondNeighbourForMoreOnlyWhenItsCreditForWhatAnotherBroughtIsBack() {
        takeUpTo(297, 1);
        node.linkClosed(THIRD).after(300).take(UP, 297).after(200);
        assertThat(requests(OTHER)).containsExactly(request(299));
        node.chunk(UP, 299);
        assertThat(requests(OTHER)).as("the copy may be wrong").isEmpty();
        node.verified(299);
        assertThat(requests(OTHER)).isEmpty();
        node.chunk(OTHER, 299).frame(OTHER, new BulkFrame.Stopped(Fixtures.CHUNK));
        assertThat(requests(OTHER)).containsExactly(request(298));
        assertThat(node.frames(OTHER, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(2 * Fixtures.CHUNK));
    }

    @Test
    void asksAThirdNeighbourAndNotTheSlowOneAgainWhenTheSecondDoesNotAnswer() {
        upstreamBecomesSlow(1);
        node.after(2000);
        assertThat(node.core.stats().expiredRequests()).isEqualTo(1);
        assertThat(requests(UP)).isEmpty();
        assertThat(requests(THIRD)).containsExactly(request(299));
    }

    @Test
    void aTimeWithoutNeighboursDoesNotCountAsSlowness() {
        takeUpTo(250, 1);
        for (int link : List.of(UP, OTHER, THIRD)) {
            node.linkClosed(link);
        }
        node.after(3_600_000);
        node.open(5, "p", LinkRole.PARENT, NONE).open(6, "x", LinkRole.CHILD, ALL);
        for (int index = 250; index < 298; index++) {
            node.after(1).take(5, index);
        }
        node.after(300).take(5, 298).after(200);
        assertThat(requests(6)).containsExactly(request(299));
    }

    @Test
    void whoSentAWrongChunkIsNotAskedAgainWhileASecondNeighbourHasIt() {
        upstreamBecomesSlow(1);
        node.linkClosed(THIRD);
        node.chunk(UP, 299).rejected(299);
        assertThat(requests(UP)).isEmpty();
        node.frame(OTHER, new BulkFrame.Stopped(0));
        assertThat(requests(OTHER)).containsExactly(request(299));
    }

    @Test
    void theOnlyNeighbourIsAskedForWhatItSentWrong() {
        node.openParent(ALL).pages(UP);
        for (int index = 0; index < 299; index++) {
            node.after(1).take(UP, index);
        }
        node.after(700).chunk(UP, 299).rejected(299);
        node.frame(UP, new BulkFrame.Stopped(300 * Fixtures.CHUNK));
        assertThat(requests(UP)).containsExactly(request(299));
    }

    @Test
    void asksNoThirdNeighbourWhileTheSecondHasTime() {
        upstreamBecomesSlow(1);
        node.after(1000).after(999);
        assertThat(node.core.stats().requestedChunks()).isEqualTo(1);
    }

    @Test
    void chunksThatAlwaysCameSlowlyAreNotLate() {
        takeUpTo(291, 400);
        for (int index = 291; index < 300; index++) {
            node.after(400).take(UP, index);
        }
        assertThat(node.core.stats().requestedChunks()).isZero();
    }

    @Test
    void theRestOfAResumedFileIsNotLateBeforeItIsKnownHowFastChunksCome() {
        BitSet stored = new BitSet();
        stored.set(0, 295);
        node = CoreProbe.recovering().recovered(Bitmap.of(300, stored), Bitmap.all(CoreProbe.PAGES));
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, ALL);
        for (int index = 295; index < 300; index++) {
            node.after(400).take(UP, index);
        }
        assertThat(node.core.stats().requestedChunks()).isZero();
    }

    @Test
    void whatIsMoreThanAFewChunksIsLeftToTheUpstream() {
        takeUpTo(290, 1);
        node.after(499).take(UP, 290).after(499);
        assertThat(node.core.stats().requestedChunks()).isZero();
    }
}
