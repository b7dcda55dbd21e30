package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Value;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoppedMembersTest {
    private static final Instant STOP = Instant.parse("2026-01-01T00:00:00Z");
    private static final Entry NOTICE =
            new Entry("web-1", Tables.RESERVED_PREFIX + "stopping", 1, 1, 0, Optional.of(new Value(new byte[1])));

    private final Tables tables = new Tables("group", 1024, (table, value) -> new CompletableFuture<>());
    private Set<String> present = Set.of();
    private final StoppedMembers stopped = new StoppedMembers(tables, () -> present, name -> Optional.empty());

    @Test
    void aStoppedMemberOutlastsItsNoticeAndExpires() {
        tables.changed(NOTICE, false);
        assertThat(stopped.refresh(STOP)).extracting(LostMember::name).containsExactly("web-1");
        tables.removeRow(NOTICE);

        assertThat(stopped.refresh(STOP.plus(StoppedMembers.RETENTION))).hasSize(1);
        assertThat(stopped.refresh(STOP.plus(StoppedMembers.RETENTION).plusSeconds(1)))
                .isEmpty();
    }

    @Test
    void aMemberThatReturnsIsNoLongerStopped() {
        tables.changed(NOTICE, false);
        assertThat(stopped.refresh(STOP)).hasSize(1);

        present = Set.of("web-1");

        assertThat(stopped.refresh(STOP.plusSeconds(30))).isEmpty();
    }
}
