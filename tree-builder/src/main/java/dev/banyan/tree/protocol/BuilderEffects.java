package dev.banyan.tree.protocol;

/**
 * Base class for executing the effects of a tree builder. A builder has no links, so an effect that concerns a link
 * throws {@link IllegalStateException}.
 */
public abstract class BuilderEffects implements Effect.Visitor {
    protected BuilderEffects() {}

    @Override
    public final void sendOnLink(Effect.SendOnLink effect) {
        throw noLinks(effect);
    }

    @Override
    public final void openLink(Effect.OpenLink effect) {
        throw noLinks(effect);
    }

    @Override
    public final void acceptLink(Effect.AcceptLink effect) {
        throw noLinks(effect);
    }

    @Override
    public final void refuseLink(Effect.RefuseLink effect) {
        throw noLinks(effect);
    }

    @Override
    public final void closeLink(Effect.CloseLink effect) {
        throw noLinks(effect);
    }

    private static IllegalStateException noLinks(Effect effect) {
        return new IllegalStateException("a tree builder has no links, but requested " + effect);
    }
}
