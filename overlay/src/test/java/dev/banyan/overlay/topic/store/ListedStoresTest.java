package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.tree.config.Section;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ListedStoresTest {
    private static final String ALL = new TopicFilter(">").key();
    private static final StoreMessage.ListStreams LIST =
            new StoreMessage.ListStreams(List.of(ALL), 0, StoreMessage.ANY_TIME, Set.of(), false);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long millis = 1_000_000;
    private final StoreHost host = new StoreHost(
            "self",
            Optional.empty(),
            new DurableSettings(
                    List.of(), StoreRig.MAX_AGE, 1 << 20, StoreRig.STORE_WAIT, StoreRig.OUTAGE_MAX, List.of()),
            null,
            tasks::add,
            tasks::add,
            () -> millis * 1_000_000,
            () -> millis,
            "g",
            permissions("stores { \"orders.>\" = [a, b], \"logs.>\" = [a, other] }"),
            MessageSignatures.none());
    private final ListedStores listed = host.listedStores();
    private final StoreCatalog catalog = new StoreCatalog(host, unsaved -> {}, host.nanos());

    static TopicPermissions permissions(String topicSettings) {
        return TopicPermissions.from(Section.at(
                        ConfigFactory.parseString("banyan.topic { " + topicSettings + " }")
                                .withFallback(ConfigFactory.defaultReference()),
                        "banyan")
                .section("topic"));
    }

    private static KnownStore store(String node, long id) {
        return new KnownStore(
                node, id, TopicFilter.INTERNAL_PREFIX + node, List.of(">"), 1000, 0, KnownStore.PROTOCOL, 0);
    }

    private static StreamSummary summary(String topic) {
        StreamKey stream = new StreamKey(topic, StoreRig.stream(1).publisher());
        return new StreamSummary(stream, 1, NumberRanges.NONE, 9, true, 1, 1, List.of(), new Removed(9, 9));
    }

    private static StoreMessage.Read read(String topic) {
        return new StoreMessage.Read(summary(topic).stream(), 1, 9, StoreMessage.ANY_TIME);
    }

    @Test
    void aRestrictedTopicUsesOnlyItsListedStores() {
        catalog.setOnline(List.of(store("a", 1), store("other", 2)));

        assertThat(catalog.storesOf("orders.eu")).extracting(KnownStore::node).containsExactly("a");
        assertThat(catalog.sharingTopicsWith(List.of("orders.*")))
                .extracting(KnownStore::node)
                .containsExactly("a");
        assertThat(catalog.storesOf("news")).hasSize(2);
        assertThat(catalog.storesOf(ALL)).hasSize(2);
        assertThat(host.listedStores().storesAllOf(store("other", 2), ALL)).isFalse();
    }

    @Test
    void aStoreWithTheIdOfAListedOneIsNotUsedBesideIt() {
        catalog.setOnline(List.of(store("a", 1), store("other", 1)));

        assertThat(catalog.storesOf(ALL)).extracting(KnownStore::node).containsExactly("a");
    }

    @Test
    void aStoreCannotSpeakAboutATopicForWhichItIsNotListed() {
        List<StreamSummary> both = List.of(summary("orders.eu"), summary("logs.eu"));
        List<StoreMessage.Read> reads = List.of(read("orders.eu"), read("logs.eu"));
        StoreMessage.Content gone = new StoreMessage.Content(List.of(), 9, 9, new Removed(9, 9));
        StoreMessage.Content nothing = new StoreMessage.Content(List.of(), 0, 0, null);
        StoreMessage.Page page = new StoreMessage.Page(both, 1, false, 0, 0, new StoreEpoch(1, 0), 1, false);
        List<StoreMessage.Mark> marks = List.of(new StoreMessage.Mark(0, 9, 1), new StoreMessage.Mark(1, 8, 2));

        assertThat(listed.filterResponse("other", LIST, page)).isEqualTo(page.withStreams(both.subList(1, 2)));
        assertThat(listed.filterResponse(
                        "other", new StoreMessage.ReadLog(LIST, 0, 0), new StoreMessage.LogPage(both, marks, 3, false)))
                .isEqualTo(new StoreMessage.LogPage(
                        both.subList(1, 2), List.of(new StoreMessage.Mark(0, 8, 2)), 3, false));
        assertThat(listed.filterResponse(
                        "other", new StoreMessage.ReadMany(reads), new StoreMessage.Contents(List.of(gone, gone))))
                .isEqualTo(new StoreMessage.Contents(List.of(nothing, gone)));
        assertThat(listed.filterResponse(
                        "other", new StoreMessage.FindStamps(reads), new StoreMessage.Found(List.of(5L, 6L))))
                .isEqualTo(new StoreMessage.Found(List.of(0L, 6L)));
        assertThat(listed.filterResponse("other", reads.get(0), gone)).isEqualTo(nothing);
    }

    @Test
    void onlyResponsesAboutRestrictedTopicsAreSigned() {
        assertThat(listed.mustSign("a", read("orders.eu"))).isTrue();
        assertThat(listed.mustSign("a", LIST)).isTrue();
        assertThat(listed.mustSign("a", new StoreMessage.RaiseClock(0))).isTrue();
        assertThat(listed.mustSign("a", read("news"))).isFalse();
        assertThat(listed.mustSign("unlisted", LIST)).isFalse();
    }

    @Test
    void anAcknowledgementWaitsBrieflyForAStoreThatDeclinesToRaiseItsClock() {
        List<StoreMessage> requests = new ArrayList<>();
        ClockFence fence = new ClockFence(host, (store, request, response) -> {
            requests.add(request);
            tasks.add(() -> response.accept(new StoreMessage.Clock(5)));
        });
        fence.tryPass(store("a", 1), 9, 9, () -> {});
        tasks.remove().run();

        assertThat(fence.tryPass(store("a", 1), 9, 9, () -> {})).isFalse();
        assertThat(requests).hasSize(1);
        millis += ClockFence.WAIT_MAX.toMillis();
        assertThat(fence.tryPass(store("a", 1), 9, 9, () -> {})).isTrue();
    }
}
