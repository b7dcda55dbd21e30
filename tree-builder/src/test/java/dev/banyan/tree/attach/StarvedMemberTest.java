package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StarvedMemberTest {
    private static long probes(Stand stand) {
        return stand.effects.stream()
                .filter(effect ->
                        effect instanceof Effect.Send send && send.message() instanceof AttachMessage.ProbeRequest)
                .count();
    }

    private static long heartbeats(Stand stand) {
        return stand.effects.stream()
                .filter(effect -> effect instanceof Effect.SendOnLink send
                        && send.message() instanceof AttachMessage.RootHeartbeat)
                .count();
    }

    private static Stand joining(List<NodeId> others) {
        Stand stand = new Stand(3);
        stand.tell(new Input.Starved(true));
        stand.tell(new Input.ContactsChanged(
                Stream.concat(others.stream(), Stream.of(Stand.ME)).toList()));
        return stand;
    }

    @Test
    void itSlowsItsSubtreeDownUntilItRecovers() {
        Stand stand = Stand.attached(3);
        stand.adopt("c", MILLI);
        stand.tell(new Input.Starved(true));
        assertThat(stand.last(AttachMessage.Pace.class, "c")).contains(new AttachMessage.Pace(2_000 * MILLI));
        stand.effects.clear();

        stand.passUnderBeacon(20_000, "p");
        assertThat(heartbeats(stand)).isBetween(9L, 11L);
        assertThat(probes(stand)).isZero();

        stand.tell(new Input.Starved(false));
        assertThat(stand.last(AttachMessage.Pace.class, "c")).contains(new AttachMessage.Pace(0));
    }

    @Test
    void inAnIdleTreeItSeeksNoBetterParentUntilTheDelaysHaveBeenMeasuredAgain() {
        Stand stand = Stand.attached(3);
        stand.tell(new Input.Starved(true));
        stand.receive("p", new AttachMessage.Pace(2_000 * MILLI));
        stand.tell(new Input.Starved(false));
        stand.effects.clear();

        stand.passUnderBeacon(29_000, "p");
        assertThat(probes(stand)).isZero();

        stand.passUnderBeacon(60_000, "p");
        assertThat(probes(stand)).isPositive();
    }

    @Test
    void itProbesAFewContactsAtATime() {
        Stand stand =
                joining(IntStream.range(0, 31).mapToObj(i -> Stand.id("n" + i)).toList());
        assertThat(probes(stand)).isBetween(2L, 3L);

        stand.pass(60_000);

        assertThat(probes(stand)).isLessThan(40);
    }

    @Test
    void itFollowsARedirectToAChildWithAFreeSlotWithoutProbing() {
        Stand stand = joining(List.of(Stand.id("old")));
        Position full = Stand.full("old", 0);
        stand.receive("old", new AttachMessage.ProbeReply(stand.probeOf("old").orElseThrow(), full, Optional.empty()));
        long sequence = stand.requestTo("old").sequence();
        stand.effects.clear();

        stand.receive(
                "old",
                new AttachMessage.AttachRedirected(
                        sequence, full, List.of(Stand.hint("busy", MILLI, 3, 0), Stand.hint("free", MILLI, 3, 1))));

        assertThat(stand.last(AttachMessage.AttachRequest.class, "free")).isPresent();
        assertThat(probes(stand)).isZero();
    }
}
