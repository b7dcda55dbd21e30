package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test starts with a quota that this node's large sends have filled. */
class SendQueueTest extends OneDirectory {
    private static final long LARGE = 100_000_000;

    private final List<TransferHeader> active = new ArrayList<>();
    private long number;

    SendQueueTest() {
        super(Fixtures.directorySettings());
    }

    private TransferHeader file(NodeId source, String name, long bytes) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), ++number),
                source,
                name,
                bytes,
                FileMetadata.UNKNOWN,
                1 << 20,
                1,
                RecipientSet.ALL,
                new TransferKind.File(number));
    }

    private TransferHeader sent(String name, long bytes) {
        TransferHeader header = file(SELF, name, bytes);
        send(header);
        return header;
    }

    private void endOldest() {
        end(active.removeFirst().id(), "cancelled");
    }

    private List<TransferHeader> started() {
        return effects(CoordinatorEffect.Start.class).stream()
                .map(CoordinatorEffect.Start::header)
                .toList();
    }

    private String refusal() {
        return effects(CoordinatorEffect.Refused.class).getFirst().reason();
    }

    @BeforeEach
    void fillQuota() {
        neighbours();
        for (int i = 0; i < Fixtures.directorySettings().transfersMax(); i++) {
            active.add(sent("active-" + i, LARGE));
        }
    }

    @Test
    void sendsWaitUnannouncedAndStartInOrder() {
        TransferHeader first = sent("first", LARGE);
        assertThat(last)
                .containsExactly(new CoordinatorEffect.Queued(
                        first, "this node already has 64 concurrent transfers (banyan.bulk.max-transfers)"));
        TransferHeader second = sent("second", LARGE);

        endOldest();
        assertThat(started()).containsExactly(first);
        endOldest();
        assertThat(started()).containsExactly(second);
        assertThat(refused).isZero();
    }

    @Test
    void aFullQueueRefusesASend() {
        for (int i = 0; i <= TransferLifecycle.QUEUED_SENDS_MAX; i++) {
            sent("queued-" + i, LARGE);
        }

        assertThat(refused).isEqualTo(1);
        assertThat(refusal()).contains("max-transfers").endsWith("256 sends are queued; send it again later");
    }

    @Test
    void aCancelledSendNeverStarts() {
        end(sent("queued", LARGE).id(), "no longer needed");
        assertThat(refusal()).isEqualTo("no longer needed");

        endOldest();
        assertThat(started()).isEmpty();
    }

    @Test
    void aQueuedSendStartsWithItsLatestLimit() {
        TransferId id = sent("queued", LARGE).id();
        limit(id, 8_000_000);

        endOldest();
        assertThat(last).contains(new CoordinatorEffect.SetSendLimit(id, 8_000_000));
    }

    @Test
    void aSmallSendPassesTheQueueButNotAnEarlierSendOfItsName() {
        sent("queued", LARGE);
        TransferHeader other = sent("other", 1000);
        assertThat(started()).containsExactly(other);

        TransferHeader later = sent("queued", 1000);
        assertThat(started()).isEmpty();
        endOldest();
        endOldest();
        assertThat(running.values())
                .filteredOn(header -> header.fileName().equals("queued"))
                .containsExactly(later);
    }

    @Test
    void aSendTakesThePlaceOfTheOneThatItSupersedes() {
        TransferHeader newer = sent("active-3", LARGE);

        assertThat(started()).containsExactly(newer);
        assertThat(running).hasSameSizeAs(active);
    }

    @Test
    void aQueuedSendDoesNotOverwriteALaterOneThatHasEnded() {
        sent("queued", LARGE);
        TransferHeader later = file(X, "queued", LARGE);
        from(PARENT, announce(later, false));
        from(PARENT, new TransferMessage.Ended(later.id(), "finished", false));

        endOldest();
        assertThat(started()).isEmpty();
        assertThat(refusal()).startsWith("superseded by a later send");
    }

    @Test
    void anotherSourceMayTakeTheSameFreePlace() {
        sent("queued", LARGE);
        endOldest();
        TransferHeader foreign = file(X, "foreign", LARGE);

        from(PARENT, announce(foreign, false));
        assertThat(started()).containsExactly(foreign);
    }
}
