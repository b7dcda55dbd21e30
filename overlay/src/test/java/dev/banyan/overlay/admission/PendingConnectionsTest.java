package dev.banyan.overlay.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PendingConnectionsTest {
    private static final long GRACE_NANOS = 100;

    private final PendingConnections<String> pending = new PendingConnections<>(4, Duration.ofNanos(GRACE_NANOS));

    /** The first letter of a connection is its host. */
    private String add(String connection, long nowNanos) {
        return pending.add(connection, connection.substring(0, 1), nowNanos).orElse("none");
    }

    private void addSpeaking(String... connections) {
        for (String connection : connections) {
            assertThat(add(connection, 0)).isEqualTo("none");
            pending.heardFrom(connection);
        }
    }

    @Test
    void silentConnectionsDisplaceEachOtherAndNoHandshakeOfTheSameHost() {
        addSpeaking("a-peer");
        for (int i = 0; i < 100; i++) {
            assertThat(add("a" + i, i * GRACE_NANOS)).isEqualTo(i < 3 ? "none" : "a" + (i - 3));
        }
    }

    @Test
    void aCrowdOfPeersKeepsItsSlotsForTheGracePeriod() {
        addSpeaking("a", "b", "c", "d");

        assertThat(add("e", GRACE_NANOS - 1)).isEqualTo("e");
        assertThat(add("e", GRACE_NANOS)).isEqualTo("a");
    }

    @Test
    void aHostThatStallsItsHandshakesHasNoGracePeriod() {
        addSpeaking("a1", "a2", "a3", "a4");

        assertThat(add("b", 0)).isEqualTo("a1");
        assertThat(add("a5", 0)).isEqualTo("a2");
    }

    @Test
    void aFloodDisplacesNoOtherHostAndItsOwnOnlyInOrderOfArrival() {
        addSpeaking("b-peer", "a0", "a1", "a-peer");

        for (int i = 2; i < 100; i++) {
            String evicted = add("a" + i, i * GRACE_NANOS);
            pending.heardFrom("a" + i);
            assertThat(evicted).startsWith("a");
            assertThat(evicted.equals("a-peer")).isEqualTo(i == 4);
        }
    }

    @Test
    void aRemovedConnectionFreesItsSlotForGood() {
        addSpeaking("a", "b", "c", "d");
        pending.remove("b");
        pending.heardFrom("b");

        assertThat(add("e", 0)).isEqualTo("none");
    }
}
