package dev.banyan.tree.protocol;

/**
 * Base class for the input handlers of a tree builder. Each method returns whether the input concerned the builder. By
 * default, the inputs that are meant for {@code tree.attach} are ignored.
 */
public abstract class BuilderInputs implements Input.Visitor<Boolean> {
    protected BuilderInputs() {}

    @Override
    public Boolean candidatesOffered(Input.CandidatesOffered input) {
        return false;
    }

    @Override
    public Boolean linkOffered(Input.LinkOffered input) {
        return false;
    }

    @Override
    public Boolean linkOpened(Input.LinkOpened input) {
        return false;
    }

    @Override
    public Boolean linkSuspected(Input.LinkSuspected input) {
        return false;
    }

    @Override
    public Boolean linkRecovered(Input.LinkRecovered input) {
        return false;
    }

    @Override
    public Boolean movesHeld(Input.MovesHeld input) {
        return false;
    }

    @Override
    public Boolean starved(Input.Starved input) {
        return false;
    }

    @Override
    public Boolean activity(Input.Activity input) {
        return false;
    }

    @Override
    public Boolean idleChanged(Input.IdleChanged input) {
        return false;
    }

    @Override
    public Boolean siteLabelled(Input.SiteLabelled input) {
        return false;
    }

    @Override
    public Boolean introduced(Input.Introduced input) {
        return false;
    }

    @Override
    public Boolean natTested(Input.NatTested input) {
        return false;
    }
}
