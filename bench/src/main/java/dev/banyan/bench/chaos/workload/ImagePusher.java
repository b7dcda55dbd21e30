package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.harness.Digests;
import dev.banyan.bench.harness.OciImage;
import dev.banyan.bench.harness.Parallel;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Pushes new images under one tag, and pulls the tag from each node's mirror. */
final class ImagePusher extends Workload {
    private static final String NAME = "image";

    private static final Content BASE_LAYER = new Content("base-layer", 100 << 10, false);
    private static final Content TOP_LAYER = new Content("top-layer", Content.PATCHABLE_BYTES, false);

    private final Sources sources;
    private final Map<String, Integer> versionsByDigest = new ConcurrentHashMap<>();
    private int lastVersion;

    ImagePusher(WorkloadContext context) {
        super(context, Duration.ofSeconds(12), Feature.IMAGE);
        sources = new Sources(context.cluster().scratch());
    }

    @Override
    void step() throws IOException {
        Optional<Node> deployer = context.anyServing(context.writers());
        if (deployer.isPresent()) {
            observe();
            push(deployer.get());
        }
    }

    private void push(Node deployer) throws IOException {
        lastVersion++;
        Path layout = sources.directory().resolve(NAME + "-" + lastVersion);
        OciImage image = OciImage.write(layout, List.of(BASE_LAYER.file(1), TOP_LAYER.file(lastVersion)), false);
        versionsByDigest.put(OciImage.digest(image.manifest()), lastVersion);
        sources.add(layout);
        long start = context.now();
        Reply reply = context.runCommand(
                deployer,
                "image",
                "push",
                layout.toString(),
                "--tag",
                NAME + ":latest",
                "--where",
                Cluster.ALL,
                "--json");
        List<String> ready = WorkloadContext.membersInState(reply, "READY")
                .map(member -> member.path("name").asText())
                .toList();
        long failed = WorkloadContext.membersInState(reply, "FAILED").count()
                + WorkloadContext.membersInState(reply, "REFUSED").count();
        context.record(start, deployer, new Operation.Pushed(NAME, lastVersion, reply.result(), failed, ready));
        observe();
    }

    @Override
    void observe() {
        Parallel.forEach(context.nodes().stream().filter(Node::serving).toList(), node -> {
            long start = context.now();
            pull(node).ifPresent(copy -> context.record(start, node, new Observation.Pulled(NAME, copy)));
        });
    }

    /** Pulls and verifies the image. Returns empty if a request fails, because a failed pull violates no guarantee. */
    private Optional<Copy> pull(Node node) {
        Optional<byte[]> manifest = getFromMirror(node, "manifests/latest");
        if (manifest.isEmpty()) {
            return Optional.empty();
        }
        int pulledVersion = versionsByDigest.getOrDefault(Digests.of(manifest.get()), Copy.UNKNOWN);
        if (pulledVersion == Copy.UNKNOWN) {
            return Optional.of(
                    new Copy(pulledVersion, List.of(new Copy.Defect("nobody has pushed this manifest", ""))));
        }
        JsonNode manifestJson = Reply.parse(new String(manifest.get(), StandardCharsets.UTF_8));
        List<Copy.Defect> defects = new ArrayList<>();
        for (String digest : manifestJson.findValuesAsText("digest")) {
            Optional<byte[]> blob = getFromMirror(node, "blobs/" + digest);
            if (blob.isEmpty()) {
                return Optional.empty();
            }
            if (!Digests.of(blob.get()).equals(digest)) {
                defects.add(new Copy.Defect("the blob " + digest + " has other content", ""));
            }
        }
        return Optional.of(new Copy(pulledVersion, defects));
    }

    private static Optional<byte[]> getFromMirror(Node node, String path) {
        try {
            String mirror = node.host().address() + ":" + node.host().mirrorPort();
            HttpResponse<byte[]> response =
                    node.admin().pull(mirror, "/v2/" + NAME + "/" + path, OciImage.MANIFEST_TYPE);
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    void finish() throws IOException {
        push(context.oneOf(context.writers()));
    }
}
