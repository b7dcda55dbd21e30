package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.MILLI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import org.junit.jupiter.api.Test;

class IdleModeTest {
    private static final AttachMessage.Pace IDLE = new AttachMessage.Pace(2_000 * MILLI);
    private static final AttachMessage.Pace FULL_RATE = new AttachMessage.Pace(0);

    private static long sent(Stand stand, Class<?> kind) {
        return stand.effects.stream()
                .filter(effect -> effect instanceof Effect.SendOnLink send && kind.isInstance(send.message()))
                .count();
    }

    @Test
    void theRootSlowsDownAndReturnsToTheFullRateAtOnceForAnActiveChild() {
        Stand root = Stand.root(3);
        root.adopt("c", MILLI);
        root.pass(21_000);
        assertThat(root.last(AttachMessage.Pace.class, "c")).contains(IDLE);
        root.effects.clear();

        root.pass(10_000);
        root.receive("stranger", new AttachMessage.Active());
        assertThat(sent(root, AttachMessage.RootHeartbeat.class)).isEqualTo(5);
        root.receive("c", new AttachMessage.Active());

        assertThat(root.last(AttachMessage.Pace.class, "c")).contains(FULL_RATE);
        assertThat(sent(root, AttachMessage.RootHeartbeat.class)).isEqualTo(6);
    }

    /** So {@code idle-after = 0} on the root alone keeps the whole tree at the full rate. */
    @Test
    void aMemberSlowsNoLinkWhileItsParentKeepsTheFullRate() {
        Stand stand = Stand.attached(3);
        stand.adopt("c", MILLI);

        stand.passUnderBeacon(60_000, "p");

        assertThat(sent(stand, AttachMessage.Pace.class)).isZero();
        stand.receive("p", IDLE);
        assertThat(stand.last(AttachMessage.Pace.class, "c")).contains(IDLE);
    }

    @Test
    void aMemberReportsLastingActivityUntilItEnds() {
        Stand stand = Stand.attached(3);
        stand.passUnderBeacon(2_000, "p");
        stand.effects.clear();

        stand.tell(new Input.Activity(true));
        stand.passUnderBeacon(17_000, "p");
        assertThat(sent(stand, AttachMessage.Active.class)).isEqualTo(4);
        stand.tell(new Input.Activity(false));
        stand.passUnderBeacon(30_000, "p");

        assertThat(sent(stand, AttachMessage.Active.class)).isEqualTo(5);
    }

    @Test
    void theLongerTimeoutLastsUntilTheFirstHeartbeatAtTheFullRate() {
        Stand stand = Stand.attached(3);
        stand.receive("p", IDLE);
        stand.pass(1_900);
        stand.receive("p", FULL_RATE);
        stand.pass(100);
        assertThat(stand.attachment.isAttached()).isTrue();

        stand.beacon("p");
        stand.pass(1_200);

        assertThat(stand.attachment.hasLostHeartbeat()).isTrue();
    }

    @Test
    void anIdleMemberMissesTheHeartbeatAfterFourSeconds() {
        Stand stand = Stand.attached(3);
        stand.receive("p", IDLE);

        stand.pass(4_000);
        assertThat(stand.attachment.hasLostHeartbeat()).isFalse();
        stand.pass(200);

        assertThat(stand.attachment.hasLostHeartbeat()).isTrue();
    }

    @Test
    void aMemberThatStalledWaitsOnceMoreForTheHeartbeat() {
        Stand stand = Stand.attached(3);

        stand.now += 5_000 * MILLI;
        stand.tell(new Input.Tick());
        assertThat(stand.attachment.hasLostHeartbeat()).isFalse();
        stand.now += 5_000 * MILLI;
        stand.tell(new Input.Tick());

        assertThat(stand.attachment.hasLostHeartbeat()).isTrue();
    }

    @Test
    void absurdIntervalsAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new AttachMessage.Pace(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> new AttachMessage.Pace(Long.MAX_VALUE));
        assertThatThrownBy(() -> IdleSettings.from(Section.at(ConfigFactory.parseString("a.idle-after = 1s"), "a")))
                .hasMessageContainingAll("a.idle-after", "0 (never idle) or at least 5");
    }
}
