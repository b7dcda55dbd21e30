package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.Site;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Derives each member's site, such as its data centre, from the labels that it publishes.
 *
 * @param name the name of the label that holds the site ({@code banyan.site-label}); empty if none does
 */
public record SiteSettings(String name) {
    /** The reserved state table in which each member writes its labels, one per line as {@code role=web}. */
    public static final String TABLE = "banyan.labels";

    /** Reads the settings from the top-level section {@code banyan}. */
    public static SiteSettings from(Section banyanSection) {
        String name = banyanSection.optionalText("site-label").strip();
        if (name.contains("=") || name.contains(",")) {
            throw banyanSection.invalid(
                    "site-label",
                    "must be the name of a label, such as site or zone, was '" + name
                            + "'; set the site itself in banyan.labels");
        }
        return new SiteSettings(name);
    }

    /** The site of a member with these labels. */
    public Site of(Map<String, String> labels) {
        return Site.labelled(labels.getOrDefault(name, ""));
    }

    /** The site according to a member's value in {@link #TABLE}; {@link Site#NONE} if it names no valid site. */
    public Site of(Value labels) {
        try {
            return new String(labels.bytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + "="))
                    .findFirst()
                    .map(line -> Site.labelled(line.substring(name.length() + 1)))
                    .orElse(Site.NONE);
        } catch (IllegalArgumentException e) {
            return Site.NONE;
        }
    }

    /**
     * The site of a member according to the state tables; empty if neither its labels nor its {@link MemberEntry} has
     * arrived.
     *
     * @param valueInTable given a table's name, returns the member's value in that table
     */
    public Optional<Site> of(String member, Function<String, Optional<Value>> valueInTable) {
        return valueInTable
                .apply(MemberEntry.TABLE)
                .flatMap(value -> MemberEntry.decode(member, value))
                .map(MemberEntry::site)
                .or(() -> valueInTable.apply(TABLE).map(this::of));
    }
}
