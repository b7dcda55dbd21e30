package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Result;
import dev.banyan.bench.harness.Digests;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Downloads files that change at the origin, and files for which the origin sends the wrong bytes. */
final class Downloader extends Workload {
    private static final int BYTES = 600 << 10;
    private static final List<Content> FILES =
            List.of(new Content("data-a", BYTES, false), new Content("data-b", Content.PATCHABLE_BYTES, false));
    private static final Content DAMAGED = new Content("damaged", BYTES / 4, false);
    private static final Content CACHED = new Content("kept", BYTES, false);
    private static final int CHANGE_ONE_IN = 20;
    private static final int DAMAGED_ONE_IN = 12;
    private static final int COMMAND_ONE_IN = 8;

    private final Origin origin;
    private final Map<Content, Integer> versions = new HashMap<>();
    /** The nodes that cached {@link #CACHED} at the start. They must still have it, unless it was evicted. */
    private final List<Node> holders = new ArrayList<>();

    /** Starts the origin, and has every node cache one file. */
    Downloader(WorkloadContext context) throws IOException {
        super(context, Duration.ofSeconds(1), Feature.DOWNLOAD);
        origin = new Origin(context.cluster().clientAddress());
        FILES.forEach(this::changeAtOrigin);
        changeAtOrigin(CACHED);
        for (Node node : context.nodes()) {
            if (fetchByApi(node, CACHED, Optional.of(digest(CACHED)), false).succeeded()) {
                holders.add(node);
            }
        }
        // Without a sync, a power loss could drop the new cache entries.
        holders.forEach(node -> node.disk().sync());
    }

    @Override
    void step() throws IOException {
        Optional<Node> node = context.anyServing(context.nodes());
        if (node.isEmpty()) {
            return;
        }
        Content file = context.oneIn(DAMAGED_ONE_IN) ? DAMAGED : context.oneOf(FILES);
        if (file.equals(DAMAGED) || context.oneIn(CHANGE_ONE_IN)) {
            changeAtOrigin(file);
        }
        Optional<String> digest =
                file.equals(DAMAGED) || context.oneIn(3) ? Optional.of(digest(file)) : Optional.empty();
        if (context.oneIn(COMMAND_ONE_IN)) {
            getByCommand(node.get(), file, digest);
        } else {
            fetchByApi(node.get(), file, digest, false);
        }
    }

    private void changeAtOrigin(Content file) {
        int version = versions.merge(file, 1, Integer::sum);
        byte[] data = file.file(version);
        if (file.equals(DAMAGED)) {
            data[data.length / 2] ^= 1;
        }
        origin.put(file.name(), version, data);
    }

    private int currentVersion(Content file) {
        return versions.getOrDefault(file, 1);
    }

    private String digest(Content file) {
        return Digests.of(file.file(currentVersion(file)));
    }

    /** @param mustBeCached whether the content must come from the node's own cache */
    private Result fetchByApi(Node node, Content file, Optional<String> digest, boolean mustBeCached) {
        Map<String, Object> request = new HashMap<>(Map.of("url", origin.url(file.name())));
        digest.ifPresent(value -> request.put("digest", value));
        if (mustBeCached) {
            request.put("onlyFromGroup", true);
        }
        long start = context.now();
        Result result;
        Copy output = Copy.NONE;
        try {
            HttpResponse<byte[]> response =
                    node.admin().send("/v1/fetch", request, HttpResponse.BodyHandlers.ofByteArray());
            String from = response.headers().firstValue("Banyan-From").orElse("");
            if (response.statusCode() != 200) {
                result = Result.failure(new String(response.body(), StandardCharsets.UTF_8));
            } else if (mustBeCached && !from.equals("STORE")) {
                result = Result.failure("it came from " + from);
            } else {
                result = Result.SUCCESS;
                output = file.verify(response.body());
            }
        } catch (IOException e) {
            result = new Result(Result.UNKNOWN, String.valueOf(e.getMessage()));
        }
        String description = "POST /v1/fetch " + file.name() + (digest.isPresent() ? " with its digest" : "");
        context.record(
                start, node, new Operation.Downloaded(description, currentVersion(file), mustBeCached, result, output));
        return result;
    }

    private void getByCommand(Node node, Content file, Optional<String> digest) throws IOException {
        Path target = context.cluster().scratch().resolve("download");
        List<String> arguments = new ArrayList<>(List.of("get", origin.url(file.name()), "-o", target.toString()));
        digest.ifPresent(value -> arguments.addAll(List.of("--digest", value)));
        long start = context.now();
        Result result =
                context.runCommand(node, arguments.toArray(String[]::new)).result();
        String description = "get " + file.name() + (digest.isPresent() ? " --digest" : "");
        context.record(
                start,
                node,
                new Operation.Downloaded(description, currentVersion(file), false, result, file.read(target)));
        Files.deleteIfExists(target);
    }

    @Override
    void finish() throws IOException {
        for (Node node : context.nodes()) {
            if (holders.contains(node) && !mayHaveEvictedCachedFile()) {
                fetchByApi(node, CACHED, Optional.of(digest(CACHED)), true);
            }
            fetchByApi(node, FILES.getFirst(), Optional.empty(), false);
        }
    }

    /** Whether all versions so far total more than half a node's cache, so {@link #CACHED} may have been evicted. */
    private boolean mayHaveEvictedCachedFile() {
        return versions.entrySet().stream()
                        .mapToLong(entry -> (long) entry.getKey().bytes() * entry.getValue())
                        .sum()
                > Cluster.CACHE_BYTES / 2;
    }
}
