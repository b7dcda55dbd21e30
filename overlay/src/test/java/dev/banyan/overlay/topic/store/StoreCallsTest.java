package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.RoutedTree.FAST;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.banyan.overlay.PublisherId;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Calls through a tree of routers. The end of a read's range is the size of its response. */
class StoreCallsTest {
    private static final int PAGE = 256 << 10;
    private static final int SLOW = 32 << 10;

    private final RoutedTree tree = new RoutedTree();
    private int served;
    private final KnownStore store = tree.addStore("store", "root", this::serve);

    private void serve(StoreMessage request, Consumer<StoreMessage> response) {
        served++;
        response.accept(
                request instanceof StoreMessage.Read read
                        ? new StoreMessage.Content(List.of(StoreRig.chunk(1, 1, (int) read.to())), 1, 0, Removed.NONE)
                        : new StoreMessage.Confirmed(NumberRanges.NONE, 0, "", 0));
    }

    private static StoreMessage read(int bytes) {
        return new StoreMessage.Read(StoreRig.stream(1), 1, bytes, StoreMessage.ANY_TIME);
    }

    private static StoreMessage longRequest() {
        return new StoreMessage.Read(new StreamKey("x".repeat(100_000), new PublisherId("p", 1, 1)), 1, 1, 0);
    }

    private static void assertRead(List<StoreMessage> responses, int bytes) {
        assertThat(responses)
                .singleElement()
                .isInstanceOfSatisfying(
                        StoreMessage.Content.class,
                        content -> assertThat(content.chunks().get(0).bytes())
                                .isEqualTo(StoreRig.chunk(1, 1, bytes).bytes()));
    }

    private List<List<StoreMessage>> fleetReads(int nodes, int bytesPerSecond, int bytes) {
        tree.add("relay", "root", bytesPerSecond);
        return IntStream.range(0, nodes)
                .mapToObj(i -> tree.add("n" + i, "relay", FAST).ask(store, read(bytes)))
                .toList();
    }

    @Test
    void longRequestsAndResponsesCrossRelays() {
        tree.add("relay", "root", FAST);
        RoutedTree.Node reader = tree.add("reader", "relay", FAST);
        List<StoreMessage> large = reader.ask(store, read(4 << 20));
        List<StoreMessage> small = reader.ask(store, longRequest());
        tree.pass(ofSeconds(10));

        assertRead(large, 4 << 20);
        assertRead(small, 1);
        assertThat(served).isEqualTo(2);
    }

    @Test
    void readersThatShareASlowLinkAllFinishWithoutARepeatedRead() {
        List<List<StoreMessage>> responses = fleetReads(8, SLOW, PAGE);
        tree.pass(ofSeconds(80));

        responses.forEach(response -> assertRead(response, PAGE));
        assertThat(served).isEqualTo(8);
    }

    @Test
    void aStoreReadsOnlyWhatFitsInMemoryAndKeepsTheOtherCallersWaiting() {
        List<List<StoreMessage>> responses = fleetReads(250, 4 << 20, PAGE);
        tree.pass(ofSeconds(1));
        assertThat(served).isLessThanOrEqualTo(RoutedRequests.SENDING_BYTES_MAX / PAGE + RoutedRequests.READING_MAX);

        tree.pass(ofSeconds(25));
        responses.forEach(response -> assertRead(response, PAGE));
        assertThat(served).isEqualTo(250);
    }

    @Test
    void slowReadersOfLargeMessagesDelayNoOtherCall() {
        fleetReads(5, SLOW, 4 << 20);
        tree.pass(ofSeconds(1));
        RoutedTree.Node other = tree.add("other", "root", FAST);
        List<StoreMessage> page = other.ask(store, read(PAGE));
        List<StoreMessage> confirmation = other.ask(store, new StoreMessage.Confirm(StoreRig.stream(1), 1, 1));
        tree.pass(ofSeconds(1));

        assertRead(page, PAGE);
        assertThat(confirmation).singleElement().isInstanceOf(StoreMessage.Confirmed.class);
    }

    @Test
    void aCallSurvivesAMoveOfEitherEnd() {
        tree.add("relay", "root", FAST);
        List<StoreMessage> response = tree.add("reader", "root", SLOW).ask(store, read(PAGE));
        tree.pass(ofSeconds(2));
        tree.move("reader", "relay", SLOW);
        tree.pass(ofSeconds(2));
        tree.move("store", "relay", FAST);
        tree.pass(ofSeconds(12));

        assertRead(response, PAGE);
    }

    @Test
    void aCallFailsIfTheDiskOfItsStoreHangs() {
        KnownStore hung = tree.addStore("hung", "root", (request, response) -> {});
        RoutedTree.Node reader = tree.add("reader", "root", FAST);
        List<List<StoreMessage>> responses = IntStream.range(0, 8)
                .mapToObj(i -> reader.ask(hung, longRequest()))
                .toList();
        tree.pass(StoreCalls.TIMEOUT.plusSeconds(4));

        assertThat(responses).containsOnly(List.of(new StoreMessage.Failed("it does not respond")));
    }

    @Test
    void aRestartedStoreRefusesACallToItsEarlierRun() {
        List<StoreMessage> response =
                tree.add("reader", "root", FAST).ask(RoutedTree.known("store", "before"), read(1));
        tree.pass(ofSeconds(1));

        assertThat(response).containsExactly(new StoreMessage.Failed("it has restarted"));
    }

    @Test
    void aTruncatedPacketIsMalformedAndOneOfALaterKindIsIgnored() throws Exception {
        RoutedTree.Node node = tree.add("node", "root", FAST);

        assertThatIOException().isThrownBy(() -> node.router.received(1, new byte[] {1, 9, 0}));
        assertThat(node.router.received(1, new byte[] {99})).isFalse();
    }
}
