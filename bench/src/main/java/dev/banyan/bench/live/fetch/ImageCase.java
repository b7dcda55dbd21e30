package dev.banyan.bench.live.fetch;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.live.Loopback;
import dev.banyan.overlay.base.digest.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;

/** Compares pulls of an image with many small layers through the mirror with direct pulls. skopeo verifies every digest. */
record ImageCase(Testbed testbed, Rounds rounds, int layers) {
    private static final int LAYER_BYTES = 100_000;
    private static final Duration ROUND_TRIP = Duration.ofMillis(50);

    /** The ports for the nearby and the distant registry. */
    private record Endpoints(int near, int far) {}

    void run() throws IOException {
        int port = startRegistry();
        try (DelayingProxy proxy = new DelayingProxy(port, ROUND_TRIP)) {
            Endpoints direct = new Endpoints(port, proxy.port());
            Endpoints plain = mirror("plain", direct, "0s");
            Endpoints reusing = mirror("reusing", direct, "60s");
            Endpoints third = mirror("third", direct, "60s");
            rounds.run("image", round -> {
                String first = push(port, 2 * round);
                String second = push(port, 2 * round + 1);
                double near = pull(direct.near(), first);
                double far = pull(direct.far(), first);
                rounds.record("image, cold (s)", pull(plain.near(), first), "direct pull", near);
                rounds.record("image in the group, 50 ms, reuse (s)", pull(third.far(), first), "direct pull", far);
                rounds.record("image, cold, 50 ms, reuse (s)", pull(reusing.far(), second), "direct pull", far);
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
        testbed.server(port, "docker-registry", "serve", config.toString());
        return port;
    }

    private Endpoints mirror(String name, Endpoints registry, String reuse) throws IOException {
        Endpoints mirror = new Endpoints(Loopback.freePort(), Loopback.freePort());
        testbed.node(name, """
                mirror.ports { "%d" = "http://127.0.0.1:%d", "%d" = "http://127.0.0.1:%d" }
                origin.reuse-authorization = %s
                """.formatted(mirror.near(), registry.near(), mirror.far(), registry.far(), reuse));
        return mirror;
    }

    private double pull(int port, String image) throws IOException {
        // skopeo writes this format with six parallel requests, and would skip the blobs of an earlier pull.
        Path layout = Files.createTempDirectory(testbed.path(""), "pulled");
        return Rounds.time(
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

    /** Pushes an image whose layers no other seed has, and returns its name. */
    private String push(int port, int seed) throws IOException {
        String name = "image-" + seed;
        Path directory = Files.createDirectory(testbed.path(name));
        Random random = new Random(seed);
        List<Map<String, Object>> descriptors = new ArrayList<>();
        List<String> digests = new ArrayList<>();
        for (int index = 0; index < layers; index++) {
            byte[] content = new byte[LAYER_BYTES];
            random.nextBytes(content);
            digests.add(Sha256.text(Sha256.create().digest(content)));
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
                out.write(content);
            }
            descriptors.add(blob(directory, "layer.v1.tar+gzip", compressed.toByteArray()));
        }
        ObjectMapper json = new ObjectMapper();
        byte[] config = json.writeValueAsBytes(Map.<String, Object>of(
                "architecture",
                "amd64",
                "os",
                "linux",
                "rootfs",
                Map.<String, Object>of("type", "layers", "diff_ids", digests)));
        json.writeValue(
                directory.resolve("manifest.json").toFile(),
                Map.<String, Object>of(
                        "schemaVersion",
                        2,
                        "mediaType",
                        "application/vnd.oci.image.manifest.v1+json",
                        "config",
                        blob(directory, "config.v1+json", config),
                        "layers",
                        descriptors));
        Rounds.time(
                "skopeo",
                "--insecure-policy",
                "copy",
                "-q",
                "--dest-tls-verify=false",
                "dir:" + directory,
                reference(port, name));
        return name;
    }

    private static Map<String, Object> blob(Path directory, String type, byte[] content) throws IOException {
        String digest = Sha256.text(Sha256.create().digest(content));
        Files.write(directory.resolve(digest.substring(Sha256.PREFIX.length())), content);
        return Map.<String, Object>of(
                "mediaType", "application/vnd.oci.image." + type, "digest", digest, "size", content.length);
    }
}
