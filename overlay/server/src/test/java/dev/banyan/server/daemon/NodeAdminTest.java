package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.member.CoreFault;
import dev.banyan.overlay.member.GroupMember;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.server.admin.json.JournalEntry;
import org.junit.jupiter.api.Test;

class NodeAdminTest {
    @Test
    void aRebuiltGroupIsInTheEventLogAndBecomesHealthyAgain() {
        try (OverlayNode node =
                (OverlayNode) Overlay.start(OverlaySettings.load().withName("a"))) {
            node.join("g").toCompletableFuture().join();
            GroupMember group = node.member("g");
            NodeAdmin admin = new NodeAdmin(node, group, () -> null);

            CoreFault.in(group, "injected by the test");

            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(admin.journal(100)).extracting(JournalEntry::kind).contains("GROUP_REBUILT");
                assertThat(admin.health().toCompletableFuture().join().problems())
                        .isEmpty();
            });
        }
    }
}
