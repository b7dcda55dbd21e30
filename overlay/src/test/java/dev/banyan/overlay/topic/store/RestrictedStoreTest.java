package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store with {@code banyan.topic.stores} and {@code purge-from}. */
class RestrictedStoreTest {
    private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);
    private static final String TOPIC = "orders.eu";

    @TempDir
    Path directory;

    private TestAuthority authority;
    private LoneStore node;

    @BeforeEach
    void start() throws Exception {
        authority = new TestAuthority(directory, "ours");
        node = new LoneStore(Files.createDirectory(directory.resolve("store")));
        node.permissions = ListedStoresTest.permissions(
                "stores { \"orders.>\" = [self, peer], \"logs.>\" = [logger] }, purge-from { \"orders.>\" = [admin] }");
        node.signatures = signatures("self");
        node.start();
        node.write(1, 1);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private MessageSignatures signatures(String name) throws Exception {
        // Unlike the native contexts, those of the JDK need not be released.
        return new MessageSignatures("c", Optional.of(authority.tls(name, "jdk")), Optional.empty());
    }

    private StoreHost host(String name) throws Exception {
        StoreHost own = node.host;
        return new StoreHost(
                name,
                Optional.empty(),
                own.settings(),
                null,
                own.loop(),
                own.blockingExecutor(),
                own.nanoClock(),
                own.millisClock(),
                own.group(),
                own.permissions(),
                signatures(name));
    }

    private Purge purge(String author, String key) throws Exception {
        return PurgeGate.create(host(author), key, node.store.clock().next());
    }

    private Map<String, String> refused(Purge purge) {
        return ((StoreMessage.Purged) node.ask(new StoreMessage.ApplyPurges(List.of(purge)))).refused();
    }

    private List<Purge> recorded() {
        return ((StoreMessage.Purges) node.ask(new StoreMessage.ListPurges(0, false, 0))).purges();
    }

    private long leadMicros() {
        return node.store.clock().next() - node.store.clock().wallMicros();
    }

    @Test
    void aPurgeKeepsItsSignatureForTheStoresThatCopyItLater() throws Exception {
        Purge purge = purge("admin", TOPIC);

        assertThat(refused(purge)).isEmpty();
        node.start();

        assertThat(recorded()).containsExactly(purge);
    }

    @Test
    void aCopiedPurgeNeedsAListedAuthorToo() throws Exception {
        List<Purge> copied = List.of(purge("peer", new TopicFilter(">").key()), new Purge(TOPIC, 5, "admin", 0, ""));
        KnownStore peer = RoutedTree.known("peer", "peer");
        StoreCatalog catalog = new StoreCatalog(node.host, unsaved -> {}, 0);
        catalog.setOnline(List.of(peer));
        StoreClient client = (store, request, response) ->
                node.tasks.add(() -> response.accept(new StoreMessage.Purges(copied, 2, false, 0)));

        new PurgeSync(new StoreContext(node.host, catalog, client, () -> false, () -> {}), node.store).tick();
        node.run();

        assertThat(recorded()).isEmpty();
        assertThat(node.signatures.rejections(MessageSignatures.Kind.STORE)).isEqualTo(2);
    }

    @Test
    void aRevokedNodeCannotPurge() throws Exception {
        Purge purge = purge("admin", TOPIC);
        Instant now = Instant.now();
        node.signatures.tls().trust().revoke(new Revocation("admin", now, now, List.of(), List.of(), false));

        assertThat(refused(purge).get(TOPIC)).contains("revoked");
    }

    @Test
    void aPurgeWithAStampFromAFalseStoreIsRefusedAlsoWhenThatTimeHasCome() throws Exception {
        Purge purge = PurgeGate.create(host("admin"), TOPIC, node.store.clock().next() + DAY_MICROS);

        assertThat(refused(purge)).containsKey(TOPIC);
        node.pass(Duration.ofDays(2));
        assertThat(refused(purge)).containsKey(TOPIC);
    }

    @Test
    void unsignedClaimsAdvanceTheClockByOneSecondInTotal() throws Exception {
        long future = node.store.clock().next() + DAY_MICROS;
        for (int i = 0; i < 3; i++) {
            node.ask(new StoreMessage.RaiseClock(future));
            node.ask(new StoreMessage.ListPurges(0, false, future));
            refused(new Purge("news", future, "other", 0, ""));
        }

        assertThat(leadMicros()).isBetween(1_000_000L, 1_001_000L);
        assertThat(node.store.clock().trustedTime())
                .isEqualTo(node.store.clock().wallMicros());
    }

    @Test
    void aMarkFromTheFutureDoesNotSetTheClockAtTheNextStart() throws Exception {
        long future = node.store.clock().next() + DAY_MICROS;
        StreamSummary source =
                new StreamSummary(StoreRig.stream(2), 1, NumberRanges.NONE, 1, false, 1, 1, List.of(), null);
        node.file
                .database()
                .copyMarks(
                        RoutedTree.known("peer", "peer"),
                        new StoreMessage.LogPage(
                                List.of(source), List.of(new StoreMessage.Mark(0, 1, future)), future, false));

        node.start();

        assertThat(leadMicros()).isLessThan(TimeUnit.MINUTES.toMicros(1));
    }

    @Test
    void theClockFollowsAStoreOfOtherTopicsOnlyWithinTheSkew() throws Exception {
        hear("logger", 1);
        assertThat(TimeUnit.MICROSECONDS.toMinutes(leadMicros()))
                .isEqualTo(node.permissions.clockSkew().toMinutes());

        hear("peer", 1);
        assertThat(leadMicros()).isGreaterThanOrEqualTo(DAY_MICROS);
    }

    @Test
    void aResponseCountsOnlyForWhatItsStoreHasAnnounced() throws Exception {
        assertThat(hear("peer", 1)).isInstanceOf(StoreMessage.Clock.class);
        assertThat(hear("peer", 2)).isInstanceOf(StoreMessage.Failed.class);
    }

    /** Takes a signed response from a store with the ID 1, whose clock is a day ahead. */
    private StoreMessage hear(String name, long announcedId) throws Exception {
        KnownStore store = RoutedTree.known(name, name);
        StoreClock ahead = new StoreClock(node.host.nanoClock(), () -> node.host.millis() + DAY_MICROS / 1000);
        StoreMessage.Challenge challenge = ResponseSignatures.challenge(new StoreMessage.RaiseClock(0));
        StoreMessage signed = new ResponseSignatures(host(name), () -> Optional.of(store), ahead)
                .sign(challenge, new StoreMessage.Clock(1));
        ResponseSignatures own = new ResponseSignatures(node.host, Optional::empty, node.store.clock());

        assertThat(own.rejection(store, challenge, signed)).isEmpty();
        return own.unwrap(store.withId(announcedId), (StoreMessage.SignedResponse) signed);
    }
}
