package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.OciImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Times pulls of an image of many small layers, directly and through Banyan's registry mirror. skopeo verifies every digest. */
record ImageCase(Testbed testbed, Rounds rounds, int layers) {
    private static final int LAYER_BYTES = 100_000;
    private static final Duration ROUND_TRIP = Duration.ofMillis(50);

    /** The ports of the registry or a mirror. Only {@code far} reaches the registry via the {@link DelayingProxy}. */
    private record Endpoints(int near, int far) {}

    void run() throws IOException {
        int port = startRegistry();
        try (DelayingProxy proxy = new DelayingProxy(port, ROUND_TRIP)) {
            Endpoints direct = new Endpoints(port, proxy.port());
            Endpoints withoutAuthReuse = startMirror("plain", direct, "0s");
            Endpoints withAuthReuse = startMirror("reusing", direct, "60s");
            Endpoints servedByGroup = startMirror("third", direct, "60s");
            rounds.run("image", round -> {
                String firstImage = push(port, 2 * round);
                String secondImage = push(port, 2 * round + 1);
                double near = timePull(direct.near(), firstImage);
                double far = timePull(direct.far(), firstImage);
                rounds.recordUnlessWarmUp(
                        "image, cold (s)", timePull(withoutAuthReuse.near(), firstImage), "direct pull", near);
                rounds.recordUnlessWarmUp(
                        "image in the group, 50 ms, reuse (s)",
                        timePull(servedByGroup.far(), firstImage),
                        "direct pull",
                        far);
                rounds.recordUnlessWarmUp(
                        "image, cold, 50 ms, reuse (s)",
                        timePull(withAuthReuse.far(), secondImage),
                        "direct pull",
                        far);
            });
        }
    }

    private int startRegistry() throws IOException {
        int port = Loopback.freePort();
        Path config = Files.writeString(testbed.path("registry.yml"), """
                version: 0.1
                log: {level: error, accesslog: {disabled: true}}
                storage: {filesystem: {rootdirectory: "%s"}}
                http: {addr: "127.0.0.1:%d"}
                """.formatted(testbed.path("registry"), port));
        testbed.startServer(port, "docker-registry", "serve", config.toString());
        return port;
    }

    private Endpoints startMirror(String name, Endpoints registry, String authReuseTime) {
        Endpoints mirror = new Endpoints(Loopback.freePort(), Loopback.freePort());
        Map<String, String> ports = Map.of(
                Integer.toString(mirror.near()),
                "http://127.0.0.1:" + registry.near(),
                Integer.toString(mirror.far()),
                "http://127.0.0.1:" + registry.far());
        testbed.startNode(
                name, Map.of("banyan.mirror.ports", ports, "banyan.origin.reuse-authorization", authReuseTime));
        return mirror;
    }

    private double timePull(int port, String image) throws IOException {
        // skopeo pulls into an OCI layout with six parallel requests. Use a new directory, because skopeo skips blobs
        // that are already there.
        Path layout = Files.createTempDirectory(testbed.path(""), "pulled");
        return Rounds.timeCommand(
                "skopeo",
                "--insecure-policy",
                "copy",
                "-q",
                "--src-tls-verify=false",
                reference(port, image),
                "oci:" + layout);
    }

    private static String reference(int port, String image) {
        return "docker://127.0.0.1:" + port + "/" + image;
    }

    /** Pushes an image whose layers are unique to this random seed, and returns the image's name. */
    private String push(int port, int seed) throws IOException {
        String name = "image-" + seed;

        Random random = new Random(seed);
        List<byte[]> contents = new ArrayList<>();
        for (int index = 0; index < layers; index++) {
            byte[] content = new byte[LAYER_BYTES];
            random.nextBytes(content);
            contents.add(content);
        }
        Path layout = OciImage.write(testbed.path(name), contents, true).layout();
        Rounds.timeCommand(
                "skopeo",
                "--insecure-policy",
                "copy",
                "-q",
                "--dest-tls-verify=false",
                "oci:" + layout,
                reference(port, name));
        return name;
    }
}
