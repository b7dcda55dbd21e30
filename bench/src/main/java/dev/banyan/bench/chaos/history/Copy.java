package dev.banyan.bench.chaos.history;

import java.util.List;

/**
 * The content that a client found in a file, a directory or a response.
 *
 * @param version the version in its label; {@link #ABSENT} without content, {@link #UNKNOWN} without a label
 * @param defects how it differs from that version; empty if it is intact
 */
public record Copy(int version, List<Defect> defects) {
    public static final int ABSENT = 0;
    public static final int UNKNOWN = -1;
    public static final Copy NONE = new Copy(ABSENT, List.of());

    /**
     * A file that is missing, unexpected or different.
     *
     * @param fileIdentity identifies the defective file by its inode and content; empty for defects such as a missing file. It
     *     equals an {@link Incident.Corrupted#fileIdentity} if an injected fault caused the defect
     */
    public record Defect(String description, String fileIdentity) {}

    public Copy {
        defects = List.copyOf(defects);
    }

    /** Returns an intact copy. */
    public static Copy of(int version) {
        return new Copy(version, List.of());
    }

    public boolean intact() {
        return defects.isEmpty();
    }

    @Override
    public String toString() {
        String name = version == ABSENT ? "nothing" : version == UNKNOWN ? "unknown content" : "v" + version;
        return intact() ? name : name + " (" + defects.getFirst().description() + ")";
    }
}
