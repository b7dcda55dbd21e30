package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FileAssertions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TreeSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A few real nodes in this JVM; all end with the test. The first one started is the root of every group. */
public final class Nodes implements AutoCloseable {
    /** At that limit a file of 6 MB takes 20 s: time enough to catch it on its way, and then to take the limit away. */
    static final SendOptions SLOWLY = SendOptions.defaults().withLimit(2_400_000);

    private final Path directory;
    private final Function<OverlaySettings, Overlay> starter;
    private final Map<String, Overlay> started = new LinkedHashMap<>();
    private Function<String, OverlaySettings> baseSettings = Nodes::settings;

    /** @param directory for files sent and received */
    public Nodes(Path directory) {
        this(directory, Overlay::start);
    }

    Nodes(Path directory, Function<OverlaySettings, Overlay> starter) {
        this.directory = directory;
        this.starter = starter;
    }

    /**
     * On a machine that is busy with other tests whatever a node does takes its time. So nobody is taken for lost or slow for being late (who
     * ends or dies closes its links, and is missed at once), nobody founds a tree of its own because it heard of no other, and nobody moves
     * because some round trips took longer than others.
     */
    public static OverlaySettings settings(String name) {
        return lightSettings(name)
                .with("banyan.link.handshake-timeout", SOON)
                .with("banyan.link.liveness.suspect-after", SOON)
                .with("banyan.link.liveness.dead-after", SOON.multipliedBy(2))
                .with("banyan.live.slow-grace", SOON)
                .with("banyan.membership.settle", SOON)
                .with("banyan.tree.attach.beacon-timeout", SOON)
                .with("banyan.tree.attach.improve-minimum", SOON)
                .with("banyan.tree.attach.leave-timeout", SOON);
    }

    private static OverlaySettings lightSettings(String name) {
        return OverlaySettings.load().withName(name).with("banyan.light", true).with("banyan.link.threads", 1);
    }

    /** Starts further nodes with the product's timeouts instead of those of {@link #settings}. */
    public Nodes withDefaultTimeouts() {
        baseSettings = Nodes::lightSettings;
        return this;
    }

    /** With these keys of {@code banyan.security}. */
    public static OverlaySettings secured(OverlaySettings settings, Map<String, Object> security) {
        return OverlaySettings.of(settings.with("banyan.security", security).config());
    }

    /** Starts a node; with the given changes to its settings. */
    public Overlay start(String name, UnaryOperator<OverlaySettings> with) {
        OverlaySettings settings = baseSettings.apply(name);
        if (started.isEmpty()) {
            settings = settings.with("banyan.tree.root-preference", 100);
        } else {
            settings = settings.withSeeds(List.of(first().controlAddress()));
        }
        Overlay overlay = starter.apply(with.apply(settings));
        started.put(name, overlay);
        return overlay;
    }

    /** Starts these nodes with the same settings. */
    Nodes startAll(List<String> names, UnaryOperator<OverlaySettings> with) {
        start(names.get(0), with);
        List<String> others = names.subList(1, names.size());
        String seed = first().controlAddress();
        List<Overlay> overlays = others.parallelStream()
                .map(name -> starter.apply(with.apply(baseSettings.apply(name).withSeeds(List.of(seed)))))
                .toList();
        for (int i = 0; i < others.size(); i++) {
            started.put(others.get(i), overlays.get(i));
        }
        return this;
    }

    private Overlay first() {
        return started.values().iterator().next();
    }

    public OverlayNode node(String name) {
        return (OverlayNode) started.get(name);
    }

    /** The named nodes, or all of them, are in that group and in one tree under the first node; they receive nothing yet. */
    public Party party(String group, String... names) {
        List<String> members = names.length == 0 ? List.copyOf(started.keySet()) : List.of(names);
        Party party = new Party(group);
        List<CompletionStage<Group>> joining =
                members.stream().map(name -> started.get(name).join(group)).toList();
        for (int i = 0; i < members.size(); i++) {
            party.add(members.get(i), joined(members.get(i), joining.get(i)));
        }
        party.awaitTreeOf(members.size());
        return party;
    }

    public static Group joined(String who, CompletionStage<Group> joining) {
        try {
            return joining.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError(who + " has no place in its group", e);
        }
    }

    /** A file of random bytes. */
    Path file(String name, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(name.hashCode()).nextBytes(content);
        return Files.write(directory.resolve(name), content);
    }

    @Override
    public void close() {
        started.values().parallelStream().forEach(Overlay::crash);
    }

    /** Some nodes in one group. */
    public final class Party {
        private final String name;
        private final Map<String, Group> groups = new LinkedHashMap<>();
        private final Map<String, List<OverlayEvent>> events = new TreeMap<>();

        private Party(String name) {
            this.name = name;
        }

        private void add(String member, Group group) {
            groups.put(member, group);
            List<OverlayEvent> seen = new CopyOnWriteArrayList<>();
            group.events().runForeach(seen::add, node(member).system());
            events.put(member, seen);
        }

        /** One more member. */
        void add(String member) {
            add(member, joined(member, started.get(member).join(name)));
        }

        public Group at(String member) {
            return groups.get(member);
        }

        TreeSnapshot tree(String member) {
            return answer(() -> groups.get(member).tree());
        }

        /** Parent by member, as the root sees it. */
        public Map<String, String> parents() {
            return tree(root()).subtree().stream()
                    .collect(Collectors.toMap(TreeSnapshot.Node::name, TreeSnapshot.Node::parent));
        }

        String root() {
            return groups.keySet().iterator().next();
        }

        /** Members in the order of a tree that is a chain, the root first. */
        List<String> chain() {
            List<String> chain = new ArrayList<>(List.of(root()));
            Map<String, String> parents = parents();
            while (chain.size() <= parents.size()) {
                String last = chain.get(chain.size() - 1);
                chain.add(parents.entrySet().stream()
                        .filter(e -> e.getValue().equals(last))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no chain: " + parents))
                        .getKey());
            }
            return chain;
        }

        /** A member with a parent and a child. */
        String interior() {
            Map<String, String> parents = parents();
            return parents.values().stream()
                    .filter(parents::containsKey)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no interior node: " + parents));
        }

        /** Children of that member, as the root sees it. */
        List<String> childrenOf(String member) {
            return parents().entrySet().stream()
                    .filter(e -> e.getValue().equals(member))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        /** They have their places: the root knows of so many, and each is where the root says. */
        void awaitTreeOf(int members) {
            await("one tree of " + members + " members of group " + name).until(() -> {
                Map<String, String> parents = parents();
                return parents.size() == members - 1
                        && parents.entrySet().stream()
                                .allMatch(e -> tree(e.getKey()).parent().equals(Optional.of(e.getValue())));
            });
        }

        Path target(String member) {
            return directory.resolve(name + "-" + member);
        }

        void receiveAt(String member) throws IOException {
            groups.get(member).receiveInto(Files.createDirectories(target(member)));
        }

        Party receiveEverywhere() throws IOException {
            for (String member : groups.keySet()) {
                receiveAt(member);
            }
            return this;
        }

        /** What happened to the place of that member since it joined. */
        <T extends OverlayEvent> List<T> events(String member, Class<T> type) {
            return events.get(member).stream()
                    .filter(type::isInstance)
                    .map(type::cast)
                    .toList();
        }

        /** Waits until that member has some, but not all, of the only file it takes part in. */
        void awaitBegun(String member, double part) {
            await(member + " has some of the file").until(() -> {
                List<TransferStatus> all = groups.get(member).transfers();
                return !all.isEmpty()
                        && all.get(0).verifiedBytes() >= part * all.get(0).fileBytes();
            });
            TransferStatus status = groups.get(member).transfers().get(0);
            assertThat(status.verifiedBytes()).as("verified at " + member).isLessThan(status.fileBytes());
        }

        /** The file is there, whole, at each of these. */
        void assertReceived(Path file, String... members) {
            for (String member : members) {
                FileAssertions.assertSameContent(target(member).resolve(file.getFileName()), file);
            }
        }
    }

    /** What a node says of itself; asked again if it was too busy to answer. */
    static <T> T answer(Supplier<CompletionStage<T>> question) {
        return await().ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> question.get().toCompletableFuture().join(), answer -> true);
    }

    static Map<String, MemberResult> results(Transfer transfer) throws Exception {
        TransferResult result = transfer.completion().toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
        return result.members().stream().collect(Collectors.toMap(MemberResult::member, r -> r));
    }

    /** Everybody who had to receive did. */
    static void assertVerified(Transfer transfer, String... members) throws Exception {
        Map<String, MemberResult> results = results(transfer);
        assertThat(results).containsOnlyKeys(members);
        assertThat(results.values())
                .allSatisfy(r -> assertThat(r.outcome()).as(r.toString()).isEqualTo(MemberResult.Outcome.VERIFIED));
    }
}
