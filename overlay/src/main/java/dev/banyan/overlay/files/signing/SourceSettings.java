package dev.banyan.overlay.files.signing;

import dev.banyan.overlay.files.hook.HookSettings;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of {@code banyan.receive} that restrict sources.
 *
 * @param from the nodes that may send to this one
 * @param hookFrom the nodes whose transfers start the hook; empty if there is no hook
 * @param signatureTimeout how long complete content waits for its signature
 */
public record SourceSettings(NodeNames from, List<String> hookFrom, Duration signatureTimeout) {
    /**
     * Reads the section {@code banyan.receive}.
     *
     * @param deployers if {@code from} is not set, only these nodes and those in {@code hook-from} may send; if this is
     *     empty too, all members may
     */
    public static SourceSettings from(Section receive, Optional<NodeNames> deployers) {
        HookSettings hook = HookSettings.from(receive);
        List<String> from = receive.texts("from");
        if (from.isEmpty()) {
            from = deployers
                    .map(names -> Stream.concat(names.patterns().stream(), hook.from().stream())
                            .toList())
                    .orElse(List.of("*"));
        }
        NodeNames senders;
        try {
            senders = new NodeNames(from);
        } catch (IllegalArgumentException e) {
            throw receive.invalid("from", "must list node names, such as [\"build-1\"], but " + e.getMessage());
        }
        return new SourceSettings(
                senders,
                hook.isUsed() ? hook.from() : List.of(),
                // Signatures travel along the tree, so this timeout must be longer than a repair of the tree.
                receive.positiveDuration("signature-timeout", Duration.ofSeconds(30)));
    }

    /**
     * Whether a version that {@code source} has sent or signed may be stored for a rollback. A rollback to that version
     * starts the hook, so if {@code from} allows every node and there is a hook, the source must be in {@code
     * hookFrom}.
     */
    boolean allowsVersionsOf(String source) {
        return from.matchesEveryNode() ? hookFrom.isEmpty() || hookFrom.contains(source) : from.contains(source);
    }
}
