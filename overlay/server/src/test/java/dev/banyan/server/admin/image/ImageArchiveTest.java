package dev.banyan.server.admin.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.tree.Cases;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageArchiveTest {
    private static final byte[] BASE = TestArchive.json("base");
    private static final byte[] APP = TestArchive.json("app");
    private static final List<String> SHOP = List.of("shop:1");
    private static final int BYTES_MAX = 2 << 20;

    @TempDir
    Path root;

    private ImageArchive read(byte[] tar, String only, String... tags) throws IOException {
        Path work = root.resolve("work");
        RecursiveDelete.delete(work);
        return ImageArchive.of(
                ArchiveFiles.read(
                        new ByteArrayInputStream(tar),
                        Files.createDirectory(work),
                        BYTES_MAX,
                        DiskBudget.withoutLimits().claim(work, "the upload")),
                work,
                only,
                List.of(tags),
                List.of());
    }

    private ImageArchive read(TestArchive archive) throws IOException {
        return read(archive.tar(), "");
    }

    private void assertRejected(byte[] tar, String reason) {
        assertThatThrownBy(() -> read(tar, "")).isInstanceOf(IOException.class).hasMessageContaining(reason);
    }

    private static Stream<String> names(ImageArchive archive) {
        return archive.sources().stream().map(source -> source.repository() + ":" + source.tag());
    }

    private static Path blob(ImageArchive archive, String digest) {
        return archive.sources().get(0).layout().resolve("blobs").resolve(digest.replace(':', '/'));
    }

    @Test
    void readsEveryTagOfBothFormatsWithAndWithoutGzip() throws IOException {
        List<String> names = List.of("docker.io/library/shop:1", "localhost/team/shop", "registry.corp:5000/shop:2");
        for (TestArchive archive : List.of(TestArchive.docker(names, BASE, APP), TestArchive.oci(names, BASE, APP))) {
            for (byte[] tar : List.of(archive.tar(), TestArchive.gzip(archive.tar()))) {
                ImageArchive read = read(tar, "");
                assertThat(names(read)).containsExactly("shop:1", "team/shop:latest", "registry.corp_5000/shop:2");
                assertThat(blob(read, Sha256.prefixedHex(APP))).hasBinaryContent(APP);
            }
        }
    }

    @Test
    void followsLinkedLayersAndKeepsGzippedOnes() throws IOException {
        TestArchive archive = TestArchive.docker(SHOP, BASE, BASE, APP).file("2/layer.tar", TestArchive.gzip(APP));
        archive.files.remove("1/layer.tar");
        archive.links.put("./1/layer.tar", "../0/layer.tar");
        ImageArchive read = read(archive);
        assertThat(blob(read, read.sources().get(0).digest()))
                .content()
                .containsSubsequence(
                        Sha256.prefixedHex(BASE),
                        Sha256.prefixedHex(BASE),
                        "tar+gzip",
                        Sha256.prefixedHex(TestArchive.gzip(APP)));
    }

    @Test
    void usesDockersListIfTheIndexIsEmpty() throws IOException {
        assertThat(names(
                        read(TestArchive.docker(SHOP, APP).file("index.json", TestArchive.json("{'manifests':null}")))))
                .containsExactly("shop:1");
    }

    @Test
    void platformsThatShareANameAreOneImage() throws IOException {
        TestArchive archive = new TestArchive();
        String name = ",'annotations':{'org.opencontainers.image.ref.name':'1.0'}";
        String amd = archive.manifest(APP) + ",'platform':{'os':'linux','architecture':'amd64'}" + name;
        String arm = archive.manifest(BASE) + ",'platform':{'os':'linux','architecture':'arm64'}" + name;
        archive.file("index.json", TestArchive.index(amd, arm));

        Path blobs =
                read(archive.tar(), "1.0", "shop:1").sources().get(0).layout().resolve("blobs/sha256");

        assertThat(List.of(APP, BASE))
                .allSatisfy(
                        layer -> assertThat(blobs.resolve(Sha256.hex(layer))).exists());
    }

    @Test
    void keepsTheDigestOfAnIndexAndNamesItsAbsentPlatforms() throws IOException {
        TestArchive archive = new TestArchive();
        byte[] attestation = TestArchive.json("{}");
        byte[] index = TestArchive.index(
                archive.manifest(APP) + ",'platform':{'os':'linux','architecture':'amd64'}",
                archive.manifest(attestation) + ",'platform':{'os':'unknown'}",
                new TestArchive().manifest(BASE) + ",'platform':{'os':'linux','architecture':'arm64'}",
                new TestArchive().manifest() + ",'platform':{'os':'unknown'}");
        archive.file(
                "index.json", TestArchive.index(TestArchive.named(archive.blob("index.v1+json", index), "shop:1")));
        ImageArchive read = read(archive);
        assertThat(read.sources().get(0).digest()).isEqualTo(Sha256.prefixedHex(index));
        assertThat(blob(read, Sha256.prefixedHex(attestation))).exists();
        assertThat(read.notes()).singleElement().asString().endsWith("lacks: linux/arm64");

        archive.files.remove("blobs/sha256/" + Sha256.hex(APP));
        assertRejected(archive.tar(), "every platform");
    }

    @Test
    void neverGuessesWhichImageANameIsFor() throws IOException {
        TestArchive archive = new TestArchive();
        byte[] tar = archive.file(
                        "index.json",
                        TestArchive.index(
                                TestArchive.named(archive.manifest(BASE), "base:1"),
                                archive.manifest(APP) + ",'annotations':{'org.opencontainers.image.ref.name':'v2'}"))
                .tar();
        assertRejected(tar, "no repository for v2");
        assertThatThrownBy(() -> read(tar, "", "shop:2")).hasMessageContaining("choose one with --image");
        ImageArchive read = read(tar, "v2", "shop:2");
        assertThat(names(read)).containsExactly("shop:2");
        assertThat(blob(read, Sha256.prefixedHex(BASE))).doesNotExist();
    }

    @Test
    void rejectsContentThatDoesNotMatchItsDigest() throws IOException {
        assertRejected(
                TestArchive.docker(SHOP, APP)
                        .file("0/layer.tar", TestArchive.gzip(BASE))
                        .tar(),
                "does not match");
        assertRejected(
                TestArchive.oci(SHOP, APP)
                        .file("blobs/sha256/" + Sha256.hex(APP), TestArchive.json("apq"))
                        .tar(),
                "does not match");
    }

    @Test
    void explainsInputThatIsNoImage() throws IOException {
        assertRejected(new byte[0], "empty");
        assertRejected(new TestArchive().file("bin/sh", APP).tar(), "docker export");
        assertRejected(HexFormat.of().parseHex("28b52ffd00"), "zstd -dc");
    }

    @Test
    void boundsDiskAndMemory() throws IOException {
        assertRejected(
                TestArchive.gzip(TestArchive.oci(SHOP, new byte[2 * BYTES_MAX]).tar()), "unpacks to more");
        assertRejected(afterHeader('L', "a".repeat(200_000)), "header exceeds");
        assertRejected(
                afterHeader(
                        'g',
                        IntStream.range(100, 200)
                                .mapToObj(key -> "9 k" + key + "=v\n")
                                .collect(Collectors.joining())),
                "damaged header");
        assertRejected(
                new TestArchive()
                        .file("index.json", TestArchive.json("[" + "{},".repeat(600_000) + "0]"))
                        .tar(),
                "Token count");
    }

    @Test
    void namesAndLinksCannotLeaveTheArchive() throws IOException {
        Path outside = Files.write(root.resolve("outside"), APP);
        TestArchive archive = TestArchive.docker(SHOP, APP)
                .file("../outside", BASE)
                .file(root + "/new", BASE)
                .file("up/new", BASE);
        archive.files.remove("0/layer.tar");
        archive.links.put("up", "..");
        for (String target : List.of(outside.toString(), "layer.tar")) {
            archive.links.put("0/layer.tar", target);
            assertRejected(archive.tar(), "lacks the file");
        }
        assertThat(root.toFile().list()).containsOnly("work", "outside");
        assertThat(outside).hasBinaryContent(APP);
    }

    @Test
    @Tag("long")
    void aDamagedArchiveIsRejectedOrYieldsTheOriginalImage() throws IOException {
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<String> digests = List.of(
                read(sample(0)).sources().get(0).digest(),
                read(sample(1)).sources().get(0).digest());
        for (int seed : Cases.seeds("banyan.archives", 2000)) {
            byte[] tar = damaged(sample(seed), new SplittableRandom(seed));
            long allocatedBytes = threads.getCurrentThreadAllocatedBytes();
            try {
                ImageArchive read = read(tar, "");
                assertThat(read.sources().get(0).digest()).as("seed=" + seed).isEqualTo(digests.get(seed & 1));
                assertThat(blob(read, Sha256.prefixedHex(APP)))
                        .as("seed=" + seed)
                        .hasBinaryContent(APP);
            } catch (IOException e) {
                assertThat(e.getMessage()).as("seed=" + seed).isNotBlank();
            } catch (RuntimeException e) {
                throw new AssertionError("seed=" + seed, e);
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - allocatedBytes)
                    .as("seed=" + seed)
                    .isLessThan(16 << 20);
            assertThat(root.toFile().list()).containsOnly("work");
        }
    }

    private static byte[] afterHeader(char type, String content) throws IOException {
        byte[] tar = new TestArchive()
                .file("header", TestArchive.json(content))
                .file("next", APP)
                .tar();
        tar[156] = (byte) type;
        return withChecksum(tar, 0);
    }

    private static TestArchive sample(int seed) {
        TestArchive archive = (seed & 1) == 0 ? TestArchive.oci(SHOP, BASE, APP) : TestArchive.docker(SHOP, BASE, APP);
        archive.links.put("long/".repeat(30) + "link", "../..");
        return archive;
    }

    private static byte[] damaged(TestArchive archive, SplittableRandom random) throws IOException {
        String name = List.copyOf(archive.files.keySet()).get(random.nextInt(archive.files.size()));
        return switch (random.nextInt(4)) {
            case 0 -> mutated(archive.tar(), random);
            case 1 -> mutated(TestArchive.gzip(archive.tar()), random);
            case 2 ->
                archive.file(name, mutated(archive.files.get(name), random)).tar();
            default -> withForgedHeader(archive.tar(), random);
        };
    }

    private static byte[] mutated(byte[] original, SplittableRandom random) {
        byte[] bytes = original.clone();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? (byte) random.nextInt() : bytes[random.nextInt(bytes.length)];
        }
        return random.nextInt(4) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    /** Changes the type and size of an entry, with a valid checksum. */
    private static byte[] withForgedHeader(byte[] tar, SplittableRandom random) {
        int start = 512 * random.nextInt(tar.length / 512);
        tar[start + 156] = (byte) "0125LKxgSX".charAt(random.nextInt(10));
        tar[start + 124 + random.nextInt(12)] = (byte) (random.nextInt(4) == 0 ? 0x80 : '0' + random.nextInt(8));
        return withChecksum(tar, start);
    }

    private static byte[] withChecksum(byte[] tar, int start) {
        Arrays.fill(tar, start + 148, start + 156, (byte) ' ');
        int sum = IntStream.range(start, start + 512)
                .map(index -> tar[index] & 0xff)
                .sum();
        System.arraycopy(TestArchive.json("%06o".formatted(sum)), 0, tar, start + 148, 6);
        return tar;
    }
}
