package dev.banyan.bench.harness;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** An image in an OCI layout. The manifest, the config and each layer are blobs: files named by their SHA-256. */
public record OciImage(Path layout, Path manifest, Path config, List<Path> layers) {
    private static final String TYPE_PREFIX = "application/vnd.oci.image.";

    public static final String MANIFEST_TYPE = TYPE_PREFIX + "manifest.v1+json";

    /** Writes a layout into a new directory, given the uncompressed content of the layers. */
    public static OciImage write(Path layout, List<byte[]> contents, boolean gzip) throws IOException {
        Path blobs = Files.createDirectories(layout.resolve("blobs/sha256"));
        ObjectNode config = JsonTrees.object().put("architecture", "amd64").put("os", "linux");
        ArrayNode diffIds = config.putObject("rootfs").put("type", "layers").putArray("diff_ids");
        ObjectNode manifest = JsonTrees.object().put("schemaVersion", 2).put("mediaType", MANIFEST_TYPE);
        List<Path> layers = new ArrayList<>();
        for (byte[] content : contents) {
            diffIds.add(Digests.of(content));
            ObjectNode descriptor = manifest.withArrayProperty("layers").addObject();
            layers.add(writeBlob(
                    blobs, descriptor, gzip ? "layer.v1.tar+gzip" : "layer.v1.tar", gzip ? gzip(content) : content));
        }
        Path configBlob = writeBlob(blobs, manifest.putObject("config"), "config.v1+json", bytes(config));
        ObjectNode index = JsonTrees.object().put("schemaVersion", 2);
        Path manifestBlob =
                writeBlob(blobs, index.putArray("manifests").addObject(), "manifest.v1+json", bytes(manifest));
        Files.write(layout.resolve("index.json"), bytes(index));
        Files.write(layout.resolve("oci-layout"), bytes(JsonTrees.object().put("imageLayoutVersion", "1.0.0")));
        return new OciImage(layout, manifestBlob, configBlob, layers);
    }

    /** Returns the digest of one of the image's blobs. */
    public static String digest(Path blob) {
        return Digests.PREFIX + blob.getFileName();
    }

    /** Writes a blob, and fills in its descriptor. */
    private static Path writeBlob(Path blobs, ObjectNode descriptor, String type, byte[] content) throws IOException {
        String digest = Digests.of(content);
        descriptor.put("mediaType", TYPE_PREFIX + type).put("digest", digest).put("size", content.length);
        return Files.write(blobs.resolve(digest.substring(Digests.PREFIX.length())), content);
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(content);
        }
        return compressed.toByteArray();
    }

    private static byte[] bytes(ObjectNode json) {
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }
}
