package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.CachesSearched;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.ClaimFetch;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.ContentKept;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.ContentSought;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.FetchGranted;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.FetchProgressed;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FetchLeasesTest extends OneDirectory {
    private static final String KEY = "sha256:content";

    private void becomeRoot() {
        neighbourUp(CHILD, LinkRole.CHILD).neighbourUp(X, LinkRole.CHILD);
        group(SELF, CHILD, X).membersAttached(members(CHILD, X)).after(10_000);
    }

    private void claim(String key) {
        from(CHILD, new ClaimFetch(key, CHILD, 0, false, Optional.empty()));
    }

    /** CHILD claims the key, and all members except X respond that they lack it. Returns X's response. */
    private CachesSearched lookUp(String key) {
        claim(key);
        assertThat(grantees()).isEmpty();
        CachesSearched response =
                new CachesSearched(key, sentTo(X, ContentSought.class).get(0).lookup(), Optional.empty());
        told(directory.cacheSearched(nowNanos, key, false)).from(CHILD, response);
        return response;
    }

    private List<NodeId> grantees() {
        return Stream.of(CHILD, X)
                .filter(node -> !sentTo(node, FetchGranted.class).isEmpty())
                .toList();
    }

    private static TransferHeader downloadBy(NodeId source) {
        return Fixtures.header(source, 1000).withNameAndKind("file", new TransferKind.Fetched(new OriginFetch(KEY, 1)));
    }

    @Test
    void aReturningSourceAcceptsThatItsDownloadWasTakenOver() {
        TransferHeader own = downloadBy(SELF);
        TransferMessage.Ended end = new TransferMessage.Ended(own.id(), "another member took over the download", false);
        neighbours().send(own);

        from(PARENT, end);

        assertThat(sentTo(PARENT))
                .as("an announcement would get the same response again")
                .isEmpty();
        assertThat(sentTo(CHILD)).containsExactly(end);
        assertThat(effects(CoordinatorEffect.End.class)).singleElement().matches(CoordinatorEffect.End::mayReturn);
    }

    @Test
    void aRecipientThatFailedJoinsTheTransferAgainForTheNextRequest() {
        TransferHeader offer = downloadBy(X);
        neighbours().from(PARENT, announce(offer, false));
        told(directory.want(nowNanos, KEY, true));
        localState(offer.id(), new MemberState.Failed("the disk is full"));
        told(directory.unwant(nowNanos, KEY));

        told(directory.want(nowNanos, KEY, true));
        assertThat(effects(CoordinatorEffect.Start.class)).hasSize(1);

        told(directory.want(nowNanos, KEY, true));
        assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
    }

    @Test
    void theClaimantDownloadsAsSoonAsAllCachesLackTheContent() {
        becomeRoot();
        CachesSearched response = lookUp(KEY);
        assertThat(grantees()).isEmpty();
        from(X, new CachesSearched(KEY, response.lookup() - 1, Optional.empty()));
        assertThat(grantees()).isEmpty();
        from(X, response);
        assertThat(grantees()).containsExactly(CHILD);
    }

    @Test
    void aStarvedRootWaitsLongerForReportsBeforeItReassignsALease() {
        becomeRoot();
        from(X, lookUp(KEY));
        directory.setStarved(true);

        after(10_000).from(X, new ClaimFetch(KEY, X, 0, false, Optional.empty()));
        assertThat(sentTo(X)).isEmpty();

        after(10_000).from(X, new ClaimFetch(KEY, X, 0, false, Optional.empty()));
        assertThat(sentTo(X, ContentSought.class)).hasSize(1);
    }

    @Test
    void aMemberThatEvictedItsOwnDownloadGetsItFromAnotherCache() {
        becomeRoot();
        from(X, lookUp(KEY)).from(CHILD, new FetchProgressed(KEY, CHILD, 1, true));
        lookUp(KEY);
        from(X, new ContentKept(KEY, X, Optional.empty()));
        assertThat(grantees()).containsExactly(X);
    }

    @Test
    void aKeeperIsFoundAgainAtOnceButNotForever() {
        becomeRoot();
        for (int grant = 1; grant <= FetchLeases.HOLDER_LEASES_MAX; grant++) {
            lookUp(KEY);
            from(X, new ContentKept(KEY, X, Optional.empty()));
            assertThat(grantees()).containsExactly(X);
            from(X, new FetchProgressed(KEY, X, grant, true));
        }

        claim(KEY);

        assertThat(grantees()).containsExactly(CHILD);
        assertThat(sentTo(X, ContentSought.class))
                .as("the keeper cannot take over again")
                .isEmpty();
    }

    @Test
    void aKeeperServesOneClaimantAfterAnother() {
        becomeRoot();
        for (int grant = 1; grant <= 2 * FetchLeases.HOLDER_LEASES_MAX; grant++) {
            from(CHILD, new ClaimFetch(KEY, new NodeId("claimant-" + grant, 1, "host:1"), 0, false, Optional.empty()));
            assertThat(grantees()).isEmpty();

            from(X, new ContentKept(KEY, X, Optional.empty()));

            assertThat(grantees()).containsExactly(X);
            from(X, new FetchProgressed(KEY, X, grant, true)).after(1000);
        }
    }

    @Test
    void theClaimantDownloadsIfTheKeeperNeverOffersTheContent() {
        becomeRoot();
        lookUp(KEY);
        from(X, new ContentKept(KEY, X, Optional.empty())).after(FetchLeases.STALL_TIMEOUT.toMillis());
        claim(KEY);
        assertThat(grantees()).containsExactly(CHILD);
    }

    @Test
    void aSilentChildDelaysOnlyTheFirstLookupAndCanStillTakeOver() {
        becomeRoot();
        lookUp("first");
        after(99);
        assertThat(grantees()).isEmpty();
        after(1);
        assertThat(grantees()).containsExactly(CHILD);
        after(FetchLeases.STALL_TIMEOUT.toMillis() - 100);
        lookUp(KEY);
        assertThat(grantees()).containsExactly(CHILD);
        from(X, new ContentKept(KEY, X, Optional.empty()));
        assertThat(sentTo(X)).containsExactly(new FetchGranted(KEY, X, 2, Optional.empty()));
    }

    @Test
    void aBusyKeeperIsAwaitedIfTheGroupHasHadTheContent() {
        becomeRoot();
        from(X, lookUp("first"));
        send(OWN.withNameAndKind("content", new TransferKind.Fetched(new OriginFetch(KEY, 1))))
                .end(OWN.id(), "evicted");
        lookUp(KEY);
        for (int i = 0; i < 20; i++) {
            assertThat(after(250).sentTo(CHILD)).isEmpty();
            claim(KEY);
            assertThat(grantees()).isEmpty();
        }
        from(X, new ContentKept(KEY, X, Optional.empty()));
        assertThat(grantees()).containsExactly(X);
    }

    @Test
    void aLostChildIsNotAwaited() {
        becomeRoot();
        lookUp(KEY);
        neighbourDown(X);
        assertThat(grantees()).containsExactly(CHILD);
    }

    @Test
    void aLookupThatEndsBecauseTheRootIsCutOffGrantsNoLease() {
        becomeRoot();
        told(directory.want(nowNanos, KEY, true)).told(directory.cacheSearched(nowNanos, KEY, false));

        neighbourDown(X).neighbourDown(CHILD);

        assertThat(effects(CoordinatorEffect.FetchOrigin.class)).isEmpty();
    }

    @Test
    void aRootThatHasLostHalfOfTheGroupWaitsOnlyForContentThatTheOtherHalfMayHave() {
        neighbourUp(CHILD, LinkRole.CHILD)
                .group(SELF, CHILD)
                .membersAttached(members(CHILD))
                .after(10_000);
        from(CHILD, new FetchProgressed(KEY, CHILD, 1, true)).neighbourDown(CHILD);

        assertThat(told(directory.want(nowNanos, KEY, true)).effects(CoordinatorEffect.SearchCache.class))
                .isEmpty();
        assertThat(told(directory.want(nowNanos, "new", true)).effects(CoordinatorEffect.SearchCache.class))
                .hasSize(1);
    }

    @Test
    void aMinorityThatWasStarvedWaitsTwiceAsLong() {
        directory.setStarved(true);
        group(SELF, PARENT).membersAttached(members()).told(directory.want(nowNanos, KEY, true));
        directory.setStarved(false);

        assertThat(after(LOST_PATIENCE.toMillis()).effects(CoordinatorEffect.SearchCache.class))
                .isEmpty();
        assertThat(after(LOST_PATIENCE.toMillis()).effects(CoordinatorEffect.SearchCache.class))
                .hasSize(1);
    }

    @Test
    void aRelayRespondsAfterItsSubtree() {
        neighbours().from(PARENT, new ContentSought(KEY, 7, Optional.empty()));
        assertThat(told(directory.cacheSearched(nowNanos, KEY, false)).sentTo(PARENT))
                .isEmpty();
        assertThat(from(CHILD, new CachesSearched(KEY, 7, Optional.empty())).sentTo(PARENT))
                .containsExactly(new CachesSearched(KEY, 7, Optional.empty()));
    }

    @Test
    void aKeeperReportsItsOfferAsCompleteSoThatItDoesNotCountAsStalled() {
        neighbours().send(OWN.withNameAndKind("content", new TransferKind.Fetched(new OriginFetch(KEY, 3))));
        assertThat(told(directory.downloadCompleted(nowNanos, KEY)).sentTo(PARENT))
                .contains(new FetchProgressed(KEY, SELF, 3, true));
    }
}
