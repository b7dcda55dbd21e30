package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Sends new versions of a few names from changing sources, and single files that the recipients delete. */
final class Sender implements Workload {
    private static final Content SMALL = new Content("config", 4 << 10, false);
    private static final Content DIRECTORY = new Content("site", Content.PATCHED_BYTES / 3, true);

    private static final Content LARGE = new Content("model", 1_500 << 10, false);

    private static final Content HUGE = new Content("weights", Content.DIRECT_BYTES, false);

    private static final int INBOX_BYTES = 1_000 << 10;
    /** They are watched for as long as their transfers can be on offer. */
    private static final int INBOX_FILES_MAX = 40;

    /** Stretches a transfer to seconds, so that faults interrupt it. */
    private static final String SLOW = "2mbit";

    private static final String SLOW_FOR_HUGE = "48mbit";

    private final Clients clients;
    private final boolean sendsHuge;
    private final Deque<Content> inbox = new ArrayDeque<>();
    private final Sources sources;

    private int version;

    /** @param sendsHuge whether it sends only a file that recipients write with direct I/O, or all other content */
    Sender(Clients clients, boolean sendsHuge) {
        this.clients = clients;
        this.sendsHuge = sendsHuge;
        sources = new Sources(clients.cluster().scratch());
        names().forEach(clients.files()::watch);
    }

    private List<Content> names() {
        return sendsHuge ? List.of(HUGE) : List.of(SMALL, DIRECTORY, LARGE);
    }

    @Override
    public List<Feature> features() {
        return sendsHuge ? List.of() : List.of(Feature.SEND, Feature.PATCH);
    }

    @Override
    public Duration pause() {
        return Duration.ofSeconds(sendsHuge ? 6 : 2);
    }

    @Override
    public void step() throws IOException {
        Optional<Node> source = clients.any(clients.cluster().writers());
        if (source.isEmpty()) {
            return;
        }
        if (sendsHuge) {
            send(source.get(), HUGE);
            return;
        }
        // After the faults, the run only waits for a first patch.
        switch (clients.faults().ended() && clients.recorder().hasProgressed(Feature.SEND) ? 0 : version % 4) {
            case 0 -> send(source.get(), LARGE);
            case 1 -> send(source.get(), DIRECTORY);
            case 2 -> send(source.get(), SMALL);
            default -> sendToInbox(source.get());
        }
    }

    private void sendToInbox(Node source) throws IOException {
        Content file = new Content("inbox-" + version, INBOX_BYTES, false);
        clients.files().watch(file);
        inbox.add(file);
        List<String> confirmed = send(source, file);
        for (Node node : clients.cluster().nodes()) {
            if (confirmed.contains(node.name())) {
                clients.files().consume(node, file);
            }
        }
        if (inbox.size() > INBOX_FILES_MAX) {
            Content oldest = inbox.remove();
            clients.files().forget(oldest);
            for (Node node : clients.cluster().nodes()) {
                clients.files().consume(node, oldest);
            }
        }
    }

    /** Returns the members that the source reports as verified. */
    private List<String> send(Node source, Content content) throws IOException {
        Path path = sources.add(content.write(sources.directory(), ++version));
        clients.files().sent(content, version);
        List<String> words = new ArrayList<>(List.of("send", path.toString(), "--name", content.name(), "--json"));
        if (sendsHuge || clients.oneIn(2)) {
            words.addAll(List.of("--limit", sendsHuge ? SLOW_FOR_HUGE : SLOW));
        }
        long start = clients.recorder().now();
        Reply reply = clients.command(source, words.toArray(String[]::new));
        JsonNode report = reply.json();
        List<String> confirmed = report.has("id")
                ? Clients.members(
                                source.admin()
                                        .get("/v1/transfers/"
                                                + report.path("id").asText() + "/members"),
                                "VERIFIED")
                        .map(member -> member.path("member").asText())
                        .toList()
                : List.of();
        boolean patched = report.path("savings").path("patchBytes").asLong() > 0;
        clients.recorder()
                .add(
                        start,
                        source.name(),
                        new Operation.Sent(
                                patched ? Feature.PATCH : Feature.SEND,
                                content.name(),
                                version,
                                reply.result(),
                                report.has("id"),
                                report.path("members").asInt(),
                                report.path("verified").asInt(),
                                confirmed));
        for (JsonNode missing : report.path("missing")) {
            if (missing.path("outcome").asText().equals("GONE")) {
                clients.recorder()
                        .add(
                                start,
                                source.name(),
                                new Observation.ReportedGone(
                                        missing.path("member").asText()));
            }
        }
        clients.files().read(content);
        return confirmed;
    }

    @Override
    public void finish() throws IOException {
        for (Content content : names()) {
            send(clients.oneOf(clients.cluster().writers()), content);
        }
    }
}
