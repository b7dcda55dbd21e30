package dev.banyan.overlay.net.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingConnectionsTest {
    private static final long GRACE_NANOS = 100;

    /** All connections age at the same rate. */
    private final PendingConnections<String> pending =
            new PendingConnections<>(4, Duration.ofNanos(GRACE_NANOS), () -> -1L);

    /** The first letter of a connection is its host. */
    private String add(String connection, long nowNanos) {
        return pending.add(connection, connection.substring(0, 1), nowNanos).orElse("none");
    }

    private void addSpeaking(String... connections) {
        for (String connection : connections) {
            assertThat(add(connection, 0)).isEqualTo("none");
            pending.markDataReceived(connection);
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
    void aFloodDisplacesNoOtherHostAndItsOwnInOrderOfArrivalAfterTheGracePeriod() {
        addSpeaking("b-peer", "a0", "a1", "a-peer");

        for (int i = 2; i < 100; i++) {
            String evicted = add("a" + i, i * GRACE_NANOS);
            pending.markDataReceived("a" + i);
            assertThat(evicted).startsWith("a");
            assertThat(evicted.equals("a-peer")).isEqualTo(i == 4);
        }
    }

    /** Each handshake of the flood stalls, and each of the peer takes as long as that many arrivals. */
    @ParameterizedTest
    @CsvSource({"50, 0.99", "128, 0.2", "256, 0.04", "640, 0.005"})
    @Tag("long")
    void aPeerThatSharesItsAddressWithAFloodCompletesAShareOfItsHandshakes(int arrivals, double share) {
        int total = 10_000;
        PendingConnections<Integer> port = new PendingConnections<>(
                PendingConnections.LIMIT, PendingConnections.TLS_GRACE, new SplittableRandom(1));
        int early = 0;
        for (int connection = 0; connection < total + arrivals; connection++) {
            // 1,000 arrivals per second. Any of the first connections might be the peer's.
            int evicted = port.add(connection, "nat", connection * 1_000_000L).orElse(total);
            port.markDataReceived(connection);
            early += evicted < total && connection - evicted <= arrivals ? 1 : 0;
        }

        assertThat(1 - (double) early / total).isGreaterThan(share);
    }

    @Test
    void aRemovedConnectionFreesItsSlotForGood() {
        addSpeaking("a", "b", "c", "d");
        pending.remove("b");
        pending.markDataReceived("b");

        assertThat(add("e", 0)).isEqualTo("none");
    }
}
