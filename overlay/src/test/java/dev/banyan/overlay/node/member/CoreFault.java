package dev.banyan.overlay.node.member;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.group.GroupContext;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;

/** A fault of the program that tests bring about. */
public final class CoreFault {
    private CoreFault() {}

    /** The core of that group throws at this node, as soon as its event loop comes to it. */
    public static void in(Group group, String message) {
        var _ = handled(group, message);
    }

    /**
     * As {@link #in}, but while frames wait in the mailbox of the group's actor.
     *
     * @param sendFrames runs while the group's event loop stands still, and returns when a neighbour has sent frames
     */
    public static void withFramesPending(Group group, String message, Runnable sendFrames) {
        GroupContext context = ((GroupMember) group).context();
        EventLoop loop = context.host().links().groupLoop();
        loop.submit(() -> {
                    sendFrames.run();
                    // A timer runs after the next read from the sockets, and before the end of that turn.
                    var _ = loop.schedule(
                            () -> context.tellCore((core, now) -> {
                                throw new IllegalStateException(message);
                            }),
                            0,
                            TimeUnit.SECONDS);
                })
                .syncUninterruptibly();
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
