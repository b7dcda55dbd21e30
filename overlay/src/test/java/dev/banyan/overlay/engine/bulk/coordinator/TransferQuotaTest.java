package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class TransferQuotaTest extends OneDirectory {
    private static final long LARGE = 100_000_000;

    private int sources;

    TransferQuotaTest() {
        super(Fixtures.directorySettings());
    }

    private TransferHeader file(long bytes) {
        TransferHeader header = Fixtures.header(Fixtures.node("source-" + ++sources), bytes);
        return header.withNameAndKind("file-" + sources, header.kind());
    }

    private TransferHeader download(int number, boolean preloaded) {
        return file(LARGE)
                .withNameAndKind(
                        "file", new TransferKind.Fetched(new OriginFetch(preloaded + "-" + number, 1, preloaded)));
    }

    /** Announces transfers until one is refused, and returns the number of the others. */
    private int admitted(IntFunction<TransferHeader> headers) {
        int count = 0;
        for (int before = refused; refused == before; count++) {
            from(PARENT, announce(headers.apply(count), false));
        }
        return count - 1;
    }

    @Test
    void smallFilesStartWhileLargeOnesFillTheQuota() {
        int max = Fixtures.directorySettings().transfersMax();
        neighbours();

        assertThat(admitted(number -> file(LARGE))).isEqualTo(2 * max);
        assertThat(admitted(number -> file(3_000_000))).isPositive().isEqualTo(2 * max / 4);
    }

    @Test
    void requestedDownloadsStartWhilePreloadsFillTheQuota() {
        neighbours();

        assertThat(admitted(number -> download(number, true))).isEqualTo(256);
        assertThat(admitted(number -> download(number, false))).isEqualTo(64);
    }
}
