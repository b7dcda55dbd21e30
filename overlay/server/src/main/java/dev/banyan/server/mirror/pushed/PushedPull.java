package dev.banyan.server.mirror.pushed;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.deploy.ServedImage;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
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
record PushedPull(HttpExchange exchange, RegistryPath path, List<ServedImage> images) {
    static final String TAGS = "tags";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MANIFEST_BYTES_MAX = 4 << 20;
    private static final int BUFFER_BYTES = 64 * 1024;

    /** Returns false if nothing was sent, because no image has what is requested. */
    boolean serve() throws IOException {
        return switch (path.kind()) {
            case RegistryPath.MANIFESTS -> content() || pending();
            case RegistryPath.BLOBS -> path.hasDigest() && content();
            case TAGS -> tags();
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
                Path file = image.layout().get().resolve("blobs").resolve(digest.replace(':', '/'));
                if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    if (isNamed(image) && !image.isComplete().getAsBoolean()) {
                        return damaged(image);
                    }
                    return path.kind().equals(RegistryPath.BLOBS)
                            ? blob(image, digest, file)
                            : manifest(image, digest, file);
                }
                if (isNamed(image)) {
                    return damaged(image);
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

    private boolean damaged(ServedImage image) throws IOException {
        image.verify().run();
        return unavailable("this member's copy of the image is damaged, and is being replaced");
    }

    private boolean unavailable(String reason) throws IOException {
        ErrorResponse.send(exchange, Status.SERVICE_UNAVAILABLE, reason + "; see 'banyan image status', and try again");
        return true;
    }

    private boolean manifest(ServedImage image, String digest, Path file) throws IOException {
        if (Files.size(file) > MANIFEST_BYTES_MAX) {
            return isNamed(image) && damaged(image);
        }
        byte[] body = Files.readAllBytes(file);
        if (!Sha256.of(body).equals(digest)) {
            return damaged(image);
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

    private boolean blob(ServedImage image, String digest, Path file) throws IOException {
        long blobBytes = Files.size(file);
        if (blobBytes == 0 && !digest.equals(Sha256.of(new byte[0]))) {
            return damaged(image);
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
                    || damaged(image);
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
                .filter(tag -> tag.compareTo(last) > 0)
                .sorted()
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
        exchange.respond(Status.OK, JSON.writeValueAsBytes(Map.of("name", path.name(), TAGS, tags)));
        return true;
    }
}
