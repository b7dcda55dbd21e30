package dev.banyan.overlay.files.fetch.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DownloadHistoryTest {
    private static final int MB = 1 << 20;

    @TempDir
    Path directory;

    /** Each call is a restart. */
    private ContentCache cache() {
        return new ContentCache(directory, 100L * MB);
    }

    private String put(String content) throws IOException {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        cache().put(Sha256.prefixedHex(bytes), bytes);
        return Sha256.prefixedHex(bytes);
    }

    /** A layer claims as many megabytes as its name has letters. */
    private String manifest(String... layers) throws IOException {
        List<String> listed = new ArrayList<>();
        for (String layer : layers) {
            listed.add("{\"digest\": \"" + put(layer) + "\", \"size\": " + layer.length() * MB + "}");
        }
        return put("{\"layers\": " + listed + "}");
    }

    private void pull(String repository, String... layers) throws IOException {
        String key = manifest(layers);
        cache().history().recordRequest("registry", "/v2/" + repository + "/manifests/" + key, key, 500);
    }

    private List<String> basesOf(String layer) throws IOException {
        return cache().history().earlierVersionsOf(put(layer), (long) layer.length() * MB);
    }

    @Test
    void aLayerFollowsThoseInItsPositionInTheSameRepository() throws IOException {
        pull("shop", "base", "lib1", "app1");
        pull("shop", "base", "lib1", "app2");
        pull("blog", "base", "lib9", "app9");
        pull("shop", "base", "lib2", "app3");

        assertThat(basesOf("app3")).containsExactly(put("app2"), put("app1"));
        assertThat(basesOf("app9")).isEmpty();
    }

    @Test
    void aLayerThatHasMovedFollowsTheDroppedOneOfItsSize() throws IOException {
        pull("shop", "a-base-layer", "application1");
        pull("shop", "a-base-layer", "x", "application2");

        assertThat(basesOf("application2")).containsExactly(put("application1"));
        assertThat(basesOf("x")).isEmpty();
    }

    @Test
    void layersOfOneSizeKeepTheirOrderBehindANewSmallOne() throws IOException {
        pull("shop", "lib1", "app1");
        pull("shop", "", "lib2", "app2");

        assertThat(basesOf("lib2")).containsExactly(put("lib1"));
        assertThat(basesOf("app2")).containsExactly(put("app1"));
    }

    @Test
    void readsFormat1AndSkipsATruncatedLine() throws IOException {
        Files.writeString(
                directory.resolve(".history"),
                "format 1\nimage:ab " + manifest("app2") + "\nimage:ab " + manifest("app1") + "\nima");

        assertThat(basesOf("app2")).containsExactly(put("app1"));
    }
}
