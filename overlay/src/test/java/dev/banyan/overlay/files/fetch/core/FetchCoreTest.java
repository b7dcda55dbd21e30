package dev.banyan.overlay.files.fetch.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.NeighboursOnly;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferEndCause;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchCoreTest {
    private static final NodeId SELF = new NodeId("self", 1, "self:7360");
    private static final NodeId OTHER = new NodeId("other", 1, "other:7360");
    private static final String KEY = "sha256:content";
    private static final long SECOND = 1_000_000_000;
    private static final FetchRequest REQUEST = new FetchRequest(KEY, 100, "url", FetchRequest.Mode.DOWNLOAD);

    private final FetchCore core = new FetchCore(SELF);

    private static TransferHeader header(NodeId source, long grant, long bytes) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), grant),
                source,
                "file",
                bytes,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                RecipientSet.ALL,
                new TransferKind.Fetched(new OriginFetch(KEY, grant)));
    }

    private TransferHeader downloading() {
        core.request(0, REQUEST);
        assertThat(core.onLeaseGranted(KEY, 1)).containsExactly(new FetchEffect.StartDownload(KEY, 1, false));
        TransferHeader header = header(SELF, 1, 100);
        core.onTransferStarted(header, true);
        return header;
    }

    @Test
    void preloadsThatNobodyHasRequestedDoNotLockClientsOut() {
        for (int i = 0; i < 300; i++) {
            core.onTransferStarted(
                    header(OTHER, 1, 100)
                            .withNameAndKind("file", new TransferKind.Fetched(new OriginFetch(KEY + i, 1, true))),
                    true);
        }

        assertThat(core.findRejection(0, REQUEST)).isEmpty();
    }

    private TransferHeader receiving() {
        core.request(0, REQUEST);
        TransferHeader header = header(OTHER, 1, 100);
        core.onTransferStarted(header, true);
        return header;
    }

    private static Optional<Fallback> fallback(List<FetchEffect> effects) {
        return effects.stream()
                .filter(FetchEffect.Fail.class::isInstance)
                .map(effect -> ((FetchEffect.Fail) effect).fallback())
                .findFirst();
    }

    @Test
    void onlyTheCauseCodeSaysThatAPeersContentIsWrong() {
        TransferHeader first = receiving();
        assertThat(core.onTransferEnded(
                        0, first, new CoordinatorEffect.End(first.id(), "the content has the digest x", false)))
                .isEmpty();

        TransferHeader second = receiving();
        CoordinatorEffect.End coded =
                new CoordinatorEffect.End(second.id(), "any text", false, Optional.of(TransferEndCause.WRONG_CONTENT));
        assertThat(fallback(core.onTransferEnded(0, second, coded))).contains(Fallback.RETRY_ONCE);
    }

    @Test
    void wrongContentIsRejectedForAWhileButOnlyFromTheSameUrl() {
        core.onDownloadFailed(0, downloading(), DownloadFailure.WRONG_CONTENT, "wrong");
        assertThat(core.findRejection(SECOND, REQUEST))
                .contains(new FetchCore.Rejection("wrong; the origin is not asked again for 10s", Fallback.NONE));
        assertThat(core.findRejection(SECOND, new FetchRequest(KEY, 100, "other url", FetchRequest.Mode.DOWNLOAD)))
                .isEmpty();
        assertThat(core.findRejection(10 * SECOND, REQUEST)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REJECTED, BYPASS", "CACHE, BYPASS", "OUTAGE, NONE", "WRONG_CONTENT, RETRY_ONCE"})
    void clientsGoToTheOriginThemselvesIfThatMayHelp(DownloadFailure failure, Fallback expected) {
        List<FetchEffect> effects = core.onDownloadFailed(0, downloading(), failure, "reason");
        assertThat(fallback(effects)).contains(expected);
        assertThat(effects).contains(new FetchEffect.StopDownload(KEY), new FetchEffect.Forget(KEY));
    }

    @Test
    void aDamagedCopyFromTheGroupSendsClientsToTheOrigin() {
        receiving();
        assertThat(fallback(core.onWrongContent(0, KEY, "damaged"))).contains(Fallback.BYPASS);
        assertThat(core.findRejection(SECOND, REQUEST)).contains(new FetchCore.Rejection("damaged", Fallback.BYPASS));
    }

    @Test
    void aTransferOfAnotherLengthIsNotReceived() {
        core.request(0, REQUEST);
        TransferHeader longer = header(OTHER, 1, 101);
        assertThat(fallback(core.onTransferStarted(longer, true))).contains(Fallback.BYPASS);
        assertThat(core.roleIn(longer)).isEqualTo(FetchCore.Role.PASS_ON);
    }

    @Test
    void aDownloadThatAnotherMemberTakesOverStopsWithoutFailingItsClients() {
        TransferHeader own = downloading();
        assertThat(core.onTransferEnded(0, own, new CoordinatorEffect.End(own.id(), "superseded", true)))
                .containsExactly(new FetchEffect.StopDownload(KEY));
        assertThat(core.onDownloadFailed(0, own, DownloadFailure.OUTAGE, "late"))
                .isEmpty();
        assertThat(core.onMemberStateChanged(own, new MemberState.Failed("late")))
                .isEmpty();
    }

    @Test
    void aNodeWhoseClientsAllowNoDownloadNeverStartsOne() {
        core.request(0, new FetchRequest(KEY, 100, "url", FetchRequest.Mode.GROUP_ONLY));
        assertThat(core.onLeaseGranted(KEY, 1)).containsExactly(new FetchEffect.ServeCached(KEY, 1));
        assertThat(core.tick(SECOND)).isEmpty();
        assertThat(fallback(core.tick(2 * SECOND))).contains(Fallback.NONE);
    }

    @Test
    void aLookupWaitsForCompleteContentToEnterTheCache() {
        TransferHeader header = receiving();
        core.onContentVerified(KEY);
        assertThat(core.onCacheLookup(KEY, false)).isEmpty();

        TransferCoordinator coordinator =
                new TransferCoordinator(Fixtures.member(SELF), Fixtures.directorySettings(), new NeighboursOnly());
        coordinator.neighbourUp(0, OTHER, LinkRole.PARENT);
        assertThat(core.onMemberStateChanged(header, new MemberState.Verified()))
                .flatMap(effect -> ((FetchEffect.TellCoordinator) effect).call().applyTo(coordinator, 0))
                .containsExactly(new CoordinatorEffect.SendMessage(
                        OTHER, new TransferMessage.ContentKept(KEY, SELF, Optional.empty())));
    }

    @Test
    void theEvictionOfAnOlderCopyLeavesANewDownloadAlone() {
        TransferHeader own = downloading();
        assertThat(core.onEvicted(KEY)).isEmpty();
        core.onMemberStateChanged(own, new MemberState.Verified());
        assertThat(core.onEvicted(KEY)).contains(new FetchEffect.Forget(KEY));
        assertThat(core.isCached(KEY)).isFalse();
    }

    @Test
    void wrongSegmentsAreBypassedForAnHour() {
        FetchRequest first = new FetchRequest("file segment 0+7", 7, "origin", FetchRequest.Mode.DOWNLOAD);

        core.onWrongSegments(0, first.key());

        assertThat(core.findRejection(Duration.ofMinutes(59).toNanos(), first).map(FetchCore.Rejection::fallback))
                .contains(Fallback.BYPASS);
        assertThat(core.findRejection(Duration.ofHours(1).toNanos(), first)).isEmpty();
    }
}
