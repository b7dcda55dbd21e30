package dev.banyan.server.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The layers of the manifests that one registry has served recently. They guide read-ahead, and authorize nothing. Thread-safe. */
final class ImageLayers {
    private static final int IMAGES_MAX = 64;
    private static final int LAYERS_MAX = 1024;
    private static final Duration REMEMBERED = Duration.ofMinutes(10);

    /** Together, these bound what is downloaded in vain if a client stops. */
    private static final int READ_AHEAD_LAYERS = 32;

    private static final long READ_AHEAD_LAYER_BYTES = 1 << 20;

    /** A layer, with the size that its manifest states. */
    record Layer(RegistryPath path, long bytes) {}

    private record Image(List<Layer> layers, BitSet requested, long servedNanos) {
        int indexOf(RegistryPath blob) {
            for (int index = 0; index < layers.size(); index++) {
                if (layers.get(index).path().equals(blob)) {
                    return index;
                }
            }
            return -1;
        }
    }

    private final LongSupplier nanoClock;

    /** Newest first. */
    private final Deque<Image> images = new ArrayDeque<>();

    ImageLayers(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records a manifest that a client has received. */
    synchronized void add(String repository, JsonNode manifest) {
        List<Layer> layers = new ArrayList<>();
        for (JsonNode layer : manifest.path("layers")) {
            RegistryPath path = new RegistryPath(
                    repository, RegistryPath.BLOBS, layer.path("digest").asText());
            boolean isForeign = layer.has("urls");
            long bytes = layer.path("size").asLong();
            if (path.hasDigest() && !isForeign && bytes > 0 && layers.size() < LAYERS_MAX) {
                layers.add(new Layer(path, bytes));
            }
        }
        if (!layers.isEmpty()) {
            images.addFirst(new Image(layers, new BitSet(), nanoClock.getAsLong()));
        }
        if (images.size() > IMAGES_MAX) {
            images.removeLast();
        }
    }

    /** Returns the small layers that a client will request after this one. Each is returned once per pull of the manifest. */
    synchronized List<Layer> takeFollowing(RegistryPath blob) {
        List<Layer> following = new ArrayList<>();
        imageOf(blob).ifPresent(image -> {
            int current = image.indexOf(blob);
            int end = Math.min(image.layers().size(), current + 1 + READ_AHEAD_LAYERS);
            for (int index = current + 1; index < end; index++) {
                Layer layer = image.layers().get(index);
                if (!image.requested().get(index) && layer.bytes() <= READ_AHEAD_LAYER_BYTES) {
                    following.add(layer);
                }
            }
            image.requested().set(current, end);
        });
        return following;
    }

    private Optional<Image> imageOf(RegistryPath blob) {
        long nowNanos = nanoClock.getAsLong();
        images.removeIf(image -> nowNanos - image.servedNanos() >= REMEMBERED.toNanos());
        return images.stream().filter(image -> image.indexOf(blob) >= 0).findFirst();
    }
}
