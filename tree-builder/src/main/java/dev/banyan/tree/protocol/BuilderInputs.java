package dev.banyan.tree.protocol;

/** Base class for the input handlers of a tree builder. It ignores the inputs that are meant for the state machine in {@code attach}. */
public abstract class BuilderInputs implements Input.Visitor {
    protected BuilderInputs() {}

    @Override
    public void candidatesOffered(Input.CandidatesOffered input) {}

    @Override
    public void linkOffered(Input.LinkOffered input) {}

    @Override
    public void linkOpened(Input.LinkOpened input) {}

    @Override
    public void linkSuspected(Input.LinkSuspected input) {}

    @Override
    public void linkRecovered(Input.LinkRecovered input) {}

    @Override
    public void movesHeld(Input.MovesHeld input) {}

    @Override
    public void starved(Input.Starved input) {}

    @Override
    public void activity(Input.Activity input) {}

    @Override
    public void idleChanged(Input.IdleChanged input) {}

    @Override
    public void siteLabelled(Input.SiteLabelled input) {}

    @Override
    public void introduced(Input.Introduced input) {}

    @Override
    public void natTested(Input.NatTested input) {}
}
