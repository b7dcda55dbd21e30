package dev.banyan.server.mirror.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImageLayersTest {
    private final List<List<Bundle.Part>> bundles = new ArrayList<>();
    private final ImageLayers layers = new ImageLayers(() -> 0, false, bundles::add);

    private static RegistryPath path(int index) {
        return new RegistryPath("app", RegistryPath.BLOBS, Sha256.prefixedHex(new byte[index]));
    }

    private void pull(long layerBytes, IntStream indexes) {
        ObjectNode manifest = JsonNodeFactory.instance.objectNode();
        for (int index = 0; index < 48; index++) {
            manifest.withArray("layers")
                    .addObject()
                    .put("digest", path(index).reference())
                    .put("size", layerBytes);
        }
        layers.add("app", manifest, "owner");
        indexes.forEach(index -> {
            layers.onRequested(path(index), "owner");
            assertThat(layers.onAuthorized(path(index))).isEmpty();
        });
    }

    @Test
    void aWholePullIsBundledAfterItsFirstLayers() {
        pull(1000, IntStream.range(0, 48));
        assertThat(bundles).map(List::size).containsExactly(12, 16, 16);
    }

    @Test
    void aRuntimeThatLacksScatteredLayersStartsNoBundle() {
        pull(1000, IntStream.of(3, 4, 5, 9, 20, 21, 47));
        assertThat(bundles).isEmpty();
    }

    @Test
    void theBaseLayersOfARuntimeAreLeftOut() {
        pull(1000, IntStream.range(36, 48));
        assertThat(bundles).map(List::size).containsExactly(8);
    }

    @Test
    void otherCredentialsStartABundleOnlyOnceTheyAreAuthorized() {
        pull(1000, IntStream.empty());
        IntStream.range(0, 6).forEach(index -> layers.onRequested(path(index), "other"));
        assertThat(bundles).isEmpty();
        layers.onAuthorized(path(0));
        assertThat(bundles).map(List::size).containsExactly(10);
    }

    @Test
    void theConfigurationIsReadAheadOnce() {
        ImageLayers ahead = new ImageLayers(() -> 0, true, bundles::add);
        ObjectNode manifest = JsonNodeFactory.instance.objectNode();
        manifest.withArray("layers")
                .addObject()
                .put("digest", path(0).reference())
                .put("size", 1);
        manifest.putObject("config").put("digest", path(1).reference()).put("size", 1);
        ahead.add("app", manifest, "owner");
        assertThat(ahead.onRequested(path(0), "owner")).containsExactly(new ImageLayers.Layer(path(1), 1));
        assertThat(ahead.onAuthorized(path(0))).isEmpty();
    }

    @Test
    void layersThatCanBePatchedAreLeftOut() {
        pull(TransferHeader.REUSE_BYTES_MIN, IntStream.range(0, 48));
        assertThat(bundles).isEmpty();
    }
}
