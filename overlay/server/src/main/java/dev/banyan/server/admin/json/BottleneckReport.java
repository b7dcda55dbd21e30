package dev.banyan.server.admin.json;

import dev.banyan.overlay.group.status.Bottleneck;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The bottleneck of a transfer.
 *
 * @param bottleneck null if no member is known to be receiving
 */
public record BottleneckReport(@Nullable Finding bottleneck) {
    /** The JSON form of a {@link Bottleneck}, which documents the fields. */
    public record Finding(String member, String cause, String node, String peer, String limit, String description) {}

    public static BottleneckReport of(Optional<Bottleneck> result) {
        return new BottleneckReport(result.map(found -> new Finding(
                        found.member(),
                        found.cause().name(),
                        found.node(),
                        found.peer(),
                        found.limit(),
                        found.description()))
                .orElse(null));
    }
}
