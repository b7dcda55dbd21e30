package dev.banyan.overlay.member;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.group.GroupContext;

/** A fault of the program that tests bring about. */
public final class CoreFault {
    private CoreFault() {}

    /** The core of that group throws at this node, as soon as its event loop comes to it. */
    public static void in(Group group, String message) {
        GroupContext context = ((GroupMember) group).context();
        context.later(() -> context.tell((core, now) -> {
            throw new IllegalStateException(message);
        }));
    }
}
