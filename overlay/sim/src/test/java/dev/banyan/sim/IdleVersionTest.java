package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.core.GroupActions;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.overlay.state.core.StateActions;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.attach.Urgency;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Simulated nodes all support the current version, so this drives one core by hand. */
class IdleVersionTest {
    private static final int FIRST_LINK = 1;

    private final SimGroupSettings settings = SimGroups.settings(4);
    private final Member root = member("root", 1);
    private final GroupCore core = new GroupCore(
            root,
            new Attachment(root, settings.attach(), new SplittableRandom(1)),
            settings.group(),
            new GroupCore.Host(
                    ignoring(GroupActions.class), ignoring(TransferActions.class), ignoring(StateActions.class), () -> {
                        throw new AssertionError("nobody uses topics");
                    }));
    private long now;

    private static <T> T ignoring(Class<T> actions) {
        return actions.cast(Proxy.newProxyInstance(
                actions.getClassLoader(), new Class<?>[] {actions}, (proxy, method, args) -> null));
    }

    private static Member member(String name, long age) {
        NodeId id = new NodeId(name, age, name + ":1");
        return new Member(id, new Rank(0, age, id), 4, name + ":2");
    }

    private boolean becomesIdleWithin(Duration time) {
        long end = now + time.toNanos();
        while (now < end) {
            now = Math.max(now + 1, core.nextWakeNanos());
            core.tick(now);
            if (core.attachment().isIdle()) {
                return true;
            }
        }
        return false;
    }

    @Test
    void aNeighbourOfVersion4KeepsTheGroupAtTheFullRateUntilItIsGone() {
        core.contacts(now, List.of(root.id()));
        assertThat(becomesIdleWithin(Duration.ofSeconds(21))).isTrue();
        Member older = member("older", 2);

        core.linkOffered(
                now,
                older.id(),
                0,
                Optional.of(new AttachMessage.AttachRequest(
                        1, older, 1, 1, Urgency.ORPHAN, 1, Optional.empty(), Optional.empty())));
        core.linkOpened(now, FIRST_LINK, 4);

        assertThat(becomesIdleWithin(Duration.ofMinutes(5))).isFalse();
        core.linkClosed(now, FIRST_LINK, "upgraded", true);
        assertThat(becomesIdleWithin(Duration.ofSeconds(21))).isTrue();
    }
}
