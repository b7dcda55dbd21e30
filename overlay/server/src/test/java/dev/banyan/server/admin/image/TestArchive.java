package dev.banyan.server.admin.image;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.mirror.oci.Platform;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Builds image archives. JSON is written with single quotes. */
public final class TestArchive {
    final Map<String, byte[]> files = new LinkedHashMap<>();
    final Map<String, String> links = new LinkedHashMap<>();

    public static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(plain);
        }
        return out.toByteArray();
    }

    public TestArchive file(String name, byte[] content) {
        files.put(name, content);
        return this;
    }

    /** Adds a blob, and returns the fields of its descriptor. */
    String blob(String type, byte[] content) {
        file("blobs/sha256/" + Sha256.hex(content), content);
        return "'mediaType':'application/vnd.oci.image.%s','digest':'%s','size':%d"
                .formatted(type, Sha256.prefixedHex(content), content.length);
    }

    static byte[] config(byte[]... layers) {
        return json("{'os':'linux','architecture':'%s','config':{},'rootfs':{'type':'layers','diff_ids':%s}}"
                .formatted(
                        Platform.ofThisMachine().architecture(),
                        Stream.of(layers)
                                .map(layer -> "'" + Sha256.prefixedHex(layer) + "'")
                                .toList()));
    }

    /** Adds an image to the layout, and returns the fields of its descriptor. */
    String manifest(byte[]... layers) {
        return blob(
                "manifest.v1+json",
                json("{'schemaVersion':2,'config':{%s},'layers':%s}"
                        .formatted(
                                blob("config.v1+json", config(layers)),
                                Stream.of(layers)
                                        .map(layer -> "{" + blob("layer.v1.tar", layer) + "}")
                                        .toList())));
    }

    static byte[] index(String... descriptors) {
        return json("{'schemaVersion':2,'manifests':"
                + Stream.of(descriptors).map(fields -> "{" + fields + "}").toList() + "}");
    }

    static String named(String descriptor, String name) {
        return descriptor + ",'annotations':{'io.containerd.image.name':'" + name + "'}";
    }

    /** As Docker 25 saves one image. */
    public static TestArchive oci(List<String> names, byte[]... layers) {
        TestArchive archive = new TestArchive().file("oci-layout", json("{'imageLayoutVersion':'1.0.0'}"));
        String manifest = archive.manifest(layers);
        return archive.file(
                "index.json",
                index(names.stream().map(name -> named(manifest, name)).toArray(String[]::new)));
    }

    /** As earlier versions do. */
    public static TestArchive docker(List<String> names, byte[]... layers) {
        TestArchive archive = new TestArchive();
        List<String> paths = new ArrayList<>();
        for (byte[] layer : layers) {
            archive.file(paths.size() + "/layer.tar", layer);
            paths.add("'" + paths.size() + "/layer.tar'");
        }
        String config = Sha256.hex(config(layers)) + ".json";
        return archive.file(config, config(layers))
                .file(
                        "manifest.json",
                        json("[{'Config':'%s','RepoTags':%s,'Layers':%s}]"
                                .formatted(
                                        config,
                                        names.stream()
                                                .map(name -> "'" + name + "'")
                                                .toList(),
                                        paths)));
    }

    public byte[] tar() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(out)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (Map.Entry<String, String> link : links.entrySet()) {
                TarArchiveEntry entry = new TarArchiveEntry(link.getKey(), TarConstants.LF_SYMLINK);
                entry.setLinkName(link.getValue());
                put(tar, entry, new byte[0]);
            }
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                put(tar, new TarArchiveEntry(file.getKey(), true), file.getValue());
            }
        }
        return out.toByteArray();
    }

    private static void put(TarArchiveOutputStream tar, TarArchiveEntry entry, byte[] content) throws IOException {
        entry.setSize(content.length);
        entry.setMode(0755);
        entry.setModTime(0);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    public Path writeDirectory(Path directory) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Files.createDirectories(directory.resolve(file.getKey()).getParent());
            Files.write(directory.resolve(file.getKey()), file.getValue());
        }
        return directory;
    }
}
