package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
import java.util.List;

/** Resolves message recipients, which are given as member names or labels such as {@code role=web}. Thread-safe. */
public interface RecipientResolver {
    /**
     * Resolves names, labels and a selector to member names.
     *
     * @throws OverlayException if one of them matches no member
     */
    List<String> resolve(List<String> namesAndLabels);

    /** The members that have failed in the last 24 hours, and that match by name or by their last known labels. */
    default List<String> failedMembers(List<String> namesAndLabels) {
        return List.of();
    }

    /** Whether the local member currently has the given name or label. */
    boolean isThisMember(String nameOrLabel);

    /** Whether this node has met another member of its group yet. */
    default GroupContact contact() {
        return GroupContact.ESTABLISHED;
    }
}
