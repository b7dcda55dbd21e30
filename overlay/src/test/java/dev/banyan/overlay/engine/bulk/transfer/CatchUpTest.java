package dev.banyan.overlay.engine.bulk.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A recipient of an unplanned transfer whose link to the source is replaced. */
class CatchUpTest {
    private static final Bitmap ALL = Bitmap.all(300);
    private static final int FIRST_LINK = 1;
    private static final int SOURCE = 2;
    private static final int CHILD = 3;
    private static final int THIRD_LINK = 4;

    private final CoreProbe node = CoreProbe.oneOf(3, 1);

    private CoreProbe connectToSource(int link) {
        return node.open(link, node.core.header().source().name(), LinkRole.PARENT, ALL);
    }

    private CoreProbe receiveFromRelay() {
        return node.open(FIRST_LINK, "relay", LinkRole.PARENT, ALL)
                .pages(FIRST_LINK)
                .take(FIRST_LINK, 0);
    }

    private CoreProbe reconnectAfter(int chunks) {
        connectToSource(FIRST_LINK).pages(FIRST_LINK);
        IntStream.range(0, chunks).forEach(index -> node.take(FIRST_LINK, index));
        node.linkClosed(FIRST_LINK);
        return connectToSource(SOURCE);
    }

    @Test
    void receivesFromADisplacedMemberInsteadOfTheSource() {
        reconnectAfter(10).after(1999);
        assertThat(node.upstreamLink(0)).isEmpty();
        node.open(CHILD, "x", LinkRole.CHILD, ALL).after(1);
        assertThat(node.upstreamLink(0)).hasValue(CHILD);
    }

    @Test
    void leavesTheSourceForAMemberThatConnectsAfterTheGracePeriod() {
        reconnectAfter(10).after(2000);
        assertThat(node.upstreamLink(0)).hasValue(SOURCE);
        node.open(CHILD, "x", LinkRole.CHILD, ALL);
        assertThat(node.upstreamLink(0)).hasValue(CHILD);
    }

    @Test
    void returnsToTheSourceOnceItHasCaughtUp() {
        Bitmap ahead = CoreProbe.map(IntStream.range(0, 100).toArray());
        reconnectAfter(10).open(CHILD, "x", LinkRole.CHILD, ahead).after(1999);
        IntStream.range(10, 100).forEach(index -> node.take(CHILD, index).after(1));
        assertThat(node.upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void abandonsAMemberThatDoesNotSendWhatItOffers() {
        reconnectAfter(10).after(2000).open(CHILD, "x", LinkRole.CHILD, ALL).after(1999);
        assertThat(node.upstreamLink(0)).hasValue(CHILD);
        node.after(1).after(100);
        assertThat(node.upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void leavesASlowMemberAtTheTimeLimit() {
        reconnectAfter(10).open(CHILD, "x", LinkRole.CHILD, ALL);
        IntStream.range(10, 41).forEach(index -> node.after(1000).take(CHILD, index));
        assertThat(node.upstreamLink(0)).hasValue(CHILD);
        node.after(1000).after(100);
        assertThat(node.upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void waitsLongerForASilentRelay() {
        receiveFromRelay().after(3000).linkClosed(FIRST_LINK);
        connectToSource(SOURCE).after(6999);
        assertThat(node.upstreamLink(0)).isEmpty();
        assertThat(node.after(1).upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void waitsForARelayThatFallsSilentBeforeItsFirstChunk() {
        CoreProbe orphan = CoreProbe.receiver().openParent(ALL).after(3000).linkClosed(CoreProbe.UP);
        orphan.open(SOURCE, orphan.core.header().source().name(), LinkRole.PARENT, ALL)
                .after(9999);
        assertThat(orphan.upstreamLink(0)).isEmpty();
        assertThat(orphan.after(1).upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void doesNotWaitLongerForACrashedRelay() {
        receiveFromRelay().linkClosed(FIRST_LINK);
        assertThat(connectToSource(SOURCE).after(2000).upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void aFlappingLinkDoesNotExtendTheGracePeriod() {
        reconnectAfter(10).after(1500).linkClosed(SOURCE);
        connectToSource(THIRD_LINK).after(500);
        assertThat(node.upstreamLink(0)).hasValue(THIRD_LINK);
    }

    @Test
    void receivesASmallRemainderFromTheSourceAtOnce() {
        assertThat(reconnectAfter(250).upstreamLink(0)).hasValue(SOURCE);
    }

    @Test
    void staysWithTheSourceIfItsLinkHasNotChanged() {
        connectToSource(SOURCE).pages(SOURCE).take(SOURCE, 0).open(CHILD, "x", LinkRole.CHILD, ALL);
        assertThat(node.upstreamLink(0)).hasValue(SOURCE);
    }
}
