package dev.banyan.server.mirror.pushed;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.deploy.ServedImage;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.server.http.Exchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Serves one request from the pushed images of its repository.
 *
 * @param images the newest first
 */
public record PushedPull(Exchange exchange, RegistryPath path, List<ServedImage> images) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Comparator<String> TAG_ORDER =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());
    private static final int BUFFER_BYTES = 64 * 1024;

    /** Returns false if nothing was sent, because no image has what is requested. */
    public boolean serve() throws IOException {
        return switch (path.kind()) {
            case RegistryPath.MANIFESTS -> content() || pending();
            case RegistryPath.BLOBS -> path.hasDigest() && content();
            case RegistryPath.TAGS -> tags();
            case RegistryPath.REFERRERS -> {
                new PushedReferrers(exchange, path, images).serve();
                yield true;
            }
            default -> false;
        };
    }

    /** Responds with 503 and returns true if a blob that was not found may belong to an image that is being repaired. */
    boolean awaitsRepair() throws IOException {
        return path.kind().equals(RegistryPath.BLOBS)
                && images.stream()
                        .anyMatch(image ->
                                image.hasArrived() && !image.isComplete().getAsBoolean())
                && unavailable("this member's copy of an image is incomplete, and is being replaced");
    }

    private boolean isNamed(ServedImage image) {
        return path.reference().equals(path.hasDigest() ? image.digest() : image.tag());
    }

    /** As in a registry, a tag stays with its previous image until the next one has arrived. */
    private boolean content() throws IOException {
        for (ServedImage image : images) {
            if (image.layout().isPresent() && (path.hasDigest() || isNamed(image))) {
                String digest = path.hasDigest() ? path.reference().toLowerCase(Locale.ROOT) : image.digest();
                Path file = image.blob(digest).orElse(null);
                if (file != null) {
                    if (isNamed(image) && !image.isComplete().getAsBoolean()) {
                        return damaged(image.verify());
                    }
                    return path.kind().equals(RegistryPath.BLOBS)
                            ? serveBlob(file, image.verify())
                            : manifest(image, digest, file);
                }
                if (isNamed(image)) {
                    return damaged(image.verify());
                }
            }
            // A copy that is being repaired must not send the tag back to an earlier image.
            if (!path.hasDigest() && isNamed(image) && image.hasArrived()) {
                return false;
            }
        }
        return false;
    }

    private boolean pending() throws IOException {
        return images.stream().anyMatch(this::isNamed) && unavailable("the image is on its way to this member");
    }

    private boolean damaged(Runnable repair) throws IOException {
        repair.run();
        return unavailable("this member's copy of the image is damaged, and is being replaced");
    }

    private boolean unavailable(String reason) throws IOException {
        ErrorResponse.send(exchange, Status.SERVICE_UNAVAILABLE, reason + "; see 'banyan image status', and try again");
        return true;
    }

    private boolean manifest(ServedImage image, String digest, Path file) throws IOException {
        if (Files.size(file) > ManifestTypes.BYTES_MAX) {
            return isNamed(image) && damaged(image.verify());
        }
        byte[] body = Files.readAllBytes(file);
        if (!Sha256.of(body).equals(digest)) {
            return damaged(image.verify());
        }
        Optional<String> type = typeOf(body);
        if (type.isPresent()) {
            exchange.responseHeaders().set("Content-Type", type.get()).set("Docker-Content-Digest", digest);
            exchange.respond(Status.OK, body);
        }
        return type.isPresent();
    }

    private static Optional<String> typeOf(byte[] body) {
        try {
            return ManifestTypes.of(JSON.readTree(body));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Serves a file as the requested blob, and returns true.
     *
     * @param repair is run if the file does not have the requested digest
     */
    public boolean serveBlob(Path file, Runnable repair) throws IOException {
        String digest = path.reference().toLowerCase(Locale.ROOT);
        long blobBytes = Files.size(file);
        if (blobBytes == 0 && !digest.equals(Sha256.of(new byte[0]))) {
            return damaged(repair);
        }
        Optional<ByteRange> requested = exchange.header("Range").flatMap(header -> ByteRange.parse(header, blobBytes));
        ByteRange range = requested.orElseGet(() -> new ByteRange(0, blobBytes));
        requested.ifPresent(part -> exchange.responseHeaders().set("Content-Range", part.response(blobBytes)));
        if (requested.isPresent() && !range.isSatisfiable()) {
            ErrorResponse.send(exchange, Status.RANGE_NOT_SATISFIABLE, "the blob has " + blobBytes + " bytes");
            return true;
        }
        exchange.responseHeaders()
                .set("Content-Type", "application/octet-stream")
                .set("Accept-Ranges", "bytes")
                .set("Docker-Content-Digest", digest);
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(range.from());
            exchange.respond(requested.isPresent() ? Status.PARTIAL_CONTENT : Status.OK, range.bytes());
            return exchange.isHead()
                    || copy(in, range.bytes(), sent -> range.bytes() < blobBytes || sent.equals(digest))
                    || damaged(repair);
        }
    }

    /** Returns false, and withholds the last bytes, if the digest of all is not accepted. */
    private boolean copy(InputStream in, long bytes, Predicate<String> isAccepted) throws IOException {
        MessageDigest digest = Sha256.create();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = bytes; left > 0; ) {
            int count = in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length));
            digest.update(buffer, 0, count);
            left -= count;
            if (count == 0 || (left == 0 && !isAccepted.test(Sha256.text(digest.digest())))) {
                return false;
            }
            exchange.write(buffer, count);
        }
        return true;
    }

    private boolean tags() throws IOException {
        if (images.isEmpty() || !path.reference().equals("list")) {
            return false;
        }
        Optional<String> count = RegistryQuery.value(exchange, "n");
        if (count.filter(text -> !text.matches("[0-9]{1,9}")).isPresent()) {
            ErrorResponse.send(exchange, Status.BAD_REQUEST, "PAGINATION_NUMBER_INVALID", "n must be a number of tags");
            return true;
        }
        String last = RegistryQuery.value(exchange, "last").orElse("");
        List<String> rest = images.stream()
                .map(ServedImage::tag)
                .distinct()
                .filter(tag -> !AuxiliaryImages.isGenerated(tag) && TAG_ORDER.compare(tag, last) > 0)
                .sorted(TAG_ORDER)
                .toList();
        List<String> tags = rest.subList(
                0, Math.min(rest.size(), count.map(Integer::parseInt).orElse(rest.size())));
        if (!tags.isEmpty() && tags.size() < rest.size()) {
            exchange.responseHeaders()
                    .set(
                            "Link",
                            "<" + path + "?n=" + tags.size() + "&last=" + tags.get(tags.size() - 1)
                                    + ">; rel=\"next\"");
        }
        exchange.responseHeaders().set("Content-Type", "application/json");
        exchange.respond(Status.OK, JSON.writeValueAsBytes(Map.of("name", path.name(), "tags", tags)));
        return true;
    }
}
