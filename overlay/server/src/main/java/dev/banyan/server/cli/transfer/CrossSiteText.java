package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.CrossSite;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the traffic of a transfer between sites. */
final class CrossSiteText {
    private static final int SITES_SHOWN_MAX = 8;

    private CrossSiteText() {}

    /** Formats the traffic, as in {@code between sites: 64 MB (32 MB into b, 32 MB into c)}; empty if it was not measured. */
    static Optional<String> of(@Nullable CrossSite traffic) {
        if (traffic == null || traffic.bytes() == null) {
            return Optional.empty();
        }
        List<String> parts = new ArrayList<>();
        traffic.bySite().entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SITES_SHOWN_MAX)
                .sorted(Map.Entry.comparingByKey())
                .forEach(site -> parts.add(Format.bytes(site.getValue())
                        + (site.getKey().isEmpty() ? " to members without a site" : " into " + site.getKey())));
        if (traffic.bySite().size() > SITES_SHOWN_MAX) {
            parts.add(Format.count(traffic.bySite().size() - SITES_SHOWN_MAX, "more site", "more sites"));
        }
        return Optional.of("between sites: " + Format.bytes(traffic.bytes())
                + (parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")")
                + (traffic.unreported() == 0
                        ? ""
                        : "; " + Format.count(traffic.unreported(), "member", "members") + " did not report"));
    }
}
