package dev.banyan.overlay.engine.live.core;

import static dev.banyan.overlay.engine.live.core.OneNode.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A root gives up on a member while another tree, which does not know either of them, is separate. */
class LostMemberTest extends LinkedCores {
    private final Node root = node("root").leads();
    private final Node child = node("child").joins(root).subscribes(TOPIC);
    private final Node otherRoot = node("other-root").leads();
    private final Node otherChild = node("other-child").joins(otherRoot).subscribes(TOPIC);

    private static int interruptions(Node node) {
        return OneNode.only(LiveEffect.SubscriptionInterrupted.class, node.effects)
                .size();
    }

    @BeforeEach
    void losesAMember() {
        node("lost").joins(root).subscribes(TOPIC).disappears(false);
        run(130);
        assertThat(interruptions(child)).isOne();
        assertThat(interruptions(otherChild)).isZero();
    }

    private void assertEachTreeIsInterruptedOnce() {
        run(130);
        assertThat(interruptions(otherChild)).isOne();
        assertThat(interruptions(child)).isOne();
    }

    @Test
    void theSuccessorOfACrashedRootInterruptsATreeThatItJoins() {
        root.disappears(true);
        child.leads().joins(otherRoot);

        assertEachTreeIsInterruptedOnce();
    }

    @Test
    void theSuccessorOfACrashedRootInterruptsATreeThatJoinsIt() {
        root.disappears(true);
        otherRoot.joins(child.leads());

        assertEachTreeIsInterruptedOnce();
    }

    @Test
    void aTreeWhoseRootBeganToLeadAfterTheLossIsInterrupted() {
        otherRoot.disappears(true);
        root.joins(otherChild.leads());

        assertEachTreeIsInterruptedOnce();
    }

    @Test
    void aFailoverRepeatsNoInterruptionAndSparesLaterSubscriptions() {
        Node later = node("later").leads().subscribes(TOPIC);
        Node sibling = node("sibling").joins(root).subscribes(TOPIC);
        root.disappears(true);
        child.joins(sibling.leads());
        sibling.joins(later);
        run(130);

        assertThat(interruptions(child)).isOne();
        assertThat(interruptions(sibling)).isZero();
        assertThat(interruptions(later)).isZero();
    }
}
