package dev.banyan.overlay.node.member;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.group.GroupContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** A fault of the program that tests bring about. */
public final class CoreFault {
    private CoreFault() {}

    /** The core of that group throws at this node, as soon as its event loop comes to it. */
    public static void in(Group group, String message) {
        var _ = handled(group, message);
    }

    /** As {@link #in}; the result completes when the group has handled the exception. */
    public static CompletionStage<Done> handled(Group group, String message) {
        GroupContext context = ((GroupMember) group).context();
        CompletableFuture<Done> handled = new CompletableFuture<>();
        context.runOnLoop(() -> {
            context.tellCore((core, now) -> {
                throw new IllegalStateException(message);
            });
            handled.complete(Done.getInstance());
        });
        return handled;
    }
}
