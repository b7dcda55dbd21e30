package dev.banyan.overlay.files.fetch.cache;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.disk.VersionedName;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The image manifests and large files that this node's clients have requested. It is used to find earlier versions of a layer or a file,
 * against which patches can be made. The history is a hint, and is stored without a sync in {@code .history}: the line {@code format 1},
 * then one line for each distinct request, newest first. Repeating a request does not move its line. Blocking;
 * thread-safe.
 */
public final class DownloadHistory {
    private static final Logger LOG = LoggerFactory.getLogger(DownloadHistory.class);
    private static final String FORMAT = "format 1";
    private static final String IMAGE_FAMILY_PREFIX = "image:";
    private static final Pattern REGISTRY_PATH = Pattern.compile("(.*/v2/.+)/(manifests|blobs)/[^/]+");
    private static final int REQUESTS_MAX = 1024;
    private static final int REQUESTS_PER_FAMILY_MAX = 32;
    private static final int LAYERS_MAX = 128;
    private static final int MANIFEST_BYTES_MAX = 256 * 1024;

    /** @param family the image repository, or the file's URL without version numbers; hashed to hide secrets */
    private record Request(String family, String key) {}

    /** A layer of an image, or a file. */
    private record Part(String key, long bytes) {}

    private final ContentCache cache;
    private final Path file;
    private final Map<String, List<Part>> layersByManifest = new HashMap<>();
    private @Nullable List<Request> requests;

    DownloadHistory(ContentCache cache) {
        this.cache = cache;
        this.file = cache.directory().resolve(".history");
    }

    /** Records a client's request, if it is for a manifest or a large file. {@code key} is the cache key. */
    public void recordRequest(String server, String path, String key, long bytes) {
        Matcher registry = REGISTRY_PATH.matcher(path);
        if (!registry.matches()) {
            if (bytes >= TransferHeader.REUSE_BYTES_MIN && !CacheKeys.isSegment(key) && !isNamedByDigest(path)) {
                add(new Request(Sha256.hex(server + VersionedName.family(path)), key));
            }
        } else if (registry.group(2).equals("manifests") && bytes <= MANIFEST_BYTES_MAX) {
            add(new Request(IMAGE_FAMILY_PREFIX + Sha256.hex(server + registry.group(1)), key));
        }
    }

    /**
     * Files named by a digest are not recorded, because their names look alike although their contents are unrelated.
     */
    private static boolean isNamedByDigest(String path) {
        return path.matches(".*/(sha\\d+[-:])?[0-9a-f]{32,}[^/]*");
    }

    private synchronized void add(Request request) {
        List<Request> all = requests();
        if (all.contains(request)) {
            return;
        }
        all.add(0, request);
        List<Request> requestsInFamily = family(request.family());
        if (requestsInFamily.size() > REQUESTS_PER_FAMILY_MAX || all.size() > REQUESTS_MAX) {
            Request oldest = requestsInFamily.size() > REQUESTS_PER_FAMILY_MAX
                    ? requestsInFamily.getLast()
                    : all.get(REQUESTS_MAX);
            all.remove(oldest);
            layersByManifest.remove(oldest.key());
        }
        String text = all.stream()
                .map(one -> one.family() + " " + one.key())
                .collect(Collectors.joining("\n", FORMAT + "\n", "\n"));
        try {
            cache.createDirectory();
            AtomicFile.writeUnsynced(
                    file,
                    file.resolveSibling(".history" + AtomicFile.TEMPORARY_SUFFIX),
                    out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            LOG.debug("cannot write {}", file, e);
        }
    }

    private List<Request> requests() {
        if (requests == null) {
            requests = new ArrayList<>(read());
        }
        return requests;
    }

    private List<Request> read() {
        try (Stream<String> text = Files.lines(file)) {
            List<String> lines = text.limit(REQUESTS_MAX + 1L).toList();
            return lines.indexOf(FORMAT) != 0
                    ? List.of()
                    : lines.stream()
                            .skip(1)
                            .map(line -> line.split(" ", 2))
                            .filter(fields -> fields.length == 2)
                            .map(fields -> new Request(fields[0], fields[1]))
                            .toList();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("starting without {}: {}", file, e.toString());
            return List.of();
        }
    }

    private List<Request> family(String family) {
        return requests().stream()
                .filter(request -> request.family().equals(family))
                .toList();
    }

    /** Whether the key is that of a requested manifest. */
    public synchronized boolean isManifest(String key) {
        return requests().stream()
                .anyMatch(
                        request -> request.key().equals(key) && request.family().startsWith(IMAGE_FAMILY_PREFIX));
    }

    /** Returns the keys of the cached earlier versions of a layer or a file, newest first. */
    public synchronized List<String> earlierVersionsOf(String key, long bytes) {
        for (Request request : requests()) {
            List<Part> parts = request.key().equals(key) ? List.of(new Part(key, bytes)) : layersOf(request);
            for (Part part : parts) {
                if (part.key().equals(key)) {
                    return family(request.family()).stream()
                            .flatMap(other -> predecessorIn(part, parts, other).stream())
                            .map(Part::key)
                            .distinct()
                            .filter(cache::has)
                            .toList();
                }
            }
        }
        return List.of();
    }

    /**
     * Finds the part of {@code other} that {@code wanted}, one of {@code parts}, has replaced. The candidates are the
     * parts of {@code other} that {@code parts} has dropped and whose size is similar. If as many parts were added as
     * dropped, the candidate at the same position among them is preferred; otherwise the closest in size is chosen.
     */
    private Optional<Part> predecessorIn(Part wanted, List<Part> parts, Request other) {
        List<Part> candidates = other.family().startsWith(IMAGE_FAMILY_PREFIX)
                ? layersOf(other)
                : List.of(new Part(other.key(), cache.path(other.key()).toFile().length()));
        List<Part> dropped = without(candidates, parts);
        List<Part> added = without(parts, candidates);
        if (!added.contains(wanted)) {
            return Optional.empty();
        }
        Predicate<Part> hasSimilarSize =
                part -> part.bytes() >= wanted.bytes() / 2 && part.bytes() / 4 <= wanted.bytes();
        Optional<Part> atSamePosition =
                dropped.size() == added.size() ? Optional.of(dropped.get(added.indexOf(wanted))) : Optional.empty();
        return atSamePosition
                .filter(hasSimilarSize)
                .or(() -> dropped.stream()
                        .filter(hasSimilarSize)
                        .min(Comparator.comparingLong(part -> Math.abs(part.bytes() - wanted.bytes()))));
    }

    private static List<Part> without(List<Part> parts, List<Part> others) {
        return parts.stream()
                .filter(part -> others.stream().noneMatch(other -> other.key().equals(part.key())))
                .toList();
    }

    private List<Part> layersOf(Request request) {
        String key = request.key();
        if (request.family().startsWith(IMAGE_FAMILY_PREFIX) && !layersByManifest.containsKey(key) && cache.has(key)) {
            layersByManifest.put(key, readLayers(cache.path(key)));
        }
        return layersByManifest.getOrDefault(key, List.of());
    }

    private static List<Part> readLayers(Path manifest) {
        List<Part> parts = new ArrayList<>();
        try {
            JsonNode listed = JSON.readTree(manifest.toFile()).path("layers");
            for (int position = 0; position < Math.min(listed.size(), LAYERS_MAX); position++) {
                JsonNode layer = listed.path(position);
                String digest = layer.path("digest").asText();
                if (digest.matches("sha256:[0-9a-f]{64}")
                        && layer.path("size").asLong() >= TransferHeader.REUSE_BYTES_MIN / 2) {
                    parts.add(new Part(digest, layer.path("size").asLong()));
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot read the manifest {}", manifest, e);
        }
        return parts;
    }
}
