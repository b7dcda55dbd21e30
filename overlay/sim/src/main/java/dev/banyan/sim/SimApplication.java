package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateActions;
import dev.banyan.overlay.engine.state.core.StateMessage;
import java.util.List;

/**
 * The application of a simulated node. This one only receives files, which is all that {@code banyan simulate} needs.
 * The simulation tests extend it with topics, shared state, downloads and hooks.
 */
class SimApplication implements StateActions {
    final SimNode node;

    SimApplication(SimNode node) {
        this.node = node;
    }

    /** Executes a scenario's command that the node itself does not know. */
    void execute(Object command) {
        throw new IllegalArgumentException("unknown command " + command);
    }

    // ---- transfers

    /** Called before the node executes an effect of its transfer coordinator. */
    void beforeEffect(CoordinatorEffect.HostEffect effect) {}

    /** Returns the chunks that the node already has when a transfer starts. */
    SimDisk.Leftover existingData(TransferHeader header) {
        return node.transfers().disk().leftover();
    }

    /** Reports the node's new state in a transfer to the coordinator. */
    void transferProgressed(TransferHeader header, MemberState state) {
        node.transfers().callCoordinator((coordinator, now) -> coordinator.localStateChanged(now, header.id(), state));
    }

    // ---- topics

    /** Called once, when the node or a neighbour first uses a topic. */
    StreamHost newStreamHost() {
        throw new IllegalStateException(node.id() + " has no topics");
    }

    /** Handles a frame of live streams from a tree link. */
    void received(int linkNumber, SimWire frame) {}

    /** Called when the send buffer of any link has drained. */
    void drained(long link, long unsentBytes) {}

    /** Closes the leaving node's publishers, once their waiting messages have been written to the logs. */
    void closePublishers() {}

    /** Fails all publishers, because the node's graceful leave has timed out. */
    void failPublishers() {}

    // ---- shared state

    @Override
    public void send(int linkNumber, StateMessage message) {
        node.tree.send(linkNumber, message);
    }

    @Override
    public void valueChanged(Entry entry, boolean alive) {}

    @Override
    public void valueForgotten(Entry entry) {}

    @Override
    public void valueRefused(Entry entry) {
        throw new IllegalStateException(node.id() + " has no room for the value of " + entry.owner());
    }

    @Override
    public void queryReceived(StateMessage.Asked question) {}

    @Override
    public void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last) {}
}
