package dev.banyan.overlay.group.records.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordTableTest {
    private final RecordTable table = new RecordTable();

    private Optional<RecordId> put(String key) {
        return table.put(new DurableRecord(new RecordId("ci", key), 1, new byte[] {1}, new byte[] {1}));
    }

    @Test
    void imagesAndDeploymentsHaveSeparateQuotas() {
        for (int index = 0; index < RecordTable.IMAGE_QUOTA; index++) {
            assertThat(put(RecordTable.IMAGES + (100 + index))).isEmpty();
        }
        for (int index = 0; index < RecordTable.QUOTA; index++) {
            assertThat(put("deploy/" + (100 + index))).isEmpty();
        }

        assertThat(put("deploy/0")).contains(new RecordId("ci", "deploy/" + (99 + RecordTable.QUOTA)));
        assertThat(put(RecordTable.IMAGES + 0))
                .contains(new RecordId("ci", RecordTable.IMAGES + (99 + RecordTable.IMAGE_QUOTA)));
    }
}
