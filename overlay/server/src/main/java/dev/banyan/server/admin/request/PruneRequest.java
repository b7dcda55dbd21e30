package dev.banyan.server.admin.request;

import dev.banyan.overlay.base.storage.StorageKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The body of {@code POST /v1/storage/prune}.
 *
 * @param kinds empty for those that the node would delete anyway
 */
@RequestBody(usage = "send {}, or for example {\"kinds\": [\"cache\", \"sent\"], \"dryRun\": true}")
public record PruneRequest(Optional<List<String>> kinds, boolean dryRun) {
    /** Returns the kinds, or throws a {@link BadRequestException}. */
    public Set<StorageKind> selected() {
        Set<StorageKind> selected = EnumSet.noneOf(StorageKind.class);
        List<StorageKind> known =
                Stream.of(StorageKind.values()).filter(StorageKind::isPrunable).toList();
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
