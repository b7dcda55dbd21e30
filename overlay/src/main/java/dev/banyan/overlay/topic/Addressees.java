package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
import java.util.List;

/** The members of a group as a publisher may name them: by name, or by a label such as {@code role=web}. Any thread. */
public interface Addressees {
    /**
     * Checks what a publisher names.
     *
     * @throws OverlayException if one of them stands for no member
     */
    void require(List<String> namesAndLabels);

    /** Whether this member has that name or label now. */
    boolean isThisMember(String nameOrLabel);
}
