package dev.banyan.tree.protocol;

/** Carries out what a builder asks for. A builder has no links, so whatever is about links is a fault of the program. */
public abstract class BuilderEffects implements Effect.Visitor {
    /** For subclasses. */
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
