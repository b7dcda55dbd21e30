package dev.banyan.overlay.group.seed.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DialBackLimitsTest {
    private static final String ROUTER = "203.0.113.7";

    private final DialBackLimits limits = new DialBackLimits();

    private boolean admit(long millis, String name, String address) {
        return limits.admit(TimeUnit.MILLISECONDS.toNanos(millis), NodeId.edge(name, millis + 1, address), ROUTER);
    }

    @Test
    void aNodeIsDialledAtMostOncePerSecondEvenIfItRestarts() {
        assertThat(admit(0, "shop", "shop.example:7360")).isTrue();
        assertThat(admit(900, "shop", "shop.example:7360")).isFalse();
        assertThat(admit(900, "depot", "depot.example:7360")).isTrue();
        assertThat(admit(1000, "shop", "shop.example:7360")).isTrue();
    }

    @Test
    void aNodeCannotNameOneAddressAfterAnother() {
        assertThat(admit(0, "shop", "10.0.0.1:22")).isTrue();
        assertThat(admit(19_000, "shop", "10.0.0.2:22")).isFalse();
        assertThat(admit(20_000, "shop", "10.0.0.2:22")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:22", "localhost:22", "[::1]:22", "169.254.0.9:80", "[FE80::1]:22"})
    void aRemoteNodeCannotNameALoopbackOrLinkLocalAddress(String address) {
        assertThat(admit(0, "shop", address)).isFalse();
        assertThat(limits.admit(0, NodeId.edge("shop", 1, address), "127.0.0.1"))
                .isTrue();
    }
}
