package dev.banyan.server.admin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.CoreFault;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.testkit.BanyanCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class AdminBackendTest {
    @RegisterExtension
    final BanyanCluster cluster = BanyanCluster.of("a").withGroup("g");

    @Test
    void aRebuiltGroupIsInTheEventLogAndBecomesHealthyAgain() {
        OverlayNode node = (OverlayNode) cluster.node("a");
        GroupMember group = node.member("g");
        AdminBackend admin = new AdminBackend(node, group, null, HealthProbe.start(node, group), () -> null);

        CoreFault.in(group, "injected by the test");

        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(admin.journal(100)).extracting(JournalEntry::kind).contains("GROUP_REBUILT");
            assertThat(admin.health().toCompletableFuture().join().problems()).isEmpty();
        });
    }
}
