package dev.banyan.bench.live.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.bench.options.Parsed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class SocketChainTest {
    private static final long ENOUGH_BYTES = 1 << 20;

    @ParameterizedTest
    @ValueSource(classes = {NioRelay.class, NettyRelay.class})
    void whatTheSourceSendsComesToEveryLeaf(Class<? extends SocketChain.Relay> relayClass) throws Exception {
        try (SocketLeaf first = new SocketLeaf();
                SocketLeaf second = new SocketLeaf();
                SocketChain.Relay relay = relayClass.getDeclaredConstructor().newInstance();
                SocketSource source = new SocketSource(relay.port())) {
            relay.connect(first.port());
            relay.connect(second.port());

            source.startSending(1000);

            await().until(() -> first.receivedBytes() > ENOUGH_BYTES && second.receivedBytes() > ENOUGH_BYTES);
            source.stop();
            await().until(() -> first.receivedBytes() == second.receivedBytes() && first.receivedBytes() % 1000 == 0);
        }
    }

    @Test
    void encryptedLinksTakePartWhenAllIsMeasuredOrTheyAreNamed() {
        assertThat(options("").contestants()).containsExactly("banyan", "nio", "netty");
        assertThat(options("--full").contestants()).containsExactly("banyan", "banyan-tls", "nio", "netty");
        assertThat(options("--full --contestants nio").contestants()).containsExactly("nio");
    }

    @Test
    void whatIsAskedForIsMeasured() {
        assertThat(options("").cells()).isEqualTo(RelayOptions.DEFAULT_CELLS);
        assertThat(options("--size 100 --fan-out 2,3").cells())
                .containsExactly(new RelayOptions.CellKey(100, 2), new RelayOptions.CellKey(100, 3));
        assertThatThrownBy(() -> options("--size 1").cells()).hasMessage("--size must be 16 to 1048576, was 1");
        assertThatThrownBy(() -> options("--fan-out 17").cells()).hasMessage("--fan-out must be 1 to 16, was 17");
    }

    @Test
    void fullCellsHoldTheUsualOnes() {
        assertThat(RelayOptions.FULL_CELLS).containsAll(RelayOptions.DEFAULT_CELLS);
        assertThat(RelayOptions.FULL_CELLS).doesNotHaveDuplicates();
    }

    private static RelayOptions options(String arguments) {
        return Parsed.options(RelayOptions.class, arguments);
    }
}
