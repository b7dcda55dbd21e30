package dev.banyan.overlay.group.core;

import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;

/** Executes the effects of the {@code Attachment}, which maintains this node's position in the tree. Maps peers to link numbers. */
final class TreeEffects implements Effect.Visitor {
    private final GroupCore group;
    private final TreeLinks links;
    private final GroupActions actions;
    private final Pacing pacing;

    TreeEffects(GroupCore group, TreeLinks links, GroupActions actions, Pacing pacing) {
        this.pacing = pacing;
        this.group = group;
        this.links = links;
        this.actions = actions;
    }

    @Override
    public void send(Effect.Send effect) {
        actions.sendMail(effect.to(), effect.message());
    }

    @Override
    public void sendOnLink(Effect.SendOnLink effect) {
        TreeLink link = links.linkTo(effect.to());
        if (link != null && link.isWritable()) {
            actions.send(link.number, effect.message());
            pacing.onMessageToChild(link, effect.message());
        }
    }

    @Override
    public void offerCandidates(Effect.OfferCandidates effect) {
        throw new IllegalStateException("only the tree builder offers candidates");
    }

    @Override
    public void openLink(Effect.OpenLink effect) {
        close(effect.to(), "replaced");
        TreeLink link = links.add(effect.to(), LinkRole.PARENT, effect.dataAddress());
        actions.dial(link.number, effect.to(), effect.dataAddress(), effect.reservation(), effect.request());
    }

    @Override
    public void acceptLink(Effect.AcceptLink effect) {
        close(effect.peer(), "replaced");
        actions.accept(links.add(effect.peer(), LinkRole.CHILD, "").number, effect.peer());
    }

    @Override
    public void refuseLink(Effect.RefuseLink effect) {
        actions.refuse(effect.peer(), effect.reason());
    }

    @Override
    public void closeLink(Effect.CloseLink effect) {
        close(effect.peer(), effect.reason());
    }

    private void close(NodeId peer, String reason) {
        TreeLink link = links.linkTo(peer);
        if (link != null) {
            actions.close(link.number, reason);
            group.linkRemoved(link, false);
        }
    }

    @Override
    public void emit(Effect.Emit effect) {
        group.onTreeEvent(effect.event());
    }
}
