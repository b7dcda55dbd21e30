package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import dev.banyan.bench.options.Parsed;
import dev.banyan.tree.config.BitRate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DistributeOptionsTest {
    private static final BitRate RATE = new BitRate(100_000_000);

    private static DistributeOptions of(String arguments) {
        return Parsed.options(DistributeOptions.class, arguments);
    }

    @Test
    void nothingIsQuickerThanOneCopyOverTheSourcesLink() {
        DistributeOptions options = of("--contestants chain --members 16 --size 64MiB");
        assertThat(options.boundSeconds()).isCloseTo(5.369, within(0.001));
    }

    @Test
    void aQuarterOfTheReceiversHasAQuarterOfTheRate() {
        DistributeOptions options = of("--contestants chain --members 9 --slow-quarter --size 50000000");
        assertThat(options.slowMembers()).isEqualTo(2);
        assertThat(options.rateOf(0)).isEqualTo(RATE);
        assertThat(options.rateOf(7)).isEqualTo(RATE);
        assertThat(options.rateOf(8)).isEqualTo(new BitRate(25_000_000));
        assertThat(options.fastBoundSeconds()).isCloseTo(4, within(1e-9));
        assertThat(options.slowBoundSeconds()).isCloseTo(16, within(1e-9));
        assertThat(options.boundSeconds()).isCloseTo(16, within(1e-9));
    }

    @Test
    void whatCannotBeIsRefusedByTheNameOfTheOption() {
        refuses(() -> of("--contestants chain --members 0"), "--members must be 1 to 64, was 0");
        refuses(() -> of("--contestants chain --members 65"), "--members must be 1 to 64, was 65");
        refuses(() -> of("--contestants chain --rate 1kbit"), "--rate must be 1mbit to 10gbit, was 1kbit");
        refuses(() -> of("--contestants chain --delay 2s"), "--delay must be 0s to 1s, was 2000ms");
        refuses(() -> of("--contestants chain --size 9999GiB"), "--size must be 1 to");
        refuses(() -> of("--contestants chain --runs 0"), "--runs must be 1 to 100, was 0");
        refuses(() -> of("--contestants chain --warm-ups -1"), "--warm-ups must be 0 to 100, was -1");
        refuses(() -> of("--contestants star,star"), "--contestants must name at least one system, without duplicates");
        refuses(
                () -> of("--contestants star --members 3 --slow-quarter"),
                "--slow-quarter requires at least 4 --members, was 3");
        refuses(() -> of("--contestants banyan --members 3 --kill 3"), "--kill must be 0 to 2, was 3");
        refuses(() -> of("--contestants star --kill 1"), "--kill requires banyan or edge in --contestants");
        refuses(
                () -> Contestant.of("ftp"),
                "--contestants must be chosen from banyan, edge, edge-tls, installed, baseline, chain, hashing-chain, star, aria2, libtorrent, was ftp");
        refuses(() -> of("--contestants baseline"), "--baseline and the contestant 'baseline' require each other");
    }

    private static void refuses(ThrowingCallable made, String why) {
        assertThatIllegalArgumentException().isThrownBy(made).withMessageContaining(why);
    }
}
