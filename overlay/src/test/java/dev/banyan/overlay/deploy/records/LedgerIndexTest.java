package dev.banyan.overlay.deploy.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.group.records.core.RecordId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LedgerIndexTest {
    private static final int QUOTA = 2;

    private final LedgerIndex index = new LedgerIndex();
    private final Set<RecordId> records = new HashSet<>();
    private long millis;

    private boolean write(String author, String name, Ledger ledger) {
        DeploymentKey key = new DeploymentKey(name, "");
        Optional<LedgerIndex.Slot> slot = index.chooseSlot(
                author,
                "main",
                key,
                records.stream().filter(id -> id.author().equals(author)).count() < QUOTA,
                LedgerIndex::new);
        slot.ifPresent(chosen -> {
            RecordId id = new RecordId(author, chosen.recordKey());
            records.add(id);
            index.put(id, Optional.of(new LedgerCodec.Entry("main", key, ledger, chosen.tombstones())));
        });
        return slot.isPresent();
    }

    private boolean deploy(String author, String name) {
        return write(author, name, LedgerCodecTest.entry(1, 0).ledger());
    }

    private void remove(String author, String name) {
        assertThat(write(
                        author,
                        name,
                        new Tombstone(
                                        "main",
                                        new DeploymentKey(name, ""),
                                        2,
                                        Sha256.hex(name).substring(0, 16),
                                        false,
                                        author,
                                        ++millis,
                                        "")
                                .ledger()))
                .isTrue();
    }

    @Test
    void onlyDeployedNamesCountTowardsTheQuota() {
        assertThat(List.of(deploy("ci", "one"), deploy("ci", "two"), deploy("ci", "three")))
                .containsExactly(true, true, false);

        remove("admin", "one");

        assertThat(deploy("ci", "three")).isTrue();
    }

    @Test
    @Tag("long")
    void aRemovalIsKeptAsLongAsAnotherAuthorShowsTheNameAsDeployed() {
        deploy("retired", "shop");
        remove("ci", "shop");

        for (int number = 0; number < 2 * QUOTA * Tombstone.COUNT_MAX; number++) {
            remove("ci", "preview-" + number);
        }

        assertThat(index.names("main"))
                .contains("shop")
                .doesNotContain("preview-0")
                .allMatch(name -> index.ledgers("main", name, id -> true)
                        .get("")
                        .liveHead()
                        .isEmpty());
    }
}
