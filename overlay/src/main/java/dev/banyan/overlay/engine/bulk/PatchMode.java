package dev.banyan.overlay.engine.bulk;

import dev.banyan.tree.config.Section;

/** Specifies when a node spends CPU time on patches and compression to save bytes: {@code banyan.bulk.patch}. */
public enum PatchMode {
    /**
     * The node uses patches and compression, unless the links are so fast that the transfer is quicker without them.
     */
    AUTO,
    /** The node uses patches and compression whenever they save bytes. */
    ALWAYS,
    /** The node uses no patches, and neither sends nor accepts compressed chunks. */
    NEVER;

    static PatchMode from(Section bulk) {
        String text = bulk.text("patch", "auto");
        return switch (text) {
            case "auto" -> AUTO;
            case "always" -> ALWAYS;
            case "never" -> NEVER;
            default -> throw bulk.invalid("patch", "must be auto, always or never, was " + text);
        };
    }
}
