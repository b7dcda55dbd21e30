package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.DOWN;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.OTHER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.map;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A member whose two stripes come from "p" and "q". */
class PullTest {
    private static final BulkFrame.Status SERVES =
            new BulkFrame.Status(StripeSet.NONE, true, false, false, false, false);
    private static final BulkFrame.Status LAGS = new BulkFrame.Status(StripeSet.NONE, true, true, true, false, false);

    private CoreProbe node = CoreProbe.striped(2, Fixtures.settings()).planned("p", "q");

    private void open(int link, String peer, boolean remote, Bitmap has) {
        node.in((core, now) -> core.linkOpened(now, link, Fixtures.node(peer), LinkRole.PARENT, remote))
                .frame(link, new BulkFrame.HaveMap(has, Bitmap.all(CoreProbe.PAGES), true))
                .pages(link);
    }

    private List<Integer> pulled(int link) {
        return node.frames(link, BulkFrame.Pull.class).stream()
                .flatMap(pull -> pull.indexes().stream())
                .toList();
    }

    private void beginToPull(Bitmap atOther) {
        open(UP, "p", false, map());
        open(OTHER, "q", false, atOther);
        node.frame(OTHER, SERVES).frame(UP, LAGS).frame(UP, new BulkFrame.Stopped(0));
    }

    @Test
    void onlyTheLaggingStripeIsPulled() {
        beginToPull(map(0, 1, 2, 3));

        assertThat(pulled(OTHER)).containsExactly(0, 2);
        assertThat(node.upstreamLink(0)).isEmpty();
        assertThat(node.upstreamLink(1)).hasValue(OTHER);
    }

    @Test
    void aStripeIsPulledOnlyAfterItsUpstreamHasConfirmedTheStop() {
        node.planned("p", "p");
        open(UP, "p", false, map());
        open(OTHER, "q", false, map(0, 1));
        node.frame(OTHER, SERVES)
                .frame(UP, new BulkFrame.Status(new StripeSet(2, 1), true, false, false, false, false));
        assertThat(pulled(OTHER)).isEmpty();
        node.frame(UP, new BulkFrame.Stopped(0));
        assertThat(pulled(OTHER)).containsExactly(0);
        assertThat(node.upstreamLink(1)).hasValue(UP);
    }

    @Test
    void aChunkIsPulledElsewhereOnlyAfterADecline() {
        beginToPull(map(0));
        node.frame(UP, new BulkFrame.HaveList(List.of(0)));
        assertThat(pulled(UP)).isEmpty();

        node.frame(OTHER, new BulkFrame.Decline(List.of(0)));

        assertThat(pulled(UP)).containsExactly(0);
        assertThat(node.chunk(UP, 0).effects(TransferEffect.Verify.class)).hasSize(1);
    }

    @Test
    void aDownloadPullsWhatItsReaderNeedsBeforeRarerChunks() {
        TransferHeader header =
                CoreProbe.HEADER.withNameAndKind("layer", new TransferKind.Fetched(new OriginFetch("key", 1)));
        node = new CoreProbe(TransferCore.recovering(header, Fixtures.settings(), Optional.empty(), 1))
                .recovered(map(), map())
                .planned("p", "q");
        node.linkOpened(UP, Fixtures.node("p"), LinkRole.PARENT)
                .frame(UP, new BulkFrame.HaveMap(map(0, 20, 22, 24), map(), true));
        node.linkOpened(OTHER, Fixtures.node("q"), LinkRole.PARENT)
                .frame(OTHER, new BulkFrame.HaveMap(map(0), map(), true));

        node.frame(OTHER, SERVES).frame(UP, LAGS);

        assertThat(pulled(UP)).hasSize(2).contains(0);
    }

    @Test
    void aStripeFromAnotherSiteStaysPushed() {
        open(UP, "p", true, map());
        open(OTHER, "q", false, map());

        assertThat(node.frame(UP, LAGS).upstreamLink(0)).hasValue(UP);
    }

    @Test
    void stalledPullsReturnToThePlannedParent() {
        beginToPull(map());

        assertThat(node.after(4000).upstreamLink(0)).hasValue(UP);
    }

    @Test
    void aPeerThatNeverRespondsToPullsLosesItsLink() {
        beginToPull(map(0));

        assertThat(node.after(30_000).closed())
                .extracting(TransferEffect.CloseLink::link)
                .containsExactly(OTHER);
    }

    @Test
    void aSlowLinkGetsOnePulledChunkAndTheRestIsDeclined() {
        open(UP, "p", false, map());
        open(DOWN, "c", false, map());
        node.take(UP, 0).take(UP, 2);

        assertThat(node.frame(DOWN, new BulkFrame.Pull(List.of(0, 2))).sentChunks(DOWN))
                .containsExactly(0);
        assertThat(node.after(500).frames(DOWN, BulkFrame.Decline.class))
                .containsExactly(new BulkFrame.Decline(List.of(2)));
    }

    @Test
    void anUnsolicitedDeclineClosesTheLink() {
        open(DOWN, "c", false, map());

        assertThat(node.frame(DOWN, new BulkFrame.Decline(List.of(5))).closed()).hasSize(1);
    }

    @Test
    void aLossyStripeIsDividedAmongParallelLinks() {
        open(UP, "p", true, map());

        assertThat(node.frame(UP, BulkFrame.Status.withoutLoad(true)).effects(TransferEffect.ParallelLinksWanted.class))
                .hasSize(1);
        List.of(11, 12, 13).forEach(link -> open(link, "p", true, map()));

        assertThat(IntStream.of(0, 2, 4, 6)
                        .map(chunk -> node.upstreamLink(chunk).orElseThrow()))
                .containsExactly(UP, 11, 12, 13);
    }
}
