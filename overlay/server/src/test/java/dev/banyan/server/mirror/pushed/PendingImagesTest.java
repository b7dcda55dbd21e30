package dev.banyan.server.mirror.pushed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingImagesTest {
    private static final String LAYER = Sha256.prefixedHex(new byte[7]);

    private final Map<String, byte[]> arrived = new HashMap<>();
    private final PendingImages images = new PendingImages(
            new FakeMemberImages() {
                @Override
                public Optional<InputStream> openArrivingBlob(String digest, long position, boolean mayWait) {
                    return Optional.ofNullable(arrived.get(digest)).map(ByteArrayInputStream::new);
                }
            },
            () -> {
                throw new OverlayException("no member has it");
            },
            Runnable::run);

    private String arrive(String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        arrived.put(Sha256.prefixedHex(body), body);
        return Sha256.prefixedHex(body);
    }

    private String manifestWithLayerOfType(String type) {
        return arrive("{\"layers\":[{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":7}]}".formatted(type, LAYER));
    }

    @Test
    void aLayerIsABlobWhateverItsMediaType() throws IOException {
        for (String type : List.of("application/vnd.example.index.v1+json", ManifestTypes.OCI_MANIFEST)) {
            String image = manifestWithLayerOfType(type);

            assertThat(images.find(List.of(image), LAYER)).contains(new PendingImages.Part(image, LAYER, 7, false));
            assertThat(images.find(List.of(image), Sha256.prefixedHex(new byte[1])))
                    .isEmpty();
        }
    }

    @Test
    void anEntryOfAnIndexThatStatesNoTypeIsAManifest() throws IOException {
        String platform = manifestWithLayerOfType("application/vnd.oci.image.layer.v1.tar");
        String index = arrive("{\"manifests\":[{\"digest\":\"%s\"}]}".formatted(platform));

        assertThat(images.find(List.of(index), LAYER)).contains(new PendingImages.Part(index, LAYER, 7, false));
    }
}
