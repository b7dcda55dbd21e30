package dev.banyan.server.mirror.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Predicts which layers a client requests next, from the manifests that one registry has served recently. Starts bundles (jobs that fetch
 * small layers together), and chooses the layers to read ahead. It authorizes nothing. Thread-safe.
 */
final class ImageLayers {
    private static final int IMAGES_MAX = 64;
    private static final int LAYERS_MAX = 1024;
    private static final Duration RETENTION = Duration.ofMinutes(10);

    /** With the size limit below, this bounds the downloads that are wasted if a client aborts. */
    private static final int READ_AHEAD_LAYERS = 32;

    private static final long READ_AHEAD_LAYER_BYTES_MAX = 1 << 20;

    /**
     * Without read-ahead, bundles start only after a client has requested this many adjacent layers, because it might
     * need only a few layers.
     */
    private static final int CONSECUTIVE_MIN = 4;

    /** Without read-ahead, no bundle starts while it is more than this many layers ahead of the client. */
    private static final int BUNDLE_LEAD_LAYERS = 12;

    /** A layer, with the size that its manifest states. */
    record Layer(RegistryPath path, long bytes) {}

    /** An image whose manifest has been served to one client, and that client's progress through its layers. */
    private static final class Image {
        final List<Layer> layers = new ArrayList<>();
        final Map<RegistryPath, Integer> indexes = new HashMap<>();
        /** The indexes of the layers that were requested or considered for read-ahead. */
        final BitSet requested = new BitSet();

        final long servedNanos;

        /** A hash of the credentials with which the client obtained the manifest. */
        final String credentialsHash;

        /** Each bundle's layer indexes, cleared when it starts. All nodes derive the same bundles from a manifest. */
        final Deque<BitSet> bundles = new ArrayDeque<>();

        /** The configuration blob, which some clients request last. Empty if too large or already read ahead. */
        Optional<Layer> config = Optional.empty();

        private long lastBundleBytes;

        Image(long servedNanos, String credentialsHash) {
            this.credentialsHash = credentialsHash;
            this.servedNanos = servedNanos;
        }

        void add(Layer layer) {
            int index = layers.size();
            if (index == LAYERS_MAX || indexes.putIfAbsent(layer.path(), index) != null) {
                return;
            }
            layers.add(layer);
            if (layer.bytes() <= Bundle.PART_BYTES_MAX) {
                lastBundleBytes += layer.bytes();
                if (bundles.isEmpty()
                        || bundles.getLast().cardinality() == Bundle.PARTS_MAX
                        || lastBundleBytes > Bundle.BYTES_MAX) {
                    bundles.add(new BitSet());
                    lastBundleBytes = layer.bytes();
                }
                bundles.getLast().set(index);
            }
        }

        int indexOf(RegistryPath blob) {
            return Objects.requireNonNull(indexes.get(blob));
        }
    }

    private final LongSupplier nanoClock;
    private final boolean readsAhead;
    private final Consumer<List<Bundle.Part>> startBundle;

    /** Newest first. */
    private final Deque<Image> images = new ArrayDeque<>();

    /**
     * @param readsAhead whether layers are authorized and fetched before the client requests them. This is useful only
     *     if authorizations are cached, so that the client's own request can reuse them
     * @param startBundle runs under this object's lock, so that a bundle starts before any of its layers is fetched
     */
    ImageLayers(LongSupplier nanoClock, boolean readsAhead, Consumer<List<Bundle.Part>> startBundle) {
        this.nanoClock = nanoClock;
        this.readsAhead = readsAhead;
        this.startBundle = startBundle;
    }

    /** Records a manifest that a client has received. */
    synchronized void add(String repository, JsonNode manifest, String credentials) {
        Image image = new Image(nanoClock.getAsLong(), Sha256.hex(credentials));
        for (JsonNode layer : manifest.path("layers")) {
            blobOf(repository, layer).ifPresent(image::add);
        }
        image.config =
                blobOf(repository, manifest.path("config")).filter(blob -> blob.bytes() <= READ_AHEAD_LAYER_BYTES_MAX);
        if (!image.layers.isEmpty()) {
            images.addFirst(image);
        }
        if (images.size() > IMAGES_MAX) {
            images.removeLast();
        }
    }

    private static Optional<Layer> blobOf(String repository, JsonNode descriptor) {
        RegistryPath path = new RegistryPath(
                repository,
                RegistryPath.BLOBS,
                descriptor.path("digest").asText().toLowerCase(Locale.ROOT));
        boolean isForeign = descriptor.has("urls");
        long bytes = descriptor.path("size").asLong();
        return path.hasDigest() && !isForeign && bytes > 0 ? Optional.of(new Layer(path, bytes)) : Optional.empty();
    }

    /**
     * Records a request for a blob before the registry has authorized it. If it has the credentials that obtained the
     * manifest, returns the result of {@link #onAuthorized}; otherwise an empty list.
     */
    synchronized List<Layer> onRequested(RegistryPath blob, String credentials) {
        Image image = imageOf(blob).orElse(null);
        if (image == null) {
            return List.of();
        }
        image.requested.set(image.indexOf(blob));
        return image.credentialsHash.equals(Sha256.hex(credentials)) ? onAuthorized(blob) : List.of();
    }

    /**
     * Handles an authorized request for a blob: starts the bundles of the layers that follow it, and returns the layers
     * to read ahead, each only once per {@link Image}.
     */
    synchronized List<Layer> onAuthorized(RegistryPath blob) {
        Image image = imageOf(blob).orElse(null);
        if (image == null) {
            return List.of();
        }
        int current = image.indexOf(blob);
        if (readsAhead) {
            int end = Math.min(image.layers.size(), current + 1 + READ_AHEAD_LAYERS);
            startBundles(image, current + 1, end);
            List<Layer> toReadAhead = new ArrayList<>();
            image.config.ifPresent(toReadAhead::add);
            image.config = Optional.empty();
            for (int index = current + 1; index < end; index++) {
                Layer layer = image.layers.get(index);
                if (!image.requested.get(index) && layer.bytes() <= READ_AHEAD_LAYER_BYTES_MAX) {
                    toReadAhead.add(layer);
                }
            }
            image.requested.set(current, end);
            return List.copyOf(toReadAhead);
        }
        int next = image.requested.nextClearBit(current);
        int consecutiveCount = next - image.requested.previousClearBit(current) - 1;
        if (consecutiveCount >= CONSECUTIVE_MIN) {
            startBundles(image, next, next + Math.min(consecutiveCount, BUNDLE_LEAD_LAYERS));
        }
        return List.of();
    }

    /** Starts the bundles with a layer in {@code [from, to)}, omitting earlier and already requested layers. */
    private void startBundles(Image image, int from, int to) {
        for (BitSet bundle : image.bundles) {
            int first = bundle.nextSetBit(from);
            if (first >= 0 && first < to) {
                startBundle.accept(bundle.stream()
                        .filter(index -> index >= from && !image.requested.get(index))
                        .mapToObj(image.layers::get)
                        .map(layer -> new Bundle.Part(layer.path().reference(), (int) layer.bytes()))
                        .toList());
                bundle.clear();
            }
        }
    }

    private Optional<Image> imageOf(RegistryPath blob) {
        long nowNanos = nanoClock.getAsLong();
        images.removeIf(image -> nowNanos - image.servedNanos >= RETENTION.toNanos());
        return images.stream().filter(image -> image.indexes.containsKey(blob)).findFirst();
    }
}
