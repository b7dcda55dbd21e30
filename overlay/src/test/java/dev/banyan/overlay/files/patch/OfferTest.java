package dev.banyan.overlay.files.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class OfferTest {
    private static final TransferId ID = new TransferId("a", 1, 1);

    private static Offer offer(String name) {
        return new Offer(
                ID,
                name,
                "key",
                new PatchPolicy.Source(true, false, 7),
                List.of(new Offer.Choice("base", "patch 1 x", "")));
    }

    private static TransferHeader header(String name, TransferKind kind) {
        return new TransferHeader(
                ID,
                new NodeId("a", 1, "127.0.0.1:1"),
                name,
                1,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                RecipientSet.ALL,
                kind);
    }

    @Test
    void survivesTheWireWithItsRefusals() {
        Offer refused = offer("app").withRefusal("patch 1 x", "no");

        assertThat(Offer.decode(refused.encode())).isEqualTo(refused);
        assertThat(refused.refusal("patch 1 x")).contains("no");
    }

    @Test
    void cannotSelectAnotherFileAsTheBase() {
        TransferHeader download = header("secret", new TransferKind.Fetched(new OriginFetch("key", 1)));

        assertThat(offer("").describes(download)).isTrue();
        assertThat(offer("secret").describes(download)).isFalse();
        assertThat(offer("secret").describes(header("app", TransferKind.File.UNORDERED)))
                .isFalse();
        assertThat(offer("app").repeats(offer("secret"))).isFalse();
        assertThatThrownBy(() -> offer("../secret")).isInstanceOf(IllegalArgumentException.class);
    }
}
