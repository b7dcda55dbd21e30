package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.files.fetch.Preloads;
import dev.banyan.overlay.files.fetch.cache.Pins;
import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The request bodies about disk space and about pins, which exempt cached files from eviction. */
public final class StorageBodies {
    private StorageBodies() {}

    /**
     * The body of {@code POST /v1/storage/prune}.
     *
     * @param kinds the kinds of stored data to delete; if absent, those that the node would eventually delete anyway
     */
    @RequestBody(usage = "send {}, or for example {\"kinds\": [\"cache\", \"sent\"], \"dryRun\": true}")
    public record PruneRequest(Optional<List<String>> kinds, boolean dryRun) {
        /** Returns the kinds, or throws a {@link BadRequestException}. */
        public Set<StorageKind> selectedKinds() {
            Set<StorageKind> selected = EnumSet.noneOf(StorageKind.class);
            List<StorageKind> known = Stream.of(StorageKind.values())
                    .filter(StorageKind::isPrunable)
                    .toList();
            for (String text : kinds.orElse(List.of("version", "image", "partial"))) {
                selected.add(known.stream()
                        .filter(kind -> kind.text().equals(text))
                        .findFirst()
                        .orElseThrow(() -> new BadRequestException(
                                "cannot prune the kind " + BadRequestException.quoted(text) + "; choose among "
                                        + known.stream().map(StorageKind::text).collect(Collectors.joining(", ")))));
            }
            return selected;
        }
    }

    /** The body of {@code POST /v1/pins}. */
    @RequestBody(
            usage =
                    "send {\"name\": \"model\", \"files\": [{\"url\": \"https://host/file\"}]}; optional fields: \"version\","
                            + " \"to\" and \"where\", and for a file \"digest\", \"bytes\" and \"headers\"",
            elementsMax = Pins.ENTRIES_MAX,
            valuesMax = 8 * Pins.ENTRIES_MAX)
    public record PinRequest(String name, Optional<String> version, List<File> files, RecipientFields recipients) {
        /** A file to pin. With a digest and a length, its origin is not contacted. */
        public record File(DownloadFields download, Optional<Long> bytes) {
            public static File of(URI uri, FetchOptions options, Optional<Long> bytes) {
                return new File(DownloadFields.of(uri, options), bytes);
            }
        }

        /** Returns the validated name and version, as a pin without files. */
        public Pins.Pin pin() {
            try {
                return new Pins.Pin(name, version.orElse(""), Map.of());
            } catch (IllegalArgumentException e) {
                throw invalid(getClass(), String.valueOf(e.getMessage()));
            }
        }

        /** Returns the validated files. */
        public List<Preloads.Item> items() {
            if (files.isEmpty() || files.stream().anyMatch(file -> file.bytes().orElse(0L) < 0)) {

                throw invalid(
                        getClass(), "'files' needs 1 to " + Pins.ENTRIES_MAX + " elements, without negative lengths");
            }
            return files.stream()
                    .map(file -> new Preloads.Item(
                            file.download().uri(getClass()), file.download().options(getClass(), false), file.bytes()))
                    .toList();
        }

        /** Returns the validated names and labels of the selected members; empty for all members. */
        public List<String> to() {
            return recipients.sendOptions(getClass()).receivers();
        }
    }

    /** The body of {@code POST /v1/pins/remove}. */
    @RequestBody(usage = "send {\"name\": \"model\"}; optional fields: \"to\" and \"where\"")
    public record UnpinRequest(String name, RecipientFields recipients) {
        /** Returns the validated names and labels of the selected members; empty for all members. */
        public List<String> to() {
            return recipients.sendOptions(getClass()).receivers();
        }
    }
}
