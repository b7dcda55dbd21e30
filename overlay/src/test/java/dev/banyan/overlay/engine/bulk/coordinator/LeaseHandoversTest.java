package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect.FetchOrigin;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.LeaseOffered;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaseHandoversTest extends OneDirectory {
    private static final String KEY = "sha256:content";
    private static final long RATE = 500_000;
    private static final LeaseOffered OFFER = new LeaseOffered(KEY, SELF, 2, RATE, 4 * RATE);

    private long sendRate = RATE;

    private static TransferHeader downloadBy(NodeId source, long grant) {
        return Fixtures.header(source, 100_000_000)
                .withNameAndKind("file", new TransferKind.Fetched(new OriginFetch(KEY, grant)));
    }

    private void receive() {
        neighbours().from(PARENT, announce(downloadBy(X, 1), false));
        told(directory.want(nowNanos, KEY, true));
    }

    /** Downloads for ten seconds, of which the child receives {@link #sendRate}, and returns this node's offers. */
    private List<LeaseOffered> supplyChild(long downloadRate, long limit, boolean busy) {
        TransferHeader own = downloadBy(SELF, 1);
        neighbours().told(directory.want(nowNanos, KEY, true));
        from(PARENT, new TransferMessage.FetchGranted(KEY, SELF, 1, Optional.empty()))
                .send(own, limit, Optional.empty());
        List<LeaseOffered> offers = new ArrayList<>();
        for (int second = 1; second <= 10; second++) {
            ResultEntry progress = new ResultEntry(CHILD, second, new MemberState.Receiving(second * sendRate));
            after(1000).from(CHILD, new TransferMessage.Results(own.id(), List.of(progress), false));
            told(directory.downloadProgressed(nowNanos, KEY, second * downloadRate));
            told(directory.ratesMeasured(nowNanos, own.id(), new AccessRate(0, 8 * sendRate, true), busy));
            offers.addAll(sentTo(PARENT, LeaseOffered.class));
        }
        return offers;
    }

    @Test
    void aSlowSourceOffersItsLeaseToEachRecipientOnce() {
        assertThat(supplyChild(RATE, 0, false)).singleElement().satisfies(offer -> {
            assertThat(offer.grant()).isEqualTo(2);
            assertThat(offer.probeBytes()).isBetween(4 * RATE, 4 * RATE + 4);
        });
    }

    @Test
    void aSuccessorMustCatchUpWithAnUnfinishedDownloadInTwentySeconds() {
        assertThat(supplyChild(31 * RATE, 0, false))
                .extracting(LeaseOffered::probeBytes)
                .containsExactly(4 * 30 * RATE / 20);
    }

    @Test
    void aSourceThatWaitsForACpuOffersItsLeaseIfItIsVerySlow() {
        assertThat(supplyChild(RATE, 0, true)).hasSize(1);
    }

    @Test
    void aSourceThatWaitsForACpuKeepsItsLeaseOtherwise() {
        sendRate = 4 * RATE;
        assertThat(supplyChild(sendRate, 0, true)).isEmpty();
    }

    @Test
    void aDownloadWithARateLimitKeepsItsSource() {
        assertThat(supplyChild(RATE, 8 * RATE, false)).isEmpty();
    }

    @Test
    void aRecipientProbesBeforeItTakesOver() {
        receive();

        from(PARENT, OFFER);
        assertThat(effects(FetchOrigin.class)).containsExactly(new FetchOrigin(KEY, 2, Optional.empty(), 4 * RATE));

        told(directory.acceptLeaseOffer(nowNanos, KEY, 2));
        assertThat(effects(FetchOrigin.class)).containsExactly(new FetchOrigin(KEY, 2, Optional.empty(), 0));
        assertThat(sentTo(PARENT)).contains(new TransferMessage.FetchProgressed(KEY, SELF, 2, false));
    }

    @Test
    void aRepeatedOfferStartsNoSecondProbe() {
        receive();
        from(PARENT, OFFER).from(PARENT, OFFER);
        assertThat(effects(FetchOrigin.class)).isEmpty();
    }

    @Test
    void anOfferLapsesIfTheLeaseChangesHandsDuringTheProbe() {
        receive();
        from(PARENT, OFFER).from(PARENT, announce(downloadBy(PARENT, 2), false));

        told(directory.acceptLeaseOffer(nowNanos, KEY, 2));

        assertThat(effects(FetchOrigin.class)).isEmpty();
    }

    @Test
    void aRecipientWhoseUplinkIsAsSlowDeclines() {
        receive();
        upLimited(8 * RATE).from(PARENT, OFFER);
        assertThat(effects(FetchOrigin.class)).isEmpty();
    }

    @Test
    void aRecipientThatAwaitsAPatchDeclines() {
        receive();
        told(directory.downloadProgressed(nowNanos, KEY)).from(PARENT, OFFER);
        assertThat(effects(FetchOrigin.class)).isEmpty();
    }

    @Test
    void anOfferForAMemberThatHasMovedDoesNotReturnToTheParent() {
        LeaseOffered offer = new LeaseOffered(KEY, X, 2, RATE, 4 * RATE);
        assertThat(neighbours().from(CHILD, offer).sentTo(PARENT)).containsExactly(offer);
        assertThat(from(PARENT, offer).last).isEmpty();
    }
}
