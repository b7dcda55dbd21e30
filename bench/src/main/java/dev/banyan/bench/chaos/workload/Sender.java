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
    private final Sources sentFiles;
    int version;

    private Sender(WorkloadContext context, Duration pause, List<Content> contents, Feature... features) {
        super(context, pause, features);
        this.contents = contents;
        sentFiles = new Sources(context.cluster().scratch());
        contents.forEach(context.files()::watch);
    }

    abstract void sendFrom(Node source) throws IOException;

    /** Returns the rate limit of the next send, if any. A limit makes the send last seconds, so that faults interrupt it. */
    abstract Optional<String> rateLimit();

    @Override
    void step() throws IOException {
        Optional<Node> source = context.anyServing(context.writers());
        if (source.isPresent()) {
            sendFrom(source.get());
        }
    }

    /** Sends the next version, and returns the members that the source reports as verified. */
    final List<String> send(Node source, Content content) throws IOException {
        Path path = sentFiles.add(content.write(sentFiles.directory(), ++version));
        context.files().rememberDigest(content, version);
        List<String> arguments = new ArrayList<>(List.of("send", path.toString(), "--name", content.name(), "--json"));
        rateLimit().ifPresent(rate -> arguments.addAll(List.of("--limit", rate)));
        long start = context.now();
        Reply reply = context.runCommand(source, arguments.toArray(String[]::new));
        JsonNode report = reply.json();
        List<String> verifiedMembers = report.has("id")
                ? WorkloadContext.membersInState(
                                source.get("/v1/transfers/" + report.path("id").asText() + "/members"), "VERIFIED")
                        .map(member -> member.path("member").asText())
                        .toList()
                : List.of();
        boolean patched = report.path("savings").path("patchBytes").asLong() > 0;
        context.record(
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
                        verifiedMembers));
        for (JsonNode missing : report.path("missing")) {
            if (missing.path("outcome").asText().equals("GONE")) {
                context.record(
                        start,
                        source,
                        new Observation.ReportedGone(missing.path("member").asText()));
            }
        }
        context.files().read(content);
        return verifiedMembers;
    }

    @Override
    void finish() throws IOException {
        for (Content content : contents) {
            send(context.oneOf(context.writers()), content);
        }
    }

    /** Sends a file so large that recipients write it with direct I/O. */
    static final class Huge extends Sender {
        private static final Content HUGE = new Content("weights", Content.DIRECT_IO_BYTES, false);

        Huge(WorkloadContext context) {
            super(context, Duration.ofSeconds(6), List.of(HUGE));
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
        /** The number of recent inbox files that are watched. The nodes no longer offer the older ones. */
        private static final int INBOX_FILES_MAX = 40;

        private final Deque<Content> inbox = new ArrayDeque<>();

        Mixed(WorkloadContext context) {
            super(context, Duration.ofSeconds(2), List.of(SMALL, DIRECTORY, LARGE), Feature.SEND, Feature.PATCH);
        }

        @Override
        Optional<String> rateLimit() {
            return context.oneIn(2) ? Optional.of("2mbit") : Optional.empty();
        }

        @Override
        void sendFrom(Node source) throws IOException {
            // After the faults, steps continue only until a send and a patch have succeeded. Once a send has
            // succeeded, always choose the large file, because its new versions go out as patches.
            switch (context.faultPeriod().ended() && context.recorder().hasSucceeded(Feature.SEND) ? 0 : version % 4) {
                case 0 -> send(source, LARGE);
                case 1 -> send(source, DIRECTORY);
                case 2 -> send(source, SMALL);
                default -> sendToInbox(source);
            }
        }

        private void sendToInbox(Node source) throws IOException {
            Content file = new Content("inbox-" + version, INBOX_BYTES, false);
            context.files().watch(file);
            inbox.add(file);
            List<String> verifiedMembers = send(source, file);
            for (Node node : context.nodes()) {
                if (verifiedMembers.contains(node.name())) {
                    context.files().consume(node, file);
                }
            }
            if (inbox.size() > INBOX_FILES_MAX) {
                Content oldest = inbox.remove();
                context.files().unwatch(oldest);
                for (Node node : context.nodes()) {
                    context.files().consume(node, oldest);
                }
            }
        }
    }
}
