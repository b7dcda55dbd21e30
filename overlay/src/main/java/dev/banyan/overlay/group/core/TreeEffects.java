package dev.banyan.overlay.group.core;

import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;

/** Executes the effects of the {@code Attachment}, which maintains this node's position in the tree. Maps peers to link numbers. */
record TreeEffects(GroupCore group, TreeLinks links, GroupActions actions, Pacing pacing) {
    void execute(Effect effect) {
        switch (effect) {
            case Effect.Send send -> actions.sendMail(send.to(), send.message());
            case Effect.SendOnLink send -> sendOnLink(send);
            case Effect.OfferCandidates _ -> throw new IllegalStateException("only the tree builder offers candidates");
            case Effect.OpenLink open -> openLink(open);
            case Effect.AcceptLink accept -> acceptLink(accept);
            case Effect.RefuseLink refuse -> actions.refuse(refuse.peer(), refuse.reason());
            case Effect.CloseLink close -> close(close.peer(), close.reason());
            case Effect.Emit emit -> group.onTreeEvent(emit.event());
        }
    }

    private void sendOnLink(Effect.SendOnLink effect) {
        TreeLink link = links.linkTo(effect.to());
        if (link != null && link.isWritable()) {
            actions.send(link.number, effect.message());
            pacing.onMessageToChild(link, effect.message());
        }
    }

    private void openLink(Effect.OpenLink effect) {
        close(effect.to(), "replaced");
        TreeLink link = links.add(effect.to(), LinkRole.PARENT, effect.dataAddress());
        actions.dial(link.number, effect.to(), effect.dataAddress(), effect.reservation(), effect.request());
    }

    private void acceptLink(Effect.AcceptLink effect) {
        close(effect.peer(), "replaced");
        actions.accept(links.add(effect.peer(), LinkRole.CHILD, "").number, effect.peer());
    }

    private void close(NodeId peer, String reason) {
        TreeLink link = links.linkTo(peer);
        if (link != null) {
            actions.close(link.number, reason);
            group.removeLink(link, false);
        }
    }
}
