package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.OTHER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.map;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who pushes a file that goes by one tree; with stripes: {@link StripedCoreTest}. */
class UpstreamChoiceTest {
    private static final Bitmap ALL = Bitmap.all(300);
    private static final Bitmap NONE = Bitmap.none(300);

    private final CoreProbe node = CoreProbe.receiver();

    @Test
    void takesTheNeighbourItLearntFromAsUpstreamAndGrantsThreeQuartersOfTheWindow() {
        node.openParent(NONE);
        assertThat(node.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(1, 1)));
        assertThat(node.frames(UP, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(12 << 20));
        assertThat(node.upstreamLink(0)).hasValue(UP);
    }

    @Test
    void takesNoChildAsUpstreamThatHasNothing() {
        node.open(OTHER, "x", LinkRole.CHILD, NONE);
        assertThat(node.upstreamLink(0)).isEmpty();
        node.frame(OTHER, new BulkFrame.Have(3, 4));
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void takesAPureRelayAsUpstreamIfNobodyElseHasAnything() {
        node.open(OTHER, "x", LinkRole.CHILD, NONE).frame(OTHER, new BulkFrame.PureRelay());
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void changesAnIdleUpstreamForANeighbourThatHasMuchMore() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, ALL).after(499);
        assertThat(node.upstreamLink(0)).hasValue(UP);
        node.after(1);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
        assertThat(node.frames(UP, BulkFrame.Upstream.class)).containsExactly(new BulkFrame.Upstream(StripeSet.NONE));
        assertThat(node.frames(OTHER, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(4 << 20));
    }

    @Test
    void anUpstreamIsNotIdleUntilAStalledNodeHasReadItsSockets() {
        node.openParent(ALL).open(OTHER, "x", LinkRole.CHILD, ALL).pages(UP).after(200);
        node.core.batch(node.nowNanos, (core, now) -> core.frameReceived(now, OTHER, new BulkFrame.Have(0, 0)));

        assertThat(node.after(400).after(49).upstreamLink(0)).hasValue(UP);
        assertThat(node.core.nextWakeNanos()).isEqualTo(node.nowNanos + Fixtures.MILLI);
        assertThat(node.after(1).upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void aNodeThatStallsRepeatedlyKeepsItsUpstreamUntilItHasRecovered() {
        node.openParent(ALL).open(OTHER, "x", LinkRole.CHILD, ALL).pages(UP);
        for (int i = 0; i < 2; i++) {
            node.core.batch(node.nowNanos, (core, now) -> core.frameReceived(now, OTHER, new BulkFrame.Have(0, 0)));
            node.after(100);
        }

        assertThat(node.after(1999).upstreamLink(0)).hasValue(UP);
        assertThat(node.after(1).upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void doesNotWaitForAnUpstreamThatWaitsForThisNode() {
        node.openParent(NONE).frame(UP, new BulkFrame.Upstream(new StripeSet(1, 1)));
        node.open(OTHER, "x", LinkRole.CHILD, ALL);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void anUpstreamWhoseChunksTakeLongIsNotIdleBetweenThem() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, ALL).pages(UP);
        node.after(400).take(UP, 0).after(1100);
        assertThat(node.upstreamLink(0)).as("three gaps of 400 ms").hasValue(UP);
        node.after(100);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void theSilenceOfAnUpstreamWhoseChunksComeFastAgainIsSoonAsShortAsBefore() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, ALL).pages(UP);
        node.after(400).take(UP, 0);
        for (int i = 1; i < 10; i++) {
            node.after(10).take(UP, i);
        }
        node.after(499);
        assertThat(node.upstreamLink(0)).hasValue(UP);
        node.after(1);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void grantsTheRestToTheNewUpstreamOnceTheOldOneHasStopped() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, ALL).after(500);
        node.frame(UP, new BulkFrame.Stopped(0));
        assertThat(node.frames(OTHER, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(12 << 20));
    }

    @Test
    void changesASuspectedUpstreamAtOnce() {
        node.openParent(ALL).open(OTHER, "x", LinkRole.CHILD, map(1)).linkSuspected(UP, true);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void takesAnotherUpstreamWhenItsLinkCloses() {
        node.openParent(ALL).open(OTHER, "x", LinkRole.CHILD, map(1)).linkClosed(UP);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
    }

    @Test
    void changesToTheNeighbourItLearntFromAsSoonAsThatHasAnythingMore() {
        node.open(OTHER, "x", LinkRole.PARENT, NONE).frame(OTHER, new BulkFrame.Upstream(new StripeSet(1, 1)));
        assertThat(node.upstreamLink(0)).as("its parent by default").hasValue(OTHER);
        node.openParent(map(5, 6));
        assertThat(node.upstreamLink(0)).hasValue(UP);
    }

    @Test
    void staysWithAPureRelayWhereAllOthersWaitForThisNodeToo() {
        for (int link = OTHER; link <= OTHER + 1; link++) {
            node.open(link, "x" + link, LinkRole.CHILD, NONE).frame(link, new BulkFrame.PureRelay());
            node.frame(link, new BulkFrame.Upstream(new StripeSet(1, 1)));
        }
        long changes = node.core.stats().upstreamChanges();
        node.after(0).after(0);
        assertThat(node.core.stats().upstreamChanges()).isEqualTo(changes).isPositive();
    }

    @Test
    void asksForWhatItsUpstreamSentWrongAlsoWhenItComesBackToIt() {
        node.openParent(ALL).pages(UP);
        for (int index = 0; index < 299; index++) {
            node.take(UP, index);
        }
        node.open(OTHER, "x", LinkRole.PARENT, NONE).chunk(UP, 299);
        node.linkSuspected(UP, true).rejected(299);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
        node.linkSuspected(UP, false).frame(UP, new BulkFrame.Stopped(300 * Fixtures.CHUNK));
        assertThat(node.upstreamLink(0)).hasValue(UP);
        assertThat(node.frames(UP, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(299)));
    }
}
