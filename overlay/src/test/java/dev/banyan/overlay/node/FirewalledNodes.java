package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TreeSnapshot;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * A JVM of {@link FirewalledEdgesTest}. Its arguments are the working directory, {@code patient} or {@code defaults} for the timeouts, and
 * the names of its nodes. It takes commands on standard input, and ends with it. Each node appends the messages that it receives to a file.
 */
final class FirewalledNodes {
    static final int MEMBERS = 53;
    static final int MESSAGES_PER_STEP = 20;
    static final String SOURCE = "edge-0";

    private static final int CONTROL_PORT = 7350;
    private static final int LINK_PORT = 7360;
    /** Keeps a transfer running for minutes, until the test has killed a node. */
    private static final long SLOW_BITS_PER_SECOND = 1_000_000;

    private final Path directory;
    private final List<Group> groups = new ArrayList<>();
    private int published;

    private FirewalledNodes(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) {
        Awaitility.setDefaultTimeout(SOON);
        try {
            FirewalledNodes nodes = new FirewalledNodes(Path.of(arguments[0]));
            List<String> names = List.of(arguments).subList(2, arguments.length);
            nodes.start(names, arguments[1].equals("patient"));
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            if (names.get(0).equals(SOURCE)) {
                nodes.send(commands);
            }
            commands.readLine();
        } catch (IOException | RuntimeException e) {
            System.out.println("failed: " + e);
        }
        Runtime.getRuntime().halt(0);
    }

    private void start(List<String> names, boolean patient) throws IOException {
        List<CompletableFuture<Group>> joining = new ArrayList<>();
        for (String name : names) {
            joining.add(Overlay.start(settings(name, patient)).join("g").toCompletableFuture());
        }
        System.out.println("started all");
        for (int i = 0; i < names.size(); i++) {
            Path received = directory.resolve(names.get(i) + ".messages");
            groups.add(joining.get(i).join());
            groups.get(i)
                    .topic("news", TopicCodec.text())
                    .listen(SubscribeOptions.latest(), delivery -> append(received, delivery));
        }
    }

    private OverlaySettings settings(String name, boolean patient) throws IOException {
        OverlaySettings base = patient
                ? Nodes.settings(name).with("banyan.live.orphan-grace", SOON).with("banyan.bulk.lost-patience", SOON)
                : OverlaySettings.load().withName(name).with("banyan.light", true);
        OverlaySettings settings = base.with("banyan.security.insecure", true)
                .with("banyan.membership.settle", "3s")
                .with("banyan.bulk.receive-directory", Files.createDirectories(directory.resolve(name)));
        if (name.startsWith("edge-")) {
            return settings.withEdgeSeeds(addresses(LINK_PORT)).with("banyan.link.inbound", false);
        }
        int number = Integer.parseInt(name.substring("core-".length()));
        return settings.withHost(FirewalledNetwork.OUTER_HOST)
                .withSeeds(addresses(CONTROL_PORT))
                .with("banyan.control.port", CONTROL_PORT + number)
                .with("banyan.link.port", LINK_PORT + number)
                .with("banyan.tree.root-preference", -number);
    }

    private static List<String> addresses(int firstPort) {
        return IntStream.range(0, 3)
                .mapToObj(i -> FirewalledNetwork.OUTER_HOST + ":" + (firstPort + i))
                .toList();
    }

    private static void append(Path file, Delivery<String> delivery) {
        boolean announcesLoss =
                delivery.marksInterruption() && !delivery.publisher().equals(PublisherId.NONE);
        if (announcesLoss || delivery instanceof Delivery.PublisherEnded) {
            return;
        }
        String line = delivery instanceof Delivery.Message<String> message ? message.value() : delivery.toString();
        try {
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send(BufferedReader commands) throws IOException {
        Group source = groups.get(0);
        source.awaitMembers(MEMBERS, SOON).toCompletableFuture().join();
        Publisher<String> publisher = source.topic("news", TopicCodec.text()).publisher();
        publisher.awaitSubscribers(MEMBERS, SOON).toCompletableFuture().join();
        reportParents();
        publish(publisher);
        report(source.send(directory.resolve("first")));

        Transfer second =
                source.send(directory.resolve("second"), SendOptions.defaults().withLimit(SLOW_BITS_PER_SECOND));
        await().until(() -> second.progressNow().bytesSent() > 0);
        publish(publisher);
        System.out.println("ready for the kill");
        commands.readLine();
        publish(publisher);
        second.limit(0);
        await().until(() -> groups.stream()
                .map(group -> Nodes.answer(group::tree))
                .allMatch(tree -> tree.attached()
                        && tree.parent()
                                .filter(parent -> !parent.equals("core-0"))
                                .isPresent()));
        reportParents();
        publish(publisher);
        System.out.println("published all");
        report(second);
    }

    private void publish(Publisher<String> publisher) {
        for (int i = 0; i < MESSAGES_PER_STEP; i++) {
            var _ = publisher.publish(Integer.toString(published++));
        }
    }

    private void reportParents() {
        System.out.println("edges by parent: "
                + groups.stream()
                        .map(group -> Nodes.answer(group::tree))
                        .map(TreeSnapshot::parent)
                        .collect(Collectors.groupingBy(
                                parent -> parent.orElse("none"), TreeMap::new, Collectors.counting())));
    }

    private static void report(Transfer transfer) {
        TransferResult result = transfer.completion().toCompletableFuture().join();
        System.out.println(
                result.verified() + " verified in " + result.elapsed().toMillis() + " ms; the source sent "
                        + (double) result.bytesSent() / result.fileBytes() + " copies; missing: " + result.missing());
    }
}
