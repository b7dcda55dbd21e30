package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.Savings;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the bytes that a transfer has saved through compression, patches and the reuse of local data. */
public final class SavingsText {
    private SavingsText() {}

    /** Returns one line; empty if nothing was saved and no patch was considered. */
    public static Optional<String> of(@Nullable Savings savings) {
        if (savings == null
                || (savings.totalBytes() == 0 && savings.notPatched().isEmpty())) {
            return Optional.empty();
        }
        String causes = Stream.of(
                        Map.entry("patches", savings.patchBytes()),
                        Map.entry("reuse", savings.reuseBytes()),
                        Map.entry("compression", savings.compressionBytes()))
                .filter(cause -> cause.getValue() > 0)
                .map(cause -> Format.bytes(cause.getValue()) + " by " + cause.getKey())
                .collect(Collectors.joining(", "));
        List<String> parts = new ArrayList<>(List.of(causes.isEmpty() ? "sent in full" : "saved " + causes));
        savings.notPatched()
                .forEach((reason, count) -> parts.add("no patch on " + memberCountText(count) + ": " + reason));
        if (savings.unreported() > 0) {
            parts.add("no figures from " + memberCountText(savings.unreported()));
        }
        return Optional.of(String.join("; ", parts));
    }

    private static String memberCountText(int count) {
        return Format.count(count, "member", "members");
    }
}
