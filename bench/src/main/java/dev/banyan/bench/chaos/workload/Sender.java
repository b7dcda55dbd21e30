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

/** Sends new versions of some files and directories from randomly chosen nodes. */
abstract class Sender extends Workload {
    private final List<Content> contents;
    private final Sources sources;
    int version;

    private Sender(WorkloadContext clients, Duration pause, List<Content> contents, Feature... features) {
        super(clients, pause, features);
        this.contents = contents;
        sources = new Sources(clients.cluster().scratch());
        contents.forEach(clients.files()::watch);
    }

    abstract void sendFrom(Node source) throws IOException;

    /** Returns the rate limit of the next send, if any. A limit makes the send last seconds, so that faults interrupt it. */
    abstract Optional<String> rateLimit();

    @Override
    void step() throws IOException {
        Optional<Node> source = clients.anyServing(clients.writers());
        if (source.isPresent()) {
            sendFrom(source.get());
        }
    }

    /** Sends the next version, and returns the members that the source reports as verified. */
    final List<String> send(Node source, Content content) throws IOException {
        Path path = sources.add(content.write(sources.directory(), ++version));
        clients.files().rememberDigest(content, version);
        List<String> words = new ArrayList<>(List.of("send", path.toString(), "--name", content.name(), "--json"));
        rateLimit().ifPresent(rate -> words.addAll(List.of("--limit", rate)));
        long start = clients.now();
        Reply reply = clients.command(source, words.toArray(String[]::new));
        JsonNode report = reply.json();
        List<String> confirmed = report.has("id")
                ? WorkloadContext.membersInState(
                                source.get("/v1/transfers/" + report.path("id").asText() + "/members"), "VERIFIED")
                        .map(member -> member.path("member").asText())
                        .toList()
                : List.of();
        boolean patched = report.path("savings").path("patchBytes").asLong() > 0;
        clients.record(
                start,
                source,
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
                clients.record(
                        start,
                        source,
                        new Observation.ReportedGone(missing.path("member").asText()));
            }
        }
        clients.files().read(content);
        return confirmed;
    }

    @Override
    void finish() throws IOException {
        for (Content content : contents) {
            send(clients.oneOf(clients.writers()), content);
        }
    }

    /** Sends a file that recipients write with direct I/O. */
    static final class Huge extends Sender {
        private static final Content HUGE = new Content("weights", Content.DIRECT_BYTES, false);

        Huge(WorkloadContext clients) {
            super(clients, Duration.ofSeconds(6), List.of(HUGE));
        }

        @Override
        Optional<String> rateLimit() {
            return Optional.of("48mbit");
        }

        @Override
        void sendFrom(Node source) throws IOException {
            send(source, HUGE);
        }
    }

    /** Sends two files, a directory, and "inbox" files, which are sent only once and which the recipients delete. */
    static final class Mixed extends Sender {
        private static final Content SMALL = new Content("config", 4 << 10, false);
        private static final Content DIRECTORY = new Content("site", Content.PATCHABLE_BYTES / 3, true);
        private static final Content LARGE = new Content("model", 1_500 << 10, false);
        private static final int INBOX_BYTES = 1_000 << 10;
        /** The number of recent inbox files that are watched. Sources no longer offer the older ones. */
        private static final int INBOX_FILES_MAX = 40;

        private final Deque<Content> inbox = new ArrayDeque<>();

        Mixed(WorkloadContext clients) {
            super(clients, Duration.ofSeconds(2), List.of(SMALL, DIRECTORY, LARGE), Feature.SEND, Feature.PATCH);
        }

        @Override
        Optional<String> rateLimit() {
            return clients.oneIn(2) ? Optional.of("2mbit") : Optional.empty();
        }

        @Override
        void sendFrom(Node source) throws IOException {
            // After the faults, steps continue only until a send and a patch have succeeded. Once a send has,
            // resend the large file, so that a new version goes out as a patch.
            switch (clients.faults().ended() && clients.recorder().hasSucceeded(Feature.SEND) ? 0 : version % 4) {
                case 0 -> send(source, LARGE);
                case 1 -> send(source, DIRECTORY);
                case 2 -> send(source, SMALL);
                default -> sendToInbox(source);
            }
        }

        private void sendToInbox(Node source) throws IOException {
            Content file = new Content("inbox-" + version, INBOX_BYTES, false);
            clients.files().watch(file);
            inbox.add(file);
            List<String> confirmed = send(source, file);
            for (Node node : clients.nodes()) {
                if (confirmed.contains(node.name())) {
                    clients.files().consume(node, file);
                }
            }
            if (inbox.size() > INBOX_FILES_MAX) {
                Content oldest = inbox.remove();
                clients.files().unwatch(oldest);
                for (Node node : clients.nodes()) {
                    clients.files().consume(node, oldest);
                }
            }
        }
    }
}
