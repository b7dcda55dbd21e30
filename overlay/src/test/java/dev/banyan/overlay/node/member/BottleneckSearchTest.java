package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.TransferSample;
import dev.banyan.overlay.engine.bulk.TransferSample.Peer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The source is s, the slowest recipient m, and a and b are relays. Every sender has reached 1,000 bytes per second. */
class BottleneckSearchTest {
    private final Map<String, TransferSample> samples = new TreeMap<>(Map.of("s", TransferSample.NONE));

    private void node(String name, long heldBytes, String waitsFor, Peer... peers) {
        long sent = Stream.of(peers).mapToLong(Peer::sentBytesPerSecond).sum();
        samples.put(name, new TransferSample(heldBytes, 10, waitsFor, "", sent, 1000, List.of(peers)));
    }

    private static Peer from(String name, long rate) {
        return new Peer(name, rate, 0, false, "");
    }

    private static Peer to(String name, long rate) {
        return new Peer(name, 0, rate, false, "");
    }

    private static Peer backlog(String name, long rate, String limit) {
        return new Peer(name, 0, rate, true, limit);
    }

    private String found() {
        BottleneckSearch.Result result = BottleneckSearch.of("m", "s", samples);
        assertThat(result.wanted()).isEmpty();
        return result.bottleneck().description();
    }

    @ParameterizedTest
    @CsvSource({"'', the uplink of s", "--limit, --limit on s"})
    void aBusyMemberThatKeepsUpIsHeldBackByTheSource(String limit, String expected) {
        node("s", 9000, "", backlog("a", 500, limit), backlog("b", 500, limit));
        node("m", 0, TransferSample.CPU, from("a", 500), from("b", 500));
        assertThat(found()).isEqualTo(expected);
    }

    @Test
    void severalSuppliersWithSpareCapacityShowASlowDownlinkEvenUnderALimit() {
        node("s", 9000, "", backlog("a", 950, "--limit"), backlog("m", 50, "--limit"));
        node("a", 5000, "", to("m", 50));
        node("m", 0, "", from("s", 50), from("a", 50));
        assertThat(found()).isEqualTo("the downlink of m");
    }

    @Test
    void oneSlowLinkAboveARelayIsNotAttributedToEitherEnd() {
        node("b", 9000, "", backlog("a", 50, ""));
        node("a", 0, "", from("b", 50), to("m", 50));
        node("m", 0, "", from("a", 50));
        assertThat(found()).isEqualTo("the link from b to a");
    }

    @ParameterizedTest
    @CsvSource({"disk, '', the disk of m", "cpu, '', the CPU of m", "'', disk, the disk of s"})
    void anOverloadedNodeIsNamed(String member, String source, String expected) {
        node("s", 9000, source, to("m", 50));
        node("m", 0, member, from("s", 50));
        assertThat(found()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"9000, the input of s", "0, the link from s to m"})
    void theInputHoldsBackOnlyAMemberThatHasCaughtUp(long heldBytes, String expected) {
        node("s", 9000, TransferSample.INPUT, to("m", 50));
        node("m", heldBytes, "", from("s", 50));
        assertThat(found()).isEqualTo(expected);
    }

    @Test
    void aSupplierWithoutASampleLeavesTheCauseUnknown() {
        node("m", 0, "", from("s", 50));
        assertThat(found()).isEqualTo("unknown (no measurements from s)");
    }

    @Test
    void aStalledMemberNamesTheSourceThatDoesNotRespond() {
        node("m", 0, "", from("a", 0));
        assertThat(found()).isEqualTo("unknown (no measurements from s)");
    }

    @ParameterizedTest
    @CsvSource({"'', the uplink of a", "banyan.bulk.max-source-copies, banyan.bulk.max-source-copies on s"})
    void theCapIsNamedIfItKeepsTheSourceFromHelpingAFullRelay(String source, String expected) {
        node("s", 9000, source, to("a", 0));
        node("a", 9000, "", backlog("m", 500, ""), backlog("b", 500, ""));
        node("m", 0, "", from("a", 500));
        assertThat(found()).isEqualTo(expected);
    }

    @Test
    void membersThatSupplyEachOtherEndTheSearch() {
        node("a", 0, "", from("m", 50));
        node("m", 0, "", from("a", 50));
        assertThat(found()).isEqualTo("unknown");
    }

    @Test
    void onlyTheLargestSuppliersAreSampled() {
        node(
                "m",
                0,
                "",
                IntStream.range(0, 60).mapToObj(i -> from("n" + i, 60 - i)).toArray(Peer[]::new));
        assertThat(BottleneckSearch.of("m", "s", samples).wanted())
                .hasSize(BottleneckSearch.SUPPLIERS_MAX)
                .contains("n0");
    }
}
