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
            assertThat(put(RecordTable.IMAGE_KEY_PREFIX + (100 + index))).isEmpty();
        }
        for (int index = 0; index < RecordTable.NODE_QUOTA; index++) {
            assertThat(put("deploy/" + (100 + index))).isEmpty();
        }

        assertThat(put("deploy/0")).contains(new RecordId("ci", "deploy/" + (99 + RecordTable.NODE_QUOTA)));
        assertThat(put(RecordTable.IMAGE_KEY_PREFIX + 0))
                .contains(new RecordId("ci", RecordTable.IMAGE_KEY_PREFIX + (99 + RecordTable.IMAGE_QUOTA)));
    }
}
