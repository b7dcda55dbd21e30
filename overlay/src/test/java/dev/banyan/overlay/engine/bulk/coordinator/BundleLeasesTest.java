package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.CachesSearched;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.ClaimFetch;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.ContentKept;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.ContentSought;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.FetchGranted;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.FetchProgressed;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BundleLeasesTest extends OneDirectory {
    private static final Optional<Boolean> YES = Optional.of(true);
    private static final String KEY = bundle(0, 3).key();
    private static final String PART = bundle(0, 3).parts().get(2).key();
    private static final FetchGranted DENIAL = new FetchGranted(KEY, CHILD, 1, Optional.of(false));

    private static Bundle bundle(int from, int to) {
        return new Bundle(
                Bundle.scopeOf(Site.NONE),
                IntStream.range(from, to)
                        .mapToObj(index ->
                                new Bundle.Part(Sha256.prefixedHex(new byte[index]), (int) Bundle.PART_BYTES_MAX))
                        .toList());
    }

    private void becomeRoot() {
        neighbourUp(CHILD, LinkRole.CHILD).neighbourUp(X, LinkRole.CHILD);
        group(SELF, CHILD, X).membersAttached(members(CHILD, X)).after(10_000);
    }

    private OneDirectory claim(String key, NodeId member) {
        return from(member, new ClaimFetch(key, member, 0, false, Optional.empty()));
    }

    /** CHILD claims the bundle, and all members except X confirm that they lack its parts. Returns X's confirmation. */
    private CachesSearched lookUp(String key) {
        long number = claim(key, CHILD).sentTo(X, ContentSought.class).get(0).lookup();
        CachesSearched response = new CachesSearched(key, number, YES);
        told(directory.noBundlePartsFound(nowNanos, key)).from(CHILD, response);
        return response;
    }

    private void lease() {
        becomeRoot();
        assertThat(from(X, lookUp(KEY)).sentTo(CHILD)).containsExactly(new FetchGranted(KEY, CHILD, 1, YES));
    }

    @Test
    void theLargestBundleHasAValidKeyAndMalformedKeysAreNoBundles() {
        Bundle largest = bundle(0, Bundle.PARTS_MAX);
        assertThat(Bundle.parse(OriginFetch.requireKey(largest.key()))).contains(largest);
        assertThat(List.of(
                        PART,
                        "bundle ",
                        KEY + " ",
                        KEY + "0",
                        KEY.replace(":1", ":2"),
                        bundle(0, Bundle.PARTS_MAX + 1).key()))
                .allMatch(key -> Bundle.parse(key).isEmpty());
    }

    @Test
    void aClaimForAPartWaitsForTheLeaseAndThenForItsBusyHolder() {
        lease();
        assertThat(claim(PART, X).sentTo(X)).isEmpty();
        from(CHILD, new FetchProgressed(KEY, CHILD, 1, true));
        assertThat(claim(PART, X).after(500).sentTo(X)).isEmpty();
        assertThat(from(CHILD, new ContentKept(PART, CHILD, Optional.empty())).sentTo(CHILD))
                .containsExactly(new FetchGranted(PART, CHILD, 1, Optional.empty()));
    }

    @Test
    void aSilentHolderLosesTheParts() {
        lease();
        after(FetchLeases.STALL_TIMEOUT.toMillis());
        assertThat(claim(PART, X).sentTo(X, ContentSought.class)).hasSize(1);
    }

    @Test
    void aNewRootLearnsTheLeaseFromItsProgress() {
        becomeRoot();
        from(CHILD, new FetchProgressed(KEY, CHILD, 1, false));
        assertThat(claim(PART, X).sentTo(X)).isEmpty();
    }

    @Test
    void anOverlappingBundleIsDenied() {
        lease();
        String other = bundle(2, 5).key();
        assertThat(from(X, lookUp(other)).sentTo(CHILD))
                .containsExactly(new FetchGranted(other, CHILD, 1, Optional.of(false)));
    }

    @Test
    void aPartThatIsClaimedDuringTheLookupPreventsTheLease() {
        becomeRoot();
        CachesSearched response = lookUp(KEY);
        assertThat(claim(PART, X).from(X, response).sentTo(CHILD)).containsExactly(DENIAL);
    }

    @Test
    void aMemberThatHasAPartPreventsTheLease() {
        becomeRoot();
        from(X, new CachesSearched(KEY, lookUp(KEY).lookup(), Optional.empty()));
        assertThat(sentTo(CHILD)).containsExactly(DENIAL);
        assertThat(sentTo(X)).containsExactly(DENIAL);
    }

    @Test
    void aPausedMemberPreventsTheLease() {
        becomeRoot();
        lookUp(KEY);
        after(500);
        assertThat(claim(KEY, CHILD).after(500).sentTo(CHILD)).containsExactly(DENIAL);
    }

    @Test
    void aRelayConfirmsOnlyWhatItsWholeSubtreeHasConfirmed() {
        neighbours();
        for (CachesSearched response :
                List.of(new CachesSearched(KEY, 1, Optional.empty()), new CachesSearched(KEY, 2, YES))) {
            from(PARENT, new ContentSought(KEY, response.lookup(), Optional.empty()));
            told(directory.noBundlePartsFound(nowNanos, KEY));
            assertThat(from(CHILD, response).sentTo(PARENT)).containsExactly(response);
        }
    }

    @Test
    void aLeaseThatIsNoLongerWantedIsReturned() {
        assertThat(neighbours()
                        .from(PARENT, new FetchGranted(KEY, SELF, 1, YES))
                        .sentTo(PARENT))
                .containsExactly(new FetchProgressed(KEY, SELF, 1, true));
    }
}
